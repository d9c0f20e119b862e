using FastLog.Client.Errors;

namespace FastLog.Client.Share;

/// <summary>Decides which broker a poll asks, and how long it may wait there.</summary>
/// <remarks>A fetch locks what it finds. Were all leaders asked at once, the later answers would lie locked in a busy
/// worker while other workers idle. So they are asked in turn, and nothing is fetched ahead.</remarks>
internal sealed class ShareFetcher(ShareMembership membership, ClusterClient cluster, ShareConsumerOptions options)
{
    /// <summary>How much later than agreed a broker may answer before the next one is asked.</summary>
    private const int LatenessMsMax = 1_000;

    private volatile Leader[] _leaders = [];
    private int _turn;

    /// <summary>One for each broker that was ever asked. Any thread may read it.</summary>
    public IEnumerable<ShareSession> Sessions => _leaders.Select(leader => leader.Session);

    private TimeProvider Time => options.TimeProvider;

    /// <summary>The first records that a broker has, or none when the time is up. One call at a time.</summary>
    public async Task<IReadOnlyList<ShareRecord>> PollAsync(
        int recordsMax, double timeoutMs, CancellationToken cancellationToken)
    {
        var startedAt = Time.GetTimestamp();
        for (var askedCount = 0L; ; askedCount++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (TakeFetched() is { Count: > 0 } records)
            {
                return records;
            }

            var routes = membership.Routes;

            // Every leader is asked first, so that a topic that is refused does not starve the others.
            if (askedCount >= routes.Length && membership.TakeRefusal() is { } refusal)
            {
                throw refusal;
            }

            var leftMs = Math.Max(0, timeoutMs - Time.GetElapsedTime(startedAt).TotalMilliseconds);
            if (leftMs == 0 && askedCount >= Math.Max(1, routes.Length))
            {
                return [];
            }

            // No broker is waited at before all were asked whether they have records right now.
            var waitMs = (int)Math.Ceiling(Math.Min(
                leftMs,
                routes.Length == 1 ? options.FetchMaxWaitMs : askedCount < routes.Length ? 0 : options.BrokerTurnMs));
            var fetch = StartFetch(routes, recordsMax, waitMs);
            FlushIdleSessions();
            var pause = fetch?.WaitAsync(TimeSpan.FromMilliseconds(waitMs + LatenessMsMax), Time, cancellationToken)
                ?? Task.Delay(
                    TimeSpan.FromMilliseconds(Math.Ceiling(Math.Min(leftMs, options.BrokerTurnMs))),
                    Time,
                    cancellationToken);
            await pause.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (fetch is { IsCompleted: false } && !cancellationToken.IsCancellationRequested)
            {
                membership.OnLeadersStale();
            }
        }
    }

    private Task<ShareFetchResult>? StartFetch(ShareMembership.Route[] routes, int recordsMax, int waitMs)
    {
        for (var tried = 0; tried < routes.Length; tried++)
        {
            _turn = (_turn + 1) % routes.Length;
            var leader = LeaderOf(routes[_turn].NodeId);
            var isBackingOff = leader.FailuresCount > 0
                && Time.GetElapsedTime(leader.FailedAt) < RetryBackoff.From(options).After(leader.FailuresCount);
            if (leader.Fetch is null && !isBackingOff)
            {
                return leader.Fetch = leader.Session.FetchAsync(routes[_turn].Partitions, recordsMax, waitMs);
            }
        }

        return null;
    }

    /// <summary>Sends the acknowledgements that no fetch takes along.</summary>
    private void FlushIdleSessions()
    {
        foreach (var leader in _leaders)
        {
            if (leader is { Fetch: null, Flush.IsCompleted: true })
            {
                leader.Flush = leader.Session.FlushAsync();
            }
        }
    }

    private IReadOnlyList<ShareRecord> TakeFetched()
    {
        foreach (var leader in _leaders)
        {
            if (leader.Fetch is not { IsCompleted: true } fetch)
            {
                continue;
            }

            leader.Fetch = null;
            var (records, failure) = fetch.GetAwaiter().GetResult();
            leader.FailuresCount = failure is null || records.Count > 0 ? 0 : leader.FailuresCount + 1;
            if (failure is not null)
            {
                cluster.Retries.Add($"fetching from broker {leader.NodeId}", failure);
                leader.FailedAt = Time.GetTimestamp();
                membership.OnLeadersStale();
            }

            // Records go first because they are locked. A failure that lasts comes again.
            if (records.Count > 0)
            {
                return records;
            }

            if (failure is not null && ConsumerErrors.ShareFetch(failure.ErrorCode) == Reaction.Report)
            {
                throw failure;
            }
        }

        return [];
    }

    private Leader LeaderOf(int nodeId)
    {
        if (Array.Find(_leaders, known => known.NodeId == nodeId) is not { } leader)
        {
            leader = new Leader(nodeId, new ShareSession(nodeId, membership.MemberId, cluster, options));
            _leaders = [.. _leaders, leader];
        }

        return leader;
    }

    private sealed record Leader(int NodeId, ShareSession Session)
    {
        /// <summary>It outlives a poll that was cancelled or moved on, and a later poll gets its records.</summary>
        public Task<ShareFetchResult>? Fetch { get; set; }

        public Task Flush { get; set; } = Task.CompletedTask;

        public int FailuresCount { get; set; }

        public long FailedAt { get; set; }
    }
}
