using FastLog.Iceberg.Format;
using ParquetSharp;

namespace FastLog.Iceberg.Columns;

/// <summary>Copies files into one of the table's current schema, column by column, without assembling rows.</summary>
internal sealed class ParquetMerge(TableSchema schema) : IDisposable
{
    // Both count bytes before compression, since a small file can hold any amount of them.
    private const int RowGroupBytes = 32 << 20;
    private const int PendingBytesMax = 64 << 10;

    private readonly ParquetOutput _output = new(new RowBuffer(schema));
    private RowGroupWriter? _group;
    private long _groupBytes;
    private long _rowCount;

    public void Append(ReadOnlyMemory<byte> file, CancellationToken cancellationToken)
    {
        using var input = new ParquetInput(file);
        var fields = input.FieldsById();
        if (fields.Keys.Max() > schema.HighestFieldId || !schema.Fields.Any(field => fields.ContainsKey(field.Id)))
        {
            throw new InvalidDataException("A Parquet file has columns that the table's schema does not know.");
        }

        foreach (var source in input.RowGroups())
        {
            if (_group is null || _groupBytes >= RowGroupBytes)
            {
                _group = _output.Writer.AppendBufferedRowGroup();
                _groupBytes = 0;
            }

            foreach (var (index, column) in _output.Columns.Index())
            {
                cancellationToken.ThrowIfCancellationRequested();
                Copy(source, fields, column, _group.Column(index));
            }
        }

        _rowCount += input.RowCount;
    }

    public ParquetFile Finish() => _output.Finish(_rowCount);

    public void Dispose()
    {
        _group?.Dispose();
        _output.Dispose();
    }

    /// <summary>Reads a leaf, or the nulls that stand for it in a file from before it was added.</summary>
    private static void Read(
        RowGroupReader source, Dictionary<int, FileField> fields, PrimitiveWriter leaf, EntryAction take)
    {
        ColumnWriter known = leaf;
        while (known.Parent is not null && !fields.ContainsKey(known.Field.Id))
        {
            if (known.Field.IsRequired && (known.Parent.Parent is null || fields.ContainsKey(known.Parent.Field.Id)))
            {
                throw known.Misfit("is required, and missing from a file");
            }

            known = known.Parent;
        }

        var stored = known.Parent is null ? new FileField(0, 0, 0) : fields[known.Field.Id];
        if (known is RepeatedWriter || (stored.Definition, stored.Repetition) != (known.Definition, known.Repetition))
        {
            throw known.Misfit("has another structure in a file");
        }

        ParquetInput.Read(source, stored.Column, known == leaf ? take : TakeNull);

        // Any leaf of the nearest struct that the file has shows where that struct occurs, and where it is null.
        void TakeNull(int definition, int repetition, ReadOnlySpan<byte> _)
        {
            if (repetition <= stored.Repetition)
            {
                take(Math.Min(definition, stored.Definition), repetition, []);
            }
        }
    }

    private void Copy(
        RowGroupReader source, Dictionary<int, FileField> fields, ParquetColumn column, ParquetSharp.ColumnWriter chunk)
    {
        var leaf = column.Leaf;
        var usage = new BufferUsage();
        var pending = new ColumnEntries(leaf.Definition, leaf.Stored.Width, usage);
        var number = new byte[StoredType.NumberBytesMax];
        var rowCount = 0L;
        Read(source, fields, leaf, Take);
        Flush();
        if (rowCount != source.MetaData.NumRows)
        {
            throw leaf.Misfit("does not have the rows of its file");
        }

        void Take(int definition, int repetition, ReadOnlySpan<byte> value)
        {
            var width = leaf.Stored.Width;
            if (definition == leaf.Definition && width != StoredType.AnyWidth && value.Length != width)
            {
                value = value.Length < width ? leaf.Stored.Widen(value, number) : throw leaf.Misfit("is too narrow");
            }

            rowCount += repetition == 0 ? 1 : 0;
            _groupBytes += pending.Add(definition, repetition, value);
            if (usage.SizeBytes >= PendingBytesMax)
            {
                Flush();
            }
        }

        void Flush()
        {
            column.Write(pending, chunk);
            pending.Clear();
            usage.SizeBytes = 0;
        }
    }
}
