using FastLog.Iceberg.Columns;
using FastLog.Iceberg.Files;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.Inference;
using FastLog.Iceberg.Rows;
using FastLog.Iceberg.Status;
using FastLog.Records;

namespace FastLog.Iceberg.Writing;

/// <summary>
/// Uncommitted rows of one schema of a table: a buffer for each day or hour, and the files of buffers that were full.
/// All partitions of the topic share the buffers, so their number costs no memory.
/// </summary>
internal sealed class PendingRows(
    TableMetadata table, RowKind kind, string topicId, MemoryShare memory, ITableFiles files, TimeProvider time)
{
    // About what a column takes in a buffer without rows, or in a file's metrics.
    private const int ColumnOverheadBytes = 512;

    // Partition, offset and timestamp.
    private const int FirstColumnsCount = 3;

    private readonly Envelope _envelope = new(table, kind, topicId);
    private readonly long _overheadBytes = (long)table.Schema.AllFields.Count() * ColumnOverheadBytes;
    private readonly Dictionary<int, RowBuffer> _buffers = [];
    private readonly List<DataFile> _written = [];
    private long _metricsBytes;

    // Plain JSON has one decoder for each schema of the table, as it has one of these.
    private MisfitTally? _valuesTally, _keysTally;

    public IReadOnlyList<DataFile> Files => _written;

    /// <summary>What these rows have of plain JSON outside its first columns.</summary>
    public IEnumerable<Misfit> Misfits =>
        [.. _valuesTally?.Read("") ?? [], .. _keysTally?.Read($"{RecordPart.KeyFieldsName}.") ?? []];

    /// <summary>How many files there will be when all buffers are written.</summary>
    public int FilesCount { get; private set; }

    public TimeSpan FilesAge => _written is [var first, ..]
        ? time.GetUtcNow() - TablePaths.CreatedAt(first.Path)!.Value
        : TimeSpan.Zero;

    /// <summary>The memory of the buffers.</summary>
    public long HeldBytes { get; private set; }

    /// <summary>With less memory, a buffer's columns would leave no room for its rows.</summary>
    public long HeldBytesMin => 4 * _overheadBytes;

    /// <summary>The data in the fullest buffer.</summary>
    public long LargestBytes { get; private set; }

    /// <summary>Some engines read a file with the schema of the snapshot that added it, so both must agree.</summary>
    /// <remarks>A file's partition has a meaning only in its spec.</remarks>
    public bool Fit(TableMetadata current) => current.Uuid == table.Uuid && current.Schema.Id == table.Schema.Id
        && current.Partitioning == table.Partitioning;

    /// <returns>Null, or why the record does not fit.</returns>
    public string? Add(int partition, in RecordView record, in RowBinding binding)
    {
        var rows = BufferOf(table.Partitioning.PartitionOf(Envelope.MicrosOf(record)));
        var capacityBytes = rows.CapacityBytes;
        var failure = _envelope.Add(partition, record, binding, rows);
        _valuesTally ??= (binding.Value.Decoder as PlainJsonDecoder)?.Tally;
        _keysTally ??= (binding.Key.Decoder as PlainJsonDecoder)?.Tally;
        FilesCount += failure is null && rows.RowCount == 1 ? 1 : 0;
        HeldBytes += rows.CapacityBytes - capacityBytes;
        LargestBytes = Math.Max(LargestBytes, rows.SizeBytes);
        return failure;
    }

    public void AddRejected(int partition, in RecordView record, string reason)
    {
        if (Add(partition, record, Because(reason)) is null)
        {
            return;
        }

        var bare = record with { HeaderCount = 0, HeaderBytes = default };
        if (Add(partition, bare, Because($"{reason}; its headers are too large to keep")) is { } failure)
        {
            throw new InvalidDataException($"the table at {table.Location} takes no rows: {failure}");
        }
    }

    /// <summary>Writes each buffer of at least this size to a file, and keeps its memory for the next rows.</summary>
    public async Task FlushAsync(long bytesMin, CancellationToken cancellationToken)
    {
        foreach (var (timePartition, rows) in _buffers.Where(buffer => buffer.Value.SizeBytes >= bytesMin).ToList())
        {
            await WriteFileAsync(timePartition, rows, cancellationToken);
        }

        Measure();
    }

    /// <summary>Frees buffers, the empty and then the fullest first, until no more than this is held.</summary>
    public async Task ShrinkAsync(long heldBytesMax, CancellationToken cancellationToken)
    {
        ReleaseEmpty();
        foreach (var timePartition in _buffers.Keys.OrderByDescending(key => _buffers[key].SizeBytes).ToList())
        {
            if (HeldBytes <= heldBytesMax)
            {
                break;
            }

            var rows = _buffers[timePartition];
            await WriteFileAsync(timePartition, rows, cancellationToken);
            _buffers.Remove(timePartition);
            HeldBytes -= rows.CapacityBytes + _overheadBytes;
        }

        Measure();
    }

    public void ReleaseEmpty()
    {
        foreach (var (timePartition, _) in _buffers.Where(buffer => buffer.Value.RowCount == 0).ToList())
        {
            _buffers.Remove(timePartition);
        }

        Measure();
    }

    /// <summary>Deletes nothing: a commit without an answer may have added the files, or may yet.</summary>
    public void ForgetFiles()
    {
        Invariant.Check(FilesCount == _written.Count, "no buffered row outlives its commit");
        _written.Clear();
        _valuesTally?.Clear();
        _keysTally?.Clear();
        (FilesCount, _metricsBytes) = (0, 0);
    }

    private static RowBinding Because(string reason) => new(default, new Binding(null, reason));

    private RowBuffer BufferOf(int timePartition)
    {
        if (!_buffers.TryGetValue(timePartition, out var rows))
        {
            _buffers[timePartition] = rows = new RowBuffer(table.Schema);
            HeldBytes += rows.CapacityBytes + _overheadBytes;
        }

        return rows;
    }

    private async Task WriteFileAsync(int timePartition, RowBuffer rows, CancellationToken cancellationToken)
    {
        if (rows.RowCount == 0)
        {
            return;
        }

        var parquet = await ParquetFile.WriteAsync(rows, cancellationToken);
        var path = TablePaths.NewDataFile(table, timePartition, time.GetUtcNow());
        await files.WriteAsync(path, parquet.Bytes, cancellationToken);

        // Bounds only let queries skip files, so they are not worth an early commit. A merge brings them back.
        var columns = _metricsBytes <= memory.MetricsBytes
            ? parquet.Columns
            : [.. parquet.Columns.Take(FirstColumnsCount)];
        _metricsBytes += columns.Count * ColumnOverheadBytes;
        _written.Add(new DataFile(path, timePartition, parquet.RowCount, parquet.Bytes.Length, columns));
        rows.Clear();
    }

    private void Measure()
    {
        HeldBytes = _buffers.Values.Sum(rows => rows.CapacityBytes + _overheadBytes);
        LargestBytes = _buffers.Values.Select(rows => rows.SizeBytes).DefaultIfEmpty().Max();
    }
}
