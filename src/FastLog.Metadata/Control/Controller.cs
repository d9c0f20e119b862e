using FastLog.Configs;
using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Raft;
using FastLog.Records;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Metadata.Control;

/// <summary>
/// The controller of a node: active while the node leads the quorum, else it answers all with NOT_CONTROLLER. Decides
/// one request at a time on the newest image, and answers when what it decided is committed and applied; so whoever got
/// an answer finds it in the image. Active or not, it has snapshots of the metadata written.
/// </summary>
public sealed partial class Controller : IDisposable
{
    /// <summary>The name by which operators set its logger's level; it does not follow the namespace.</summary>
    public const string LoggerName = "FastLog.Cluster.Controller";

    private static readonly TimeSpan TimerPeriodMax = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan HandoverLookPeriod = TimeSpan.FromMilliseconds(25);

    private readonly ControllerState _state;
    private readonly MetadataPublisher _metadata;
    private readonly IMetadataQuorum _quorum;
    private readonly DecisionQueue _queue;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly ITimer _timer;
    private readonly SnapshotGenerator _snapshots;

    // Null until this node leads.
    private BrokerSessions? _sessions;

    /// <summary>Creates the controller; it is active as soon as its node leads.</summary>
    /// <param name="state">The decisions.</param>
    /// <param name="metadata">The image that decisions are made on; it follows <paramref name="quorum"/>.</param>
    /// <param name="quorum">The quorum that decisions are written to.</param>
    /// <param name="logger">Where changes are told.</param>
    /// <param name="time">The clock of sessions; null for the system's.</param>
    public Controller(
        ControllerState state,
        MetadataPublisher metadata,
        IMetadataQuorum quorum,
        ILogger logger,
        TimeProvider? time = null)
        : this(state, metadata, quorum, logger, time, BackgroundWork.OnPool)
    {
    }

    /// <summary>The same, with a place of its own where requests are decided.</summary>
    internal Controller(
        ControllerState state,
        MetadataPublisher metadata,
        IMetadataQuorum quorum,
        ILogger logger,
        TimeProvider? time,
        BackgroundWork background)
    {
        ArgumentNullException.ThrowIfNull(state);
        ArgumentNullException.ThrowIfNull(metadata);
        ArgumentNullException.ThrowIfNull(quorum);
        ArgumentNullException.ThrowIfNull(logger);
        _state = state;
        _metadata = metadata;
        _quorum = quorum;
        _logger = logger;
        _time = time ?? NodeEnvironment.Current.Time;
        _queue = new DecisionQueue(metadata, quorum, Begin, logger, background);
        metadata.LeaderChanged += OnLeaderChanged;
        if (metadata.Leader is { } leader)
        {
            OnLeaderChanged(leader);
        }

        _snapshots = new SnapshotGenerator(metadata, quorum, Config.MetadataLog, _time, logger);
        var period = TimeSpan.FromMilliseconds(Math.Max(1, Config.BrokerSessionTimeoutMs / 10));
        period = period < TimerPeriodMax ? period : TimerPeriodMax;
        _timer = _time.CreateTimer(_ => _ = OnTimeAsync(), null, period, period);
    }

    /// <summary>The image that the next decision is made on.</summary>
    public MetadataImage Current => _metadata.Committed;

    /// <summary>Whether this is the active controller.</summary>
    public bool IsActive => _queue.IsOpen;

    /// <inheritdoc cref="DecisionQueue.Decisions"/>
    public QueueProgress Decisions => _queue.Decisions;

    /// <inheritdoc cref="DecisionQueue.Commits"/>
    public QueueProgress Commits => _queue.Commits;

    internal ControllerState State => _state;

    internal BrokerSessions Sessions => _sessions!;

    internal long NowMs => (long)_time.GetElapsedTime(0).TotalMilliseconds;

    private BrokerConfig Config => _state.Options.Config.Given;

    private int NodeId => Config.NodeId;

    /// <inheritdoc/>
    public void Dispose()
    {
        _metadata.LeaderChanged -= OnLeaderChanged;
        _timer.Dispose();
        _snapshots.Dispose();
    }

    /// <summary>Changes what the broker was given, and has all who follow its configuration follow again.</summary>
    /// <param name="change">Changes it.</param>
    public ValueTask<TResult> ReconfigureAsync<TResult>(Func<MetadataImage, TResult> change) =>
        ValueTask.FromResult(_metadata.Reconfigure(change));

    /// <inheritdoc cref="DecisionQueue.Resign"/>
    public void Resign() => _queue.Resign();

    /// <summary>Answers all further requests with NOT_CONTROLLER, and ends when those at work are committed.</summary>
    public Task EndDecidingAsync() => _queue.CloseAsync();

    /// <summary>Lets the request at work finish and answers all others with NOT_CONTROLLER.</summary>
    public async Task CloseAsync()
    {
        Dispose();
        await _queue.CloseAsync().ConfigureAwait(false);
        await _snapshots.Written.ConfigureAwait(false);
    }

    /// <summary>Decides when the turn comes.</summary>
    /// <typeparam name="TResult">The answer.</typeparam>
    /// <param name="decide">Decides on the image; gets the offset that the first record will have too.</param>
    /// <param name="isAtomic">Whether the records count together however many they are.</param>
    /// <param name="cancellation">Gives up waiting for the turn; what has begun is completed.</param>
    internal ValueTask<Outcome<TResult>> DecideAsync<TResult>(
        Func<MetadataImage, long, Decision<TResult>> decide,
        bool isAtomic = true,
        CancellationToken cancellation = default) => _queue.DecideAsync(decide, isAtomic, cancellation);

    // For clients, who use at once what they have made. They wait for this node's disks after their turn.
    private async ValueTask<Outcome<TResult>> RunAsync<TResult>(
        Func<MetadataImage, Decision<TResult>> decide, CancellationToken cancellation, bool isAtomic = true)
    {
        var outcome = await DecideForAsync(Author.Current, decide, isAtomic, cancellation).ConfigureAwait(false);
        await _metadata.WhenSettledAsync().ConfigureAwait(false);
        return outcome;
    }

    // The same for what may replace working leaders. Other requests have their turns while those get ready.
    private async ValueTask<Outcome<TResult>> HandOverAsync<TResult>(
        Func<MetadataImage, Decision<TResult>> decide, CancellationToken cancellation, bool isAtomic = true)
    {
        var handover = new Handover(NowMs);
        while (true)
        {
            var outcome = await RunAsync(
                image => handover.Prepare(decide(image), image, Sessions, NowMs), cancellation, isAtomic)
                .ConfigureAwait(false);
            if (outcome.Error != ErrorCode.None || !handover.IsWaiting)
            {
                return outcome;
            }

            await Task.Delay(HandoverLookPeriod, _time, CancellationToken.None).ConfigureAwait(false);
        }
    }

    private void OnLeaderChanged(LeaderAndEpoch leader) =>
        _queue.Lead(leader.LeaderId == NodeId ? leader.Epoch : null);

    // In a turn of its own, before any request is decided.
    private IReadOnlyList<MetadataRecord> Begin()
    {
        var nowMs = NowMs;
        _sessions = new BrokerSessions(Config.BrokerSessionTimeoutMs);
        _sessions.BeginAll(Current, nowMs);
        PlanChecks(nowMs);
        _logger.LogInformation(
            ClusterEvents.Of("controller-elected"), "Node {NodeId} is the active controller", NodeId);
        return _state.Activate(Current, _metadata.IsInTransaction);
    }
}
