using System.Diagnostics.CodeAnalysis;
using FastLog.Configs;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Records;
using FastLog.Security.Quotas;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication.Partitions;

/// <summary>
/// Moves replicas of this broker from one log directory to another while they are served (KIP-113). The moves between
/// two directories share one thread of the destination, so a disk that hangs holds no move between others. The first of
/// them has the disks until it waits for something. Nothing is copied before <see cref="Start"/>.
/// </summary>
/// <param name="replicas">The replicas of this broker.</param>
/// <param name="store">Where they lie.</param>
/// <param name="options">The quota as it is now.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">Where the moves are told.</param>
public sealed class ReplicaMoves(
    ReplicaRegistry replicas, ReplicaStore store, Func<ReplicationConfig> options, TimeProvider time, ILogger logger)
    : IAsyncDisposable
{
    // For what tells nobody when it is over: a compaction, a quota, a full disk.
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    // The request has no timeout of its own. Kafka's admin client waits for 30 seconds.
    private static readonly TimeSpan BeginTimeout = TimeSpan.FromSeconds(25);

    private readonly long _startTimestamp = time.GetTimestamp();
    private readonly Lock _lock = new();
    private readonly Dictionary<TopicPartition, (ReplicaMove Move, Task Ended)> _newest = [];
    private readonly Dictionary<(LogDirectory From, LogDirectory To), Route> _routes = [];
    private readonly SampledRate _quota = new(options().MoveQuotaWindowsCount, options().MoveQuotaWindowMs);
    private readonly TaskCompletionSource _started = BackgroundWork.OnPool.NewSignal();
    private TaskCompletionSource _news = BackgroundWork.OnPool.NewSignal();
    private volatile Action? _onPlaced;
    private volatile bool _isStopped;

    private long NowMs => (long)time.GetElapsedTime(_startTimestamp).TotalMilliseconds;

    private Task News => Volatile.Read(ref _news).Task;

    /// <summary>The replicas are open: finds the moves that a stop interrupted. To be called before the controller is
    /// told where replicas lie, for what it was told of them holds.</summary>
    public async Task ResumeAsync()
    {
        foreach (var directory in store.Directories.Where(directory => !directory.IsOffline))
        {
            var disk = directory.Disk;
            var arriving = await disk.RunAsync(DiskClass.Replica, directory.ArrivingPartitions).ConfigureAwait(false);
            foreach (var (partition, topicId) in arriving)
            {
                await ResumeAsync(partition, topicId, directory).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Begins to copy.</summary>
    /// <param name="onPlaced">Has the controller told where replicas lie, or are about to.</param>
    public void Start(Action onPlaced)
    {
        _onPlaced = onPlaced;
        _started.TrySetResult();
    }

    /// <summary>The metadata changed: a move may have waited for it.</summary>
    public void Look() => Interlocked.Exchange(ref _news, BackgroundWork.OnPool.NewSignal()).SetResult();

    /// <summary>
    /// Has a replica lie in a directory, and completes when the move has begun. Where the replica lies already, a move
    /// that is under way is turned back.
    /// </summary>
    /// <returns>NONE, or why it cannot move: REPLICA_NOT_AVAILABLE where this broker has none. After REQUEST_TIMED_OUT
    /// it may still move.</returns>
    public async Task<ErrorCode> AlterAsync(TopicPartition partition, LogDirectory destination)
    {
        if (!LogDirectory.CanMove(partition))
        {
            return ErrorCode.InvalidTopicException;
        }

        await replicas.WhenSettledAsync().ConfigureAwait(false);
        try
        {
            while (true)
            {
                var (begun, isOwn) = Alter(partition, destination);
                var error = await begun.WaitAsync(BeginTimeout, time).ConfigureAwait(false);
                if (isOwn)
                {
                    return error;
                }
            }
        }
        catch (TimeoutException)
        {
            return ErrorCode.RequestTimedOut;
        }
    }

    /// <summary>Stops after the runs that are being copied. The next start goes on.</summary>
    public async ValueTask DisposeAsync()
    {
        Task ended;
        lock (_lock)
        {
            _isStopped = true;
            ended = Task.WhenAll(_newest.Values.Select(newest => newest.Ended));
        }

        _started.TrySetResult();
        Look();
        await ended.ConfigureAwait(false);
    }

    private Task ResumeAsync(TopicPartition partition, Guid? topicId, LogDirectory directory)
    {
        var replica = replicas.FindReplica(partition);
        if (replica is null && replicas.IsAssigned(partition))
        {
            // The log it was copied from is in a directory that is offline.
            return Task.CompletedTask;
        }

        lock (_lock)
        {
            return replica is not null && replica.TopicId == topicId
                && store.HomeOf(partition) != directory && !_newest.ContainsKey(partition)
                ? Add(replica, directory, isResumed: true).Begun.Task
                : directory.Disk.RunAsync(DiskClass.Replica, () => directory.ForgetArriving(partition));
        }
    }

    private (Task<ErrorCode> Begun, bool IsOwn) Alter(TopicPartition partition, LogDirectory destination)
    {
        lock (_lock)
        {
            if (replicas.FindReplica(partition) is not { } replica)
            {
                var reason = replicas.WhyMissing(partition.Topic, partition.Partition);
                return Answer(reason == ErrorCode.NotLeaderOrFollower ? ErrorCode.ReplicaNotAvailable : reason);
            }

            if (store.HomeOf(partition) is not { IsOffline: false } || destination.IsOffline)
            {
                return Answer(ErrorCode.KafkaStorageError);
            }

            if (_newest.GetValueOrDefault(partition).Move is { } present)
            {
                // Waiting for it here keeps moves from piling up before a disk that hangs.
                if (!present.Begun.Task.IsCompleted)
                {
                    return (present.Begun.Task, IsOwn: false);
                }

                if (present.IsCopying && present.Replica == replica && present.Destination == destination)
                {
                    return Answer(ErrorCode.None);
                }

                present.TurnedBack.SetResult();
                Look();
            }

            return (Add(replica, destination, isResumed: false).Begun.Task, IsOwn: true);
        }

        static (Task<ErrorCode>, bool) Answer(ErrorCode error) => (Task.FromResult(error), true);
    }

    private ReplicaMove Add(Replica replica, LogDirectory destination, bool isResumed)
    {
        var move = new ReplicaMove(replica, destination, replicas, store, () => _onPlaced?.Invoke(), logger)
        {
            IsResumed = isResumed,
        };
        var before = _newest.TryGetValue(move.Partition, out var present) ? present.Ended : Task.CompletedTask;
        _newest[move.Partition] = (move, NodeEnvironment.Current.Run(() => RunAsync(move, before)));
        return move;
    }

    private async Task RunAsync(ReplicaMove move, Task before)
    {
        // Only then is it known where the replica lies.
        await before.ConfigureAwait(false);
        var source = store.HomeOf(move.Partition);
        if (source is not null && source != move.Destination)
        {
            await MoveAsync(move, RouteOf(source, move.Destination)).ConfigureAwait(false);
        }

        lock (_lock)
        {
            move.Begun.TrySetResult(source == move.Destination ? ErrorCode.None : ErrorCode.ReplicaNotAvailable);
            if (_newest[move.Partition].Move == move)
            {
                _newest.Remove(move.Partition);
            }
        }
    }

    [SuppressMessage("Design", "CA1031", Justification = "One failed move must not block the partition's next.")]
    private async Task MoveAsync(ReplicaMove move, Route route)
    {
        var source = route.Source;
        try
        {
            await BeginAsync(move, route).ConfigureAwait(false);
            await route.TakeTurnAsync(move.TurnedBack.Task, endTurn => CopyAsync(move, route, endTurn))
                .ConfigureAwait(false);
            if (move.IsCopying)
            {
                await route.RunAsync(move.Interrupt).ConfigureAwait(false);
                if (move.TurnedBack.Task.IsCompleted)
                {
                    logger.LogInformation("{Partition} stays in {Directory}", move.Replica, source.DirectoryPath);
                }
            }
        }
        catch (Exception failure)
        {
            logger.LogError(failure, "The move of {Partition} to another log directory failed", move.Replica);
            move.Begun.TrySetResult(ErrorCode.UnknownServerError);
            await route.RunAsync(move.Abandon).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task BeginAsync(ReplicaMove move, Route route)
    {
        for (var news = News; GoesOn(move); news = News)
        {
            await route.RunAsync(move.Begin).ConfigureAwait(false);
            if (move.Begun.Task.IsCompleted)
            {
                return;
            }

            await PauseAsync(news).ConfigureAwait(false);
        }
    }

    private async Task CopyAsync(ReplicaMove move, Route route, Action endTurn)
    {
        for (var news = News; move.IsCopying && GoesOn(move); news = News)
        {
            if (!IsQuotaExceeded())
            {
                var copiedBytes = 0;
                await route.RunAsync(() => copiedBytes = move.Advance(route.Source)).ConfigureAwait(false);
                Count(copiedBytes);
                if (copiedBytes > 0 || !move.IsCopying)
                {
                    continue;
                }

                endTurn();
            }

            await PauseAsync(news).ConfigureAwait(false);
        }
    }

    private bool GoesOn(ReplicaMove move) => !_isStopped && move.IsWanted;

    private async Task PauseAsync(Task news) =>
        await news.WaitAsync(Pause, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private bool IsQuotaExceeded()
    {
        lock (_lock)
        {
            return _quota.IsExceeded(options().MovedBytesPerSecond, NowMs);
        }
    }

    private void Count(int copiedBytes)
    {
        lock (_lock)
        {
            _quota.Add(copiedBytes, NowMs);
        }
    }

    private Route RouteOf(LogDirectory source, LogDirectory destination)
    {
        lock (_lock)
        {
            return _routes.GetValueOrDefault((source, destination))
                ?? (_routes[(source, destination)] = new Route(source, destination, _started.Task));
        }
    }

    /// <summary>The way from one directory to another.</summary>
    private sealed class Route(LogDirectory source, LogDirectory destination, Task started)
    {
        private readonly Lock _lock = new();
        private readonly DiskLine _steps = new(() => destination.Disk);
        private Task _turns = started;

        public LogDirectory Source => source;

        /// <summary>Does some work when all earlier turns have ended.</summary>
        /// <param name="impatience">Ends the wait.</param>
        /// <param name="workAsync">Gets a way to let the next one begin early.</param>
        public async Task TakeTurnAsync(Task impatience, Func<Action, Task> workAsync)
        {
            var turn = BackgroundWork.OnPool.NewSignal();
            Task before;
            lock (_lock)
            {
                (before, _turns) = (_turns, Task.WhenAll(_turns, turn.Task));
            }

            try
            {
                await Task.WhenAny(before, impatience).ConfigureAwait(false);
                await workAsync(() => turn.TrySetResult()).ConfigureAwait(false);
            }
            finally
            {
                turn.TrySetResult();
            }
        }

        public Task RunAsync(Action step) => _steps.RunAsync(DiskClass.Maintenance, () =>
        {
            using var access = source.Disk.Borrow();
            step();
            source.Disk.CountReads();
        });
    }
}
