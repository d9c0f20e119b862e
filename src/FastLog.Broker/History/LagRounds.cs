namespace FastLog.Broker.History;

/// <summary>A group's lag as one broker knows it.</summary>
/// <param name="Lag">The sum over the partitions.</param>
/// <param name="PartitionsCount">How many partitions that is.</param>
/// <param name="Topics">Their topics, separated by commas: who may not describe one must not see the sum.</param>
internal sealed record KnownLag(long Lag, int PartitionsCount, string Topics);

/// <summary>
/// The lag of all groups in the last rounds. Only changes are kept, so a group that rests costs one entry. With too
/// many changes the history gets shorter for all. Not thread-safe.
/// </summary>
internal sealed class LagRounds(int roundsMax, int changesMax)
{
    // A null in the changes says that the group's lag is no longer known.
    private readonly Queue<(long AtMs, Dictionary<string, KnownLag?> Changes)> _rounds = new();
    private readonly Dictionary<string, KnownLag> _beforeOldest = [];
    private readonly Dictionary<string, KnownLag> _newest = [];
    private int _changesCount;

    public void Add(long atMs, IReadOnlyDictionary<string, KnownLag> lags)
    {
        var changes = lags.Keys.Union(_newest.Keys)
            .Where(group => lags.GetValueOrDefault(group) != _newest.GetValueOrDefault(group))
            .ToDictionary(group => group, group => lags.GetValueOrDefault(group));
        Apply(changes, _newest);
        _rounds.Enqueue((atMs, changes));
        _changesCount += changes.Count;
        while (_rounds.Count > roundsMax || (_changesCount > changesMax && _rounds.Count > 1))
        {
            var oldest = _rounds.Dequeue().Changes;
            Apply(oldest, _beforeOldest);
            _changesCount -= oldest.Count;
        }
    }

    /// <summary>The rounds in which a group's lag was known, the oldest first.</summary>
    public List<(long AtMs, KnownLag Known)> Of(string group)
    {
        List<(long, KnownLag)> samples = [];
        var known = _beforeOldest.GetValueOrDefault(group);
        foreach (var (atMs, changes) in _rounds)
        {
            known = changes.GetValueOrDefault(group, known);
            if (known is not null)
            {
                samples.Add((atMs, known));
            }
        }

        return samples;
    }

    private static void Apply(Dictionary<string, KnownLag?> changes, Dictionary<string, KnownLag> to)
    {
        foreach (var (group, known) in changes)
        {
            if (known is null)
            {
                to.Remove(group);
            }
            else
            {
                to[group] = known;
            }
        }
    }
}
