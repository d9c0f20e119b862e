using System.Buffers;
using FastLog.Platform;
using FastLog.Platform.Sharing;
using FastLog.Storage.Gathering;
using FastLog.Storage.Parts;

namespace FastLog.Storage;

/// <summary>
/// A log that syncs gathers its appends in memory. One that falls idle leaves its file as Kafka would.
/// </summary>
public sealed class LogGathering(SegmentSet set, LogCommits commits)
{
    private LogActivity _activity = new();
    private volatile bool _isGathering;
    private (long BaseOffset, int SegmentBytes) _fullBytesKey;
    private long _fullBytes;

    /// <summary>Whether the log may hold memory or reserved space, so that it needs <see cref="WriteBehind"/>.
    /// </summary>
    public bool IsGathering => _isGathering;

    public LateReaders Late { get; } = new(set);

    public void NoteRead() => _activity.NoteRead();

    public void NoteUploads() => _activity.NoteUploads();

    public void NoteMiss() => _activity.NoteMiss();

    /// <summary>What is acknowledged without a sync must survive the death of the process, so the kernel gets it at
    /// once.</summary>
    public bool MayGather(LogConfig config) =>
        config.SyncsBeforeAck && config.MayGather && set.Resources.TailCache is not null;

    /// <summary>Writes out what has waited too long, and gives back the memory that is not needed.</summary>
    /// <inheritdoc cref="GatheringFile.WriteBehind" path="/returns"/>
    /// <exception cref="DiskException">A write failed; the directory must go offline.</exception>
    public bool WriteBehind()
    {
        if (!_isGathering || !set.IsUsable)
        {
            return false;
        }

        var (active, wasDirect) = (set.Segments[^1], false);
        if (active.Log.TryAcquire())
        {
            using var held = active.Log;
            wasDirect = active.Appender.WriteBehind();
        }

        // A direct write repeats the last block from memory, so such a log keeps its last chunk between its appends.
        if (!active.Appender.IsDirect || _activity.HasPaused(set.NowMs))
        {
            CloseTail(active);
        }

        // An append that meets the pause has to change threads, so there is no pause without need.
        if (active.Index.HasManyBuffered || active.TimeIndex.HasManyBuffered)
        {
            StoreEntriesOrRest(mayRest: false);
        }

        return wasDirect;
    }

    /// <summary>Ends the gathering of an idle log. If it has space to give back, that takes a sync.</summary>
    /// <returns>Whether the log was idle.</returns>
    /// <exception cref="DiskException">A write failed; the directory must go offline.</exception>
    public bool RestIfIdle()
    {
        if (!_isGathering || !set.IsUsable || !_activity.IsIdle(set.NowMs))
        {
            return false;
        }

        StoreEntriesOrRest(mayRest: true);
        return true;
    }

    /// <summary>Puts bytes behind the segment's end: into memory if it can, and otherwise into the file.</summary>
    /// <returns>False when the bytes need the disk and may use only memory.</returns>
    public bool TryWrite(
        LogSegment active, ReadOnlySpan<byte> head, in ReadOnlySequence<byte> payload, LogConfig config, long nowMs)
    {
        var sizeInBytes = head.Length + payload.Length;
        if (!TryGather(active, head, payload, config, nowMs))
        {
            if (DiskAccess.IsMemoryOnly)
            {
                return false;
            }

            var position = active.Appender.Write(head, payload);
            if (!config.SyncsBeforeAck)
            {
                set.Resources.Writeback.NoteWritten(active.Appender, position, sizeInBytes);
            }
        }

        _activity.NoteAppend(nowMs, sizeInBytes);
        return true;
    }

    private bool TryGather(
        LogSegment active, ReadOnlySpan<byte> head, in ReadOnlySequence<byte> payload, LogConfig config, long nowMs)
    {
        // Gathering reserves space ahead, which must not be what the directory gave up for a full disk.
        if (!MayGather(config) || !set.Resources.Space.Reserve.IsWhole)
        {
            return false;
        }

        _isGathering = true;
        var (readers, isRead) = _activity.ReadersAt(nowMs, set.Resources.Options.UnreadMsMin);
        readers = config.IsCompacted ? Readers.BackgroundTask
            : readers == Readers.AtTail && !isRead && commits.IsReadElsewhere ? Readers.Elsewhere
            : readers;
        var needs = new TailNeeds(
            readers, isRead, FullBytes(active, config.SegmentBytes), _activity.AheadBytesMax(nowMs));
        return active.Appender.TryGather(head, payload, set.Resources.TailCache!, needs);
    }

    private void CloseTail(LogSegment active)
    {
        using var memory = set.InMemory();
        if (!set.AreAppendsPaused)
        {
            active.Appender.CloseTail();
        }
    }

    private void StoreEntriesOrRest(bool mayRest)
    {
        using var paused = set.PauseAppends();
        if (!set.IsUsable)
        {
            return;
        }

        using var held = set.Segments[^1].Log.Acquire();
        set.Segments[^1].Appender.StoreManyEntries();
        if (mayRest && _activity.IsIdle(set.NowMs))
        {
            _isGathering = false;
            set.Segments[^1].Appender.Settle(set.Config.Preallocate);
        }
    }

    // Every append needs this size, and finding it takes a hash of the topic's name.
    private long FullBytes(LogSegment active, int segmentBytes)
    {
        if (_fullBytesKey != (active.BaseOffset, segmentBytes))
        {
            _fullBytesKey = (active.BaseOffset, segmentBytes);
            _fullBytes = RollRule.FullBytes(active, set.Partition, segmentBytes);
        }

        return _fullBytes;
    }
}
