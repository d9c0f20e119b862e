using System.Collections.Frozen;
using FastLog.Schemas.ProtobufSchemas;

namespace FastLog.Iceberg.Values;

internal enum ProtobufStep
{
    Present,
    Boolean,
    Int32,
    SInt32,
    UInt32,
    Int64,
    SInt64,
    UInt64,
    Float,
    Double,
    Bytes,
    Enum,
    Encoded,
    Json,
    Wrapper,
    Timestamp,
    Message,
    List,
    Map,
}

internal sealed record ProtobufPlan(ProtobufStep Step) : Plan<ProtobufPlan>
{
    /// <summary>The message or the enum, if it is one.</summary>
    public ProtoType? Source { get; init; }

    public WireType Wire { get; init; }

    public bool IsRequired { get; init; }

    /// <summary>Whether an absent field means zero or empty, and not null.</summary>
    public bool DefaultsToZero { get; init; }

    /// <summary>The position of the first field of its oneof, or its own if it is in none.</summary>
    public int Slot { get; init; }

    /// <summary>For a message or a map's entry, the positions of its children by their field numbers.</summary>
    public FrozenDictionary<int, int> Positions { get; init; } = FrozenDictionary<int, int>.Empty;
}
