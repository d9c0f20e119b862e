using FastLog.Coordination.Share;
using FastLog.Platform;
using FastLog.Platform.Sharing;
using FastLog.Protocol;
using FastLog.Records;
using FastLog.Replication.Partitions;
using FastLog.Storage;
using FastLog.Storage.Segments;

namespace FastLog.Broker.Shares;

/// <summary>
/// Reads a partition for a share group. It keeps the batches of its last read, since the next members take the next
/// records. Share consumers do not filter transactions, so that is done here. One thread at a time. Only on a
/// thread of the partition's disk does it read what is not in memory.
/// </summary>
internal sealed class ShareLogReader(Partition partition, ReadIsolation isolation) : IShareLog, IDisposable
{
    private const int ReadBytesMax = 64 * 1024;
    private const int DiskReadBytesMax = 256 * 1024;

    private readonly PooledBufferWriter _bytes = new();
    private readonly BatchSlicer _slicer = new();
    private readonly List<long> _lastOffsets = [];
    private readonly List<(int Position, bool IsDeliverable)> _batches = [];
    private long _firstOffset;
    private int _found;

    // Why the disk gave no batches. The next read from memory tells it, because that would only miss again.
    private ErrorCode? _diskError;

    public long EndOffset => partition.EndOffsetFor(isolation);

    /// <summary>Where <see cref="Send"/> writes.</summary>
    public PooledBufferWriter? Output { get; set; }

    /// <summary>Why the last <see cref="Find"/> could not read the log; None when it could.</summary>
    public ErrorCode Error { get; private set; }

    /// <summary>Above 0 when the last read gave nothing for lack of a download from the object store.</summary>
    public long AwaitedDownload { get; set; }

    /// <summary>The offset for which a <see cref="Find"/> gave nothing because it needs the disk.</summary>
    public long? MissedOffset { get; set; }

    private RecordBatchView Found => new(_bytes.WrittenSpan[_batches[_found].Position..]);

    public LogBatch? Find(long offset)
    {
        Error = ErrorCode.None;
        if (partition.LogStartOffset is var start && offset < start)
        {
            return new LogBatch(offset, start - 1, RecordBatchHeader.NoTimestamp, IsDeliverable: false);
        }

        if ((_batches.Count == 0 || offset < _firstOffset || offset > _lastOffsets[^1]) && !TryRead(offset))
        {
            return null;
        }

        var index = _lastOffsets.BinarySearch(offset);
        _found = index < 0 ? ~index : index;
        var header = Found.Header;
        var isThinned = header.RecordsCount <= header.LastOffsetDelta;
        var first = isThinned && _slicer.TryOpen(Found) ? _slicer.FindRecord(offset) : header.BaseOffset;
        return new LogBatch(
            first ?? offset, header.LastOffset, header.MaxTimestamp, first.HasValue && _batches[_found].IsDeliverable);
    }

    public int SizeOf(long firstOffset, long lastOffset) =>
        TrySlice(firstOffset, lastOffset) ? _slicer.SizeOf(firstOffset, lastOffset) : Found.Bytes.Length;

    public int Send(long firstOffset, long lastOffset)
    {
        var before = Output!.WrittenCount;
        if (TrySlice(firstOffset, lastOffset))
        {
            _slicer.Write(firstOffset, lastOffset, Output);
        }
        else
        {
            Output.Write(Found.Bytes);
        }

        return Output.WrittenCount - before;
    }

    /// <summary>The bytes from an offset to the end; the bound at a segment's end or an error, as in Kafka, and
    /// for records so old that they are not in memory.</summary>
    public int CountBytes(long offset, int bytesMax)
    {
        try
        {
            if (!partition.TryReadFromMemory(offset, bytesMax, isolation, atLeastOneBatch: true, out var read))
            {
                return bytesMax;
            }

            read.Release();
            return read.Error == ErrorCode.None && read.NextOffset >= read.EndOffset ? read.SizeInBytes : bytesMax;
        }
        catch (Exception e) when (e is IOException or LogUnavailableException)
        {
            return bytesMax;
        }
    }

    public void Dispose()
    {
        _bytes.Dispose();
        _slicer.Dispose();
    }

    private bool TrySlice(long firstOffset, long lastOffset)
    {
        var batch = Found;
        return (firstOffset > batch.Header.BaseOffset || lastOffset < batch.Header.LastOffset)
            && _slicer.TryOpen(batch);
    }

    /// <summary>On a thread of the disk: what finding an offset must load in turns first; null for nothing.</summary>
    public PageLoad? FindLoad(long offset) =>
        partition.FindLoad(offset, DiskReadBytesMax, isolation, BacklogKind.Consumers);

    private bool TryRead(long offset)
    {
        if (partition.Disk.IsCurrent)
        {
            _diskError = TryRead(offset, DiskReadBytesMax) ? null : Error;
            return _diskError is null;
        }

        var diskError = offset == _firstOffset ? _diskError : null;
        _diskError = null;
        try
        {
            using var access = DiskAccess.MemoryOnly();
            return partition.MayReadFromDisk(offset, ReadBytesMax, isolation) ? Miss() : TryRead(offset, ReadBytesMax);
        }
        catch (NeedsDiskException)
        {
            return Miss();
        }

        bool Miss()
        {
            Error = diskError ?? ErrorCode.None;
            MissedOffset = diskError is null ? offset : null;
            return false;
        }
    }

    private bool TryRead(long offset, int bytesMax)
    {
        _bytes.Clear();
        _batches.Clear();
        _lastOffsets.Clear();
        _firstOffset = offset;
        try
        {
            var read = partition.Read(offset, bytesMax, isolation, atLeastOneBatch: true);
            // Retention has passed the offset just now, and the next look tells so.
            Error = read.Error == ErrorCode.OffsetOutOfRange ? ErrorCode.None : read.Error;
            AwaitedDownload = read.AwaitedDownload;
            read.CopyTo(_bytes.GetSpan(read.SizeInBytes));
            _bytes.Advance(read.SizeInBytes);
            Index([.. read.Aborted]);
        }
        catch (Exception e) when (e is IOException or LogUnavailableException or RecordFormatException)
        {
            Error = e is RecordFormatException ? ErrorCode.CorruptMessage : ErrorCode.KafkaStorageError;
        }

        return _batches.Count > 0;
    }

    private void Index(List<AbortedTransaction> aborted)
    {
        for (var position = 0; position < _bytes.WrittenCount;)
        {
            var header = new RecordBatchView(_bytes.WrittenSpan[position..]).Header;
            var transaction = header.IsTransactional ? IndexIn(aborted, header) : -1;
            if (transaction >= 0 && header.IsControl)
            {
                aborted.RemoveAt(transaction);
            }

            _batches.Add((position, transaction < 0 && header is { IsControl: false, RecordsCount: > 0 }));
            _lastOffsets.Add(header.LastOffset);
            position += (int)header.TotalSizeInBytes;
        }
    }

    private static int IndexIn(List<AbortedTransaction> aborted, RecordBatchHeader batch) =>
        aborted.FindIndex(open => open.ProducerId == batch.ProducerId && open.FirstOffset <= batch.LastOffset);
}
