using FieldType = Google.Protobuf.Reflection.FieldDescriptorProto.Type;

namespace FastLog.Schemas.ProtobufSchemas;

public enum WireType
{
    Varint = 0,
    Fixed64 = 1,
    Sized = 2,
    GroupStart = 3,
    GroupEnd = 4,
    Fixed32 = 5,
}

/// <summary>A message or an enum.</summary>
public abstract class ProtoType(string fullName)
{
    public string FullName => fullName;
}

public sealed class ProtoEnum(string fullName) : ProtoType(fullName)
{
    public Dictionary<string, int> Numbers { get; } = [];

    public Dictionary<int, string> Names { get; } = [];
}

public sealed class ProtoMessage(string fullName) : ProtoType(fullName)
{
    /// <summary>Its fields and the known extensions, by number.</summary>
    public Dictionary<int, ProtoField> Fields { get; } = [];

    /// <summary>The same, by both names that JSON may use.</summary>
    public Dictionary<string, ProtoField> Named { get; } = [];

    public List<ProtoField> Required { get; } = [];

    public List<ProtoMessage> Nested { get; } = [];

    /// <summary>Its name without its package.</summary>
    public string LocalName { get; set; } = "";

    public bool IsMapEntry { get; init; }

    /// <summary>
    /// The name of a type in google.protobuf, many of which have a JSON of their own; otherwise null.
    /// </summary>
    public string? WellKnown { get; } =
        fullName.StartsWith("google.protobuf.", StringComparison.Ordinal)
            ? fullName["google.protobuf.".Length..]
            : null;

    public bool IsAny => WellKnown == "Any" && Fields.ContainsKey(1) && Fields.ContainsKey(2);

    /// <summary>Whether its JSON is other than its fields. An Any has such JSON under "value".</summary>
    public bool HasOwnJson => IsWrapper || WellKnown is "Any" or "Value" or "Timestamp" or "Duration" or "FieldMask";

    /// <summary>Whether its JSON is that of its only field.</summary>
    public bool IsWrapper => Fields.ContainsKey(1) && WellKnown
        is "DoubleValue" or "FloatValue" or "Int64Value" or "UInt64Value" or "Int32Value" or "UInt32Value"
        or "BoolValue" or "StringValue" or "BytesValue" or "Struct" or "ListValue";
}

/// <summary>A field. The name of an extension is its full name in brackets.</summary>
public sealed record ProtoField(string Name, int Number, FieldType Kind, ProtoType? Type)
{
    /// <summary>The label that was written, or null.</summary>
    public string? Label { get; init; }

    public string? Oneof { get; init; }

    public bool IsPacked { get; init; }

    /// <summary>Whether zero counts as no value, and is not written.</summary>
    public bool OmitsZero { get; init; }

    /// <summary>Whether readers cannot distinguish zero from no value, in proto3 or by an edition's feature.</summary>
    public bool HasImplicitPresence { get; init; }

    /// <summary>Whether readers drop a number that its enum does not name.</summary>
    public bool IsClosed { get; init; }

    /// <summary>Whether it is an option that protoc leaves out of generated code.</summary>
    public bool IsSourceOnly { get; init; }

    public bool IsRepeated => Label == "repeated";

    public bool IsRequired => Label == "required";

    public ProtoMessage? Message => Type as ProtoMessage;

    public string TypeName => Type?.FullName ?? Kind.ToString()["Type".Length..].ToLowerInvariant();

    public WireType Wire => Kind switch
    {
        FieldType.TypeDouble or FieldType.TypeFixed64 or FieldType.TypeSfixed64 => WireType.Fixed64,
        FieldType.TypeFloat or FieldType.TypeFixed32 or FieldType.TypeSfixed32 => WireType.Fixed32,
        FieldType.TypeString or FieldType.TypeBytes or FieldType.TypeMessage => WireType.Sized,
        FieldType.TypeGroup => WireType.GroupStart,
        _ => WireType.Varint,
    };

    public bool IsNumeric => Wire is not (WireType.Sized or WireType.GroupStart);
}
