using FastLog.Configs;
using FastLog.Metadata.Control;
using FastLog.Network;
using FastLog.Platform;
using FastLog.Replication.Context;
using FastLog.Replication.Partitions;
using FastLog.Replication.Repair;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication;

/// <summary>All that replicates between this broker and others, wired; and its figures.</summary>
public sealed class BrokerReplication : IAsyncDisposable
{
    private readonly BlockPool _blocks;
    private readonly ReplicaRegistry _replicas;
    private readonly AlterPartitionSender _isrChanges;
    private readonly ReplicaFetchers _fetchers;
    private readonly Replicator _replicator;

    /// <summary>Begins to replicate as soon as the registry is opened.</summary>
    /// <param name="nodeId">This broker.</param>
    /// <param name="options">Bounds and times as they are now.</param>
    /// <param name="replicas">The replicas of this broker, not opened yet.</param>
    /// <param name="controller">Reaches the active controller.</param>
    /// <param name="time">The clock.</param>
    /// <param name="loggers">Where trouble is told.</param>
    public BrokerReplication(
        int nodeId,
        Func<ReplicationConfig> options,
        ReplicaRegistry replicas,
        IControllerChannel controller,
        TimeProvider time,
        ILoggerFactory loggers)
    {
        _blocks = new BlockPool(options().PooledBytesMax);
        _replicas = replicas;
        _isrChanges = new AlterPartitionSender(
            nodeId, BrokerEpoch, controller, time, loggers.CreateLogger(ReplicationLoggers.AlterPartitionSender));
        var context = new ReplicationContext(nodeId, BrokerEpoch, options, replicas.StandingOf, _isrChanges, time)
        {
            FindFreeStateBytes = () => replicas.FindFreeStateBytes(),
        };
        var logger = loggers.CreateLogger(ReplicationLoggers.ReplicaFetchers);
        var connector = new LeaderConnector(nodeId, options, replicas.EndPointOf, _blocks, time, logger);
        _fetchers = new ReplicaFetchers(context, connector, logger) { SharesCount = () => options().FetchersCount };
        _replicator = new Replicator(context, replicas, _fetchers, loggers.CreateLogger(ReplicationLoggers.Replicator));
        var others = new LeaderConnector(nodeId, options, replicas.EndPointOf, _blocks, time, logger)
        {
            IsForRepair = true,
        };
        Repairs = new ReplicaRepairs(context, replicas, others, loggers.CreateLogger<ReplicaRepairs>());
        Scrubber = new Scrubber(context, replicas, Repairs, others, loggers.CreateLogger<Scrubber>());

        // The registration that the metadata shows is the one that other nodes know.
        long BrokerEpoch() => replicas.StandingOf(nodeId).Epoch;
    }

    /// <summary>What follows the metadata, and reports to the controller.</summary>
    public Replicator Replicator => _replicator;

    /// <summary>Replaces damaged records by those of other replicas.</summary>
    public ReplicaRepairs Repairs { get; }

    /// <summary>Looks for damage in the background.</summary>
    public Scrubber Scrubber { get; }

    /// <summary>What the fetchers have to bring to the disks. Waiting for a leader does not count.</summary>
    public IEnumerable<QueueProgress> Queues => [_replicator.Context.FollowerWrites, _replicator.Context.MirrorWrites];

    /// <summary>Replicas that do not follow their leader because it lacks committed records.</summary>
    public int RefusingCount => _replicas.Replicas.Count(replica => replica.Following?.RefusesLeader == true);

    /// <summary>How often replicas left the in-sync ones of partitions led here.</summary>
    public long IsrShrinksCount => _isrChanges.ShrinksCount;

    /// <summary>How often replicas joined them.</summary>
    public long IsrExpandsCount => _isrChanges.ExpandsCount;

    /// <summary>How often the controller refused such a change, or did not hear of it.</summary>
    public long IsrFailuresCount => _isrChanges.FailuresCount;

    /// <summary>Bytes of records that came from leaders.</summary>
    public long FetchedBytes => _fetchers.FetchedBytes;

    /// <inheritdoc cref="ReplicaFetchers.ReadBusySeconds"/>
    public Dictionary<(int LeaderId, int Share, int Lane), double> FetcherSeconds => _fetchers.ReadBusySeconds();

    /// <summary>By how many committed records the replica that is furthest behind its leader is behind.</summary>
    public long LagMax => _replicas.Replicas.Select(replica => replica.Following?.Lag ?? 0).DefaultIfEmpty().Max();

    /// <summary>Replicas that this broker does not lead and that nobody fetches for.</summary>
    public int UnfetchedCount =>
        _replicas.Replicas.Count(replica => replica is { Leading: null, Following: not { IsFetched: true } });

    /// <summary>Ends it; the registry is to be closed after.</summary>
    public async ValueTask DisposeAsync()
    {
        await Scrubber.DisposeAsync().ConfigureAwait(false);
        await Repairs.DisposeAsync().ConfigureAwait(false);
        await _replicator.DisposeAsync().ConfigureAwait(false);
        _isrChanges.Dispose();
        _blocks.Dispose();
    }
}
