using Microsoft.Extensions.Logging;

namespace FastLog.Storage;

/// <summary>
/// What an open log knows of records that it lacks. Whoever meets damage names its segment here, and
/// <see cref="PartitionLog.FindDamage"/> finds the offsets later. Each damaged place is logged once.
/// </summary>
public sealed class LogDamage
{
    private readonly TopicPartition _partition;
    private readonly ILogger _logger;
    private readonly Lock _lock = new();

    // By an offset in each damaged segment; null until the segment was surveyed.
    private SortedList<long, SegmentSurvey?>? _segments;
    private long _offset = long.MaxValue;
    private long _doubtedOffset = long.MaxValue;
    private volatile bool _hasOtherCopies;
    private volatile bool _isBeyondRepair;

    internal LogDamage(TopicPartition partition, ILogger logger) => (_partition, _logger) = (partition, logger);

    /// <summary>Where the first segment begins in which damage was met; null while none was.</summary>
    public long? Offset => Volatile.Read(ref _offset) is < long.MaxValue and var offset ? offset : null;

    /// <summary>
    /// From where on the start found the log's end, sizes or epochs wrong; null when it did not. No range of records
    /// can put that right.
    /// </summary>
    public long? DoubtedOffset => Volatile.Read(ref _doubtedOffset) is < long.MaxValue and var offset ? offset : null;

    /// <summary>Whether the log starts later than was noted: its oldest segments are gone.</summary>
    public bool HasLostStart { get; private set; }

    /// <summary>
    /// Whether offsets were missing between two segments when the log was opened. Its files may then be of different
    /// ages, as after a restore under a running broker, and its table of epochs one of the old ones.
    /// </summary>
    public bool HasGap { get; private set; }

    /// <summary>
    /// Whether other replicas have the records too. Offsets that are missing between two segments are then answered
    /// like damage, so that the reader gets them elsewhere. A reader of the only copy passes over them.
    /// </summary>
    public bool HasOtherCopies
    {
        get => _hasOtherCopies;
        set => _hasOtherCopies = value;
    }

    /// <summary>Whether the other replicas were asked and lack damaged records too, so that nobody should wait for
    /// them.</summary>
    public bool IsBeyondRepair
    {
        get => _isBeyondRepair;
        set => _isBeyondRepair = value;
    }

    /// <summary>Whether damage was met that <see cref="PartitionLog.FindDamage"/> has not looked at.</summary>
    public bool HasNews => Array.Exists(Segments, entry => entry.Value is null);

    internal KeyValuePair<long, SegmentSurvey?>[] Segments
    {
        get
        {
            lock (_lock)
            {
                return _segments is null ? [] : [.. _segments];
            }
        }
    }

    /// <summary>Has <see cref="PartitionLog.FindDamage"/> look at the segment of an offset.</summary>
    public void Note(long offset) => Change(segments => segments[offset] = null);

    /// <summary>The log is whole in itself from an offset on, and yet wrong.</summary>
    public void Doubt(long offset) => Change(_ => Volatile.Write(ref _doubtedOffset, Math.Min(_doubtedOffset, offset)));

    /// <summary>The end of the damaged range that an offset is known to lie in; null for none.</summary>
    public long? EndOfRangeAt(long offset) => Segments
        .SelectMany(entry => entry.Value?.Ranges ?? [])
        .Where(range => range.FirstOffset <= offset && offset < range.EndOffset)
        .Min(range => (long?)range.EndOffset);

    /// <summary>What a survey has found takes the place of what was noted under an offset.</summary>
    internal void Settle(long offset, SegmentSurvey? survey) => Change(segments =>
    {
        segments.Remove(offset);
        if (survey is { Ranges.Count: > 0 })
        {
            segments[survey.Segment.BaseOffset] = survey;
        }
    });

    internal void EndDoubt()
    {
        HasLostStart = false;
        Change(_ => Volatile.Write(ref _doubtedOffset, long.MaxValue));
    }

    internal void NoteFoundAtStart(LogSegment segment)
    {
        Note(segment.BaseOffset);
        if (segment.IsInDoubt)
        {
            Doubt(segment.BaseOffset);
        }
    }

    internal void ReportLostStart(long notedOffset, long foundOffset)
    {
        _logger.LogError(
            "{Partition} starts at offset {Start} and not at {Noted}: its oldest segments are gone",
            _partition, foundOffset, notedOffset);
        HasLostStart = true;
        Doubt(notedOffset);
    }

    internal void ReportBatch(LogSegment segment, int position, long offset)
    {
        if (NoteIfNew(segment, position))
        {
            _logger.LogError(
                "Damage in {Log} at position {Position}: the records at offset {Offset} are not served",
                segment.Log.File.Path, position, offset);
        }
    }

    internal void ReportTruncated(LogSegment segment, int foundBytes)
    {
        segment.Verified.Forget(segment.SizeInBytes);
        Note(segment.BaseOffset);
        _logger.LogError(
            "Damage in {Log}: the file was truncated to {Bytes} bytes, and not by this broker",
            segment.Log.File.Path, foundBytes);
    }

    /// <summary>The segment ends at an offset before the next one begins.</summary>
    internal void ReportGap(LogSegment segment, long offset)
    {
        HasGap = true;
        if (NoteIfNew(segment, segment.SizeInBytes))
        {
            _logger.LogError(
                "{Partition} lacks the offsets from {Offset} to {Next}: a segment is short or gone",
                _partition, offset, segment.NextOffset);
        }
    }

    /// <summary>The disk cannot read the segment, or its file is gone.</summary>
    internal void ReportUnreadable(LogSegment segment, DiskException failure)
    {
        if (NoteIfNew(segment, int.MaxValue))
        {
            _logger.LogError("Damage in {Partition}: {Problem}", _partition, failure.Message);
        }
    }

    // Readers that ask again and again must not have the segment surveyed each time.
    private bool NoteIfNew(LogSegment segment, int position)
    {
        var isNew = segment.IsNewDamage(position);
        if (isNew || !Array.Exists(Segments, entry => entry.Key == segment.BaseOffset))
        {
            segment.Verified.Forget(segment.SizeInBytes);
            Note(segment.BaseOffset);
        }

        return isNew;
    }

    private void Change(Action<SortedList<long, SegmentSurvey?>> change)
    {
        lock (_lock)
        {
            change(_segments ??= []);
            HasGap &= _segments.Count > 0;
            var first = _segments.Count > 0 ? _segments.GetKeyAtIndex(0) : long.MaxValue;
            Volatile.Write(ref _offset, Math.Min(first, _doubtedOffset));
        }
    }
}
