using FastLog.Protocol.Messages;

namespace FastLog.Coordination.Groups;

/// <summary>A group's last rebalances, in memory. No decision depends on them.</summary>
public sealed class RebalanceLog
{
    private const int EntriesMax = 20;

    // The consumers of an application start and stop together, which is one event to an operator.
    private const long TogetherMsMax = 3_000;
    private const int FrequentCount = 6;
    private const long FrequentWindowMs = 600_000;
    private const long CalmMs = 180_000;

    private readonly List<(long AtMs, Rebalance First, int Count)> _newestFirst = [];

    /// <summary>Whether the group keeps rebalancing. Joins do not count: they follow departures, or the group grows.
    /// </summary>
    public bool AreFrequent(long wallMs) => _newestFirst.Count >= FrequentCount
        && wallMs - _newestFirst[0].AtMs < CalmMs
        && _newestFirst.Count(one => one.First.Cause != RebalanceCause.Joined && wallMs - one.AtMs < FrequentWindowMs)
            >= FrequentCount;

    public IEnumerable<DescribeClusterResponse.DescribedRebalance> List() =>
        _newestFirst.Select(entry => new DescribeClusterResponse.DescribedRebalance
        {
            AtMs = entry.AtMs,
            Cause = entry.First.Cause.ToString(),
            MembersCount = entry.First.MemberId is null ? 0 : entry.Count,
            MemberId = entry.First.MemberId,
            ClientId = entry.First.ClientId,
            ClientHost = entry.First.ClientHost,
            ClientReason = entry.First.ClientReason,
        });

    internal void Note(long wallMs, Rebalance rebalance)
    {
        if (_newestFirst is [var last, ..] && Math.Abs(wallMs - last.AtMs) < TogetherMsMax
            && last.First.Cause == rebalance.Cause && last.First.MemberId != rebalance.MemberId)
        {
            _newestFirst[0] = last with { Count = last.Count + 1 };
            return;
        }

        _newestFirst.Insert(0, (wallMs, rebalance, 1));
        if (_newestFirst.Count > EntriesMax)
        {
            _newestFirst.RemoveAt(EntriesMax);
        }
    }
}
