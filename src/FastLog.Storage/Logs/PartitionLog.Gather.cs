using System.Buffers;
using FastLog.Storage.Gathering;

namespace FastLog.Storage;

/// <content>A busy log gathers its appends in memory; one that falls idle leaves its file as Kafka would.</content>
public sealed partial class PartitionLog
{
    private GatherRule _gatherRule = new();
    private volatile bool _isGathering;

    /// <summary>Writes out what has waited too long, and ends the gathering of an idle log.</summary>
    /// <exception cref="DiskException">A write failed; the directory must go offline.</exception>
    internal void WriteBehind()
    {
        if (!_isGathering || !IsUsable)
        {
            return;
        }

        var active = Segments[^1];
        if (active.Log.TryAcquire())
        {
            using var held = active.Log;
            active.Appender.WriteBehind();
        }

        lock (_lock)
        {
            if (!IsUsable)
            {
                return;
            }

            using var held = _segments[^1].Log.Acquire();
            _segments[^1].Appender.StoreGatheredEntries();
            if (_gatherRule.TryRest(NowMs))
            {
                _isGathering = false;
                _segments[^1].Appender.Settle();
            }
        }
    }

    /// <returns>Where the bytes start in the segment.</returns>
    private int Write(
        LogSegment active, ReadOnlySpan<byte> head, in ReadOnlySequence<byte> payload, LogConfig config, long nowMs)
    {
        // What is acknowledged without a sync must survive the death of the process, so the kernel gets it at once.
        if (config.SyncsBeforeAck
            && config.MayGather
            // Gathering reserves space ahead, which must not be what the directory gave up for a full disk.
            && _store.Space.Reserve.IsWhole
            && _store.Resources.TailCache is { } cache
            && _gatherRule.Gathers(nowMs, head.Length + payload.Length, cache.Options, out var readers))
        {
            _isGathering = true;
            if (active.Appender.TryGather(head, payload, cache, readers, config.SegmentBytes))
            {
                return active.SizeInBytes;
            }
        }

        var position = active.Appender.Write(head, payload);
        if (!config.SyncsBeforeAck)
        {
            _store.Resources.Writeback.NoteWritten(active.Appender, position, head.Length + payload.Length);
        }

        return position;
    }
}
