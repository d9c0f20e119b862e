using FastLog.Client.Errors;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;

namespace FastLog.Client.Share;

/// <summary>Keeps a member in its share group, and finds the leaders of the partitions that it is assigned. Nothing is
/// revoked in such a group: a new assignment only says where to fetch next.</summary>
internal sealed class ShareMembership(IReadOnlyList<string> topics, ClusterClient cluster, ShareConsumerOptions options)
{
    private const int JoiningEpoch = 0;
    private const int LeavingEpoch = -1;

    private readonly GroupCoordinator _coordinator = new(options.GroupId, cluster, options);
    private List<(Guid TopicId, int Index)> _assignment = [];
    private volatile Route[] _routes = [];
    private volatile KafkaException? _failure;
    private volatile TaskCompletionSource _staleLeaders = NewSignal();
    private KafkaException? _refusal;
    private int _epoch;
    private int _intervalMs = options.RetryBackoffMsMax;
    private bool _isRouted;
    private bool _isSubscriptionKnown;
    private bool _mayHaveJoined;

    public string MemberId { get; } = UuidText.Format(Guid.NewGuid());

    /// <summary>The assigned partitions that have a leader, by leader.</summary>
    /// <exception cref="KafkaException">The group refused this member for good.</exception>
    public Route[] Routes => _failure is { } failure ? throw failure : _routes;

    /// <summary>What a poll must throw although the member keeps trying, or null.</summary>
    public KafkaException? TakeRefusal() => Interlocked.Exchange(ref _refusal, null);

    /// <summary>A fetch failed, so a leader may have moved.</summary>
    public void OnLeadersStale() => _staleLeaders.TrySetResult();

    /// <summary>Sends heartbeats until it is cancelled or refused.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var backoff = RetryBackoff.From(options);
        var unsettledCount = 0;
        while (_failure is null)
        {
            if (_staleLeaders.Task.IsCompleted)
            {
                (_staleLeaders, _isRouted) = (NewSignal(), false);
            }

            await TryAsync(HeartbeatAsync(cancellationToken)).ConfigureAwait(false);
            if (!_isRouted)
            {
                await TryAsync(RouteAsync(cancellationToken)).ConfigureAwait(false);
            }

            // A new group gets its partitions a moment after the first heartbeat; a whole interval would be lost.
            var isSettled = _isSubscriptionKnown && _isRouted && _assignment.Count > 0;
            unsettledCount = isSettled ? 0 : unsettledCount + 1;
            var pause = TimeSpan.FromMilliseconds(
                isSettled ? _intervalMs : Math.Min(_intervalMs, backoff.After(unsettledCount).TotalMilliseconds));
            // However often fetches fail, they do not cut this first part of the pause short.
            await Task.Delay(backoff.After(1), options.TimeProvider, cancellationToken).ConfigureAwait(false);
            if (pause > backoff.After(1))
            {
                await _staleLeaders.Task.WaitAsync(pause - backoff.After(1), options.TimeProvider, cancellationToken)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Tries once to leave, after <see cref="RunAsync"/> has ended. Otherwise the session times out.</summary>
    public Task LeaveAsync(CancellationToken cancellationToken) =>
        _mayHaveJoined ? TryAsync(SendAsync(Heartbeat(LeavingEpoch), cancellationToken)) : Task.CompletedTask;

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private async Task TryAsync(Task step)
    {
        try
        {
            await step.ConfigureAwait(false);
        }
        catch (KafkaException e)
        {
            switch (GroupErrors.ShareGroupHeartbeat(e.ErrorCode, isJoining: _epoch == JoiningEpoch))
            {
                case Reaction.JoinAnew:
                    _epoch = JoiningEpoch;
                    break;
                case Reaction.Retry or Reaction.FindCoordinator:
                    cluster.Retries.Add($"group {options.GroupId}", e);
                    _coordinator.Forget();
                    break;
                case Reaction.Report:
                    Report(e);
                    break;
                default:
                    _failure ??= e;
                    break;
            }
        }
    }

    private void Report(KafkaException refusal)
    {
        // Polls that find records do not throw, so the log hears of it too.
        cluster.Retries.Add($"group {options.GroupId}", refusal);
        Volatile.Write(ref _refusal, refusal);
    }

    private async Task HeartbeatAsync(CancellationToken cancellationToken)
    {
        var request = Heartbeat(_epoch);
        if (!_isSubscriptionKnown)
        {
            // This also makes the coordinator repeat an assignment whose response was lost.
            request.SubscribedTopicNames = [.. topics];
        }

        _isSubscriptionKnown = false;
        var response = await SendAsync(request, cancellationToken).ConfigureAwait(false);
        (_epoch, _intervalMs, _isSubscriptionKnown) = (response.MemberEpoch, response.HeartbeatIntervalMs, true);
        if (response.Assignment is { } assignment)
        {
            _assignment = [.. assignment.TopicPartitions
                .SelectMany(topic => topic.Partitions, (topic, index) => (topic.TopicId, index))];
            _isRouted = false;
        }
    }

    private ShareGroupHeartbeatRequest Heartbeat(int epoch) =>
        new() { GroupId = options.GroupId, MemberId = MemberId, MemberEpoch = epoch };

    private async Task<ShareGroupHeartbeatResponse> SendAsync(
        ShareGroupHeartbeatRequest request, CancellationToken cancellationToken)
    {
        var connection =
            await _coordinator.ConnectAsync(ConnectionUse.Requests, cancellationToken).ConfigureAwait(false);
        _mayHaveJoined = true;
        var response = await connection.RequestAsync(request, cancellationToken).ConfigureAwait(false);
        return response.ErrorCode == ErrorCode.None
            ? response
            : throw KafkaException.For(response.ErrorCode, $"group {options.GroupId}", response.ErrorMessage);
    }

    private async Task RouteAsync(CancellationToken cancellationToken)
    {
        var errors = await cluster.RefreshAsync(topics, options.AllowAutoCreateTopics ?? false, cancellationToken)
            .ConfigureAwait(false);
        var metadata = cluster.Metadata;
        _routes =
        [
            .. from assigned in _assignment
               join topic in metadata.Topics on assigned.TopicId equals topic.Id
               let leaderId = metadata.LeaderOf(topic.Name, assigned.Index)
               where leaderId >= 0
               group new SharePartition(topic.Id, topic.Name, assigned.Index) by leaderId into led
               select new Route(led.Key, [.. led]),
        ];
        _isRouted = _routes.Sum(route => route.Partitions.Count) == _assignment.Count;
        if (cluster.CheckSubscribed(topics, errors) is { } refusal)
        {
            _isRouted = false;
            Report(refusal);
        }
    }

    /// <summary>The assigned partitions that one broker leads.</summary>
    internal sealed record Route(int NodeId, IReadOnlyList<SharePartition> Partitions);
}
