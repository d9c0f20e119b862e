using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using FastLog.Cluster.Node.Network;
using FastLog.Configs;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Raft.Quorum;

namespace FastLog.Cluster.Tests.Node;

/// <summary>Which requests of a node do not wait for each other.</summary>
public sealed class SocketNetworkTests
{
    [Fact]
    public Task A_heartbeat_does_not_wait_behind_a_request_that_takes_long() =>
        AssertNotBehindAsync<AllocateProducerIdsResponse, BrokerHeartbeatResponse>(
            ApiKey.AllocateProducerIds,
            (network, port, end) => network.AskControllerAsync(At(port), new AllocateProducerIdsRequest(), end),
            ApiKey.BrokerHeartbeat,
            (network, port, end) => network.AskControllerAsync(At(port), new BrokerHeartbeatRequest(), end));

    [Fact]
    public Task A_transaction_does_not_begin_behind_the_marker_of_another() =>
        AssertNotBehindAsync<WriteTxnMarkersResponse, AddPartitionsToTxnResponse>(
            ApiKey.WriteTxnMarkers,
            (network, port, end) => network.AskBrokerAsync(BrokerAt(port), new WriteTxnMarkersRequest(), end),
            ApiKey.AddPartitionsToTxn,
            (network, port, end) => network.AskBrokerAsync(BrokerAt(port), new AddPartitionsToTxnRequest(), end));

    private static ImmutableArray<QuorumEndPoint> At(int port) =>
        [new QuorumEndPoint("CONTROLLER", "127.0.0.1", port)];

    private static BrokerEndPoint BrokerAt(int port) => new("PLAINTEXT", "127.0.0.1", port, 0);

    private static async Task AssertNotBehindAsync<TSlow, TQuick>(
        ApiKey slowApi,
        Func<SocketNetwork, int, CancellationToken, Task<TSlow>> askSlowly,
        ApiKey quickApi,
        Func<SocketNetwork, int, CancellationToken, Task<TQuick>> ask)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var port = ((IPEndPoint)listener.LocalEndpoint).Port;
        var config = BrokerConfig.Parse(ServerProperties.Empty, "box").Config;
        await using var network = new SocketNetwork(config, new RecordingLogger());
        using var end = new CancellationTokenSource();

        var slow = askSlowly(network, port, end.Token);
        using var first = await listener.AcceptTcpClientAsync(Wait.Timeout());
        await RawPeer.TellVersionsAsync(first, slowApi, quickApi);
        await RawPeer.ReadFrameAsync(first);
        var quick = ask(network, port, end.Token);
        using var second = await listener.AcceptTcpClientAsync(Wait.Timeout());
        await RawPeer.TellVersionsAsync(second, slowApi, quickApi);

        var asked = await RawPeer.ReadFrameAsync(second);
        Assert.Equal((short)quickApi, BinaryPrimitives.ReadInt16BigEndian(asked));
        Assert.False(slow.IsCompleted);

        await end.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => slow);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => quick);
    }
}
