namespace FastLog.Broker.Lag;

/// <summary>
/// Judges where one group is heading. Its readers cannot help each other, so it is as well as its worst partition.
/// It has no clock, and allocates only for a partition that is new or needs a longer history.
/// </summary>
internal sealed class LagCourse
{
    private readonly Dictionary<(string Topic, int Index), PartitionCourse> _partitions = [];

    // A partition that seldom gets a record cannot show how seldom its reader commits. The others can.
    private CommitPauses _pauses;

    /// <summary>The partitions that had no committed offset at the last reading.</summary>
    public IEnumerable<(string Topic, int Index)> Uncommitted =>
        _partitions.Where(one => one.Value.IsUncommitted).Select(one => one.Key);

    /// <summary>Takes one reading of each partition, of at least one.</summary>
    public Outlook Add(long nowMs, IReadOnlyList<LagReading> readings)
    {
        (long WaitMs, long IntervalMs)? longest = null;
        for (var i = 0; i < readings.Count; i++)
        {
            var pause = CourseOf(nowMs, readings[i]).PauseEndedBy(nowMs, readings[i]);
            longest = Nullable.Compare(pause, longest) > 0 ? pause : longest;
        }

        ForgetAllBut(readings);
        if (longest is var (waitMs, intervalMs))
        {
            _pauses = _pauses.With(waitMs, intervalMs);
        }

        JoinedOutlook joined = default;
        for (var i = 0; i < readings.Count; i++)
        {
            joined.Add(readings[i], CourseOf(nowMs, readings[i]).Add(nowMs, readings[i], _pauses.UsualMs));
        }

        return joined.ToOutlook();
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
