using System.Numerics;
using System.Runtime.InteropServices;
using System.Text.Unicode;
using FastLog.Iceberg.Format;
using FastLog.Records;
using ParquetSharp;

namespace FastLog.Iceberg.Columns;

/// <summary>Writes a leaf. It also takes the narrower types that its column may have been widened from.</summary>
public sealed class PrimitiveWriter : ColumnWriter
{
    private readonly BufferUsage _usage;
    private readonly Int128 _decimalLimit;

    public PrimitiveWriter(Field field, GroupWriter parent, BufferUsage usage)
        : base(field, parent, usage)
    {
        _usage = usage;
        Type = (PrimitiveType)field.Type;
        Stored = StoredType.Of(Type);
        Entries = new ColumnEntries(Definition, Stored.Width, usage);
        _decimalLimit = (Int128)BigInteger.Pow(10, Type.Precision);
    }

    public PrimitiveType Type { get; }

    public StoredType Stored { get; }

    public ColumnEntries Entries { get; }

    public void WriteBoolean(bool value) => Write(PhysicalType.Boolean, value);

    /// <summary>Writes an int, or a date in days.</summary>
    public void WriteInt(int value)
    {
        if (Type.Kind == PrimitiveKind.Date && !CalendarRange.HasDay(value))
        {
            throw TooFar(value, "days");
        }

        if (Type.Kind == PrimitiveKind.Long)
        {
            WriteLong(value);
        }
        else
        {
            Write(PhysicalType.Int32, value);
        }
    }

    /// <summary>Writes a long, or a time or timestamp in microseconds.</summary>
    public void WriteLong(long value)
    {
        if (Type.Kind is PrimitiveKind.Timestamp or PrimitiveKind.TimestampTz && !CalendarRange.HasMicros(value))
        {
            throw TooFar(value, "microseconds");
        }

        Write(PhysicalType.Int64, value);
    }

    public void WriteFloat(float value)
    {
        if (Type.Kind == PrimitiveKind.Double)
        {
            WriteDouble(value);
        }
        else
        {
            Write(PhysicalType.Float, value);
        }
    }

    public void WriteDouble(double value) => Write(PhysicalType.Double, value);

    public void WriteDecimal(Int128 unscaled)
    {
        Invariant.Check(Type.Kind == PrimitiveKind.Decimal, "a value has its column's type");
        if (unscaled >= _decimalLimit || unscaled <= -_decimalLimit)
        {
            throw Misfit($"takes at most {Type.Precision} digits");
        }

        Add(Definition, StartValue(), Stored.WriteInteger(unscaled, stackalloc byte[StoredType.NumberBytesMax]));
    }

    /// <summary>Writes a string in UTF-8, a binary or fixed value, or a UUID in big-endian order.</summary>
    public void WriteBytes(ReadOnlySpan<byte> value)
    {
        Invariant.Check(
            Type.Kind is PrimitiveKind.String or PrimitiveKind.Binary or PrimitiveKind.Fixed or PrimitiveKind.Uuid,
            "a value has its column's type");
        if (Type.Kind == PrimitiveKind.String && !Utf8.IsValid(value))
        {
            throw Misfit("takes only text in UTF-8");
        }

        if (Stored.Width != StoredType.AnyWidth && value.Length != Stored.Width)
        {
            throw Misfit($"takes {Stored.Width} bytes, not {value.Length}");
        }

        Add(Definition, StartValue(), value);
    }

    public void Add(int definition, int repetition, ReadOnlySpan<byte> value)
    {
        var size = Entries.Add(definition, repetition, value);
        if (Repetition > 0 && (_usage.RepeatedBytes += size) > RowBuffer.RepeatedBytesMax)
        {
            throw TooLarge();
        }
    }

    public override void Rollback()
    {
        base.Rollback();
        Entries.ReturnToMark();
    }

    protected override void AddNull(int definition, int repetition) => Add(definition, repetition, []);

    private InvalidDataException TooFar(long count, string unit) =>
        Misfit($"takes only {CalendarRange.Name}, not {count} {unit} since 1970");

    private InvalidDataException TooLarge() =>
        Misfit($"makes the row's lists and maps larger than {RowBuffer.RepeatedBytesMax >> 20} MiB");

    private void Write<T>(PhysicalType physical, T value)
        where T : unmanaged
    {
        Invariant.Check(Stored.Physical == physical, "a value has its column's type");
        Add(Definition, StartValue(), MemoryMarshal.AsBytes(new ReadOnlySpan<T>(in value)));
    }
}
