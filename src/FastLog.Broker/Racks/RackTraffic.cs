using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using FastLog.Broker.Requests;
using FastLog.Cluster;
using FastLog.Configs;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Racks;

/// <summary>Counts the record batches that a broker takes from producers and sends to readers, by the rack at the
/// other end. Only the leader counts replication, so a sum over all brokers has every byte once.</summary>
public sealed class RackTraffic
{
    private readonly ConcurrentDictionary<(string Path, string? PeerRack), StrongBox<long>> _counts = [];
    private readonly ClusterNode _node;
    private readonly TimeProvider _time;
    private readonly long _started;
    private volatile RackMap? _map;

    public RackTraffic(ClusterNode node, TimeProvider time)
    {
        (_node, _time, _started) = (node, time, time.GetTimestamp());
        node.Metadata.Published += delta =>
        {
            if (delta.BrokerConfigsChanged || !delta.Before.Brokers.SequenceEqual(delta.After.Brokers))
            {
                _map = ReadMap();
            }
        };

        // A map that a change has stored meanwhile is the newer one.
        Interlocked.CompareExchange(ref _map, ReadMap(), null);
    }

    /// <summary>Counts the batches of a request or of its answer.</summary>
    /// <param name="context">The request.</param>
    /// <param name="path">One of <see cref="RackPaths"/>.</param>
    /// <param name="bytes">Their size.</param>
    /// <param name="clientRack">The rack that the request names, if any.</param>
    /// <param name="followerId">The broker that fetches; negative for a client.</param>
    public void Count(in RequestContext context, string path, long bytes, string? clientRack, int followerId = -1)
    {
        if (bytes == 0)
        {
            return;
        }

        var clues = new Clues(_map!, clientRack, context.Header.ClientId, followerId);
        ref var cached = ref context.State.RackCounterOf(isInbound: path == RackPaths.Produce);
        var counter = cached;
        if (counter is null || counter.Path != path || counter.Clues != clues)
        {
            var rack = followerId >= 0
                ? clues.Map.OfBroker(followerId)
                : clues.Map.OfClient(clientRack, clues.ClientId, context.Connection.RemoteEndPoint.Address);
            cached = counter = new(path, clues, _counts.GetOrAdd((path, rack), static _ => new()));
        }

        Interlocked.Add(ref counter.Bytes.Value, bytes);
    }

    public void AddTo(DescribeClusterResponse response)
    {
        response.RackBytesMs = (long)_time.GetElapsedTime(_started).TotalMilliseconds;
        foreach (var ((path, peerRack), bytes) in _counts)
        {
            response.RackBytes.Add(new() { Path = path, PeerRack = peerRack, Bytes = Volatile.Read(ref bytes.Value) });
        }
    }

    public void Attach(Meter meter) => meter.CreateObservableCounter(
        "fastlog.rack.traffic",
        () => _counts.Select(count => Measure(count.Key.Path, count.Key.PeerRack, count.Value)),
        "By",
        "Bytes of record batches, by path and by the racks of this broker and of the client or follower.");

    private Measurement<long> Measure(string path, string? peerRack, StrongBox<long> bytes) => new(
        Volatile.Read(ref bytes.Value),
        new("path", path),
        new("rack", _node.Config.Rack),
        new("peer_rack", peerRack ?? RackPaths.UnknownRack),
        new("locality", peerRack is null ? "unknown" : peerRack == _node.Config.Rack ? "within" : "between"));

    private RackMap ReadMap() => new(
        _node.Image.Brokers.ToArray().ToDictionary(broker => broker.Id, broker => broker.Rack),
        RackNetwork.ParseAll(_node.Config.Values.Get(RackNetwork.Key).Value));

    /// <summary>All that the rack of a connection's peer follows from, besides its address.</summary>
    public readonly record struct Clues(RackMap Map, string? ClientRack, string? ClientId, int FollowerId);

    /// <summary>Where a connection counted last, so that its next request looks nothing up.</summary>
    public sealed record Counter(string Path, Clues Clues, StrongBox<long> Bytes);
}
