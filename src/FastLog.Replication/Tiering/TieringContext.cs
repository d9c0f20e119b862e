using FastLog.Configs;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Context;
using FastLog.Replication.Partitions;
using FastLog.Storage;
using FastLog.Tiering;
using FastLog.Tiering.Reading;
using FastLog.Tiering.Stores;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication.Tiering;

/// <summary>
/// What the tiered replicas of one broker share: the store, the way to the controller, and the pools that work. It
/// knows no replica, and replicas know only its <see cref="IRemoteTier"/>.
/// </summary>
internal sealed class TieringContext : IRemoteTier
{
    private static readonly TimeSpan ControllerTimeout = TimeSpan.FromSeconds(30);

    private readonly MetadataPublisher _metadata;
    private readonly IControllerChannel _controller;
    private readonly Func<TieringConfig> _config;
    private long _probeAnsweredMs = long.MinValue;

    public TieringContext(
        ReplicationContext context,
        MetadataPublisher metadata,
        IControllerChannel controller,
        IObjectStore store,
        Func<TieringConfig> config,
        ILogger logger,
        TieringOptions options,
        CancellationToken stopping)
    {
        (Context, _metadata, _controller, _config) = (context, metadata, controller, config);
        (Logger, Options, Trouble) = (logger, options, new StoreTrouble(context, logger));
        Store = new(store, options.StallMsMax, context.Time)
        {
            BeforeChangeAsync = (kind, cancellation) => Ownership!.ConfirmAsync(kind, cancellation),
            FirstPause = TimeSpan.FromMilliseconds(
                Math.Min(StoreRetries.FirstPauseMs, options.BackoffMsMax / StoreRetries.GrowthMax)),
        };
        Reader = new RemoteReader(Store, config, context.Background, context.Time, Trouble.OnReadFailed);
        Quota = new UploadQuota(() => Config.CopyBytesPerSecondMax, context.Time, context.Background);
        Copiers = NewPool(() => Config.CopiersCount);
        Sweepers = NewPool(() => Config.ExpirersCount);
        Trimmers = NewPool(() => Config.ExpirersCount);
        Followers = NewPool(() => Config.ReadersCount);
        Ownership = new StoreOwnership(context, Store, Followers, metadata, config, stopping);

        ChorePool NewPool(Func<int> workersMax) => new(context, workersMax, options.BackoffMsMax, Trouble.OnFailed);
    }

    public WatchedStore Store { get; }

    public RemoteReader Reader { get; }

    public StoreTrouble Trouble { get; }

    public ReplicationContext Context { get; }

    public TieringOptions Options { get; }

    public UploadQuota Quota { get; }

    public StoreOwnership Ownership { get; }

    /// <summary>When the store last answered a <see cref="StoreProbe"/>. Thousands take their time.</summary>
    public long ProbeAnsweredMs
    {
        get => Volatile.Read(ref _probeAnsweredMs);
        set => Volatile.Write(ref _probeAnsweredMs, value);
    }

    /// <summary>Hears that a leader sends a consumer to a follower, and at which offset.</summary>
    public Action<TopicPartition, long>? OnRedirected { get; set; }

    public ILogger Logger { get; }

    public TieringConfig Config => _config();

    public MetadataImage Image => _metadata.Current;

    /// <summary>Upload segments.</summary>
    public ChorePool Copiers { get; }

    /// <summary>Compare folders and delete objects.</summary>
    public ChorePool Sweepers { get; }

    /// <summary>Move starts, which takes the controller or the disk and never the store.</summary>
    public ChorePool Trimmers { get; }

    /// <summary>Read the small objects that replicas need.</summary>
    public ChorePool Followers { get; }

    public List<ChorePool> Pools => [Copiers, Sweepers, Trimmers, Followers];

    /// <summary>How long segments that are being uploaded have stood still.</summary>
    public QueueProgress Uploads { get; } = new(QueueKind.Upload, "segments");

    public void NoteRedirect(TopicPartition partition, long offset) => OnRedirected?.Invoke(partition, offset);

    public async Task RecordAsync(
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
            throw new IOException($"the controller returned the error {response.ErrorCode.Name()}");
        }

        using var end = new CancellationTokenSource(ControllerTimeout, Context.Time);
        using var stop = cancellation.Register(end.Cancel);
        if (!await _metadata.WhenAsync(_ => isShown(), end.Token).ConfigureAwait(false))
        {
            throw new TimeoutException("this broker timed out waiting for the latest cluster metadata");
        }
    }
}
