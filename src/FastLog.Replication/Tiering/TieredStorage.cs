using System.Collections.Concurrent;
using FastLog.Configs;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Replication.Context;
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
/// pools, so that a store that hangs holds up neither retention nor the next look. Segments are looked at by the
/// threads of their own disk.
/// </summary>
public sealed class TieredStorage : IAsyncDisposable
{
    private const int LookMsMax = 1_000;

    private readonly Lock _looking = new();
    private readonly ConcurrentDictionary<Replica, TieredReplica> _tiered = new();
    private readonly ConcurrentDictionary<RemoteFolder, RetiredFolder> _retired = new();
    private readonly Dictionary<DiskExecutor, Task> _diskLooks = [];
    private readonly CancellationTokenSource _stopping = new();
    private readonly ReplicaRegistry _replicas;
    private readonly TieringContext _tiering;
    private readonly ClusterDescriber _describer;
    private readonly SnapshotWriters _snapshots;
    private ITimer? _timer;

    /// <summary>Serves a registry that is not opened yet. The store is disposed with it.</summary>
    public TieredStorage(
        ReplicationContext context,
        ReplicaRegistry replicas,
        MetadataPublisher metadata,
        IControllerChannel controller,
        IObjectStore store,
        Func<TieringConfig> config,
        ILogger logger,
        TieringOptions? options = null)
    {
        options ??= NodeEnvironment.Current.Choose(new TieringOptions());
        _tiering = new TieringContext(context, metadata, controller, store, config, logger, options, _stopping.Token);
        _replicas = replicas;
        _describer = new ClusterDescriber(_tiering, replicas, _stopping.Token);
        _snapshots = new SnapshotWriters(_tiering, replicas, _stopping.Token);
        replicas.Tiering = _tiering;
        Reader.Damaged += OnDamaged;
        _tiering.OnRedirected = (partition, offset) => ComparisonOf(partition)?.CheckLater(offset);
    }

    /// <summary>The store, with the counts of its requests.</summary>
    public WatchedStore Store => _tiering.Store;

    /// <summary>Reads history.</summary>
    public RemoteReader Reader => _tiering.Reader;

    /// <summary>What fails, and why; null when nothing does. A read counts for a minute.</summary>
    public string? Problem => Ownership.Refusal
        ?? _tiered.Select(pair => pair.Value.Problem).Concat(_retired.Select(pair => pair.Value.Problem))
            .Append(_describer.Problem)
            .Append(_snapshots.Problem)
            .OfType<string>()
            .Min(StringComparer.Ordinal)
        ?? Ownership.Problem
        ?? _tiering.Trouble.ReadProblem;

    internal StoreOwnership Ownership => _tiering.Ownership;

    /// <summary>How long ago an upload last waited for the configured rate; infinite if none has.</summary>
    public double ThrottledAgoMs => _tiering.Quota.HeldAgoMs;

    /// <inheritdoc cref="TieringContext.Uploads"/>
    public QueueProgress Uploads => _tiering.Uploads;

    /// <summary>Offsets of the partitions led here that neither the store nor this broker's disk has.</summary>
    internal IEnumerable<DamageReport> Reports => _tiered.SelectMany(
        pair => pair.Value.Leader?.Comparison.FindLost() ?? [],
        (pair, run) => new DamageReport(pair.Key.Log.Partition, run.FirstOffset, run.EndOffset, DamageState.Lost, []));

    /// <summary>What a replica that leads here has not uploaded yet; nothing for any other.</summary>
    public UploadLag LagOf(Replica replica) => LeaderOf(replica)?.Lag ?? default;

    /// <summary>Lets readers pass offsets that the store has lost; false unless it has lost exactly these.</summary>
    public bool TrySkip(TopicPartition partition, long firstOffset, long endOffset) =>
        ComparisonOf(partition)?.TrySkip(new(firstOffset, endOffset)) == true;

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
        var idle = Task.WhenAll(_tiering.Pools.Select(pool => pool.WhenIdleAsync()).Concat(_diskLooks.Values));

        // A write to a share that hangs cannot be cancelled, and must not keep the broker from stopping.
        await idle.WaitAsync(TimeSpan.FromSeconds(5), _tiering.Context.Time)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Store.Dispose();
    }

    /// <summary>What the leaders on a disk have yet to upload; 0 while none of their closed segments waits.</summary>
    public (long SizeInBytes, bool IsAtBound) BacklogOn(DiskExecutor disk)
    {
        var leaders = _tiered.Where(pair => pair.Key.Log.Disk == disk).Select(pair => pair.Value.Leader)
            .OfType<TieredLeader>().ToList();
        return leaders.Exists(leader => leader.Lag.SegmentsCount > 0)
            ? (leaders.Sum(leader => leader.LeftBytes), leaders.Exists(leader => leader.IsAtBound))
            : default;
    }

    /// <summary>Null unless a replica is tiered and leads.</summary>
    internal TieredLeader? LeaderOf(Replica replica) => _tiered.GetValueOrDefault(replica)?.Leader;

    /// <summary>Begins to check what a replica has in the store; null unless it leads. A check that reads the objects
    /// finds what fails now, so an earlier failed read counts no more, on followers too.</summary>
    internal StoreScrub? BeginScrub(Replica replica, bool readsObjects)
    {
        if (readsObjects && _tiered.TryGetValue(replica, out var tiered))
        {
            _tiering.Trouble.ForgetReadIn(tiered.Names.Prefix);
        }

        return LeaderOf(replica)?.BeginScrub(readsObjects);
    }

    /// <summary>Begins to work; the registry is open.</summary>
    public void Start()
    {
        var period = TimeSpan.FromMilliseconds(Math.Min(_tiering.Config.TaskIntervalMs, LookMsMax));
        _timer = _tiering.Context.Time.CreateTimer(_ => Look(), null, TimeSpan.Zero, period);
    }

    private StoreComparison? ComparisonOf(TopicPartition partition) =>
        _replicas.FindReplica(partition) is { } replica ? LeaderOf(replica)?.Comparison : null;

    private void OnDamaged(Piece piece) =>
        _tiered.Select(pair => pair.Value).FirstOrDefault(tiered => tiered.Names == piece.Names)?.Leader?.Comparison
            .Suspect(piece.Segment, piece.Chunk is { } chunk ? chunk.EndOffset - 1 : piece.Segment.FirstOffset);

    private void Look()
    {
        if (!_looking.TryEnter())
        {
            return;
        }

        try
        {
            if (!_stopping.IsCancellationRequested && _tiering.Image.ClusterFolder is not null)
            {
                _tiering.Trouble.Tell(Problem);
                Ownership.Look();
                Reader.Tidy();
                LookAtReplicas();
                LookAtCluster();
                _tiering.Pools.ForEach(pool => pool.FillSeats());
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
                _tiered[replica] = tiered = new TieredReplica(_tiering, replica, remote.Folder, tiered);
            }

            tiered?.Look();
        }

        foreach (var ofDisk in replicas.Where(_tiered.ContainsKey).GroupBy(one => one.Log.Disk, one => _tiered[one]))
        {
            if (_diskLooks.GetValueOrDefault(ofDisk.Key) is not { IsCompleted: false })
            {
                _diskLooks[ofDisk.Key] = LookAtSegmentsAsync(ofDisk.Key, [.. ofDisk]);
            }
        }
    }

    private async Task LookAtSegmentsAsync(DiskExecutor disk, List<TieredReplica> replicas)
    {
        try
        {
            await disk.RunAsync(DiskClass.Maintenance, () => replicas.ForEach(replica => replica.LookAtSegments()))
                .ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            _tiering.Trouble.OnFailed($"Looking at the segments in {disk.Path}", failure);
        }
    }

    // Any broker could describe the cluster and empty retired folders; the first that is alive does.
    private void LookAtCluster()
    {
        var image = _tiering.Image;
        var isInCharge = _tiering.Context.NodeId
            == Array.Find(image.Brokers.ToArray(), broker => broker is { IsActive: true, HasRemoteStore: true })?.Id;
        _describer.Look(image, isInCharge && Ownership.MayChange);
        _snapshots.Look(image, Ownership.MayChange);
        var folders = isInCharge && Ownership.Refusal is null ? image.UnwantedFolders.ToList() : [];
        foreach (var gone in _retired.Keys.Except(folders))
        {
            _retired.TryRemove(gone, out _);
        }

        foreach (var folder in folders)
        {
            _retired.GetOrAdd(folder, _ => new RetiredFolder(_tiering, folder, _stopping.Token)).Look();
        }
    }
}
