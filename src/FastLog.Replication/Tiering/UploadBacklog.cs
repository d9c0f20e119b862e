using System.Collections.Concurrent;
using FastLog.Configs;
using FastLog.Storage.Logs;
using FastLog.Tiering.Objects;

namespace FastLog.Replication.Tiering;

/// <summary>
/// What a leader has not uploaded yet, and since when. Ages go by the broker's clock, because a producer may give its
/// records any time. One caller notes; anybody may read <see cref="Lag"/>.
/// </summary>
internal sealed class UploadBacklog(TimeProvider time)
{
    private readonly ConcurrentDictionary<long, SegmentUpload> _uploadsByEnd = new();
    private volatile Seen _seen = new([], null, 0, 0, null);
    private (long EndOffset, long SinceMs) _idle = (-1, 0);

    /// <summary>As last noted; its times run on whatever hangs.</summary>
    public UploadLag Lag
    {
        get
        {
            var (closed, oldestMs, ageMsMax, _, _) = _seen;
            var ageMs = Math.Max(0, WallMs - oldestMs ?? 0);
            var waitedMs = closed is [var first, ..] ? SteadyMs - first.SinceMs : 0;
            return new(closed.Length, closed.Sum(one => (long)one.Range.SizeInBytes), waitedMs)
            {
                OldestRecordAgeMs = ageMs,
                OverdueMs = Math.Max(0, ageMs - ageMsMax),
            };
        }
    }

    /// <summary>
    /// The bytes that are still to be uploaded. The active segment and the progress of running uploads count too, so
    /// the figure does not jump when a large segment closes or is done.
    /// </summary>
    public long LeftBytes
    {
        get
        {
            var seen = _seen;
            return seen.WaitingBytes
                - seen.Closed.Sum(one => _uploadsByEnd.GetValueOrDefault(one.Range.EndOffset)?.DoneBytes ?? 0);
        }
    }

    /// <summary>
    /// Whether the oldest closed segment has used half of what its topic allows. The local retention cannot delete it
    /// before its upload, and <c>segment.ms</c> bounds what a disaster costs.
    /// </summary>
    public bool IsAtBound
    {
        get
        {
            if (_seen is not { Closed: [var (oldest, sinceMs), ..], Settings: { } settings } seen)
            {
                return false;
            }

            // Retention goes by the records' own times, and by the bytes that would remain.
            var waitedMs = SteadyMs - sinceMs;
            var ageMs = oldest.MaxTimestampMs > 0 ? WallMs - oldest.MaxTimestampMs : waitedMs;
            return IsHalfOf(settings.LocalRetentionBytes, seen.WaitingBytes - oldest.SizeInBytes)
                || IsHalfOf(settings.LocalRetentionMs, ageMs)
                || IsHalfOf(settings.SegmentMs, waitedMs);

            static bool IsHalfOf(long bound, long used) => bound >= 0 && used >= bound / 2;
        }
    }

    private long SteadyMs => (long)time.GetElapsedTime(0).TotalMilliseconds;

    private long WallMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>An attempt to upload a range begins. For any thread.</summary>
    public void NoteBegun(SegmentRange range, SegmentUpload upload) => _uploadsByEnd[range.EndOffset] = upload;

    /// <summary>Takes note of all that lies behind the store's end.</summary>
    public void Note(List<SegmentRange> waiting, TopicSettings settings)
    {
        var (known, nowMs) = (_seen.Closed.ToDictionary(one => one.Range.EndOffset, one => one.SinceMs), SteadyMs);
        var closed = waiting.Where(range => !range.IsActive && !settings.IsRemoteCopyDisabled)
            .Select(range => (range, known.GetValueOrDefault(range.EndOffset, nowMs)));
        _seen = new(
            [.. closed],
            waiting is [var oldest, ..] ? oldest.FirstAppendMs : null,
            settings.IsRemoteCopyDisabled ? long.MaxValue : settings.SegmentMs,
            settings.IsRemoteCopyDisabled ? 0 : waiting.Sum(range => (long)range.SizeInBytes),
            settings);
        foreach (var done in _uploadsByEnd.Keys.Except(waiting.Select(range => range.EndOffset)))
        {
            _uploadsByEnd.TryRemove(done, out _);
        }

        if (waiting is [.., var newest] && newest.EndOffset != _idle.EndOffset)
        {
            _idle = (newest.EndOffset, nowMs);
        }
    }

    /// <summary>Whether the active segment is to be closed, so that it can be uploaded.</summary>
    public bool IsRollDue(List<SegmentRange> waiting, TopicSettings settings, long idleMsMin)
    {
        if (waiting is not [.., { IsActive: true } active])
        {
            return false;
        }

        // Old timestamps count only in an idle log: a backfill would leave a segment each second.
        var ageMsMax = Math.Min(settings.SegmentMs, settings.LocalRetentionMs is >= 0 and var ms ? ms : long.MaxValue);
        return WallMs - active.FirstAppendMs >= settings.SegmentMs
            || (SteadyMs - _idle.SinceMs >= idleMsMin && WallMs - active.MaxTimestampMs > ageMsMax);
    }

    private sealed record Seen(
        (SegmentRange Range, long SinceMs)[] Closed,
        long? OldestMs,
        long AgeMsMax,
        long WaitingBytes,
        TopicSettings? Settings);
}
