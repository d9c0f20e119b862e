using System.Globalization;

namespace FastLog.Iceberg.Format;

/// <summary>In lower case, these are the names that a table's metadata stores.</summary>
public enum PrimitiveKind
{
    Boolean,
    Int,
    Long,
    Float,
    Double,
    Decimal,
    Date,
    Time,
    Timestamp,
    TimestampTz,
    String,
    Uuid,
    Fixed,
    Binary,
}

/// <summary>A type without fields. Only a decimal has a precision and a scale, and only a fixed has a length.</summary>
public sealed record PrimitiveType(PrimitiveKind Kind, int Precision = 0, int Scale = 0, int Length = 0) : IcebergType
{
    public static readonly PrimitiveType Boolean = new(PrimitiveKind.Boolean);
    public static readonly PrimitiveType Int = new(PrimitiveKind.Int);
    public static readonly PrimitiveType Long = new(PrimitiveKind.Long);
    public static readonly PrimitiveType Float = new(PrimitiveKind.Float);
    public static readonly PrimitiveType Double = new(PrimitiveKind.Double);
    public static readonly PrimitiveType Date = new(PrimitiveKind.Date);
    public static readonly PrimitiveType Time = new(PrimitiveKind.Time);
    public static readonly PrimitiveType Timestamp = new(PrimitiveKind.Timestamp);
    public static readonly PrimitiveType TimestampTz = new(PrimitiveKind.TimestampTz);
    public static readonly PrimitiveType String = new(PrimitiveKind.String);
    public static readonly PrimitiveType Uuid = new(PrimitiveKind.Uuid);
    public static readonly PrimitiveType Binary = new(PrimitiveKind.Binary);

    private static readonly PrimitiveType[] WithoutParameters =
        [Boolean, Int, Long, Float, Double, Date, Time, Timestamp, TimestampTz, String, Uuid, Binary];

    public override IReadOnlyList<Field> Children => [];

    public static PrimitiveType Decimal(int precision, int scale) => new(PrimitiveKind.Decimal, precision, scale);

    public static PrimitiveType Fixed(int length) => new(PrimitiveKind.Fixed, Length: length);

    public static PrimitiveType Parse(string text)
    {
        return text.Split(['(', ',', ')', '[', ']'], StringSplitOptions.TrimEntries) switch
        {
            ["decimal", var precision, var scale, ""] => Decimal(Number(precision), Number(scale)),
            ["fixed", var length, ""] => Fixed(Number(length)),
            _ => Array.Find(WithoutParameters, type => type.ToString() == text) ?? throw Unknown(),
        };

        int Number(string digits) =>
            int.TryParse(digits, CultureInfo.InvariantCulture, out var number) ? number : throw Unknown();

        InvalidDataException Unknown() => new($"Iceberg's format version 2 has no type '{text}'.");
    }

    public override IcebergType WithChildren(IReadOnlyList<Field> children) => this;

    public override string ToString() => Kind switch
    {
        PrimitiveKind.Decimal => $"decimal({Precision}, {Scale})",
        PrimitiveKind.Fixed => $"fixed[{Length}]",
        _ => Kind.ToString().ToLowerInvariant(),
    };
}
