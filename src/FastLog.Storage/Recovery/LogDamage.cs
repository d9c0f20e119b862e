using Microsoft.Extensions.Logging;

namespace FastLog.Storage;

/// <summary>
/// What an open log knows of records that it lacks. Whoever meets damage names its segment here, and
/// <see cref="PartitionRepair.FindDamage"/> finds the offsets later. Each damaged place is logged once.
/// </summary>
public sealed class LogDamage
{
    private readonly TopicPartition _partition;
    private readonly ILogger _logger;
    private readonly Lock _lock = new();

    private volatile LogHoles _holes = LogHoles.None;
    private long _unreplayedOffset = -1;
    private volatile LogDoubts _doubts = LogDoubts.None;
    private volatile IOtherReplicas _others = NoOtherReplicas.Instance;

    internal LogDamage(TopicPartition partition, ILogger logger) => (_partition, _logger) = (partition, logger);

    /// <summary>Where the first segment begins in which damage was met; null while none was.</summary>
    public long? Offset => (_holes.FirstOffset, _doubts.FirstOffset) switch
    {
        ({ } hole, { } contradiction) => Math.Min(hole, contradiction),
        var (hole, contradiction) => hole ?? contradiction,
    };

    /// <summary>
    /// From where on the start found the log's end, sizes or epochs wrong; null when it did not. No range of records
    /// can put that right.
    /// </summary>
    public long? DoubtedOffset => _doubts.FirstOffset;

    /// <summary>Whether the log's start is in doubt: its checkpoint says a later one than the copy of that.</summary>
    public bool HasLostStart => _doubts.HasLostStart;

    /// <summary>It was opened without its last committed epoch, and has not led or matched a leader since.</summary>
    public bool IsOlderCopy => _doubts.Age != CopyAge.Current;

    /// <summary>Whether damage was met that <see cref="PartitionRepair.FindDamage"/> has not looked at.</summary>
    public bool HasNews => Array.Exists(Segments, entry => entry.Value is null);

    /// <summary>
    /// The first damaged offset that the producers' state should know of and does not; null for none. No snapshot is
    /// written behind it, so every start finds it again.
    /// </summary>
    internal long? UnreplayedOffset
    {
        get => Volatile.Read(ref _unreplayedOffset) is >= 0 and var offset ? offset : null;
        set => Volatile.Write(ref _unreplayedOffset, value ?? -1);
    }

    /// <summary>Whether a batch that is sent again might be stored twice, which a repair is about to end.</summary>
    public bool HoldsProducersBack => UnreplayedOffset is not null && _others.MayRepairSoon;

    /// <summary>What speaks against records that pass their checks.</summary>
    public LogDoubts Doubts => _doubts;

    /// <summary>Who is asked about the other replicas.</summary>
    public IOtherReplicas Others
    {
        get => _others;
        set => _others = value;
    }

    internal IEnumerable<DamagedRange> Ranges => Segments.SelectMany(entry => entry.Value?.Ranges ?? []);

    internal KeyValuePair<long, SegmentSurvey?>[] Segments => _holes.Segments;

    /// <summary>Has <see cref="PartitionRepair.FindDamage"/> look at the segment of an offset.</summary>
    public void Note(long offset) => Change(() => _holes = _holes.Noted(offset));

    /// <summary>The log is whole in itself from an offset on, and yet wrong.</summary>
    public void Doubt(long offset) => Change(() => _doubts = _doubts.ContradictedAt(offset));

    /// <summary>The end of the damaged range that an offset is known to lie in; null for none.</summary>
    public long? EndOfRangeAt(long offset) => Ranges
        .Where(range => range.FirstOffset <= offset && offset < range.EndOffset)
        .Min(range => (long?)range.EndOffset);

    /// <summary>How far a read_committed reader may go from an offset without meeting a transaction that may end in
    /// damaged records. No further than the offset means not at all.</summary>
    internal long DecidedEndFrom(long offset) => _holes.Undecided
        .Where(range => offset < range.EndOffset)
        .Min(range => (long?)range.FirstOffset) ?? long.MaxValue;

    /// <inheritdoc cref="LogHoles.Settled"/>
    internal void Settle(long offset, SegmentSurvey? survey) => Change(() => _holes = _holes.Settled(offset, survey));

    /// <summary>The facts about the open log that ends at an offset.</summary>
    internal LogFindings FindingsOf(long endOffset, LeaderEpochCache epochs) =>
        new(LogFiles.Open, endOffset, offset => epochs.EpochOf(offset - 1))
        {
            Doubts = _doubts,
            HasHoles = Segments.Length > 0,
        };

    /// <inheritdoc cref="LogDoubts.WithAge"/>
    internal void NoteAge(CopyAge age) => Change(() => _doubts = _doubts.WithAge(age));

    /// <summary>The log has led, or has matched its leader's, so it no longer counts as a backup.</summary>
    public void NoteConfirmed()
    {
        // A follower confirms its log with every fetch, and nearly always that is no news.
        if (IsOlderCopy)
        {
            NoteAge(CopyAge.Current);
        }
    }

    internal void EndDoubt() => Change(() => _doubts = _doubts.Accepted());

    internal void NoteFoundAtStart(LogSegment segment)
    {
        segment.Verified.Forget(segment.SizeInBytes);
        Note(segment.BaseOffset);
        if (segment.IsInDoubt)
        {
            Doubt(segment.BaseOffset);
        }
    }

    internal void ReportLostStart(long notedOffset, long foundOffset)
    {
        _logger.LogError(
            "{Partition} starts at offset {Start}, but the backup copy of the log start offset checkpoint says "
            + "{Noted}. The records in between may be missing from this replica",
            _partition, foundOffset, notedOffset);
        Change(() => _doubts = _doubts.WithLostStart(notedOffset));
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
            "Damage in {Log}: the file was truncated to {Bytes} bytes by something other than this broker",
            segment.Log.File.Path, foundBytes);
    }

    /// <summary>The segment ends at an offset before the next one begins.</summary>
    internal void ReportGap(LogSegment segment, long offset)
    {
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

    private void Change(Action change)
    {
        lock (_lock)
        {
            change();
        }
    }
}
