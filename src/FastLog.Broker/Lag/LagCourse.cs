namespace FastLog.Broker.Lag;

/// <summary>
/// Judges where one group is heading. Its readers cannot help each other, so it is as well as its worst partition.
/// It has no clock.
/// </summary>
internal sealed class LagCourse
{
    // A partition that cannot be judged yet may be in any state, so no good news of others counts.
    private static readonly Trend[] BestToWorst =
    [
        Trend.CaughtUp, Trend.KeepingUp, Trend.CatchingUp, Trend.Unknown, Trend.Steady, Trend.FallingBehind,
        Trend.Stalled,
    ];

    private readonly Dictionary<(string Topic, int Index), PartitionCourse> _partitions = [];

    // A partition that seldom gets a record cannot show how seldom its reader commits. The others can.
    private CommitPauses _pauses;

    /// <summary>The partitions that had no committed offset at the last reading.</summary>
    public IEnumerable<(string Topic, int Index)> Uncommitted =>
        _partitions.Where(one => one.Value.IsUncommitted).Select(one => one.Key);

    /// <summary>Takes one reading of each partition, of at least one.</summary>
    public Outlook Add(long nowMs, IReadOnlyList<LagReading> readings)
    {
        var courses = readings.Select(one => CourseOf(nowMs, one)).ToList();
        ForgetAllBut(readings);
        if (courses.Select((course, index) => course.PauseEndedBy(nowMs, readings[index])).Max() is { } pause)
        {
            _pauses = _pauses.With(pause.WaitMs, pause.IntervalMs);
        }

        return Join([.. readings.Zip(courses, (one, course) => (one, course.Add(nowMs, one, _pauses.UsualMs)))]);
    }

    private static Outlook Join(List<(LagReading Reading, Outlook Outlook)> parts)
    {
        // The offsets of a topic that the group has left must not hide a member that hangs.
        var (reading, worst) = parts.MaxBy(one => (
            Array.IndexOf(BestToWorst, one.Outlook.Trend),
            !one.Reading.IsAbandoned,
            one.Outlook.Stall?.Ms,
            !one.Reading.IsUncommitted,
            one.Outlook.Growth,
            one.Reading.Lag));
        // A member without a commit may have begun at the end. Then the old records are neither late nor at risk.
        var committed = parts.FindAll(one => !one.Reading.IsUncommitted);
        var isAgeKnown = committed.TrueForAll(one => one.Outlook.BehindMs is not null);
        var hasForecasts = parts.TrueForAll(one => one.Outlook is not { Trend: Trend.CatchingUp, CaughtUpInMs: null });
        return new(worst.Trend, isAgeKnown ? committed.Max(one => one.Outlook.BehindMs) : null)
        {
            Growth = committed.Sum(one => one.Outlook.Growth),
            CaughtUpInMs =
                worst.Trend == Trend.CatchingUp && hasForecasts ? parts.Max(one => one.Outlook.CaughtUpInMs) : null,
            OvertakenInMs = committed.Min(one => one.Outlook.OvertakenInMs),
            Stall = worst.Stall,
            Worst = worst.Trend >= Trend.Steady ? (reading.Position, worst.Growth) : null,
            Uncommitted = parts.Where(one => one.Reading.IsUncommitted).Sum(one => one.Reading.Lag),
            IsBeyondEnd = parts.Exists(one => one.Reading.IsBeyondEnd),
        };
    }

    private static (string, int) KeyOf(LagReading reading) => (reading.Position.Topic, reading.Position.Index);

    private PartitionCourse CourseOf(long nowMs, LagReading reading) =>
        _partitions.GetValueOrDefault(KeyOf(reading)) ?? (_partitions[KeyOf(reading)] = new(nowMs, reading));

    private void ForgetAllBut(IReadOnlyList<LagReading> readings)
    {
        if (_partitions.Count > readings.Count)
        {
            foreach (var gone in _partitions.Keys.Except(readings.Select(KeyOf)).ToList())
            {
                _partitions.Remove(gone);
            }

            _partitions.TrimExcess();
        }
    }
}
