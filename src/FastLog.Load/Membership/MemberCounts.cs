using FastLog.Load.Loads;

namespace FastLog.Load.Membership;

/// <summary>What all members together did; the answers counted are those to heartbeats. Any thread.</summary>
/// <param name="groupsCount">How many groups are to become stable.</param>
/// <param name="groupSize">Members of each.</param>
internal sealed class MemberCounts(int groupsCount, int groupSize = 1)
    : MeasuredFlow(groupsCount * groupSize), IGroupProgress
{
    private readonly TaskCompletionSource _allStable = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _rebalances;
    private long _stable;

    /// <summary>Generations and epochs begun, over all groups.</summary>
    public long RebalancesCount => Interlocked.Read(ref _rebalances);

    /// <summary>Groups that are stable.</summary>
    public long StableCount => Interlocked.Read(ref _stable);

    /// <summary>Completes when all groups are stable for the first time.</summary>
    public Task AllStable => _allStable.Task;

    public void OnRebalance() => Interlocked.Increment(ref _rebalances);

    public void OnStable(int change)
    {
        if (Interlocked.Add(ref _stable, change) == groupsCount)
        {
            _allStable.TrySetResult();
        }
    }

    /// <summary>Counts from here on; what is stable stays so.</summary>
    public override void BeginAnew()
    {
        base.BeginAnew();
        Interlocked.Exchange(ref _rebalances, 0);
    }
}
