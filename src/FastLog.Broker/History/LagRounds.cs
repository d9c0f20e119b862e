namespace FastLog.Broker.History;

/// <summary>A group's lag as one broker knows it.</summary>
/// <param name="Lag">The sum over the partitions.</param>
/// <param name="PartitionsCount">How many partitions that is.</param>
/// <param name="Topics">Their topics, separated by commas: who may not describe one must not see the sum.</param>
/// <param name="BehindMs">The age of its oldest unread record; 0 without one, and null if unknown.</param>
public sealed record KnownLag(long Lag, int PartitionsCount, string Topics, long? BehindMs = null);

/// <summary>
/// The lag of all groups in the last rounds. Only changes are kept, so a group that rests costs one entry: that its
/// oldest unread record ages is no change. With too many changes the history gets shorter for all. Not thread-safe.
/// </summary>
internal sealed class LagRounds(int roundsMax, int changesMax)
{
    // Leaders measure an age a little after the time of its round, by how long they take to answer.
    private const long AgeErrorMsMax = 3_000;

    // A null in the changes says that the group's lag is no longer known.
    private readonly Queue<(long AtMs, Dictionary<string, Entry?> Changes)> _rounds = new();
    private readonly Dictionary<string, Entry> _beforeOldest = [];
    private readonly Dictionary<string, Entry> _newest = [];
    private int _changesCount;

    public void Add(long atMs, IReadOnlyDictionary<string, KnownLag> lags)
    {
        var changes = lags.Keys.Union(_newest.Keys)
            .Where(group => !AreAlike(lags.GetValueOrDefault(group), _newest.GetValueOrDefault(group)?.At(atMs)))
            .ToDictionary(group => group, group => lags.TryGetValue(group, out var lag) ? new Entry(atMs, lag) : null);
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
        var entry = _beforeOldest.GetValueOrDefault(group);
        foreach (var (atMs, changes) in _rounds)
        {
            entry = changes.GetValueOrDefault(group, entry);
            if (entry is not null)
            {
                samples.Add((atMs, entry.At(atMs)));
            }
        }

        return samples;
    }

    private static bool AreAlike(KnownLag? one, KnownLag? other) =>
        one is { BehindMs: > 0 and var oneMs } && other is { BehindMs: > 0 and var otherMs }
            ? Math.Abs(oneMs - otherMs) <= AgeErrorMsMax && one == other with { BehindMs = oneMs }
            : one == other;

    private static void Apply(Dictionary<string, Entry?> changes, Dictionary<string, Entry> to)
    {
        foreach (var (group, entry) in changes)
        {
            if (entry is null)
            {
                to.Remove(group);
            }
            else
            {
                to[group] = entry;
            }
        }
    }

    private sealed record Entry(long AtMs, KnownLag Known)
    {
        public KnownLag At(long laterMs) =>
            Known.BehindMs > 0 ? Known with { BehindMs = Known.BehindMs + laterMs - AtMs } : Known;
    }
}
