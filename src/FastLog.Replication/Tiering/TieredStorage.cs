using System.Collections.Concurrent;
using FastLog.Configs;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;
using FastLog.Replication.Repair;
using FastLog.Storage;
using FastLog.Tiering;
using FastLog.Tiering.Reading;
using FastLog.Tiering.Stores;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication.Tiering;

/// <summary>
/// The tiered storage of one broker. Every second it has each tiered replica look what is due; the work is done in
/// pools, so that a store that hangs holds up neither retention nor the next look.
/// </summary>
public sealed class TieredStorage : IAsyncDisposable
{
    private const int LookMsMax = 1_000;
    private const int RemindMs = 60_000;
    private const int LostObjectsToldMax = 1_000;

    private static readonly TimeSpan ControllerTimeout = TimeSpan.FromSeconds(30);

    private readonly Lock _looking = new();
    private readonly ConcurrentDictionary<Replica, TieredReplica> _tiered = new();
    private readonly ConcurrentDictionary<RemoteFolder, RetiredFolder> _retired = new();
    private readonly ConcurrentDictionary<string, bool> _lostObjects = new(StringComparer.Ordinal);
    private readonly CancellationTokenSource _stopping = new();
    private readonly ReplicaRegistry _replicas;
    private readonly MetadataPublisher _metadata;
    private readonly IControllerChannel _controller;
    private readonly Func<TieringConfig> _config;
    private readonly ClusterDescriber _describer;
    private readonly SnapshotWriters _snapshots;
    private ITimer? _timer;
    private Tuple<string, long>? _readProblem;
    private long _remindAtMs = long.MinValue;
    private long _probeAnsweredMs = long.MinValue;
    private bool _hadProblem;
    private bool _isFailureTold;

    /// <summary>Serves a registry that is not opened yet. The store is disposed with it.</summary>
    internal TieredStorage(
        ReplicationContext context,
        ReplicaRegistry replicas,
        MetadataPublisher metadata,
        IControllerChannel controller,
        IObjectStore store,
        Func<TieringConfig> config,
        ILogger logger,
        TieringOptions? options = null)
    {
        (Context, _replicas, _metadata, _controller, _config) = (context, replicas, metadata, controller, config);
        (Logger, Options) = (logger, options ?? NodeEnvironment.Current.Choose(new TieringOptions()));
        Ownership = new StoreOwnership(this, _stopping.Token);
        Store = new(store, Options.StallMsMax, context.Time) { BeforeChangeAsync = Ownership.ConfirmAsync };
        Reader = new RemoteReader(Store, config, context.Background, context.Time, OnReadFailed);
        Quota = new UploadQuota(() => Config.CopyBytesPerSecondMax, context.Time, context.Background);
        Copiers = NewPool(() => Config.CopiersCount);
        Sweepers = NewPool(() => Config.ExpirersCount);
        Trimmers = NewPool(() => Config.ExpirersCount);
        Followers = NewPool(() => Config.ReadersCount);
        _describer = new ClusterDescriber(this, replicas, _stopping.Token);
        _snapshots = new SnapshotWriters(this, replicas, _stopping.Token);
        replicas.Tiering = this;

        ChorePool NewPool(Func<int> workersMax) => new(context, workersMax, Options.BackoffMsMax, OnFailed);
    }

    /// <summary>The store, with the counts of its requests.</summary>
    public WatchedStore Store { get; }

    /// <summary>Reads history.</summary>
    public RemoteReader Reader { get; }

    /// <summary>What fails, and why; null when nothing does. A read counts for a minute.</summary>
    public string? Problem => Ownership.Refusal
        ?? _tiered.Select(pair => pair.Value.Problem).Concat(_retired.Select(pair => pair.Value.Problem))
            .Append(_describer.Problem)
            .Append(_snapshots.Problem)
            .OfType<string>()
            .Min(StringComparer.Ordinal)
        ?? Ownership.Problem
        ?? (Volatile.Read(ref _readProblem) is var (text, atMs) && Context.NowMs - atMs < RemindMs ? text : null);

    internal ReplicationContext Context { get; }

    internal TieringOptions Options { get; }

    internal UploadQuota Quota { get; }

    internal StoreOwnership Ownership { get; }

    /// <summary>When the store last answered a <see cref="StoreProbe"/>. Thousands take their time.</summary>
    internal long ProbeAnsweredMs
    {
        get => Volatile.Read(ref _probeAnsweredMs);
        set => Volatile.Write(ref _probeAnsweredMs, value);
    }

    /// <summary>Offsets of the partitions led here that neither the store nor this broker's disk has.</summary>
    internal IEnumerable<DamageReport> Reports => _tiered.SelectMany(
        pair => pair.Value.Leader?.Comparison.FindLost() ?? [],
        (pair, run) => new DamageReport(pair.Key.Log.Partition, run.FirstOffset, run.EndOffset, DamageState.Lost, []));

    internal ILogger Logger { get; }

    internal TieringConfig Config => _config();

    internal MetadataImage Image => _metadata.Current;

    /// <summary>Upload segments.</summary>
    internal ChorePool Copiers { get; }

    /// <summary>Compare folders and delete objects.</summary>
    internal ChorePool Sweepers { get; }

    /// <summary>Move starts, which takes the controller or the disk and never the store.</summary>
    internal ChorePool Trimmers { get; }

    /// <summary>Read the small objects that replicas need.</summary>
    internal ChorePool Followers { get; }

    /// <summary>What a replica that leads here has not uploaded yet; nothing for any other.</summary>
    public UploadLag LagOf(Replica replica) => LeaderOf(replica)?.Lag ?? default;

    /// <summary>Lets readers pass offsets that the store has lost; false unless it has lost exactly these.</summary>
    public bool TrySkip(TopicPartition partition, long firstOffset, long endOffset) =>
        _replicas.FindReplica(partition) is { } replica
        && LeaderOf(replica)?.Comparison.TrySkip(new(firstOffset, endOffset)) == true;

    /// <summary>Ends all work; the registry is to be closed after.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        _timer?.Dispose();
        lock (_looking)
        {
            foreach (var (_, tiered) in _tiered)
            {
                tiered.Dispose();
            }

            _tiered.Clear();
        }

        await Reader.DisposeAsync().ConfigureAwait(false);
        var idle = Task.WhenAll(
            Copiers.WhenIdleAsync(), Sweepers.WhenIdleAsync(), Trimmers.WhenIdleAsync(), Followers.WhenIdleAsync());

        // A write to a share that hangs cannot be cancelled, and must not keep the broker from stopping.
        await idle.WaitAsync(TimeSpan.FromSeconds(5), Context.Time)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Store.Dispose();
    }

    /// <summary>Null unless a replica is tiered and leads.</summary>
    internal TieredLeader? LeaderOf(Replica replica) => _tiered.GetValueOrDefault(replica)?.Leader;

    /// <summary>Begins to work; the registry is open.</summary>
    internal void Start()
    {
        var period = TimeSpan.FromMilliseconds(Math.Min(Config.TaskIntervalMs, LookMsMax));
        _timer = Context.Time.CreateTimer(_ => Look(), null, TimeSpan.Zero, period);
    }

    /// <summary>Has the controller record a step, and returns when this broker's metadata shows it.</summary>
    /// <exception cref="IOException">It refuses.</exception>
    /// <exception cref="TimeoutException">It may or may not be recorded.</exception>
    internal async Task RecordAsync(
        IMetadataRecord change, int leaderEpoch, Func<bool> isShown, int epochFloor, CancellationToken cancellation)
    {
        var request = new AssignReplicasToDirsRequest
        {
            BrokerId = Context.NodeId,
            BrokerEpoch = Context.BrokerEpoch,
            RemoteChange = MetadataCodec.Encode([new MetadataRecord(change, 0)])[0],
            RemoteLeaderEpoch = leaderEpoch,
            RemoteEpochFloor = epochFloor,
        };
        var response = await _controller.SendAsync(request, ControllerTimeout, cancellation).ConfigureAwait(false);
        if (response.ErrorCode != ErrorCode.None)
        {
            throw new IOException($"the controller answers {response.ErrorCode.Name()}");
        }

        using var end = new CancellationTokenSource(ControllerTimeout, Context.Time);
        using var stop = cancellation.Register(end.Cancel);
        if (!await _metadata.WhenAsync(_ => isShown(), end.Token).ConfigureAwait(false))
        {
            throw new TimeoutException("this broker does not get the newest metadata");
        }
    }

    /// <summary>Deletes a led partition's records below an offset, on both tiers.</summary>
    internal Task RaiseStartAsync(
        Partition partition, int leaderEpoch, RemoteFolder folder, long offset, CancellationToken cancellation) =>
        RecordAsync(
            RemoteRecords.Of(partition.Replica.TopicId, folder, partition.Index, offset, [], [])
                .WithDeletedEpoch(partition.Replica.EpochOf(offset - 1)),
            leaderEpoch,
            () => partition.Replica.Remote is not { } remote || remote.Folder != folder || remote.StartOffset >= offset
                || partition.Failure != ErrorCode.None,
            epochFloor: -1,
            cancellation);

    /// <summary>Waits for the disk on another thread than the one that brought an answer.</summary>
    internal Task OffSocketAsync(Action work) => Context.Background.Run(() =>
    {
        work();
        return Task.CompletedTask;
    });

    private void Look()
    {
        if (!_looking.TryEnter())
        {
            return;
        }

        try
        {
            if (!_stopping.IsCancellationRequested && Image.ClusterFolder is not null)
            {
                TellOfProblem();
                Ownership.Look();
                Reader.Tidy();
                LookAtReplicas();
                LookAtCluster();
            }
        }
        finally
        {
            _looking.Exit();
        }
    }

    private void LookAtReplicas()
    {
        // In an order that is the same in every run of a simulation.
        var replicas = _replicas.Replicas.Where(replica => replica.Remote is not null)
            .OrderBy(replica => (replica.TopicId, replica.Index))
            .ToList();
        foreach (var gone in _tiered.Keys.Except(replicas).OrderBy(replica => (replica.TopicId, replica.Index)))
        {
            _tiered.TryRemove(gone, out var ended);
            ended!.Dispose();
        }

        foreach (var replica in replicas)
        {
            var tiered = _tiered.GetValueOrDefault(replica);
            if (tiered?.IsCurrent != true && replica.Remote is { } remote)
            {
                tiered?.Dispose();
                _tiered[replica] = tiered = new TieredReplica(this, replica, remote.Folder, tiered);
            }

            try
            {
                tiered?.Look();
            }
            catch (Exception failure) when (failure is IOException or LogUnavailableException)
            {
                // A log that is damaged or offline has said so itself.
                Logger.LogDebug(failure, "{Partition}: its log cannot be looked at", replica);
            }
        }
    }

    // Any broker could describe the cluster and empty retired folders; the first that is alive does.
    private void LookAtCluster()
    {
        var image = Image;
        var isInCharge = Context.NodeId
            == Array.Find(image.Brokers.ToArray(), broker => broker is { IsActive: true, HasRemoteStore: true })?.Id;
        _describer.Look(image, isInCharge && Ownership.MayChange);
        _snapshots.Look(image, Ownership.MayChange);
        var folders = isInCharge && Ownership.Refusal is null ? image.RetiredFolders : [];
        foreach (var gone in _retired.Keys.Except(folders))
        {
            _retired.TryRemove(gone, out _);
        }

        foreach (var folder in folders)
        {
            _retired.GetOrAdd(folder, _ => new RetiredFolder(this, folder, _stopping.Token)).Look();
        }
    }

    private void TellOfProblem()
    {
        var problem = Problem;
        var hasProblem = problem is not null;

        // What a comparison finds, or a new owner, makes no request fail.
        if (hasProblem && !Volatile.Read(ref _isFailureTold) && Context.NowMs >= Volatile.Read(ref _remindAtMs))
        {
            OnFailed("Tiered storage", new IOException(problem));
        }

        if (_hadProblem && !hasProblem && Interlocked.Exchange(ref _isFailureTold, false))
        {
            Logger.LogInformation(ClusterEvents.Of("remote-storage-recovered"), "Tiered storage works again");
        }

        _hadProblem = hasProblem;
    }

    private void OnReadFailed(string name, Exception failure)
    {
        var title = failure.Message.Contains(name, StringComparison.Ordinal) ? "Reading history" : $"Reading {name}";
        Volatile.Write(ref _readProblem, Tuple.Create($"{title} fails: {failure.Message}", Context.NowMs));
        OnFailed(title, failure);

        // Its readers only stall, and the warning of this minute may be about something else.
        if (failure is InvalidDataException or FileNotFoundException or UnreadableObjectException
            && _lostObjects.Count < LostObjectsToldMax
            && _lostObjects.TryAdd(name, true))
        {
            Logger.LogWarning(
                "The object {Name} is missing, unreadable or damaged: {Problem}", name, failure.Message);
        }
    }

    // A store that is down fails for every partition.
    private void OnFailed(string title, Exception failure)
    {
        var (nowMs, remindAtMs) = (Context.NowMs, Volatile.Read(ref _remindAtMs));
        var isExpected = failure is IOException or TimeoutException or InvalidDataException or LogUnavailableException;
        var isDue = nowMs >= remindAtMs
            && Interlocked.CompareExchange(ref _remindAtMs, nowMs + RemindMs, remindAtMs) == remindAtMs;
        if (isDue)
        {
            Volatile.Write(ref _isFailureTold, true);
        }

        Logger.Log(
            !isExpected ? LogLevel.Error : isDue ? LogLevel.Warning : LogLevel.Debug,
            isDue ? ClusterEvents.Of("remote-storage-failing") : default,
            isExpected ? null : failure,
            "{Work} fails, and is tried again: {Problem}",
            title,
            failure.Message);
    }
}
