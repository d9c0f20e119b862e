using FastLog.Load.Connecting;
using FastLog.Load.Loads;
using FastLog.Load.Pacing;
using FastLog.Load.Results;

namespace FastLog.Load.Committing;

/// <summary>All connections of a load that commits, and all groups.</summary>
internal sealed class CommitFleet(LoadTarget target, CommitSettings settings, LoadStop stop)
    : MeasuredFlow(Math.Min(settings.ConnectionsCount, settings.GroupsCount)), IAsyncDisposable
{
    /// <summary>How long commits on their way may take to be answered after the user ended the load.</summary>
    private static readonly TimeSpan InterruptedDrain = TimeSpan.FromSeconds(1);

    private readonly CoordinatorConnections _connections = new();
    private readonly List<CommitLane> _lanes = [];
    private CommitGroup[] _groups = [];
    private OpenLoop? _openLoop;
    private long _refusalsBefore;

    /// <summary>Connects, and waits until the coordinator of every group is ready.</summary>
    public async Task OpenAsync()
    {
        long start = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() & uint.MaxValue;
        _groups = [.. Enumerable.Range(0, settings.GroupsCount)
            .Select(index => new CommitGroup($"{settings.GroupPrefix}-{index}", index, settings.PartitionsCount, start))];
        var count = Math.Min(settings.ConnectionsCount, _groups.Length);
        await _connections
            .OpenAsync(target, [.. _groups.Select(group => group.Id)], count, continuesOnReadLoop: true, stop.Token)
            .ConfigureAwait(false);
        _lanes.AddRange(_connections.All.Select((connection, index) => new CommitLane(
            connection, [.. _groups.Where((_, group) => group % count == index)], target.Topic, settings, this, stop)));
        _openLoop = settings.RateCommitsPerSecond is { } rate ? new OpenLoop(_lanes, rate) : null;
        await JudgeAsync().ConfigureAwait(false);
    }

    /// <summary>Sends all of a quota and waits until all of it is answered, or the load is to end.</summary>
    public async Task RunAsync(LoadQuota quota)
    {
        if (_openLoop is not null)
        {
            await _openLoop.RunAsync(quota, stop.Token).ConfigureAwait(false);
        }
        else
        {
            for (int i = 0; i < _lanes.Count; i++)
            {
                _lanes[i].RunClosed(quota.ShareOf(i, _lanes.Count), quota.UntilNs);
            }
        }

        Task drained = Task.WhenAll(_lanes.Select(lane => lane.DrainAsync()));
        Task ending = Task.Delay(Timeout.InfiniteTimeSpan, stop.Token);
        if (await Task.WhenAny(drained, ending).ConfigureAwait(false) == ending)
        {
            await drained.WaitAsync(InterruptedDrain).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Holds what the broker keeps against what it acknowledged.</summary>
    /// <returns>How many offsets were looked at; nothing may be on its way.</returns>
    /// <exception cref="LoadFailedException">One is another than it must be.</exception>
    public async Task<long> JudgeAsync()
    {
        KeptOffsets kept = new(_connections.All[0], target.Topic, settings.PartitionsCount);
        return await kept.JudgeAsync(_groups, stop.Token).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public override void BeginAnew()
    {
        base.BeginAnew();
        _refusalsBefore = _lanes.Sum(lane => lane.RefusalsCount);
    }

    /// <summary>How well the times of an open loop were kept; null for a closed one.</summary>
    public PacingSummary? Pacing() => _openLoop?.Summary(_lanes.Sum(lane => lane.RefusalsCount) - _refusalsBefore);

    public ValueTask DisposeAsync() => _connections.DisposeAsync();
}
