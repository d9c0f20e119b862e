using FastLog.Protocol;
using Microsoft.Extensions.Logging;

namespace FastLog.Coordination.Runtime;

/// <summary>
/// Runs one shard on its log: gives it turns one at a time, appends and replays what they want written, and gives their
/// answers once they are durable. May be called by any thread, and lets none wait for a disk.
/// </summary>
/// <typeparam name="TShard">The shard's type.</typeparam>
public sealed partial class ShardRunner<TShard> : IDisposable
    where TShard : class, IShard
{
    private readonly Lock _turns = new();
    private readonly ICoordinatorLog _log;
    private readonly string? _name;
    private readonly ShardRunnerOptions _options;
    private readonly CoordinatorBatchWriter _writer;
    private readonly ITimer _timer;
    private readonly LoadRetry _retry;
    private TShard _shard;
    private volatile bool _isEnded;
    private volatile ErrorCode _refusal = ErrorCode.CoordinatorLoadInProgress;
    private long _endOffset;
    private long? _timerAtMs;
    private List<Action<TShard, Turn, string>> _whenLoaded = [];

    /// <summary>A runner that refuses everything with COORDINATOR_LOAD_IN_PROGRESS until <see cref="Load"/> is
    /// done.</summary>
    /// <param name="shard">An empty shard.</param>
    /// <param name="log">Its log.</param>
    /// <param name="options">What all runners share.</param>
    public ShardRunner(TShard shard, ICoordinatorLog log, ShardRunnerOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        _shard = shard;
        _log = log;
        _name = log.ToString();
        _options = options;
        _writer = new CoordinatorBatchWriter(options.Compression);
        _retry = new LoadRetry(log, options, () => OnRetryDue?.Invoke(this));
        _timer = options.Time.CreateTimer(_ => OnTimer(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>The log.</summary>
    public ICoordinatorLog Log => _log;

    /// <summary>Whether requests are taken.</summary>
    public bool IsActive => _refusal == ErrorCode.None;

    /// <summary>Why the shard cannot be loaded; null when it is loaded, or nothing has held it up so far.</summary>
    public string? Problem => _retry.Problem;

    /// <summary>Called a while after a failure; it is to call <see cref="LoadAgainAsync"/>.</summary>
    internal Action<ShardRunner<TShard>>? OnRetryDue { get; init; }

    /// <summary>
    /// Reads the whole log into the shard and takes requests from then on. When the log cannot be read or understood,
    /// the shard takes none: a group that cannot be reached does less harm than one that has forgotten its offsets.
    /// </summary>
    /// <param name="cancellation">Gives up; the shard takes no requests then.</param>
    /// <exception cref="OperationCanceledException">It was given up.</exception>
    public void Load(CancellationToken cancellation) => LoadAsync(cancellation).GetAwaiter().GetResult();

    /// <summary>The same, without holding a thread while the disk reads or damaged records are repaired.</summary>
    internal async Task LoadAsync(CancellationToken cancellation)
    {
        try
        {
            var started = _options.Time.GetTimestamp();
            var records = await ShardLoad
                .RunAsync(_log, _shard, ReadOnDiskAsync, problem => _retry.Report(problem), cancellation)
                .ConfigureAwait(false);
            lock (_turns)
            {
                if (_isEnded || IsActive)
                {
                    return;
                }

                _refusal = ErrorCode.None;
                _endOffset = _log.EndOffset;
                _timerAtMs = null;
                RunSeries(FirstTurns(), refuse: null);
            }

            _options.Logger.LogDebug(
                "{Log}: loaded {State} from {Records} record(s) in {Ms} ms",
                _log,
                _shard,
                records,
                (long)_options.Time.GetElapsedTime(started).TotalMilliseconds);
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            Fail(e);
        }
    }

    /// <summary>One turn for one request. It runs later if an earlier turn still waits for the disk.</summary>
    /// <param name="decide">What to do with the shard; answers through the turn, now or in a later one.</param>
    /// <param name="refuse">
    /// Called instead with COORDINATOR_LOAD_IN_PROGRESS, NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE when too many turns
    /// wait or, after a bug, UNKNOWN_SERVER_ERROR.
    /// </param>
    public void Run(Action<TShard, Turn> decide, Action<ErrorCode> refuse)
    {
        ArgumentNullException.ThrowIfNull(decide);
        ArgumentNullException.ThrowIfNull(refuse);
        RunOrQueue(decide, refuse);
    }

    /// <summary>
    /// Gives every id that the shard keeps a turn, and another one as long as its turns write something. A shard that
    /// is still being loaded does so when it is loaded.
    /// </summary>
    /// <param name="decide">What to do with an id.</param>
    public void RunForAll(Action<TShard, Turn, string> decide)
    {
        lock (_turns)
        {
            if (!IsActive && !_isEnded)
            {
                _whenLoaded.Add(decide);
                return;
            }
        }

        RunSeries(TurnsForAll(decide), refuse: null);
    }

    /// <summary>Looks at the shard between two turns.</summary>
    /// <param name="look">Must not change anything; not called when the shard takes no requests.</param>
    public void Look(Action<TShard> look)
    {
        ArgumentNullException.ThrowIfNull(look);
        lock (_turns)
        {
            if (IsActive)
            {
                look(_shard);
            }
        }
    }

    /// <summary>Takes no requests any more, and answers those that wait.</summary>
    /// <param name="error">What to answer.</param>
    public void Unload(ErrorCode error)
    {
        _isEnded = true;
        StopServing(error);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Unload(ErrorCode.NotCoordinator);
        _timer.Dispose();
        lock (_turns)
        {
            _retry.Dispose();
            _writer.Dispose();
        }
    }

    /// <summary>Loads the log into an empty shard: the one that failed holds a part of it.</summary>
    internal async Task LoadAgainAsync(TShard empty, CancellationToken cancellation)
    {
        await _lastAppend.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_turns)
        {
            _shard = empty;
        }

        await LoadAsync(cancellation).ConfigureAwait(false);
    }

    private void Fail(Exception cause)
    {
        lock (_turns)
        {
            if (_isEnded)
            {
                return;
            }

            try
            {
                _retry.Schedule();
                _retry.Report(cause.Message, cause);
            }
            finally
            {
                // Even when the heap has no room for the report.
                StopServing(ErrorCode.NotCoordinator);
            }
        }
    }

    private void StopServing(ErrorCode error)
    {
        Ready givenUp, unloaded = default;
        lock (_turns)
        {
            var wasActive = IsActive;
            _refusal = error;
            givenUp = EndAppending((ErrorCode.NotLeaderOrFollower, _endOffset));
            EndWait();
            if (wasActive)
            {
                unloaded = DismissWaiting(error);
            }
        }

        Give(givenUp);
        Give(unloaded);
        RunWaiting();
    }

    private Ready DismissWaiting(ErrorCode error)
    {
        Turn? turn = null;
#pragma warning disable CA1031 // A state that is half changed may fail here too, and is dropped either way.
        try
        {
            _shard.OnUnloaded(turn = NewTurn(), error);
        }
        catch (Exception e)
        {
            _options.Logger.LogError(e, "{Log}: the coordinator could not answer all clients that wait for it", _log);
        }
#pragma warning restore CA1031

        return turn is null ? default : new Ready(new TurnAnswers<TShard>(turn.Answers), ErrorCode.None);
    }

    private IEnumerable<Action<TShard, Turn>> FirstTurns()
    {
        foreach (var id in _shard.AllIds())
        {
            yield return (shard, turn) => shard.OnLoaded(turn, id);
        }

        // Before any request is taken: what was decided meanwhile for all ids must hold for whoever asks first.
        _retry.OnLoaded();
        foreach (var decide in Interlocked.Exchange(ref _whenLoaded, []).SelectMany(TurnsForAll))
        {
            yield return decide;
        }
    }

    private IEnumerable<Action<TShard, Turn>> TurnsForAll(Action<TShard, Turn, string> decide)
    {
        foreach (var id in _shard.AllIds())
        {
            for (var before = -1L; before < _endOffset;)
            {
                before = _endOffset;
                yield return (shard, turn) => decide(shard, turn, id);
            }
        }
    }
}
