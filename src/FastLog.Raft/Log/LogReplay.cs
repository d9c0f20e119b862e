using FastLog.Protocol;
using FastLog.Records;
using FastLog.Storage;

namespace FastLog.Raft.Log;

/// <summary>
/// Gives a follower a snapshot, if the log needs one, and then each batch of the log once, as far as the caller says.
/// One thread at a time; another one may append to the log meanwhile, or restart it (<see cref="Leave"/>).
/// </summary>
internal sealed class LogReplay(PartitionLog log, ILogFollower follower, MetadataSnapshot? snapshot = null)
{
    private const int BatchBytesMax = 256 * 1024 * 1024;

    // What this node appended itself and has not given yet: it need not be read.
    private readonly Queue<Own> _own = new();

    private MetadataSnapshot? _snapshot = snapshot;
    private long _nextOffset = snapshot?.EndOffset ?? 0;
    private long _leftOffset;

    /// <summary>All records below it were given.</summary>
    public long NextOffset => Volatile.Read(ref _nextOffset);

    /// <summary>How many records were given.</summary>
    public long RecordsCount { get; private set; }

    private bool HasLeft => NextOffset < Volatile.Read(ref _leftOffset);

    /// <summary>Gives all that the log has below an offset.</summary>
    /// <exception cref="RaftException">The log cannot be read, or holds what no controller writes.</exception>
    public void RunTo(long endOffset)
    {
        if (_snapshot is { } whole)
        {
            _snapshot = null;
            Give(whole);
        }

        while (TakeOwn(endOffset) is { } own)
        {
            Volatile.Write(ref _nextOffset, own.EndOffset);
            Give(own.BaseOffset, own.Epoch, own.Values);
        }

        if (NextOffset >= endOffset || HasLeft)
        {
            return;
        }

        using var batches = log.ReadBatches(NextOffset, endOffset);
        using var scratch = new PooledBufferWriter();
        try
        {
            while (ReadNext(batches))
            {
                Replay(new RecordBatchView(batches.Batch.Span), scratch);
            }
        }
        catch (DiskException) when (HasLeft)
        {
            return;
        }

        if (batches.NextOffset < endOffset && !HasLeft)
        {
            throw new RaftException(
                $"{log.DirectoryPath}: offset {batches.NextOffset} cannot be read ({batches.Status})");
        }
    }

    /// <summary>This node has appended a batch, on another thread perhaps.</summary>
    /// <param name="baseOffset">Its first offset.</param>
    /// <param name="endOffset">Where the log ends now.</param>
    /// <param name="epoch">The epoch that this node leads.</param>
    /// <param name="values">What is for the follower: nothing of a control batch.</param>
    public void OnAppended(long baseOffset, long endOffset, int epoch, IReadOnlyList<ReadOnlyMemory<byte>> values)
    {
        lock (_own)
        {
            _own.Enqueue(new Own(baseOffset, endOffset, epoch, values));
        }
    }

    /// <summary>What is not committed was cut off the log.</summary>
    public void OnTruncated()
    {
        lock (_own)
        {
            _own.Clear();
        }
    }

    /// <summary>The log is about to be restarted at an offset, on another thread perhaps: what is before it is given by
    /// a snapshot only.</summary>
    public void Leave(long offset)
    {
        Volatile.Write(ref _leftOffset, offset);
        OnTruncated();
    }

    /// <summary>Goes on from a snapshot.</summary>
    public void Restart(MetadataSnapshot whole)
    {
        _snapshot = null;
        Volatile.Write(ref _nextOffset, whole.EndOffset);
        Give(whole);
    }

    // Only the read may wait for the metadata disk. The follower may not, though partitions can lie on the same one.
    private bool ReadNext(BatchCursor batches)
    {
        using var access = log.Disk.Borrow();
        return batches.MoveNext();
    }

    private void Give(MetadataSnapshot whole)
    {
        try
        {
            follower.OnSnapshot(whole);
            RecordsCount += whole.Values.Count;
        }
        catch (ProtocolException exception)
        {
            throw new RaftException($"{whole.Path}: {exception.Message}", exception);
        }
    }

    private void Replay(RecordBatchView batch, PooledBufferWriter scratch)
    {
        var header = batch.Header;
        var from = Math.Max(header.BaseOffset, NextOffset);
        Volatile.Write(ref _nextOffset, header.NextOffset);
        if (header.IsControl)
        {
            return;
        }

        try
        {
            Replay(batch, from, scratch);
        }
        catch (RecordFormatException exception)
        {
            throw CannotReplay(header.BaseOffset, exception);
        }
    }

    private void Replay(RecordBatchView batch, long baseOffset, PooledBufferWriter scratch)
    {
        List<ReadOnlyMemory<byte>> values = [];
        foreach (var record in batch.Records(scratch, BatchBytesMax))
        {
            // A read gives whole batches: the first one may begin with what the snapshot tells.
            if (record.Offset >= baseOffset)
            {
                Invariant.Check(record.Offset == baseOffset + values.Count, "the quorum's log has no gaps");
                // The follower may keep slices of these bytes, and the buffer is used again.
                values.Add(record.Value.ToArray());
            }
        }

        Give(baseOffset, batch.Header.PartitionLeaderEpoch, values);
    }

    private void Give(long baseOffset, int epoch, IReadOnlyList<ReadOnlyMemory<byte>> values)
    {
        if (values.Count == 0)
        {
            return;
        }

        try
        {
            follower.OnCommitted(new CommittedBatch(baseOffset, epoch, values));
            RecordsCount += values.Count;
        }
        catch (ProtocolException exception)
        {
            throw CannotReplay(baseOffset, exception);
        }
    }

    private RaftException CannotReplay(long baseOffset, Exception exception) => new(
        $"{log.DirectoryPath}: the batch at offset {baseOffset} cannot be replayed: {exception.Message}", exception);

    private Own? TakeOwn(long endOffset)
    {
        lock (_own)
        {
            while (_own.TryPeek(out var next) && next.EndOffset <= endOffset)
            {
                _own.Dequeue();
                if (next.BaseOffset == NextOffset)
                {
                    return next;
                }
            }

            return null;
        }
    }

    private sealed record Own(long BaseOffset, long EndOffset, int Epoch, IReadOnlyList<ReadOnlyMemory<byte>> Values);
}
