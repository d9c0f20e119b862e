using FastLog.Iceberg.Format;
using FastLog.Records;
using ParquetSharp;

namespace FastLog.Iceberg.Columns;

/// <summary>A complete data file, with the metrics of its columns outside lists and maps.</summary>
internal sealed record ParquetFile(ReadOnlyMemory<byte> Bytes, long RowCount, IReadOnlyList<ColumnMetrics> Columns)
{
    /// <summary>Encodes the rows on the calling thread, and leaves the buffer as it is.</summary>
    public static Task<ParquetFile> WriteAsync(RowBuffer rows, CancellationToken cancellationToken)
    {
        Invariant.Check(!rows.HasOpenRow, "a file has only complete rows");
        using var output = new ParquetOutput(rows);
        using var group = output.Writer.AppendRowGroup();
        foreach (var column in output.Columns)
        {
            cancellationToken.ThrowIfCancellationRequested();
            column.Write(column.Leaf.Entries, group.NextColumn());
        }

        return Task.FromResult(output.Finish(rows.RowCount));
    }

    /// <summary>
    /// Joins files that FastLog wrote with this schema or an earlier one, in their order. Memory holds one of them, the
    /// result, and a page of each column.
    /// </summary>
    /// <exception cref="InvalidDataException">A file is damaged, or does not fit the schema.</exception>
    public static async Task<ParquetFile> MergeAsync(
        TableSchema schema, IAsyncEnumerable<ReadOnlyMemory<byte>> files, CancellationToken cancellationToken)
    {
        using var merge = new ParquetMerge(schema);
        try
        {
            await foreach (var file in files.WithCancellation(cancellationToken).ConfigureAwait(false))
            {
                merge.Append(file, cancellationToken);
            }
        }
        catch (ParquetException error)
        {
            throw new InvalidDataException($"A Parquet file cannot be read: {error.Message}", error);
        }

        return merge.Finish();
    }
}
