using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using ParquetSharp;
using ParquetSharp.Schema;

namespace FastLog.Iceberg.Columns;

/// <summary>Takes an entry of a column. The value is empty for a null, and valid only during the call.</summary>
internal delegate void EntryAction(int definition, int repetition, ReadOnlySpan<byte> value);

/// <summary>A field of a file: its first leaf, and its levels as in <see cref="ColumnWriter"/>.</summary>
internal sealed record FileField(int Column, int Definition, int Repetition);

/// <summary>Reads a Parquet file from memory, a page at a time, and verifies the pages' checksums.</summary>
internal sealed class ParquetInput : IDisposable
{
    private readonly ParquetFileReader _reader;

    public ParquetInput(ReadOnlyMemory<byte> file)
    {
        var bytes = MemoryMarshal.TryGetArray(file, out var segment) ? segment : new ArraySegment<byte>(file.ToArray());
        using var properties = ReaderProperties.WithMemoryPool(MemoryPool.SystemMemoryPool());
        properties.EnablePageChecksumVerification();
        properties.EnableBufferedStream();
        _reader = new ParquetFileReader(new MemoryStream(bytes.Array ?? [], bytes.Offset, bytes.Count), properties);
    }

    public long RowCount => _reader.FileMetaData.NumRows;

    public IEnumerable<RowGroupReader> RowGroups()
    {
        for (var index = 0; index < _reader.FileMetaData.NumRowGroups; index++)
        {
            using var group = _reader.RowGroup(index);
            yield return group;
        }
    }

    public long SizeOf(int column) => RowGroups().Sum(group =>
    {
        using var chunk = group.MetaData.GetColumnChunkMetaData(column);
        return chunk.TotalCompressedSize;
    });

    public Dictionary<int, FileField> FieldsById()
    {
        var fields = new Dictionary<int, FileField>();
        var column = 0;
        Visit(_reader.FileMetaData.Schema.GroupNode, 0, 0);
        return fields;

        void Visit(Node node, int definition, int repetition)
        {
            using var owned = node;
            fields[node.FieldId] = new FileField(column, definition, repetition);
            if (node is not GroupNode group)
            {
                column++;
                return;
            }

            foreach (var child in group.Fields)
            {
                Visit(
                    child,
                    definition + (child.Repetition == Repetition.Required ? 0 : 1),
                    repetition + (child.Repetition == Repetition.Repeated ? 1 : 0));
            }
        }
    }

    public static void Read(RowGroupReader group, int column, EntryAction take)
    {
        using var chunk = group.Column(column);
        chunk.Apply(new TypedRead(take));
    }

    public void Dispose() => _reader.Dispose();

    private sealed class TypedRead(EntryAction take) : IColumnReaderVisitor<bool>
    {
        private const int BatchLength = 1024;

        public bool OnColumnReader<TValue>(ColumnReader<TValue> columnReader)
            where TValue : unmanaged
        {
            var valueDefinition = columnReader.ColumnDescriptor.MaxDefinitionLevel;
            var width = columnReader.ColumnDescriptor.TypeLength;

            // Levels that can only be 0 are not stored, and the library leaves them as they are here.
            Span<short> definitions = stackalloc short[BatchLength];
            Span<short> repetitions = stackalloc short[BatchLength];
            Span<TValue> values = stackalloc TValue[BatchLength];
            definitions.Clear();
            repetitions.Clear();
            while (columnReader.HasNext)
            {
                var count = columnReader.ReadBatch(BatchLength, definitions, repetitions, values, out var valueCount);
                if (definitions[..(int)count].Count(valueDefinition) != valueCount)
                {
                    throw new InvalidDataException("A page of a Parquet file lacks some of its values.");
                }

                for (int entry = 0, next = 0; entry < count; entry++)
                {
                    var value = definitions[entry] == valueDefinition ? BytesOf(in values[next++], width) : default;
                    take(definitions[entry], repetitions[entry], value);
                }
            }

            return true;
        }

        private static unsafe ReadOnlySpan<byte> BytesOf<T>(in T value, int width)
            where T : unmanaged
        {
            if (typeof(T) == typeof(ByteArray))
            {
                var array = Unsafe.BitCast<T, ByteArray>(value);
                return new ReadOnlySpan<byte>((void*)array.Pointer, array.Length);
            }

            return typeof(T) == typeof(FixedLenByteArray)
                ? new ReadOnlySpan<byte>((void*)Unsafe.BitCast<T, FixedLenByteArray>(value).Pointer, width)
                : MemoryMarshal.AsBytes(new ReadOnlySpan<T>(in value));
        }
    }
}
