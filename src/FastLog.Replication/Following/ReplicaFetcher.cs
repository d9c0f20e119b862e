using System.Collections.Concurrent;
using FastLog.Configs;
using FastLog.Platform;
using FastLog.Platform.Sharing;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Context;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication;

/// <summary>
/// Fetches for many partitions of one disk from one leader over one connection. There is one for every
/// <see cref="FetchLane"/>. A partition changes over when the other fetcher plans a request, so that nothing waits
/// for a long poll. The loop goes on upon threads of sockets and disks, and so never blocks.
/// <para>Each request tells the leader what is on the disk. <see cref="FetchWindow"/> says when the next fetch is due.
/// A leader that streams gets a report of what has changed in between.</para>
/// </summary>
public sealed partial class ReplicaFetcher : IAsyncDisposable
{
    // Who catches up does not wait for records, but lets newcomers in.
    private const int CatchUpWaitMs = 10;

    private const int ThrottledPauseMs = 100;

    // An answer is on its way to the disk for a whole round of commits, in which a reader gets several turns. So it may
    // have so many pieces' worth of bytes. Two answers share the class's room, and so no round goes without one.
    private const int PiecesPerAnswer = 2;

    // A round passes over partitions that are synced and got no news. What changes them unannounced, such as their own
    // retention or compaction, is found by a sweep. That looks at a few in turn, so its cost is the same among many.
    private const int SweepMs = 100;
    private const int SweptMax = 16;

    private readonly Lock _lock = new();
    private readonly ReplicaFetchers _owner;
    private readonly int _leaderId;
    private readonly DiskExecutor _disk;
    private readonly FetchLane _lane;
    private readonly ReplicationContext _context;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _stopping = new();
    private readonly HashSet<IFollower> _arrivals = [];
    private readonly ConcurrentQueue<IFollower> _changed = [];
    private readonly FollowerFetchSession _session;
    private readonly FetchWindow _window;
    private readonly FetcherSignal _signal;
    private readonly PendingFetches _pending;
    private readonly AnswerWriter _writer;
    private readonly FetchRequest _request = new();
    private readonly Predicate<IFollower> _hasLeft;
    private readonly long _startTimestamp;

    // Those that do not rest in the session.
    private List<IFollower> _followers = [];
    private ILeaderConnection? _connection;
    private Task _loop = Task.CompletedTask;
    private bool _isFailing;
    private long _retryAtMs = long.MaxValue;
    private long _sweepAtMs;

    private ReplicaFetcher(ReplicaFetchers owner, int leaderId, DiskExecutor disk, FetchLane lane)
    {
        (_owner, _leaderId, _disk, _lane) = (owner, leaderId, disk, lane);
        (_context, _logger) = (owner.Context, owner.Logger);
        _startTimestamp = _context.Time.GetTimestamp();
        _session = new FollowerFetchSession(offersStreaming: !owner.IsForMirror);
        // A partition leaves the idle lane with its first record, and each fetch there looks at all of them.
        _window = new FetchWindow(lane == FetchLane.Idle ? 1 : FetchWindow.FetchesMax);
        _signal = new FetcherSignal(_context);
        _pending = new PendingFetches(_signal.OnAnswer);
        _writer = new AnswerWriter(owner, disk, _signal.OnNews);
        _hasLeft = follower => follower.Fetcher != this;
    }

    /// <summary>Bytes of records that came from the leader.</summary>
    public long FetchedBytes => _writer.FetchedBytes;

    /// <summary>How often a round has looked at a partition.</summary>
    internal long LooksCount { get; private set; }

    // Those of the same share, by their lane.
    private ReplicaFetcher[] Lanes { get; set; } = [];

    private TimeSpan Now => _context.Time.GetElapsedTime(_startTimestamp);

    /// <summary>Whether the lane is background work for the disk, because no producer waits for it.</summary>
    private bool YieldsToCommits => _lane == FetchLane.CatchUp && _followers.Count > 0
        && !_followers.Exists(static follower => follower is FollowerReplica { HoldsUpProducers: true });

    /// <summary>Starts the fetchers of a share, one for each lane.</summary>
    public static IReadOnlyList<ReplicaFetcher> Start(ReplicaFetchers owner, int leaderId, DiskExecutor disk)
    {
        ReplicaFetcher[] lanes = [.. Enum.GetValues<FetchLane>()
            .Where(lane => lane != FetchLane.Idle || owner.IsForMirror)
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

    /// <summary>Fetches for a partition from the next request on.</summary>
    public void Add(IFollower follower)
    {
        lock (_lock)
        {
            _arrivals.Add(follower);
        }

        OnNews();
    }

    /// <summary>A partition may have something to tell the leader, such as a sync. For any thread.</summary>
    public void OnNews() => _signal.OnNews();

    /// <summary>Has the next request look at a partition, even if it rests. For any thread, also under a lock.
    /// </summary>
    public void NoteChange(IFollower follower)
    {
        if (_lane == FetchLane.Tail)
        {
            _changed.Enqueue(follower);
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
        OnNews();
        if (Volatile.Read(ref _connection) is { } connection)
        {
            // Ends a request that waits at the leader.
            await connection.DisposeAsync().ConfigureAwait(false);
        }

        await _loop.ConfigureAwait(false);
        await _writer.DeferredEnd.ConfigureAwait(false);
        await _signal.DisposeAsync().ConfigureAwait(false);
        _stopping.Dispose();
    }

    private async Task RunAsync()
    {
        var mayAppend = true;
        for (_signal.Listen(); !IsStopping(); _signal.Listen())
        {
#pragma warning disable CA1031 // Whatever goes wrong with one fetch, the partitions need the next one.
            try
            {
                if (mayAppend && _pending.HasAnswer)
                {
                    await TakeAnswerAsync().ConfigureAwait(false);
                    _isFailing = false;
                }

                while (await TryAskAsync().ConfigureAwait(false))
                {
                }
            }
            catch (Exception e)
            {
                await FailAsync(e).ConfigureAwait(false);
            }
#pragma warning restore CA1031

            if (_pending.HasAnswer)
            {
                // This may be a thread of the disk, which is not to append what has come meanwhile.
                await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
                mayAppend = true;
            }
            else if (!IsStopping())
            {
                mayAppend = await _signal.WaitAsync().ConfigureAwait(false);
            }
        }

        await DisconnectAsync().ConfigureAwait(false);

        bool IsStopping() => _stopping.IsCancellationRequested;
    }

    /// <summary>Sends a fetch if one is due, or else a report if there is news.</summary>
    /// <returns>False when it has set the alarm for what is to be done next.</returns>
    private async ValueTask<bool> TryAskAsync()
    {
        var (hasNews, now) = (_signal.TakeNews(), Now);
        ForgetSynced(now);
        var fetchAt = _window.NextFetchAt(now, _context.Options.FetchBytesMax);
        var isRetryDue = _session.IsStreaming && _context.NowMs >= _retryAtMs;
        if (fetchAt <= now || isRetryDue || _window.IsReportDue(now, hasNews))
        {
            if (_connection is { IsOpen: false } && _window.PendingCount == 0)
            {
                // The leader closes the connection of a lane that had nothing to fetch for long. That is no failure.
                await DisconnectAsync().ConfigureAwait(false);
                return true;
            }

            Plan();
            _window.OnTold();
            var isFetch = fetchAt <= now && _session.Count > 0;
            if (isFetch || (_session.IsStreaming && _request.Topics.Count + _request.ForgottenTopicsData.Count > 0))
            {
                await SendAsync(isFetch).ConfigureAwait(false);
                return !_stopping.IsCancellationRequested;
            }
        }

        // Only a stream takes a partition in before the next fetch.
        var mayRetry = _retryAtMs < long.MaxValue && (_session.IsStreaming || fetchAt <= now);
        var retryAt = mayRetry ? now + TimeSpan.FromMilliseconds(_retryAtMs - _context.NowMs) : FetchWindow.Never;
        _signal.WakeAt(fetchAt > now && fetchAt < retryAt && _session.Count > 0 ? fetchAt : retryAt, now);
        return false;
    }

    private void TakeArrivals()
    {
        lock (_lock)
        {
            if (_arrivals.Count == 0)
            {
                return;
            }

            foreach (var follower in _arrivals)
            {
                follower.MoveTo(this);
                _session.Wake(follower);
            }

            _session.TakeWoken(_followers);

            // Partitions of a topic together: the request then names it once.
            _followers = [.. _followers.Union(_arrivals).OrderBy(follower => follower.TopicId)];
            _arrivals.Clear();
        }
    }

    private void Plan()
    {
        TakeArrivals();
        var nowMs = _context.NowMs;
        _session.Begin(_request);
        WakeChanged(nowMs);
        _followers.RemoveAll(_hasLeft);
        _window.IsThrottled = _followers.Exists(static follower => follower.IsThrottled);
        _writer.ReleaseFinished();
        _retryAtMs = long.MaxValue;
        LooksCount += _followers.Count;
        var awakeCount = 0;
        for (var i = 0; i < _followers.Count; i++)
        {
            if (!(Ask(_followers[i], nowMs) && _session.TryRest(_followers[i])))
            {
                _followers[awakeCount++] = _followers[i];
            }
        }

        _followers.RemoveRange(awakeCount, _followers.Count - awakeCount);
        _session.End(_request);
    }

    private void WakeChanged(long nowMs)
    {
        while (_changed.TryDequeue(out var follower))
        {
            _session.Wake(follower);
        }

        if (nowMs >= _sweepAtMs)
        {
            _sweepAtMs = nowMs + SweepMs;
            _session.WakeLongestResting(SweptMax);
        }

        _session.TakeWoken(_followers);
    }

    /// <summary>Adds a partition to the request, unless it pauses or goes elsewhere.</summary>
    /// <returns>Whether it may rest, because only an answer is expected to change what it asks for.</returns>
    private bool Ask(IFollower follower, long nowMs)
    {
        if (TryPassOn(follower))
        {
            return false;
        }

        if (_writer.Holds(follower))
        {
            _retryAtMs = Math.Min(_retryAtMs, nowMs + _writer.LookMs(nowMs));
            return false;
        }

        var (lane, options) = (follower.LaneAt(nowMs), _context.Options);
        if (lane != _lane)
        {
            Lanes[(int)lane].Add(follower);
            if (lane == FetchLane.CatchUp)
            {
                return false;
            }
        }

        if (follower.IsThrottled && _context.FollowerQuota.IsExceeded(options.FollowerThrottledBytesPerSecond, nowMs))
        {
            _retryAtMs = Math.Min(_retryAtMs, nowMs + ThrottledPauseMs);
            return false;
        }

        // Not for one that changes over: this request could reach the leader last, and take back a sync's news.
        // Nor for one that begins to catch up, because its log may have to be cut.
        var isAhead = _session.IsStreaming && lane == _lane && (lane != FetchLane.CatchUp || _session.GoesOn(follower));
        var retryAtMs = long.MaxValue;
        var next = follower.Next(nowMs, ref retryAtMs, isAhead);
        _retryAtMs = Math.Min(_retryAtMs, retryAtMs);
        if (next is not { } ask)
        {
            return false;
        }

        var bytesMax = follower.IsThrottled ? ReplicationConfig.ThrottledFetchBytesMax : int.MaxValue;
        _session.Add(
            _request, follower, ask with { Asker = this }, Math.Min(bytesMax, options.FetchPartitionBytesMax));
        return follower is FollowerReplica && _lane == FetchLane.Tail && lane == _lane
            && ask.DurableOffset < 0 && retryAtMs == long.MaxValue && !follower.IsThrottled;
    }

    private async ValueTask SendAsync(bool isFetch)
    {
        var connection = _connection;
        if (connection is null)
        {
            connection = await _owner.Connector.ConnectAsync(_leaderId, _stopping.Token).ConfigureAwait(false);
            Volatile.Write(ref _connection, connection);
        }

        Complete(_request, connection.FetchVersion);
        _request.IsReport = !isFetch;
        if (isFetch)
        {
            var now = Now;
            _window.OnFetch(now);
            _pending.Send(connection, _request, now, _session.IsStreaming);
        }
        else
        {
            connection.Report(_request);
        }

        _session.OnSent();
    }

    private void Complete(FetchRequest request, short version)
    {
        var options = _context.Options;
        // Without a stream, whoever pauses would wait for news of the others as well.
        var pauseMs = _session.IsStreaming ? long.MaxValue : _retryAtMs - _context.NowMs;
        var waitMs = _window.MayWaitAtLeader ? Math.Clamp(pauseMs, 1, options.FetchWaitMsMax) : 0;
        var bytesMax = _window.AnswerBytesMax(options.FetchBytesMax);
        request.MaxWaitMs = (int)(_lane == FetchLane.CatchUp ? Math.Min(waitMs, CatchUpWaitMs) : waitMs);
        request.MinBytes = options.FetchBytesMin;
        request.FreeStateBytes = _owner.IsForMirror ? -1 : _context.FindFreeStateBytes();
        // Other commits wait while the disk takes an answer. A mirror needs large ones for its distance, and gets them
        // until the disk is full.
        request.MaxBytes = YieldsToCommits && (!_owner.IsForMirror || _disk.Device.Plan.WritesOnce)
            ? Math.Min(bytesMax, PiecesPerAnswer * _disk.Device.PieceBytesOf(BacklogKind.Replicas))
            : bytesMax;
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

        OnNews();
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

        await _pending.DropAllAsync().ConfigureAwait(false);
    }
}
