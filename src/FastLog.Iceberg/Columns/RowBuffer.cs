using FastLog.Iceberg.Format;
using FastLog.Records;

namespace FastLog.Iceberg.Columns;

/// <summary>Rows on their way to a Parquet file, already split into columns. For one thread at a time.</summary>
/// <remarks>
/// A field that is not written is null. A value that does not fit throws <see cref="InvalidDataException"/> with the
/// reason, and its row must then be rolled back.
/// </remarks>
public sealed class RowBuffer
{
    /// <summary>Limits the lists and maps of a row, where a small record could expand without bound.</summary>
    public const int RepeatedBytesMax = 64 << 20;

    private readonly BufferUsage _usage = new();
    private long _sizeBeforeRow;

    public RowBuffer(TableSchema schema)
    {
        Schema = schema;
        Root = new StructWriter(new Field(0, "", schema.Root, IsRequired: true), parent: null, _usage);
    }

    public TableSchema Schema { get; }

    public StructWriter Root { get; }

    public int RowCount { get; private set; }

    public bool HasOpenRow { get; private set; }

    /// <summary>The size of the rows before compression.</summary>
    public long SizeBytes => _usage.SizeBytes;

    /// <summary>The memory that the buffer holds.</summary>
    public long CapacityBytes => _usage.CapacityBytes;

    public void BeginRow()
    {
        Invariant.Check(!HasOpenRow, "a row ends before the next begins");
        foreach (var leaf in Root.Leaves)
        {
            leaf.Entries.Mark();
        }

        _sizeBeforeRow = _usage.SizeBytes;
        _usage.RepeatedBytes = 0;
        HasOpenRow = true;
        Root.Begin();
    }

    public void EndRow()
    {
        Invariant.Check(HasOpenRow, "only an open row ends");
        Root.Complete(0, 0);
        HasOpenRow = false;
        RowCount++;
    }

    /// <summary>Discards the open row, however far it was written.</summary>
    public void RollbackRow()
    {
        Invariant.Check(HasOpenRow, "only an open row is rolled back");
        Root.Rollback();
        _usage.SizeBytes = _sizeBeforeRow;
        HasOpenRow = false;
    }

    /// <summary>Discards all rows, and keeps their memory for the next.</summary>
    public void Clear()
    {
        Invariant.Check(!HasOpenRow, "a buffer is cleared between rows");
        foreach (var leaf in Root.Leaves)
        {
            leaf.Entries.Clear();
        }

        _usage.SizeBytes = 0;
        RowCount = 0;
    }
}
