using System.Buffers;
using FastLog.Platform;
using FastLog.Platform.Sharing;
using FastLog.Storage.Gathering;
using FastLog.Storage.Parts;

namespace FastLog.Storage;

/// <summary>A busy log gathers its appends in memory; one that falls idle leaves its file as Kafka would.</summary>
public sealed class LogGathering(SegmentSet set, LogCommits commits)
{
    private GatherRule _gatherRule = new();
    private volatile bool _isGathering;
    private (long BaseOffset, int SegmentBytes) _fullBytesKey;
    private long _fullBytes;

    public bool IsGathering => _isGathering;

    public LateReaders Late { get; } = new(set);

    public void NoteRead() => _gatherRule.NoteRead();

    public void NoteUploads() => _gatherRule.NoteUploads();

    public void NoteMiss() => _gatherRule.NoteMiss();

    /// <summary>Writes out what has waited too long, and ends the gathering of an idle log.</summary>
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

        // An append that meets the pause has to change threads, so there is no pause without need.
        if (active.Index.HasManyBuffered || active.TimeIndex.HasManyBuffered || _gatherRule.IsIdle(set.NowMs))
        {
            StoreEntriesOrRest();
        }

        return wasDirect;
    }

    /// <returns>Where the bytes start in the segment; null when they need the disk and may use only memory.</returns>
    public int? Write(
        LogSegment active, ReadOnlySpan<byte> head, in ReadOnlySequence<byte> payload, LogConfig config, long nowMs)
    {
        // What is acknowledged without a sync must survive the death of the process, so the kernel gets it at once.
        if (config.SyncsBeforeAck
            && config.MayGather
            // Gathering reserves space ahead, which must not be what the directory gave up for a full disk.
            && set.Store.Space.Reserve.IsWhole
            && set.Store.Resources.TailCache is { } cache
            && IsBusy(head.Length + payload.Length, payload.Length, cache, nowMs) is var isBusy
            // A write to the file would end the history, which a consumer that has paused may still need.
            && (isBusy || active.Appender.HasHistory))
        {
            (_isGathering, _gatherRule.IsQuiet) = (true, !isBusy);
            var (readers, isRead) = _gatherRule.ReadersAt(nowMs, cache.Options.UnreadMsMin);
            readers = !isBusy ? Readers.Nobody
                : config.IsCompacted ? Readers.BackgroundTask
                : readers == Readers.AtTail && !isRead && commits.IsReadElsewhere ? Readers.Elsewhere
                : readers;
            var fullBytes = FullBytes(active, config.SegmentBytes);
            if (active.Appender.TryGather(head, payload, cache, readers, isRead, fullBytes))
            {
                return active.SizeInBytes;
            }
        }

        if (DiskAccess.IsMemoryOnly)
        {
            return null;
        }

        var position = active.Appender.Write(head, payload);
        if (!config.SyncsBeforeAck)
        {
            set.Store.Resources.Writeback.NoteWritten(active.Appender, position, head.Length + payload.Length);
        }

        return position;
    }

    private void StoreEntriesOrRest()
    {
        using var paused = set.PauseAppends();
        if (!set.IsUsable)
        {
            return;
        }

        using var held = set.Segments[^1].Log.Acquire();
        set.Segments[^1].Appender.StoreManyEntries();
        if (_gatherRule.TryRest(set.NowMs))
        {
            _isGathering = false;
            set.Segments[^1].Appender.Settle();
        }
    }

    // Only what is gathered can be written directly, which a device at its limit cannot wait for.
    private bool IsBusy(long sizeInBytes, long payloadBytes, TailCache cache, long nowMs) =>
        _gatherRule.Gathers(nowMs, sizeInBytes, cache.Options)
        || (set.Store.Resources.Disk.Device.AreRequestsScarce && payloadBytes >= 2 * IFile.BlockBytes);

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
