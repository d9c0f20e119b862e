using System.Buffers.Binary;
using System.Numerics;
using FastLog.Iceberg.Format;
using ParquetSharp;

namespace FastLog.Iceberg.Columns;

/// <summary>How Iceberg has a primitive type stored in Parquet, and how many bytes a value takes in memory.</summary>
public readonly record struct StoredType(PhysicalType Physical, int Width)
{
    public const int AnyWidth = -1;
    public const int NumberBytesMax = 16;

    public static StoredType Of(PrimitiveType type) => type.Kind switch
    {
        PrimitiveKind.Boolean => new(PhysicalType.Boolean, 1),
        PrimitiveKind.Int or PrimitiveKind.Date => new(PhysicalType.Int32, 4),
        PrimitiveKind.Long or PrimitiveKind.Time => new(PhysicalType.Int64, 8),
        PrimitiveKind.Timestamp or PrimitiveKind.TimestampTz => new(PhysicalType.Int64, 8),
        PrimitiveKind.Float => new(PhysicalType.Float, 4),
        PrimitiveKind.Double => new(PhysicalType.Double, 8),
        PrimitiveKind.Decimal when type.Precision <= 9 => new(PhysicalType.Int32, 4),
        PrimitiveKind.Decimal when type.Precision <= 18 => new(PhysicalType.Int64, 8),
        PrimitiveKind.Decimal => new(PhysicalType.FixedLenByteArray, BigInteger.Pow(10, type.Precision).GetByteCount()),
        PrimitiveKind.Uuid => new(PhysicalType.FixedLenByteArray, 16),
        PrimitiveKind.Fixed => new(PhysicalType.FixedLenByteArray, type.Length),
        _ => new(PhysicalType.ByteArray, AnyWidth),
    };

    /// <summary>Reads a boolean, integer or unscaled decimal. Their widths distinguish the stored forms.</summary>
    public static Int128 ReadInteger(ReadOnlySpan<byte> value) => value.Length switch
    {
        1 => (Int128)value[0],
        4 => BinaryPrimitives.ReadInt32LittleEndian(value),
        8 => BinaryPrimitives.ReadInt64LittleEndian(value),
        _ => ReadBigEndian<Int128>(value),
    };

    public static double ReadReal(ReadOnlySpan<byte> value) =>
        value.Length == sizeof(float) ? BitConverter.ToSingle(value) : BitConverter.ToDouble(value);

    /// <summary>Returns the stored form, as a part of a buffer of <see cref="NumberBytesMax"/> bytes.</summary>
    public Span<byte> WriteInteger(Int128 value, Span<byte> buffer)
    {
        if (Physical == PhysicalType.FixedLenByteArray)
        {
            BinaryPrimitives.WriteInt128BigEndian(buffer, value);
            return buffer[^Width..];
        }

        BinaryPrimitives.WriteInt128LittleEndian(buffer, value);
        return buffer[..Width];
    }

    /// <summary>Converts a number that was stored before its column was widened to this type.</summary>
    public Span<byte> Widen(ReadOnlySpan<byte> narrow, Span<byte> buffer)
    {
        if (Physical != PhysicalType.Double)
        {
            return WriteInteger(ReadInteger(narrow), buffer);
        }

        BinaryPrimitives.WriteDoubleLittleEndian(buffer, ReadReal(narrow));
        return buffer[..Width];
    }

    private static T ReadBigEndian<T>(ReadOnlySpan<byte> value)
        where T : IBinaryInteger<T> => T.ReadBigEndian(value, isUnsigned: false);
}
