using FastLog.Cluster.Health;
using FastLog.Cluster.Node.Lifecycle;
using FastLog.Configs;
using FastLog.Metadata.Configs;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using FastLog.Replication.Partitions;
using Microsoft.Extensions.Logging;

namespace FastLog.Cluster.Node;

/// <summary>A broker's way into the cluster and out of it.</summary>
internal sealed class BrokerRole : IAsyncDisposable
{
    private const int ShutdownTimeoutMs = 30_000;

    // Who takes no leadership over need not be waited for; the controller is still told, so that clients need not find
    // out by themselves.
    private const int LastShutdownTimeoutMs = 1000;

    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(100);

    private readonly NodeParts _parts;
    private readonly DirectoryWatch _directories;
    private readonly BrokerMembership _membership;
    private readonly Func<BrokerImage, bool> _hasEnded;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Guid _incarnationId;
    private IReadOnlyList<BrokerEndPoint> _endPoints;
    private DirectoryReporter? _reporter;
    private volatile Replicator? _replicator;

    public BrokerRole(
        NodeParts parts,
        DirectoryWatch directories,
        Guid incarnationId,
        Func<BrokerImage, bool> hasEnded,
        ILoggerFactory loggers,
        TimeProvider time)
    {
        var config = parts.Config.Given;
        _parts = parts;
        _directories = directories;
        _incarnationId = incarnationId;
        _hasEnded = hasEnded;
        _time = time;
        _endPoints = [.. config.AdvertisedListeners.Select(BrokerEndPoint.Of)];
        _logger = loggers.CreateLogger<BrokerRole>();
        var times = new LifecycleOptions
        {
            HeartbeatIntervalMs = config.BrokerHeartbeatIntervalMs,
            SessionTimeoutMs = config.BrokerSessionTimeoutMs,
            RegistrationTimeoutMs = config.InitialBrokerRegistrationTimeoutMs,
            PreviousEpoch = PreviousEpoch(),
            IsAlone = IsOnlyController,
        };
        _membership = new BrokerMembership(
            times,
            new HeartbeatCarrier(parts.Channel, parts.Events, parts.Loads),
            ToRequest,
            Look,
            time,
            loggers.CreateLogger<BrokerMembership>());
    }

    /// <summary>The broker's epoch; -1 before it is registered.</summary>
    public long Epoch => _membership.Epoch;

    private MetadataImage Image => _parts.Metadata.Current;

    private bool IsOnlyController =>
        _parts.Quorum.Voters is { Count: 1 } voters && voters.Voters[0].Id == _parts.NodeId;

    /// <summary>Registers, reads the metadata, and opens the partitions.</summary>
    /// <exception cref="IOException">The controller refuses, or none is found in time.</exception>
    public async Task JoinAsync(CancellationToken cancellation)
    {
        _membership.Start();
        await _membership.WaitForAsync(rules => rules.IsCaughtUp, cancellation).ConfigureAwait(false);
        if (_parts.Tiering is null && Image.Topics.FirstOrDefault(topic => topic.Remote is not null) is { } tiered)
        {
            throw new IOException(
                $"topic {tiered.Name} is tiered, so this broker needs {TieringConfig.UrlKey}, "
                + "set to the same value as on the other brokers");
        }

        if (StoredBrokerConfig.WhyNotStart(_parts.Config.In(Image)) is { } reason)
        {
            throw new IOException(reason);
        }

        // The broker's own are logged whenever they change.
        foreach (var problem in StoredConfigsCheck.ProblemsOf(UnusableConfigs.OfOthers(Image)))
        {
            _logger.LogWarning("Ignoring a config in the metadata: {Fault}", problem);
        }

        foreach (var directory in _parts.Directories.Opened)
        {
            directory.BrokerEpoch = Epoch;
        }

        await _parts.Replicas.OpenAsync(() => Image).ConfigureAwait(false);
        await _parts.Moves.ResumeAsync().ConfigureAwait(false);
        StoredReplicas.TellOffline(Image, _parts.NodeId, _parts.Replicas, _logger);
        _reporter = new DirectoryReporter(
            _parts.Channel,
            _parts.Metadata,
            _parts.NodeId,
            () => Epoch,
            _parts.Replicas.DirectoryOf,
            _logger,
            BackgroundWork.OnPool);
        _parts.Replicas.LostOrRepaired += _reporter.Look;
        await _reporter.StartAsync(cancellation).ConfigureAwait(false);
        _replicator = _parts.Replication!.Replicator;
        _replicator.Context.ReportsChanged += HurryUp;
        // A new controller knows nothing of the reports, nor that this broker lives.
        _parts.Metadata.LeaderChanged += _ => HurryUp();
        _parts.Moves.Start(_reporter.Look);
    }

    /// <summary>Has clients sent here.</summary>
    public async Task ServeAsync(CancellationToken cancellation)
    {
        _membership.Want((rules, nowMs) => rules.BeReady(nowMs));
        await _membership.WaitForAsync(rules => rules.IsServing, cancellation).ConfigureAwait(false);
        await _parts.Metadata
            .WhenAsync(image => image.FindBroker(_parts.NodeId) is { IsFenced: false }, cancellation)
            .ConfigureAwait(false);
        cancellation.ThrowIfCancellationRequested();
        await _parts.Replicas.WhenSettledAsync().ConfigureAwait(false);
        if (_parts.Replicas.Replicas.Any(replica => replica.LostEndOffset >= 0))
        {
            // The controller has been told. After another crash the old checkpoint would vouch for new records.
            await _parts.Maintenance.CheckpointHighWatermarksAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Tells other end points; the controller has them when this returns.</summary>
    public async Task AdvertiseAsync(IReadOnlyList<BrokerEndPoint> endPoints)
    {
        _endPoints = endPoints;
        _membership.Want((rules, nowMs) => rules.RegisterAnew(nowMs));
        await _membership.WaitForAsync(rules => rules.IsRegistered).ConfigureAwait(false);
    }

    /// <summary>The next heartbeat has news, and is sent at once.</summary>
    public void HurryUp() => _membership.Want((rules, nowMs) => rules.HurryUp(nowMs));

    /// <summary>Waits until other brokers lead what this one led, as long as there are any.</summary>
    public async Task LeaveAsync()
    {
        if (!_parts.Config.Given.IsControlledShutdownEnabled || (IsOnlyController && IsLast(Image)))
        {
            return;
        }

        if (_replicator is { } replicator && !IsLast(Image))
        {
            await replicator.HandOverAsync().ConfigureAwait(false);
        }

        try
        {
            Leave(ShutdownTimeoutMs);
            var left = _membership.WaitForAsync(rules => rules.HasEnded);
            while (!left.IsCompleted)
            {
                if (IsLast(Image))
                {
                    Leave(LastShutdownTimeoutMs);
                }

                await left.WaitAsync(LookPeriod, _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            await left.ConfigureAwait(false);
        }
        catch (IOException exception)
        {
            _logger.LogWarning("Controlled shutdown could not move partition leadership: {Reason}", exception.Message);
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_reporter is not null)
        {
            await _reporter.DisposeAsync().ConfigureAwait(false);
        }

        await _membership.DisposeAsync().ConfigureAwait(false);
    }

    private void Leave(int timeoutMs) => _membership.Want((rules, nowMs) => rules.Leave(nowMs, timeoutMs));

    // Those that are on their way down, or have ended, take nothing over. The last controller need not have read that
    // the one before it stopped: the news is committed by that one's own vote.
    private bool IsLast(MetadataImage image)
    {
        foreach (var broker in image.Brokers)
        {
            if (broker.Id != _parts.NodeId
                && broker is { IsFenced: false, IsInControlledShutdown: false }
                && !_hasEnded(broker))
            {
                return false;
            }
        }

        return true;
    }

    // Only if all directories were closed cleanly, in the same run, do the logs have all that they had.
    private long PreviousEpoch()
    {
        var epochs = _parts.Directories.Opened.Select(directory => directory.PreviousBrokerEpoch).Distinct().ToList();
        return epochs.Count == 1 ? epochs[0] : -1;
    }

    private BrokerHeartbeatRequest Look()
    {
        var request = new BrokerHeartbeatRequest
        {
            BrokerId = _parts.NodeId,
            CurrentMetadataOffset = Image.LastOffset,
        };
        request.OfflineLogDirs.AddRange(_directories.Offline);
        if (_replicator is not null && Cordons.AreByDirectory(Image))
        {
            request.CordonedLogDirs =
            [
                .. _parts.Directories.Opened
                    .Where(directory => _parts.Config.IsCordoned(Image, directory.DirectoryPath))
                    .Select(directory => directory.DirectoryId),
            ];
        }

        _replicator?.AddReports(request);
        return request;
    }

    private BrokerRegistrationRequest ToRequest()
    {
        var request = new BrokerRegistrationRequest
        {
            BrokerId = _parts.NodeId,
            ClusterId = _parts.Directories.ClusterId,
            IncarnationId = _incarnationId,
            Rack = _parts.Config.Given.Rack,
        };
        request.LogDirs.AddRange(_directories.Online);
        foreach (var endPoint in _endPoints)
        {
            var listener = request.Listeners.Add();
            listener.Name = endPoint.ListenerName;
            listener.Host = endPoint.Host;
            listener.Port = (ushort)endPoint.Port;
            listener.SecurityProtocol = endPoint.SecurityProtocol;
        }

        SupportedFeature[] own =
        [
            FeatureLevels.ReplicaReports, FeatureLevels.Pulses, FeatureLevels.Handovers, FeatureLevels.Schemas,
            FeatureLevels.SignedTokens, Deletions.Feature,
        ];
        SupportedFeature[] store = _parts.Tiering is null ? [] : [FeatureLevels.RemoteStore];
        SupportedFeature[] unsynced =
            _parts.Config.Given.TopicDefaults.FlushMessages > 1 ? [FeatureLevels.Unsynced] : [];
        var copies = ReplicaKeys.FeaturesOf(_parts.Config.Given);
        foreach (var supported in
            FeatureLevels.Supported.Concat([.. own, .. store, .. unsynced, .. copies, NodeVersion.Feature]))
        {
            var feature = request.Features.Add();
            feature.Name = supported.Name;
            feature.MinSupportedVersion = supported.MinLevel;
            feature.MaxSupportedVersion = supported.MaxLevel;
        }

        return request;
    }
}
