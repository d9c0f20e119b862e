using FastLog.Schemas.AvroSchemas;

namespace FastLog.Iceberg.Values;

internal enum AvroStep
{
    Null,
    Present,
    Boolean,
    Int,
    Long,
    Float,
    Double,
    Bytes,
    Enum,
    Decimal,
    DecimalText,
    TimeMillis,
    TimeMicros,
    TimestampMillis,
    Encoded,
    Record,
    Union,
    Array,
    Map,
}

internal sealed record AvroPlan(AvroStep Step, AvroType Source) : Plan<AvroPlan>
{
    public const int NullBranch = -1;

    /// <summary>
    /// If the number of a union's branch comes first: for each number, <see cref="NullBranch"/> or the branch's
    /// position among those that are not null.
    /// </summary>
    public int[]? Branches { get; init; }

    public int? FixedSize { get; } = Source.Kind == "fixed" ? Source.Size : null;

    /// <summary>Where the whole schema is "bytes", serializers leave their length out.</summary>
    public bool TakesRest { get; init; }
}
