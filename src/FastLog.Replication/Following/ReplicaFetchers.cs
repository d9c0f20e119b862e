using FastLog.Platform;
using FastLog.Replication.Context;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication;

/// <summary>The fetchers of this broker, one for each <see cref="FetchLane"/> of each share of a leader's
/// partitions. All logs of a share lie on one disk, so a disk that hangs stops its own shares only.</summary>
/// <param name="context">What the replicas share.</param>
/// <param name="connector">Reaches other brokers.</param>
/// <param name="logger">Where trouble is told.</param>
public sealed class ReplicaFetchers(ReplicationContext context, ILeaderConnector connector, ILogger logger)
    : IReplicaFetchers
{
    private readonly Lock _lock = new();
    private readonly Dictionary<(int LeaderId, int Share), IReadOnlyList<ReplicaFetcher>> _fetchers = [];
    private readonly Dictionary<(int LeaderId, DiskExecutor Disk), int> _nextTurns = [];
    private readonly Dictionary<(DiskExecutor Disk, int Turn), int> _shares = [];
    private readonly HashSet<DiskExecutor> _disks = [];
    private bool _isDisposed;

    public ReplicationContext Context => context;

    public ILeaderConnector Connector => connector;

    public ILogger Logger => logger;

    /// <summary>Whether the leaders are those of another cluster.</summary>
    public bool IsForMirror { get; init; }

    /// <summary>No producer waits for a mirror, whose large answers would keep the threads of commits.</summary>
    public DiskClass AppendClass => IsForMirror ? DiskClass.Replica : DiskClass.Commit;

    public QueueProgress Progress => IsForMirror ? context.MirrorWrites : context.FollowerWrites;

    /// <summary>Into how many shares the partitions of a leader are divided now; each disk has at least one.</summary>
    public Func<int> SharesCount { get; init; } = static () => 1;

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

    /// <summary>The seconds for which the fetcher of each lane has been busy.</summary>
    public Dictionary<(int LeaderId, int Share, int Lane), double> ReadBusySeconds()
    {
        lock (_lock)
        {
            return _fetchers.SelectMany(share => share.Value.Select((fetcher, lane) =>
                ((share.Key.LeaderId, share.Key.Share, lane), fetcher.BusyTime.TotalSeconds))).ToDictionary();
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

            var disk = follower.Replica.Log.Disk;
            var share = NextShare(leaderId, disk);
            if (!_fetchers.TryGetValue((leaderId, share), out var fetchers))
            {
                fetchers = ReplicaFetcher.Start(this, leaderId, disk);
                _fetchers.Add((leaderId, share), fetchers);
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

    // In turn, and not by index: a leader often has every third partition, which would all meet in one share.
    private int NextShare(int leaderId, DiskExecutor disk)
    {
        _disks.Add(disk);
        var sharesPerDisk = ((SharesCount() - 1) / _disks.Count) + 1;
        var turn = _nextTurns.GetValueOrDefault((leaderId, disk)) % sharesPerDisk;
        _nextTurns[(leaderId, disk)] = turn + 1;
        _shares.TryAdd((disk, turn), _shares.Count);
        return _shares[(disk, turn)];
    }
}
