using System.Buffers;
using FastLog.Records;
using FastLog.Storage.Gathering;

namespace FastLog.Storage;

/// <summary>
/// The only way to change a segment: it writes batches, indexes them, moves the tail that readers see, syncs and
/// truncates. Appends, compaction and recovery all go through it.
/// <para>Concurrency: one writer at a time, which for an open log is whoever holds the log's lock. Syncs may run beside
/// the writer. Every caller holds a reference to the segment's <see cref="SegmentFile"/>.</para>
/// </summary>
public sealed class SegmentAppender(LogSegment segment, GatheringFile file)
{
    // The kernel keeps a run of pages (a folio) that reaches over the end of a range; none reaches over such a step.
    private const int UncacheStepBytes = 4 * 1024 * 1024;

    private long _tail;
    private int _uncachedBytes;

    /// <summary>The next offset and the size in bytes, of one moment. Readers need no lock for it.</summary>
    public (long NextOffset, int SizeInBytes) Tail
    {
        get
        {
            var tail = Volatile.Read(ref _tail);
            return (segment.BaseOffset + (tail >>> 32), (int)(tail & int.MaxValue));
        }
    }

    /// <summary>
    /// How many bytes from the start on survive a crash, in this file or in the commit journal. Kept for the newest
    /// segment only, under the log's lock.
    /// </summary>
    public int CommittedBytes { get; set; }

    /// <inheritdoc cref="GatheringFile.IsDirect"/>
    public bool IsDirect => file.IsDirect;

    /// <summary>Bytes appended since the last index entry.</summary>
    public int BytesSinceIndexEntry { get; set; }

    /// <summary>The parts of <see cref="SyncIndexes"/>, which may run side by side.</summary>
    public Action[] IndexSyncs => [segment.Index.FlushData, segment.TimeIndex.FlushData, segment.Transactions.Flush];

    /// <summary>Writes behind the tail. Readers see the bytes after <see cref="Publish"/>.</summary>
    /// <returns>Where the bytes start.</returns>
    /// <exception cref="DiskException">The disk failed; or it is full, and the file is as it was.</exception>
    public int Write(ReadOnlySpan<byte> head, in ReadOnlySequence<byte> payload)
    {
        var position = Tail.SizeInBytes;
        try
        {
            file.Write(position, head, payload);
            return position;
        }
        catch (DiskException failure) when (failure.IsOutOfSpace)
        {
            try
            {
                var hasRemains = file.Read(position, new byte[1]) > 0;
                file.Truncate(position);
                if (hasRemains)
                {
                    // Mixed with a later append by a crash, they would pass for damage.
                    file.FlushData();
                }
            }
            catch (DiskException undo)
            {
                throw undo.AsFinal();
            }

            throw;
        }
    }

    /// <summary>Like <see cref="Write"/>, but to memory; false when there is no room for that.</summary>
    public bool TryGather(
        ReadOnlySpan<byte> head, in ReadOnlySequence<byte> payload, TailCache cache, in TailNeeds needs) =>
        file.TryGather(Tail.SizeInBytes, head, payload, cache, needs);

    /// <inheritdoc cref="GatheringFile.CloseTail"/>
    public void CloseTail() => file.CloseTail();

    /// <summary>Writes the index entries that appends have left in memory, if they are many.</summary>
    public void StoreManyEntries()
    {
        try
        {
            segment.Index.StoreIfMany();
            segment.TimeIndex.StoreIfMany();
        }
        catch (DiskException failure) when (failure.IsOutOfSpace || failure.IsRefused)
        {
            // They stay in memory.
        }
    }

    /// <summary>Writes out what has been in memory since the last call. It may run beside the writer.</summary>
    public bool WriteBehind() => file.WriteBehind();

    /// <summary>Ends gathering: the file ends with its last batch, and no crash brings its zeros back.</summary>
    public void Settle(bool isPreallocated)
    {
        if (!file.TryRest(Tail.SizeInBytes, isPreallocated))
        {
            Trim();
            SyncRecords();
        }
    }

    /// <summary>Counts one batch in: timestamps, and the indexes when enough bytes went by.</summary>
    public void Account(in RecordBatchHeader header, int position, int indexIntervalBytes, bool indexesFit = true)
    {
        AccountInMemory(header, position, indexIntervalBytes, indexesFit && TryPrepareIndexes());
        StoreManyEntries();
    }

    /// <summary>Reads what the next index entries depend on. Entries are a help and not the truth, so an index whose
    /// file cannot be opened only gets sparser.</summary>
    public bool TryPrepareIndexes()
    {
        try
        {
            _ = segment.TimeIndex.LastTimestampMs;
            return true;
        }
        catch (DiskException failure) when (failure.IsOutOfSpace || failure.IsRefused)
        {
            return false;
        }
    }

    /// <summary>The part of <see cref="Account"/> that needs no disk, after <see cref="TryPrepareIndexes"/>.</summary>
    public void AccountInMemory(in RecordBatchHeader header, int position, int indexIntervalBytes, bool indexesFit)
    {
        if (position == 0)
        {
            segment.FirstTimestampMs = header.MaxTimestamp;
        }

        if (header.MaxTimestamp > segment.MaxTimestampMs)
        {
            (segment.MaxTimestampMs, segment.MaxTimestampOffset) = (header.MaxTimestamp, header.LastOffset);
        }

        if (BytesSinceIndexEntry > indexIntervalBytes && indexesFit)
        {
            segment.Index.Append(header.LastOffset, position);
            AppendTimeEntry();
            BytesSinceIndexEntry = 0;
        }

        BytesSinceIndexEntry += (int)Math.Min(header.TotalSizeInBytes, int.MaxValue - BytesSinceIndexEntry);
    }

    /// <summary>Shows readers what the file holds. Size and offset only grow.</summary>
    public void Publish(long nextOffset, long sizeInBytes)
    {
        var (nextBefore, sizeBefore) = Tail;
        Invariant.Check(nextOffset >= nextBefore && sizeInBytes >= sizeBefore, "a segment object never shrinks");
        Invariant.Check(nextOffset - segment.BaseOffset <= 1L + int.MaxValue, "offsets of a segment fit its index");
        Invariant.Check(sizeInBytes <= int.MaxValue, "positions of a segment fit its index");
        Volatile.Write(ref _tail, (nextOffset - segment.BaseOffset) << 32 | sizeInBytes);
    }

    /// <summary>Copies bytes that are not synced yet, so that the commit journal can vouch for them.</summary>
    /// <exception cref="DiskException">They cannot be read, or a sync of the file has failed.</exception>
    public void CopyUnsynced(int position, Span<byte> destination)
    {
        if (file.Read(position, destination) < destination.Length)
        {
            throw new DiskException("pread", file.Path, DiskException.InputOutputError);
        }

        // After the read: whoever saw a sync fail may not have taken the directory offline yet, and the kernel may have
        // dropped these bytes.
        file.ThrowIfSyncFailed();
    }

    /// <inheritdoc cref="GatheringFile.BeginWrite"/>
    public DiskRequest? BeginWrite(DiskBatch batch) => file.BeginWrite(batch);

    /// <inheritdoc cref="GatheringFile.EndWrite"/>
    public void EndWrite(DiskRequest request) => file.EndWrite(request);

    /// <inheritdoc cref="GatheringFile.BeginSync"/>
    public DiskRequest BeginSync(DiskBatch batch) => file.BeginSync(batch);

    /// <inheritdoc cref="GatheringFile.EndSync"/>
    public void EndSync(DiskRequest request) => file.EndSync(request);

    /// <summary>Has the device take a range that is in the page cache. It takes its own reference.</summary>
    /// <exception cref="DiskException">The disk failed; that is as final as a failed sync.</exception>
    public void WriteBack(int position, int sizeInBytes)
    {
        if (file.IsDirty && !segment.Log.IsRetired && segment.Log.TryAcquire())
        {
            using var held = segment.Log;
            file.WriteBack(position, sizeInBytes);
        }
    }

    /// <summary>Makes the written batches survive a crash.</summary>
    public void SyncRecords() => file.FlushData();

    /// <summary>Writes the indexes out, the last time entry included: nothing will be appended soon, or ever.</summary>
    public void StoreIndexes()
    {
        AppendTimeEntry();
        segment.Index.Store(releaseBuffer: true);
        segment.TimeIndex.Store(releaseBuffer: true);
        segment.Transactions.Store();
    }

    /// <summary>Makes the stored index entries survive a crash.</summary>
    public void SyncIndexes() => Array.ForEach(IndexSyncs, sync => sync());

    /// <summary>Makes the segment survive a crash as it is, indexes included.</summary>
    public void Complete()
    {
        StoreIndexes();
        SyncRecords();
        SyncIndexes();
    }

    /// <summary>Drops what lies behind the tail: preallocated space, or a write that a crash left unfinished.</summary>
    public void Trim() => file.Truncate(Tail.SizeInBytes);

    /// <summary>Drops the batches from a position on, with their index entries. Nothing is synced.</summary>
    /// <returns>The same files seen anew: readers of this object must not mix old positions with new bytes.</returns>
    public LogSegment Truncate(long nextOffset, long sizeInBytes)
    {
        segment.Index.TruncateTo(nextOffset);
        segment.TimeIndex.TruncateTo(nextOffset);
        segment.Transactions.TruncateTo(nextOffset);
        var cut = new LogSegment(segment.BaseOffset, segment.Log, segment.CreatedMs)
        {
            FirstTimestampMs = segment.FirstTimestampMs,
            IsReady = true,
            SoundFrom = (int)Math.Min(segment.SoundFrom, sizeInBytes),
        };
        cut.Appender.Publish(nextOffset, sizeInBytes);
        cut.Appender.Trim();
        return cut;
    }

    /// <summary>Lets the page cache go of synced bytes before a position. It takes its own reference.</summary>
    public void Uncache(int endPosition)
    {
        endPosition -= endPosition % UncacheStepBytes;
        if (endPosition > _uncachedBytes && segment.Log.TryAcquire())
        {
            file.Uncache(_uncachedBytes, endPosition - _uncachedBytes);
            _uncachedBytes = endPosition;
            segment.Verified.NoteUncached(endPosition);
            segment.Log.Dispose();
        }
    }

    private void AppendTimeEntry()
    {
        if (segment.MaxTimestampMs >= 0)
        {
            segment.TimeIndex.AppendIfLarger(segment.MaxTimestampMs, segment.MaxTimestampOffset);
        }
    }
}
