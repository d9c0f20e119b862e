using System.Collections.Concurrent;
using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Replication.Context;
using FastLog.Security.Connecting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Replication.Mirroring;

/// <summary>The cluster that one mirror copies, as this broker reaches it: who leads there, and the fetchers. It lives
/// until the mirror is paused or its settings change.</summary>
internal sealed class MirrorSource : IAsyncDisposable
{
    private const int LookMs = 100;
    private const int RetryMsMax = 2_000;
    private const int RefreshMs = 15_000;
    private const int OverdueMs = 1_000;

    private readonly SourceDialer _dialer;
    private readonly Action _onListed;
    private readonly ILogger _logger;
    private readonly BackgroundLoop _listings;
    private readonly TokenBucket _throttle = new(fillMs: 1_000);
    private readonly SortedDictionary<bool, ReplicaFetchers> _fetchers = [];
    private readonly Dictionary<NodeAddress, long> _askedTurns = [];
    private readonly ConcurrentDictionary<(Guid TopicId, int Index), MirrorFollower> _followers = [];
    private volatile Dictionary<int, NodeAddress> _brokers = [];
    private volatile SourceListing _listing = new();
    private volatile string[] _topics;
    private volatile bool _isOutdated = true;
    private string? _problem;
    private long _listedMs;
    private volatile int _retryMs;
    private long _turn;
    private long _fetchedBytes;
    private long _listingsCount;

    public MirrorSource(
        SourceDialer dialer, string[] topics, Action onListed, ReplicationContext context, ILogger logger)
    {
        (_dialer, _topics, _onListed, Context, _logger) = (dialer, topics, onListed, context, logger);
        Compaction = new(context);
        _listings = new BackgroundLoop(context, ListAsync, logger) { Work = "Mirroring" };
        _listings.Wake();
        _listings.Start(pauseMs: 0);
    }

    public ReplicationContext Context { get; }

    public MirrorImage Mirror => _dialer.Mirror;

    public SourceListing Listing => _listing;

    public long ListingsCount => Volatile.Read(ref _listingsCount);

    /// <summary>After so many more listings, a new one has come from a second broker if there is one.</summary>
    public int ListingsToConfirm => _brokers.Count > 1 ? 4 : 2;

    /// <summary>The brokers that the mirror was given, and those that the source has listed.</summary>
    public IReadOnlyList<NodeAddress> Addresses => [.. _dialer.Bootstrap.Union(_brokers.Values)];

    public SourceNames Names { get; } = new();

    public SourceCompaction Compaction { get; }

    public long FetchedBytes => Volatile.Read(ref _fetchedBytes);

    /// <summary>What one answer may hold. Under a throttle, the fetchers of a broker share a second's worth.</summary>
    public int FetchBytesMax => (int)Math.Clamp(
        Mirror.BytesPerSecond > 0 ? Mirror.BytesPerSecond / Context.Options.MirrorFetchersCount : long.MaxValue,
        1,
        Context.Options.MirrorFetchBytesMax);

    /// <summary>How long the next fetch has to wait. It waits once, so fetchers take turns.</summary>
    public double ThrottleMs =>
        Mirror.BytesPerSecond > 0 ? Math.Min(_throttle.WaitMs(Mirror.BytesPerSecond, Context.NowMs), int.MaxValue) : 0;

    /// <summary>Whether it still does for the mirror as that is now.</summary>
    public bool Serves(MirrorImage mirror) => mirror with { Notes = Mirror.Notes } == Mirror;

    /// <summary>Sets the topics that are asked about.</summary>
    public void Watch(string[] topics)
    {
        if (!topics.SequenceEqual(_topics))
        {
            (_topics, _retryMs) = (topics, 0);
            foreach (var stopped in _followers.Where(one => !one.Value.IsCurrent))
            {
                _followers.TryRemove(stopped);
            }
        }
    }

    /// <summary>A partition was not where the listing said, or is not in it.</summary>
    public void ListSoon()
    {
        if (!_isOutdated)
        {
            _isOutdated = true;
            _listings.Wake();
        }
    }

    /// <summary>Asks who leads while a broker's answer is overdue: it may hang, and have a successor.</summary>
    /// <param name="waitMs">How long the broker may take.</param>
    /// <returns>To be disposed when the answer has come.</returns>
    public ITimer ListWhileOverdue(int waitMs) => Context.Time.CreateTimer(
        static source => ((MirrorSource)source!).ListSoon(),
        this,
        TimeSpan.FromMilliseconds((long)waitMs + OverdueMs),
        TimeSpan.FromMilliseconds(OverdueMs));

    /// <summary>The latest follower of a partition, by the topic id that fetchers use.</summary>
    public MirrorFollower? FollowerOf(Guid topicId, int index) => _followers.GetValueOrDefault((topicId, index));

    /// <summary>Fetches for a partition until it is stopped.</summary>
    public void Add(MirrorFollower follower, in SourcePlace place)
    {
        var hasTopicIds = place.TopicId != Guid.Empty;
        if (!_fetchers.TryGetValue(hasTopicIds, out var fetchers))
        {
            // Their failures are shown with the partitions.
            _fetchers[hasTopicIds] = fetchers = new(Context, new Connector(this, hasTopicIds), NullLogger.Instance)
            {
                IsForMirror = true,
                SharesCount = () => Context.Options.MirrorFetchersCount,
            };
        }

        _followers[(follower.TopicId, follower.Replica.Index)] = follower;
        fetchers.Add(place.LeaderId, follower);
    }

    public void CountFetched(long bytes)
    {
        Interlocked.Add(ref _fetchedBytes, bytes);
        _throttle.Take(bytes, Mirror.BytesPerSecond, Context.NowMs);
    }

    /// <summary>Logs that an empty batch stands for offsets of which the source has sent no record.</summary>
    public void TellOfGap(string topic, int index, long firstOffset, long lastOffset) => _logger.LogWarning(
        "Mirror {Mirror} skips offsets {First} to {Last} of {Topic}-{Partition}: presumably compacted at the source",
        Mirror.Name,
        firstOffset,
        lastOffset,
        topic,
        index);

    public async ValueTask DisposeAsync()
    {
        await _listings.DisposeAsync().ConfigureAwait(false);
        await Task.WhenAll(_fetchers.Values.Select(one => one.DisposeAsync().AsTask())).ConfigureAwait(false);
    }

    private async Task<int> ListAsync(CancellationToken stopping)
    {
        // Trouble after a calm is looked into at once.
        _retryMs = !_isOutdated && Context.NowMs > _listedMs + RetryMsMax ? 0 : _retryMs;
        if (Context.NowMs < _listedMs + (_isOutdated ? _retryMs : RefreshMs))
        {
            return _isOutdated ? LookMs : RetryMsMax + LookMs;
        }

        _retryMs = _isOutdated ? Math.Clamp(_retryMs * 2, LookMs, RetryMsMax) : 0;
        _isOutdated = false;
        try
        {
            _listing = await AskAsync(stopping).ConfigureAwait(false);
            Interlocked.Increment(ref _listingsCount);
            Tell(null);
        }
        catch (RequestFailedException failure)
        {
            _listing = new(_listing, failure.ErrorCode == ErrorCode.InconsistentClusterId
                ? SourcePlace.Lost(failure.Message)
                : SourcePlace.Unknown(failure.Message));
            Tell(failure.Message);
        }

        _listedMs = Context.NowMs;
        _onListed();
        return LookMs;
    }

    // Another broker each time: one that is cut off from its cluster answers as if nothing had changed.
    private async Task<SourceListing> AskAsync(CancellationToken stopping)
    {
        var (known, topics) = (Addresses, _topics);
        foreach (var gone in _askedTurns.Keys.Except(known).ToList())
        {
            _askedTurns.Remove(gone);
        }

        var (connection, response) = await _dialer
            .OpenAsync(known.OrderBy(address => _askedTurns.GetValueOrDefault(address)).Select(Note), topics, stopping)
            .ConfigureAwait(false);
        await using var closing = connection.ConfigureAwait(false);
        Note(connection.Address);
        _brokers = response.Brokers.DistinctBy(one => one.NodeId)
            .ToDictionary(one => one.NodeId, one => new NodeAddress(one.Host, one.Port));

        // No partition is fetched before its topic is in a listing, so the first batches are judged by this too.
        await Compaction.RefreshAsync(connection, topics, stopping).ConfigureAwait(false);
        return new(_listing, response, connection.VersionOf(ApiKey.Metadata), Context.NowMs);

        NodeAddress Note(NodeAddress address)
        {
            _askedTurns[address] = ++_turn;
            return address;
        }
    }

    private void Tell(string? problem)
    {
        if (problem is not null && _problem is null)
        {
            _logger.LogWarning("Mirror {Mirror} cannot read its source: {Problem}", Mirror.Name, problem);
        }
        else if (problem is null && _problem is not null)
        {
            _logger.LogInformation("Mirror {Mirror} has reconnected to its source cluster", Mirror.Name);
        }

        _problem = problem;
    }

    private sealed class Connector(MirrorSource source, bool hasTopicIds) : ILeaderConnector
    {
        public async Task<ILeaderConnection> ConnectAsync(int brokerId, CancellationToken cancellation)
        {
            using var alarm = source.ListWhileOverdue(waitMs: 0);
            var (connection, _) = source._brokers.TryGetValue(brokerId, out var address)
                ? await source._dialer.OpenAsync([address], [], cancellation).ConfigureAwait(false)
                : throw new IOException($"broker {brokerId} of the source is down");
            return new SourceConnection(source, connection, hasTopicIds, cancellation);
        }
    }
}
