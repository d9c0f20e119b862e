using System.Numerics;
using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.Columns;

/// <summary>Finds the bounds of a column's values, by which queries skip a file, in the form of manifests.</summary>
internal abstract class ColumnBounds
{
    public abstract byte[]? Lower { get; }

    public abstract byte[]? Upper { get; }

    public virtual long? NanCount => null;

    public static ColumnBounds? For(PrimitiveType type) => type.Kind switch
    {
        // Engines disagree on the order of UUIDs, and a fixed value cannot be truncated.
        PrimitiveKind.Uuid or PrimitiveKind.Fixed => null,
        PrimitiveKind.String or PrimitiveKind.Binary => new TruncatedBounds(type.Kind == PrimitiveKind.String),
        PrimitiveKind.Float or PrimitiveKind.Double => new RealBounds(type),
        _ => new IntegerBounds(type),
    };

    /// <summary>Takes a value in its stored form.</summary>
    public abstract void Add(ReadOnlySpan<byte> value);

    private sealed class IntegerBounds(PrimitiveType type) : ColumnBounds
    {
        private Int128 _min = Int128.MaxValue;
        private Int128 _max = Int128.MinValue;

        public override byte[]? Lower => _min <= _max ? Encode(_min) : null;

        public override byte[]? Upper => _min <= _max ? Encode(_max) : null;

        public override void Add(ReadOnlySpan<byte> value)
        {
            var number = StoredType.ReadInteger(value);
            _min = Int128.Min(_min, number);
            _max = Int128.Max(_max, number);
        }

        private byte[] Encode(Int128 number) => type.Kind == PrimitiveKind.Decimal
            ? ((BigInteger)number).ToByteArray(isBigEndian: true)
            : StoredType.Of(type).WriteInteger(number, new byte[StoredType.NumberBytesMax]).ToArray();
    }

    private sealed class RealBounds(PrimitiveType type) : ColumnBounds
    {
        private double _min = double.PositiveInfinity;
        private double _max = double.NegativeInfinity;
        private long _nanCount;

        public override byte[]? Lower => _min <= _max ? Encode(_min) : null;

        public override byte[]? Upper => _min <= _max ? Encode(_max) : null;

        public override long? NanCount => _nanCount;

        public override void Add(ReadOnlySpan<byte> value)
        {
            var number = StoredType.ReadReal(value);
            if (double.IsNaN(number))
            {
                _nanCount++;
                return;
            }

            // Unlike a comparison, these put -0 before +0, as Iceberg does.
            _min = Math.Min(_min, number);
            _max = Math.Max(_max, number);
        }

        private byte[] Encode(double number) =>
            type.Kind == PrimitiveKind.Float ? BitConverter.GetBytes((float)number) : BitConverter.GetBytes(number);
    }
}
