using Microsoft.Extensions.Logging;

namespace FastLog.Replication;

/// <summary>The fetchers of this broker, one for each <see cref="FetchLane"/> of each leader that it follows.</summary>
/// <param name="context">What the replicas share.</param>
/// <param name="connector">Reaches other brokers.</param>
/// <param name="logger">Where trouble is told.</param>
internal sealed class ReplicaFetchers(ReplicationContext context, ILeaderConnector connector, ILogger logger)
    : IReplicaFetchers
{
    private readonly Lock _lock = new();
    private readonly Dictionary<int, IReadOnlyList<ReplicaFetcher>> _fetchers = [];
    private bool _isDisposed;

    /// <summary>Bytes of records that came from leaders.</summary>
    public long FetchedBytes
    {
        get
        {
            lock (_lock)
            {
                return _fetchers.Values.Sum(lanes => lanes.Sum(fetcher => fetcher.FetchedBytes));
            }
        }
    }

    /// <inheritdoc/>
    public void Add(int leaderId, IFollower follower)
    {
        lock (_lock)
        {
            if (_isDisposed)
            {
                return;
            }

            if (!_fetchers.TryGetValue(leaderId, out var fetchers))
            {
                fetchers = ReplicaFetcher.Start(leaderId, context, connector, logger);
                _fetchers.Add(leaderId, fetchers);
            }

            // It changes over once it keeps up.
            fetchers[(int)FetchLane.CatchUp].Add(follower);
        }
    }

    /// <summary>Returns when nothing is fetched or written any more.</summary>
    public async ValueTask DisposeAsync()
    {
        List<Task> stops;
        lock (_lock)
        {
            _isDisposed = true;
            stops = [.. _fetchers.Values.SelectMany(lanes => lanes.Select(fetcher => fetcher.DisposeAsync().AsTask()))];
        }

        await Task.WhenAll(stops).ConfigureAwait(false);
    }
}
