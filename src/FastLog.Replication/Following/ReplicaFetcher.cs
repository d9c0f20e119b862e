using FastLog.Configs;
using FastLog.Platform;
using FastLog.Platform.Sharing;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Context;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication;

/// <summary>
/// Fetches for many partitions of one disk from one leader over one connection, round after round. There is one for
/// every <see cref="FetchLane"/>. A partition changes over when the other fetcher begins a round, so that nothing waits
/// for a long poll. The loop goes on upon threads of sockets and disks, and so never blocks.
/// <para>Each fetch tells the leader what is on the disk. <see cref="FetchWindow"/> says whether the next one waits for
/// the sync of what came, or goes ahead of it. A sync that ends while a fetch is out is reported apart.</para>
/// </summary>
internal sealed partial class ReplicaFetcher : IAsyncDisposable
{
    // Who catches up does not wait for records, but lets newcomers in.
    private const int CatchUpWaitMs = 10;

    private const int ThrottledPauseMs = 100;

    // An answer is on its way to the disk for a whole round of commits, in which a reader gets several turns. So it may
    // have so many pieces' worth of bytes. Two answers share the class's room, and so no round goes without one.
    private const int PiecesPerAnswer = 2;

    // A round passes over partitions that are synced and got no news. What changes them without an answer, such as
    // their own retention, is found by a look at all of them. An idle fetch waits longer than this anyway.
    private const int SweepMs = 100;

    private readonly Lock _lock = new();
    private readonly ReplicaFetchers _owner;
    private readonly int _leaderId;
    private readonly DiskExecutor _disk;
    private readonly FetchLane _lane;
    private readonly ReplicationContext _context;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _stopping = new();
    private readonly HashSet<IFollower> _arrivals = [];
    private readonly FollowerFetchSession _session = new();
    private readonly FetchWindow _window = new();
    private readonly SyncReporter _reporter;
    private readonly AnswerWriter _writer;
    private readonly FetchRequest _request = new();
    private readonly FetchResponse _response = new();
    private List<IFollower> _followers = [];
    private TaskCompletionSource _news;
    private ILeaderConnection? _connection;
    private Task _loop = Task.CompletedTask;
    private bool _isFailing;
    private long _busyTimestamps;
    private long _answeredMs;
    private long _sweepAtMs;

    private ReplicaFetcher(ReplicaFetchers owner, int leaderId, DiskExecutor disk, FetchLane lane)
    {
        (_owner, _leaderId, _disk, _lane) = (owner, leaderId, disk, lane);
        (_context, _logger) = (owner.Context, owner.Logger);
        _news = _context.Background.NewSignal();
        _reporter = new SyncReporter(leaderId, owner.Connector, _logger, _stopping.Token);
        _writer = new AnswerWriter(owner, disk);
    }

    /// <summary>Bytes of records that came from the leader.</summary>
    public long FetchedBytes => _writer.FetchedBytes;

    /// <summary>The time spent on appends, and on fetches of records that were already waiting at the leader.</summary>
    public TimeSpan BusyTime => _context.Time.GetElapsedTime(0, Volatile.Read(ref _busyTimestamps));

    /// <summary>When the leader last answered. A partition that it left out had no news then.</summary>
    public long AnsweredMs => Volatile.Read(ref _answeredMs);

    // Those of the same share, by their lane.
    private ReplicaFetcher[] Lanes { get; set; } = [];

    /// <summary>Whether the lane is background work for the disk, because no producer waits for it.</summary>
    private bool YieldsToCommits => _lane == FetchLane.CatchUp && _followers.Count > 0
        && !_followers.Exists(static follower => follower is FollowerReplica { HoldsUpProducers: true });

    /// <summary>Starts the fetchers of a share, one for each lane.</summary>
    public static IReadOnlyList<ReplicaFetcher> Start(ReplicaFetchers owner, int leaderId, DiskExecutor disk)
    {
        ReplicaFetcher[] lanes = [.. Enum.GetValues<FetchLane>()
            .Select(lane => new ReplicaFetcher(owner, leaderId, disk, lane))];
        foreach (var fetcher in lanes)
        {
            fetcher.Lanes = lanes;
        }

        foreach (var fetcher in lanes)
        {
            fetcher._loop = owner.Context.Background.Run(fetcher.RunAsync);
        }

        return lanes;
    }

    /// <summary>Fetches for a partition from the next round on.</summary>
    public void Add(IFollower follower)
    {
        lock (_lock)
        {
            _arrivals.Add(follower);
            _context.Background.Give(_news);
        }
    }

    /// <summary>Gives a partition whose log has moved to a fetcher of its new disk. For any thread.</summary>
    public bool TryPassOn(IFollower follower)
    {
        if (follower.Replica.Log.Disk == _disk)
        {
            return false;
        }

        follower.MoveTo(null);
        _owner.Add(_leaderId, follower);
        return true;
    }

    /// <summary>Stops after what is being written.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        lock (_lock)
        {
            _context.Background.Give(_news);
        }

        if (Volatile.Read(ref _connection) is { } connection)
        {
            // Ends a fetch that waits at the leader.
            await connection.DisposeAsync().ConfigureAwait(false);
        }

        await _loop.ConfigureAwait(false);
        await _writer.DeferredEnd.ConfigureAwait(false);
        await _reporter.DisposeAsync().ConfigureAwait(false);
        _stopping.Dispose();
    }

    private async Task RunAsync()
    {
        while (!_stopping.IsCancellationRequested)
        {
            if (_window.NextWait() is { } sync)
            {
                using var ticket = _owner.Progress.Begin(_disk.Path);
                await sync.ConfigureAwait(false);
                continue;
            }

            if (_connection is { IsOpen: false })
            {
                // The leader closes the connection of a lane that had nothing to fetch for long. That is no failure.
                await DisconnectAsync().ConfigureAwait(false);
            }

            var retryAtMs = long.MaxValue;
            TakeArrivals();
            Plan(ref retryAtMs);
            if (_session.Count == 0 && _window.IsAhead)
            {
                _window.OnNothingToAsk();
                continue;
            }

            if (_session.Count == 0)
            {
                await WaitForNewsAsync(retryAtMs).ConfigureAwait(false);
                continue;
            }

#pragma warning disable CA1031 // Whatever goes wrong with one round, the partitions need the next one.
            try
            {
                await FetchAsync(retryAtMs).ConfigureAwait(false);
                _isFailing = false;
            }
            catch (Exception e)
            {
                await FailAsync(e).ConfigureAwait(false);
            }
#pragma warning restore CA1031
        }

        await DisconnectAsync().ConfigureAwait(false);
    }

    /// <summary>Waits until the disk may get an answer, unless producers wait for one of its partitions.</summary>
    private ValueTask<DiskTurn> TakeTurnAsync() =>
        YieldsToCommits && !_followers.Exists(static follower => follower is FollowerReplica { IsBusyInSync: true })
        && _response.Responses.Any(static topic => topic.Partitions.Any(static data => data.Records.SizeInBytes > 0))
            ? new(_disk.Device.TakeTurnAsync(BacklogKind.Replicas, _disk.Device.PieceBytesOf(BacklogKind.Replicas) / 2))
            : default;

    private void TakeArrivals()
    {
        lock (_lock)
        {
            if (_news.Task.IsCompleted)
            {
                _news = _context.Background.NewSignal();
            }

            if (_arrivals.Count == 0)
            {
                return;
            }

            foreach (var follower in _arrivals)
            {
                follower.MoveTo(this);
            }

            // Partitions of a topic together: the request then names it once.
            _followers = [.. _followers.Union(_arrivals).OrderBy(follower => follower.TopicId)];
            _arrivals.Clear();
            _session.WakeAll();
        }
    }

    private void Plan(ref long retryAtMs)
    {
        var nowMs = _context.NowMs;
        var options = _context.Options;
        _followers.RemoveAll(follower => follower.Fetcher != this);
        _session.Begin(_request);
        _writer.ReleaseFinished();
        if (nowMs >= _sweepAtMs)
        {
            _sweepAtMs = nowMs + SweepMs;
            _session.WakeAll();
        }

        foreach (var follower in _followers)
        {
            if (_session.TryRepeat(follower) || TryPassOn(follower))
            {
                continue;
            }

            if (_writer.Holds(follower))
            {
                retryAtMs = Math.Min(retryAtMs, nowMs + _writer.LookMs(nowMs));
                continue;
            }

            var lane = follower.LaneAt(nowMs);
            if (lane != _lane)
            {
                Lanes[(int)lane].Add(follower);
                if (lane == FetchLane.CatchUp)
                {
                    continue;
                }
            }

            // Not for one that changes over: this fetch could reach the leader last, and take back a sync's news.
            var isAhead = _window.IsAhead && lane == _lane;
            var ownRetryAtMs = long.MaxValue;
            if (follower.IsThrottled
                && _context.FollowerQuota.IsExceeded(options.FollowerThrottledBytesPerSecond, nowMs))
            {
                ownRetryAtMs = nowMs + ThrottledPauseMs;
            }
            else if (follower.Next(nowMs, ref ownRetryAtMs, isAhead) is { } ask)
            {
                var bytesMax = follower.IsThrottled ? ReplicationConfig.ThrottledFetchBytesMax : int.MaxValue;
                var rests = follower is FollowerReplica && _lane == FetchLane.Tail && lane == _lane
                    && ask.DurableOffset < 0 && ownRetryAtMs == long.MaxValue && !follower.IsThrottled;
                _session.Add(_request, follower, ask, Math.Min(bytesMax, options.FetchPartitionBytesMax), rests);
            }

            retryAtMs = Math.Min(retryAtMs, ownRetryAtMs);
        }

        _session.End(_request);
    }

    private async Task WaitForNewsAsync(long retryAtMs)
    {
        TaskCompletionSource news;
        lock (_lock)
        {
            if (_stopping.IsCancellationRequested)
            {
                return;
            }

            news = _news;
        }

        // The end of a pause is news too, and so is the end of it all.
        var pause = retryAtMs == long.MaxValue
            ? Timeout.InfiniteTimeSpan
            : TimeSpan.FromMilliseconds(Math.Max(1, retryAtMs - _context.NowMs));
        var alarm = _context.Time.CreateTimer(
            static news => ((TaskCompletionSource)news!).TrySetResult(), news, pause, Timeout.InfiniteTimeSpan);
        await using (alarm.ConfigureAwait(false))
        {
            await Task.WhenAny(news.Task, _writer.NextRelease ?? news.Task).ConfigureAwait(false);
        }
    }

    private async Task FetchAsync(long retryAtMs)
    {
        var connection = _connection;
        if (connection is null)
        {
            connection = await _owner.Connector.ConnectAsync(_leaderId, _stopping.Token).ConfigureAwait(false);
            Volatile.Write(ref _connection, connection);
        }

        Complete(_request, connection.FetchVersion, retryAtMs);
        long? busySince = _response.HasMore ? _context.Time.GetTimestamp() : null;
        using (await AskAsync(connection).ConfigureAwait(false))
        {
            busySince ??= _context.Time.GetTimestamp();
            _session.OnResponse(_response);
            using var ticket = _owner.Progress.Begin(_disk.Path);
            var sync = await WriteAnswerAsync().ConfigureAwait(false);
            var canReport = _response.TakesSyncReports && _lane == FetchLane.Tail && _writer.IsWorthReport
                && _reporter.GetReady(_context.NowMs);
            _window.OnAnswer(sync, _response.HasMore, canReport);
            Volatile.Write(ref _busyTimestamps, _busyTimestamps + _context.Time.GetTimestamp() - busySince.Value);
        }

        // Under a quota Kafka answers with nothing, whatever it has.
        if (_response is { ErrorCode: ErrorCode.None, ThrottleTimeMs: 0 })
        {
            Volatile.Write(ref _answeredMs, _context.NowMs);
        }

        if (_response.SessionId == 0)
        {
            // Without a session the leader serves in the order asked, and the first could fill every answer.
            _followers.Add(_followers[0]);
            _followers.RemoveAt(0);
        }

        if (_writer.OutOfRange.Count > 0)
        {
            await AskRangesAsync(connection, _writer.OutOfRange).ConfigureAwait(false);
        }
    }

    /// <returns>What completes when the answer is on the disk.</returns>
    private async ValueTask<Task> WriteAnswerAsync()
    {
        var turn = await TakeTurnAsync().ConfigureAwait(false);
        var written = Task.CompletedTask;
        try
        {
            var barrier = await _writer.WriteAsync(_response, _session, _window.LastSync).ConfigureAwait(false);
            var sync = written = barrier.WhenCommitted();
            if (YieldsToCommits)
            {
                _disk.Device.CountCopied(_writer.SyncedBytes);
                written = _disk.Device.HasCommits ? Task.WhenAll(sync, _writer.WriteBackAsync()) : sync;
            }

            return sync;
        }
        finally
        {
            turn.EndAfter(written);
        }
    }

    private ValueTask<IDisposable> AskAsync(ILeaderConnection connection) => _window.SyncToReport is { } sync
        ? ReportSyncUntilAsync(connection.FetchAsync(_request, _response).AsTask(), sync)
        : connection.FetchAsync(_request, _response);

    private async ValueTask<IDisposable> ReportSyncUntilAsync(Task<IDisposable> answer, Task sync)
    {
        if (await Task.WhenAny(answer, sync).ConfigureAwait(false) != sync)
        {
            return await answer.ConfigureAwait(false);
        }

        _reporter.Send(_request, _session.IsSynced() ? SyncReport.Synced : SyncReport.Partly, _context.NowMs);
        // This is the flusher's thread, which is not to append an answer that has come meanwhile.
        return await answer.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
    }

    private void Complete(FetchRequest request, short version, long retryAtMs)
    {
        var options = _context.Options;
        // Whoever pauses is not to wait for news of the others as well.
        var waitMs = _window.MayWaitAtLeader ? Math.Clamp(retryAtMs - _context.NowMs, 1, options.FetchWaitMsMax) : 0;
        request.MaxWaitMs = (int)(_lane == FetchLane.CatchUp ? Math.Min(waitMs, CatchUpWaitMs) : waitMs);
        request.MinBytes = options.FetchBytesMin;
        // Other commits wait while the disk takes an answer. A mirror needs large ones for its distance, and gets them
        // until the disk is full.
        request.MaxBytes = YieldsToCommits && (!_owner.IsForMirror || _disk.Device.Plan.WritesOnce)
            ? Math.Min(options.FetchBytesMax, PiecesPerAnswer * _disk.Device.PieceBytesOf(BacklogKind.Replicas))
            : options.FetchBytesMax;
        if (version >= 15)
        {
            request.ReplicaState.ReplicaId = _context.NodeId;
            request.ReplicaState.ReplicaEpoch = _context.BrokerEpoch;
        }
        else
        {
            request.ReplicaId = _context.NodeId;
        }
    }

    private async Task FailAsync(Exception reason)
    {
        if (!_stopping.IsCancellationRequested && !_isFailing)
        {
            // Once, and not each time: a leader that is down stays so for a while.
            _isFailing = true;
            _logger.LogWarning("Fetching from broker {Leader} fails: {Problem}", _leaderId, reason.Message);
        }

        _logger.LogDebug(reason, "Fetching from broker {Leader} failed", _leaderId);
        await DisconnectAsync(reason.Message).ConfigureAwait(false);
        foreach (var follower in _session.Followers)
        {
            follower.BackOff();
        }
    }

    private async Task DisconnectAsync(string? reason = null)
    {
        _followers.ForEach(follower => follower.OnDisconnected(reason));
        _session.Reset();
        _window.Reset();
        if (Interlocked.Exchange(ref _connection, null) is { } connection)
        {
            await connection.DisposeAsync().ConfigureAwait(false);
        }
    }
}
