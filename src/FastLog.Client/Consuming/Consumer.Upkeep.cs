namespace FastLog.Client;

/// <content>Keeps leaders and positions known: one loop that runs while something is missing.</content>
public sealed partial class Consumer
{
    private const int PausedFetchCheckMs = 100;

    private readonly Dictionary<int, BrokerFetcher> _fetchers = [];
    private readonly AsyncSignal _upkeepWake = new();
    private Task? _upkeep;
    private bool _areLeadersStale;
    private uint _fetchTurn;

    /// <summary>A partition's leader is not where it was.</summary>
    internal void OnLeadersStale()
    {
        lock (_gate)
        {
            _areLeadersStale = true;
        }

        _upkeepWake.Set();
    }

    /// <summary>Something was assigned, moved or resumed.</summary>
    private void OnChange()
    {
        lock (_gate)
        {
            _upkeep ??= Task.Run(UpkeepAsync);
            if (Options is { GroupId: not null, EnableAutoCommit: true } && !_commitsFirst)
            {
                _autoCommits ??= Task.Run(CommitEverySoOftenAsync);
            }
        }

        _upkeepWake.Set();
    }

    private async Task UpkeepAsync()
    {
        RetryBackoff backoff = RetryBackoff.From(Options);
        int failures = 0;
        while (!Closing.IsCancellationRequested)
        {
            // What one partition waits for is no reason to keep the others waiting.
            bool isComplete = await TryAsync(RefreshLeadersAsync).ConfigureAwait(false);
            isComplete &= await TryAsync(FindCommittedAsync).ConfigureAwait(false);
            isComplete &= await TryAsync(ResolvePositionsAsync).ConfigureAwait(false);
            isComplete &= await TryAsync(CheckOlderLeadersAsync).ConfigureAwait(false);
            isComplete &= await TryAsync(ValidatePositionsAsync).ConfigureAwait(false);
            WakeFetchers();
            failures = isComplete ? 0 : failures + 1;
            await RestAsync(failures == 0 ? null : backoff.After(failures)).ConfigureAwait(false);
        }
    }

    private async Task<bool> TryAsync(Func<Task<bool>> work)
    {
        try
        {
            return await work().ConfigureAwait(false);
        }
        catch (Exception e) when (e is KafkaException or OperationCanceledException or ObjectDisposedException)
        {
            if (e is KafkaException { IsLoginFailure: true } refusal)
            {
                Report(refusal);
            }
            else if (!Closing.IsCancellationRequested)
            {
                _cluster.Retries.Add("finding leaders and offsets", e);
            }

            return false;
        }
    }

    /// <summary>Waits for a change; not longer than <paramref name="pause"/> after a failure, and as long then.</summary>
    private async Task RestAsync(TimeSpan? pause)
    {
        if (pause is { } backoff)
        {
            await Task.Delay(backoff, Options.TimeProvider, Closing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return;
        }

        // Partitions that wait out an error have nobody else to wake their fetcher.
        TimeSpan due = TimeSpan.FromMilliseconds(AnyWaitsOutAnError() ? PausedFetchCheckMs : Options.MetadataAgeMsMax);
        bool hasTimedOut = false;
        await using (Options.TimeProvider.CreateTimer(
            _ =>
            {
                Volatile.Write(ref hasTimedOut, true);
                _upkeepWake.Set();
            },
            null,
            due,
            Timeout.InfiniteTimeSpan))
        {
            await _upkeepWake.WaitAsync().ConfigureAwait(false);
        }

        if (Volatile.Read(ref hasTimedOut) && due.TotalMilliseconds >= Options.MetadataAgeMsMax)
        {
            OnLeadersStale();
        }
    }

    private bool AnyWaitsOutAnError()
    {
        lock (_gate)
        {
            return _assigned.Values.Any(partition => partition.Failures > 0);
        }
    }

    /// <summary>Learns the leaders, when some are not known; false when some still are not.</summary>
    private async Task<bool> RefreshLeadersAsync()
    {
        bool isNeeded;
        lock (_gate)
        {
            isNeeded = _areLeadersStale || _assigned.Values.Any(partition => partition.LeaderId < 0);
        }

        return !isNeeded || await LearnTopicsAsync(Closing).ConfigureAwait(false);
    }

    private void WakeFetchers()
    {
        lock (_gate)
        {
            if (_isDisposed)
            {
                return;
            }

            foreach (int nodeId in _assigned.Values.Select(partition => partition.SourceId).Where(id => id >= 0).Distinct())
            {
                if (!_fetchers.ContainsKey(nodeId))
                {
                    _fetchers.Add(nodeId, new BrokerFetcher(nodeId, this, _cluster));
                }
            }

            foreach ((_, BrokerFetcher fetcher) in _fetchers)
            {
                fetcher.Wake();
            }
        }
    }

    private async Task EndLoopsAsync()
    {
        _upkeepWake.Set();
        await (_upkeep ?? Task.CompletedTask).ConfigureAwait(false);
        foreach ((_, BrokerFetcher fetcher) in _fetchers)
        {
            fetcher.Wake();
            await fetcher.Ended.ConfigureAwait(false);
        }
    }
}
