using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using FastLog.Iceberg.Format;
using ParquetSharp;

namespace FastLog.Iceberg.Columns;

/// <summary>Passes one leaf's entries to the Parquet library, and measures them for the manifest.</summary>
internal sealed class ParquetColumn(PrimitiveWriter leaf)
{
    private const int BatchLength = 1024;

    private readonly ColumnBounds? _bounds = leaf.Repetition == 0 ? ColumnBounds.For(leaf.Type) : null;
    private long _entryCount;
    private long _nullCount;

    public PrimitiveWriter Leaf => leaf;

    public void Write(ColumnEntries entries, ParquetSharp.ColumnWriter chunk) =>
        chunk.Apply(new TypedWrite(this, entries));

    public ColumnMetrics ToMetrics(long sizeBytes) =>
        new(leaf.Field.Id, sizeBytes, _entryCount, _nullCount, _bounds?.NanCount, _bounds?.Lower, _bounds?.Upper);

    private static unsafe T ToNative<T>(ReadOnlySpan<byte> pinned)
        where T : unmanaged
    {
        var address = (nint)Unsafe.AsPointer(ref MemoryMarshal.GetReference(pinned));
        if (typeof(T) == typeof(ByteArray))
        {
            return Unsafe.BitCast<ByteArray, T>(new ByteArray(address, pinned.Length));
        }

        return typeof(T) == typeof(FixedLenByteArray)
            ? Unsafe.BitCast<FixedLenByteArray, T>(new FixedLenByteArray(address))
            : MemoryMarshal.Read<T>(pinned);
    }

    private void WriteBlock<T>(ColumnEntries entries, ReadOnlySpan<byte> pinned, ColumnWriter<T> chunk)
        where T : unmanaged
    {
        Span<short> definitions = stackalloc short[BatchLength];
        Span<short> repetitions = stackalloc short[BatchLength];
        Span<T> values = stackalloc T[BatchLength];
        while (!pinned.IsEmpty)
        {
            var count = 0;
            var valueCount = 0;
            for (; count < BatchLength && !pinned.IsEmpty; count++)
            {
                var value = entries.Read(ref pinned, out definitions[count], out repetitions[count]);
                if (definitions[count] == leaf.Definition)
                {
                    values[valueCount++] = ToNative<T>(value);
                    _bounds?.Add(value);
                }
            }

            chunk.WriteBatch(count, definitions, repetitions, values);
            _entryCount += count;
            _nullCount += count - valueCount;
        }
    }

    private sealed class TypedWrite(ParquetColumn column, ColumnEntries entries) : IColumnWriterVisitor<bool>
    {
        public bool OnColumnWriter<TValue>(ColumnWriter<TValue> columnWriter)
            where TValue : unmanaged
        {
            foreach (var block in entries.Blocks)
            {
                using var pin = block.AsMemory().Pin();
                column.WriteBlock(entries, block, columnWriter);
            }

            return true;
        }
    }
}
