using FastLog.Platform;
using FastLog.Protocol;

namespace FastLog.Coordination.Runtime;

/// <summary>
/// The shards of a coordinator: one for each partition of its topic that is led here. They are loaded in the
/// background, so a start does not wait for them; requests are answered with COORDINATOR_LOAD_IN_PROGRESS meanwhile,
/// which clients repeat.
/// </summary>
/// <param name="newShard">Makes an empty shard.</param>
/// <param name="options">What all shards share.</param>
/// <typeparam name="TShard">The shards' type.</typeparam>
public sealed class ShardTable<TShard>(Func<TShard> newShard, ShardRunnerOptions options) : IDisposable
    where TShard : class, IShard
{
    private readonly Lock _changes = new();
    private readonly CancellationTokenSource _ending = new();
    private ShardRunner<TShard>?[] _runners = [];
    private bool _isDisposed;

    /// <summary>The shards led here that take requests or will.</summary>
    public IEnumerable<ShardRunner<TShard>> Runners => Volatile.Read(ref _runners).OfType<ShardRunner<TShard>>();

    /// <summary>A sentence for each shard led here that cannot be loaded. Such a shard keeps trying.</summary>
    public IEnumerable<string> Problems =>
        from runner in Runners
        let problem = runner.Problem
        where problem is not null && !runner.Log.IsFailed
        select $"the {options.Contents} in {runner.Log} cannot be loaded: {problem}";

    /// <summary>For how long a shard has waited for its disk, and which one.</summary>
    public QueueProgress Progress { get; } = new(QueueKind.Coordinator, options.Contents);

    /// <summary>Whether a list of what all shards keep may be that of the past.</summary>
    public bool MayAnyBeReplaced => Runners.Any(runner => runner.Log is { IsFailed: false, MayBeReplaced: true });

    /// <summary>Follows which partitions of the coordinator's topic are led here, and by which logs.</summary>
    /// <param name="logs">
    /// By partition; null for one that is not led here. Empty while the topic does not exist.
    /// </param>
    public void Follow(IReadOnlyList<ICoordinatorLog?> logs)
    {
        ArgumentNullException.ThrowIfNull(logs);
        lock (_changes)
        {
            if (_isDisposed)
            {
                return;
            }

            var before = _runners;
            var after = new ShardRunner<TShard>?[logs.Count];
            List<ShardRunner<TShard>> unloaded = [];
            for (var i = 0; i < Math.Max(before.Length, after.Length); i++)
            {
                var runner = i < before.Length ? before[i] : null;
                var log = i < after.Length ? logs[i] : null;
                if (runner is not null && !ReferenceEquals(runner.Log, log))
                {
                    runner.Dispose();
                    runner = null;
                }

                if (i < after.Length)
                {
                    after[i] = runner ?? (log is null ? null : Begin(log, unloaded));
                }
            }

            // Before the loads: a loaded shard sends its markers, and their answers look for it in this table.
            Volatile.Write(ref _runners, after);
            unloaded.ForEach(runner => InBackground(runner.LoadAsync));
        }
    }

    /// <summary>One turn of the shard that keeps an id.</summary>
    /// <param name="id">A group's id or a transactional id.</param>
    /// <param name="decide">What to do with the shard.</param>
    /// <param name="refuse">
    /// Called instead with NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS or, after a bug, UNKNOWN_SERVER_ERROR.
    /// </param>
    public void Run(string id, Action<TShard, Turn> decide, Action<ErrorCode> refuse) =>
        Run(FindRunner(id), decide, refuse);

    /// <inheritdoc cref="ShardRunner{TShard}.RunOrQueue"/>
    public bool RunOrQueue(string id, Action<TShard, Turn> decide, Action<ErrorCode> refuse) =>
        Run(FindRunner(id), decide, refuse);

    /// <summary>The runner of the shard that an id belongs to; null if that is not led here.</summary>
    internal ShardRunner<TShard>? FindRunner(string id)
    {
        var runners = Volatile.Read(ref _runners);
        return runners.Length == 0 ? null : runners[CoordinatorPartition.For(id, runners.Length)];
    }

    /// <summary>Asks the shard that keeps an id. Turns run in the order of the calls.</summary>
    /// <param name="id">A group's id, a transactional id, or the key of a share partition.</param>
    /// <param name="ask">Has the shard answer.</param>
    /// <param name="fail">Makes the answer that no shard gave.</param>
    public Task<TAnswer> AskAsync<TAnswer>(
        string id, Action<TShard, Turn, Action<TAnswer>> ask, Func<ErrorCode, TAnswer> fail) =>
        options.Background.ExpectAsync<TAnswer>(reply =>
            Run(id, (shard, turn) => ask(shard, turn, reply), error => reply(fail(error))));

    /// <summary>The same for a question that writes nothing. No commit shows then that the shard is still led here, so
    /// one that may be replaced refuses.</summary>
    public Task<TAnswer> ReadAsync<TAnswer>(
        string id, Action<TShard, Turn, Action<TAnswer>> ask, Func<ErrorCode, TAnswer> fail) =>
        FindRunner(id) is { Log.MayBeReplaced: true }
            ? Task.FromResult(fail(ErrorCode.NotCoordinator))
            : AskAsync(id, ask, fail);

    /// <summary>Asks every shard, whatever ids it keeps.</summary>
    /// <param name="ask">Has a shard answer.</param>
    /// <param name="fail">Makes the answer that a shard did not give.</param>
    public Task<TAnswer[]> AskAllAsync<TAnswer>(
        Action<TShard, Turn, Action<TAnswer>> ask, Func<ErrorCode, TAnswer> fail) =>
        Task.WhenAll(Runners.Select(runner => options.Background.ExpectAsync<TAnswer>(reply =>
            runner.Run((shard, turn) => ask(shard, turn, reply), error => reply(fail(error))))));

    /// <summary>One turn of the shard of a partition, whatever ids it keeps.</summary>
    /// <param name="partition">Index of the partition.</param>
    /// <param name="decide">What to do with the shard.</param>
    /// <param name="refuse">As above.</param>
    public void RunAt(int partition, Action<TShard, Turn> decide, Action<ErrorCode> refuse)
    {
        var runners = Volatile.Read(ref _runners);
        Run((uint)partition < (uint)runners.Length ? runners[partition] : null, decide, refuse);
    }

    /// <summary>Turns for every id of every shard: see <see cref="ShardRunner{TShard}.RunForAll"/>.</summary>
    /// <param name="decide">What to do with an id.</param>
    public void RunForAll(Action<TShard, Turn, string> decide)
    {
        foreach (var runner in Runners)
        {
            runner.RunForAll(decide);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_changes)
        {
            _isDisposed = true;
            _ending.Cancel();
            foreach (var runner in Runners)
            {
                runner.Dispose();
            }
        }
    }

    private static bool Run(ShardRunner<TShard>? runner, Action<TShard, Turn> decide, Action<ErrorCode> refuse)
    {
        ArgumentNullException.ThrowIfNull(refuse);
        if (runner is null || runner.Log.IsFailed)
        {
            refuse(ErrorCode.NotCoordinator);
            return true;
        }

        return runner.RunOrQueue(decide, refuse);
    }

    private void InBackground(Func<CancellationToken, Task> loadAsync) =>
        _ = options.Background.Run(() => loadAsync(_ending.Token));

    private ShardRunner<TShard> Begin(ICoordinatorLog log, List<ShardRunner<TShard>> unloaded)
    {
        var runner = new ShardRunner<TShard>(newShard(), log, options)
        {
            Progress = Progress,
            OnRetryDue = failed => InBackground(ending => failed.LoadAgainAsync(newShard(), ending)),
        };
        if (log.EndOffset == log.StartOffset)
        {
            // There is nothing to read, so the first client of a new topic need not be told to come again.
            runner.Load(CancellationToken.None);
        }
        else
        {
            unloaded.Add(runner);
        }

        return runner;
    }
}
