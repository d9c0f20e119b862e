using System.Collections.Concurrent;
using System.Collections.Immutable;
using FastLog.Configs;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Network;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Context;
using FastLog.Replication.Partitions;
using FastLog.Security.Connecting;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication.Mirroring;

/// <summary>Has the mirrored partitions that this broker leads do what the metadata says. Nothing of it runs in a
/// cluster that never had a mirror.</summary>
public sealed partial class BrokerMirrors : IAsyncDisposable
{
    private const int LookMs = 500;
    private const int CalmLookMs = 10_000;
    private const int SwitchLookMs = 20;
    private const int ReportedMax = 1_000;

    private static readonly TimeSpan ReportTimeout = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly ReplicationContext _context;
    private readonly ReplicaRegistry _replicas;
    private readonly MetadataPublisher _metadata;
    private readonly IControllerChannel _controller;
    private readonly BrokerConfig _config;
    private readonly ILogger _logger;
    private readonly BlockPool _blocks;
    private readonly BackgroundLoop _looks;
    private readonly ConcurrentDictionary<IMirrorTarget, MirroredPartition> _mirrored = [];

    // Log starts wait for the disk, and no switch is to wait for them.
    private readonly BackgroundLoop _starts;
    private readonly Dictionary<DiskExecutor, Task> _startsByDisk = [];
    private volatile ImmutableSortedDictionary<Guid, MirrorSource> _sources =
        ImmutableSortedDictionary<Guid, MirrorSource>.Empty;

    private Task _dropping = Task.CompletedTask;
    private bool _mayStart = true;
    private bool _areStartsDue;

    public BrokerMirrors(
        ReplicationContext context,
        ReplicaRegistry replicas,
        MetadataPublisher metadata,
        IControllerChannel controller,
        BrokerConfig config,
        ILogger logger)
    {
        (_context, _replicas, _metadata, _controller) = (context, replicas, metadata, controller);
        (_config, _logger) = (config, logger);
        _looks = new(context, LookAsync, logger) { Work = "Mirroring" };
        _starts = new(context, FollowStartsAsync, logger) { Work = "Mirroring" };
        _blocks = new((long)config.Replication.MirrorFetchBytesMax * config.Replication.MirrorFetchersCount);
    }

    /// <summary>Bytes of records that each mirror has fetched since its settings last changed.</summary>
    public IEnumerable<(string Mirror, long Bytes)> FetchedBytes =>
        _sources.Values.Select(source => (source.Mirror.Name, source.FetchedBytes));

    /// <summary>Connects to the source as a request would have it, and fills in the source's cluster id.</summary>
    /// <returns>The refusal; null when the controller is to decide.</returns>
    public async Task<AlterMirrorResponse?> CheckAsync(AlterMirrorRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        var image = _metadata.Current;
        if (ControllerState.CheckMirrorsAreKnown(image) is { } refusal)
        {
            return new() { ErrorCode = refusal.Error, ErrorMessage = refusal.Message };
        }

        var mirror = (MirrorAction)request.Action switch
        {
            MirrorAction.Create => new MirrorImage(Guid.Empty, request.Name, "", ""),
            MirrorAction.Update when request is not { BootstrapServers: null, Properties: null } =>
                image.FindMirror(request.Name),
            _ => null,
        };
        if (mirror is null)
        {
            return null;
        }

        if (ControllerState.CheckSecretsStay(mirror, request) is { } leak)
        {
            return new() { ErrorCode = leak.Error, ErrorMessage = leak.Message };
        }

        try
        {
            var dialer = DialerOf(ControllerState.Updated(mirror, request));
            var (connection, listing) =
                await dialer.OpenAsync(dialer.Bootstrap, [], CancellationToken.None).ConfigureAwait(false);
            request.SourceClusterId = listing.ClusterId ?? "";
            await connection.DisposeAsync().ConfigureAwait(false);
            return null;
        }
        catch (RequestFailedException failure)
        {
            // Not the failure's own code, which a client would take for trouble with this broker.
            var message = $"Broker {_context.NodeId} cannot read the source cluster: {failure.Message}";
            return new() { ErrorCode = ErrorCode.InvalidConfig, ErrorMessage = message };
        }
    }

    /// <summary>Returns when nothing is copied any more.</summary>
    public async ValueTask DisposeAsync()
    {
        lock (_lock)
        {
            _mayStart = false;
        }

        await _looks.DisposeAsync().ConfigureAwait(false);
        await _starts.DisposeAsync().ConfigureAwait(false);
        DropSources(_ => true);
        await Task.WhenAll(_startsByDisk.Values).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _dropping.ConfigureAwait(false);
        _blocks.Dispose();
    }

    /// <summary>Asks the sources whether copies may have so many partitions: nothing could fill any further ones.
    /// </summary>
    /// <returns>Why not, for each topic that may not.</returns>
    public async Task<Dictionary<string, string>> CheckPartitionsAsync(IEnumerable<(string Topic, int Count)> wanted)
    {
        var image = _metadata.Current;
        Dictionary<string, string> refusals = [];
        foreach (var ofMirror in
            from one in wanted
            let topic = image.FindTopic(one.Topic)
            where topic is { Mirror.IsCopying: true } && one.Count > topic.PartitionsCount
            group one by image.Mirrors[topic.Mirror!.MirrorId])
        {
            var (listing, problem) = await ListAsync(ofMirror.Key, [.. ofMirror.Select(one => one.Topic).Distinct()])
                .ConfigureAwait(false);
            var counts = listing.Topics.ToLookup(topic => topic.Name, topic => topic.Partitions.Count);
            foreach (var (topic, _) in ofMirror.Where(one => one.Count > counts[one.Topic].FirstOrDefault()))
            {
                refusals[topic] = $"The topic is a read-only copy of mirror '{ofMirror.Key.Name}', and "
                    + (problem ?? $"the source has {counts[topic].FirstOrDefault()} partition(s)")
                    + ". Add partitions at the source, and the mirror adds them here; or first make the topic writable "
                    + "with 'fastlog mirror promote'.";
            }
        }

        return refusals;
    }

    /// <summary>The broker has read the metadata and opened its logs.</summary>
    public void Start()
    {
        _metadata.Published += delta =>
        {
            if (delta.TouchedTopicIds.Count > 0 || delta.After.Mirrors != delta.Before.Mirrors)
            {
                OnChanged(delta.After);
            }
        };
        _replicas.Retried += () => OnChanged(_metadata.Current);
        OnChanged(_metadata.Current);
    }

    /// <summary>What copies into a partition; null until a look has found that it is mirrored.</summary>
    internal MirroredPartition? Find(IMirrorTarget partition) => _mirrored.GetValueOrDefault(partition);

    /// <summary>Something has happened that the metadata does not tell of.</summary>
    internal void LookSoon() => _looks.Wake();

    /// <summary>A partition starts before its source.</summary>
    internal void FollowStartsSoon() => Volatile.Write(ref _areStartsDue, true);

    private static IEnumerable<TopicImage> MirroredIn(MetadataImage image) =>
        image.Topics.Where(topic => topic.Mirror is { IsSwitched: false });

    private void OnChanged(MetadataImage image)
    {
        if (!image.Features.ContainsKey(FeatureLevels.MirrorVersion))
        {
            return;
        }

        lock (_lock)
        {
            _looks.Wake();
            if (_mayStart)
            {
                _mayStart = false;
                _looks.Start(pauseMs: 0);
                _starts.Start(LookMs);
            }
        }
    }

    private async Task<int> LookAsync(CancellationToken stopping)
    {
        var image = _metadata.Current;
        var topics = MirroredIn(image).Where(topic => LedOf(topic).Any()).ToList();
        FollowMirrors(image, topics);
        ForgetEnded();
        var request = new ReportMirrorsRequest { BrokerId = _context.NodeId, BrokerEpoch = _context.BrokerEpoch };
        foreach (var partition in topics.SelectMany(LedOf))
        {
            var mirrored = Find(partition)
                ?? (_mirrored[partition] = new(partition, partition.Replica, this, _context, _logger));
            mirrored.Follow(_sources.GetValueOrDefault(partition.Replica.Mirror!.MirrorId));
            if (request.Partitions.Count < ReportedMax && mirrored.Advance() is { } report)
            {
                request.Partitions.Add(report);
            }
        }

        if (request.Partitions.Count > 0)
        {
            // Whatever becomes of it: what the metadata does not show is reported again.
            Task reported = _controller.SendAsync(request, ReportTimeout, stopping);
            await reported.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return topics.Exists(topic => !topic.Mirror!.IsCopying) ? SwitchLookMs
            : request.Partitions.Count > 0 ? LookMs
            : CalmLookMs;
    }

    // A partition that has switched stays while it is led here, because its description names the source's last end.
    private void ForgetEnded()
    {
        foreach (var ended in _mirrored.Where(one => one.Key.Failure != ErrorCode.None))
        {
            _mirrored.TryRemove(ended);
        }
    }

    private void FollowMirrors(MetadataImage image, List<TopicImage> topics)
    {
        var copied = topics
            .Where(topic => topic.Mirror!.IsCopying)
            .GroupBy(topic => topic.Mirror!.MirrorId, topic => topic.Name)
            .Where(names => image.Mirrors.GetValueOrDefault(names.Key) is { IsPaused: false })
            .ToDictionary(names => names.Key, names => names.ToArray());
        DropSources(id => !copied.ContainsKey(id) || !_sources[id].Serves(image.Mirrors[id]));
        foreach (var (id, names) in copied)
        {
            if (_sources.TryGetValue(id, out var source))
            {
                source.Watch(names);
            }
            else
            {
                _sources = _sources.Add(id, new(DialerOf(image.Mirrors[id]), names, LookSoon, _context, _logger));
            }
        }
    }

    // A fetcher ends when its disk has taken its last answer, and the other mirrors do not wait for that.
    private void DropSources(Func<Guid, bool> isDropped)
    {
        foreach (var (id, source) in _sources.Where(one => isDropped(one.Key)))
        {
            _sources = _sources.Remove(id);
            _dropping = Task.WhenAll(_dropping, source.DisposeAsync().AsTask());
        }
    }

    private async Task<int> FollowStartsAsync(CancellationToken stopping)
    {
        foreach (var (disk, ended) in _startsByDisk.Where(one => one.Value.IsCompleted).ToList())
        {
            // The loop logs a failure.
            _startsByDisk.Remove(disk);
            await ended.ConfigureAwait(false);
        }

        var topics = Interlocked.Exchange(ref _areStartsDue, false) ? MirroredIn(_metadata.Current) : [];
        foreach (var ofDisk in topics.SelectMany(LedOf).GroupBy(partition => partition.Disk))
        {
            if (_startsByDisk.ContainsKey(ofDisk.Key))
            {
                FollowStartsSoon();
            }
            else
            {
                _startsByDisk.Add(ofDisk.Key, FollowInTurnAsync(ofDisk));
            }
        }

        return LookMs;

        async Task FollowInTurnAsync(IEnumerable<IMirrorTarget> partitions)
        {
            foreach (var partition in partitions)
            {
                if (Find(partition) is { } mirrored && !stopping.IsCancellationRequested)
                {
                    await mirrored.FollowStartAsync().ConfigureAwait(false);
                }
            }
        }
    }

    private IEnumerable<Partition> LedOf(TopicImage topic) => Enumerable.Range(0, topic.PartitionsCount)
        .Select(index => _replicas.Find(topic.Id, index))
        .OfType<Partition>()
        .Where(partition => partition is { IsMirrored: true, Failure: ErrorCode.None });

    private async Task<(MetadataResponse Listing, string? Problem)> ListAsync(MirrorImage mirror, string[] topics)
    {
        try
        {
            var dialer = DialerOf(mirror);
            var addresses = _sources.GetValueOrDefault(mirror.Id)?.Addresses ?? dialer.Bootstrap;
            var (connection, listing) =
                await dialer.OpenAsync(addresses, topics, CancellationToken.None).ConfigureAwait(false);
            await connection.DisposeAsync().ConfigureAwait(false);
            return (listing, null);
        }
        catch (RequestFailedException)
        {
            // The reason names the source, which only those may see who may describe the cluster.
            return (new(), "its source does not answer");
        }
    }

    private SourceDialer DialerOf(MirrorImage mirror) => new(mirror, _config, _blocks, _context.Time, _logger);
}
