using FastLog.Iceberg.Format;
using FastLog.Records;
using ParquetSharp;

namespace FastLog.Iceberg.Columns;

/// <summary>A Parquet file that is being written to memory.</summary>
internal sealed class ParquetOutput : IDisposable
{
    private const int PageBytes = 512 << 10;

    // A column of mostly distinct values soon reaches this, and is then spared the hashing.
    private const int DictionaryBytesMax = 64 << 10;

    private readonly MemoryStream _bytes = new();

    public ParquetOutput(RowBuffer rows)
    {
        using var schema = ParquetSchema.Of(rows.Schema);
        using var builder = new WriterPropertiesBuilder();
        using var properties = builder
            .Compression(Compression.Zstd)
            .CompressionLevel(1)
            .DataPagesize(PageBytes)
            .DictionaryPagesizeLimit(DictionaryBytesMax)
            .EnablePageChecksum()
            .DisableWritePageIndex() // Iceberg's readers skip by files and row groups.
            .MemoryPool(MemoryPool.SystemMemoryPool()) // The library's own allocator keeps freed memory resident.
            .Build();
        Columns = [.. rows.Root.Leaves.Select(leaf => new ParquetColumn(leaf))];
        Writer = new ParquetFileWriter(_bytes, schema, properties, leaveOpen: true);
    }

    public ParquetColumn[] Columns { get; }

    public ParquetFileWriter Writer { get; }

    public ParquetFile Finish(long rowCount)
    {
        Writer.Close();
        var bytes = _bytes.GetBuffer().AsMemory(0, (int)_bytes.Length);
        using var written = new ParquetInput(bytes);
        Invariant.Check(written.RowCount == rowCount, "a file has all rows that were written to it");

        var metrics = new List<ColumnMetrics>();
        foreach (var (index, column) in Columns.Index())
        {
            // Engines would take the counts of a list's elements for counts of rows.
            if (column.Leaf.Repetition == 0)
            {
                metrics.Add(column.ToMetrics(written.SizeOf(index)));
            }
        }

        return new ParquetFile(bytes, rowCount, metrics);
    }

    public void Dispose()
    {
        Writer.Dispose();
        _bytes.Dispose();
    }
}
