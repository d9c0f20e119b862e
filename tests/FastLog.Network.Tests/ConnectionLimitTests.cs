using System.Net;
using System.Net.Sockets;

namespace FastLog.Network.Tests;

public sealed class ConnectionLimitTests
{
    private static readonly IPAddress First = IPAddress.Parse("127.0.0.1");
    private static readonly IPAddress Second = IPAddress.Parse("127.0.0.2");

    [Fact]
    public async Task One_connection_too_many_of_an_address_is_closed_and_others_get_in()
    {
        await using var host = new TestHost(new NetworkOptions { ConnectionLimits = new(PerAddressMax: 1) });
        (var first, _) = await host.ConnectServedAsync();
        using (var tooMany = host.Connect())
        {
            await tooMany.AssertClosedAsync();
        }

        using var other = ConnectFrom(Second, host.EndPoint);
        await Until.True(() => host.Listener.ConnectionsOpen == 2, "the other address is served");
        Assert.Equal(1, host.Listener.Counters.ConnectionsRefused);
        Assert.Contains(host.Log.Lines, line => line.Contains("max.connections.per.ip", StringComparison.Ordinal));
        first.Dispose();
        await Until.True(() => host.Listener.ConnectionsOpen == 1, "the first one is gone");
        (var again, _) = await host.ConnectServedAsync();
        again.Dispose();
    }

    [Fact]
    public async Task Refusals_are_all_counted_but_only_the_first_of_a_minute_is_a_warning()
    {
        var time = new ManualClock();
        await using var host = new TestHost(new NetworkOptions { ConnectionLimits = new(PerAddressMax: 0) }, time);
        for (var refused = 1; refused <= 6; refused++)
        {
            using var tooMany = host.Connect();
            await tooMany.AssertClosedAsync();
            time.Advance(TimeSpan.FromMinutes(refused == 3 ? 1 : 0));
        }

        Assert.Equal(6, host.Listener.Counters.ConnectionsRefused);
        Assert.Equal(2, host.Log.Lines.Count(line => line.Contains("Refused", StringComparison.Ordinal)));
    }

    [Fact]
    public void An_address_may_have_a_limit_of_its_own()
    {
        var counts = new ConnectionCounts();
        var limits = new ConnectionLimits(
            PerAddressMax: 1, PerAddressMaxOverrides: new Dictionary<IPAddress, int> { [Second] = 2 });

        Assert.Null(counts.TryAdd(First, limits));
        Assert.NotNull(counts.TryAdd(First, limits));
        Assert.Null(counts.TryAdd(Second, limits));
        Assert.Null(counts.TryAdd(Second, limits));
        Assert.NotNull(counts.TryAdd(Second, limits));
        Assert.Equal(3, counts.Open);
    }

    [Fact]
    public void A_listener_may_have_a_limit_of_its_own()
    {
        var counts = new ConnectionCounts();
        var limits = new ConnectionLimits(Max: 3, ListenerMax: new Dictionary<string, int> { ["A"] = 1 });

        Assert.Null(counts.TryAdd(First, limits, "A"));
        Assert.Contains("listener.name.A.max.connections", counts.TryAdd(First, limits, "A"), StringComparison.Ordinal);
        Assert.Null(counts.TryAdd(First, limits, "B"));
        Assert.Null(counts.TryAdd(First, limits, "B"));
        Assert.Contains("(max.connections)", counts.TryAdd(First, limits, "B"), StringComparison.Ordinal);
        counts.Remove(First, "A");
        Assert.Null(counts.TryAdd(First, limits, "A"));
    }

    [Fact]
    public void Nodes_get_in_when_clients_have_taken_all_connections()
    {
        var counts = new ConnectionCounts();
        var limits = new ConnectionLimits(Max: 1, NodesListener: "NODES");

        Assert.Null(counts.TryAdd(First, limits, "CLIENTS"));
        Assert.NotNull(counts.TryAdd(First, limits, "CLIENTS"));
        Assert.Null(counts.TryAdd(First, limits, "NODES"));
    }

    [Fact]
    public async Task Silent_connections_beyond_the_limit_make_room_for_a_node_and_stay_few()
    {
        var limits = new ConnectionLimits(Max: 1) { HasReserve = true };
        await using var host = new TestHost(new NetworkOptions { ConnectionLimits = limits }, new ManualClock());
        var (client, _) = await host.ConnectServedAsync();
        var (node, nodeConnection) = await host.ConnectServedAsync();
        Assert.True(nodeConnection.TryIntroduce(PeerKind.Node));
        List<TestPeer> silent = [];
        for (var i = 0; i < 10 + ConnectionReserve.TrialsCount; i++)
        {
            silent.Add((await host.ConnectServedAsync()).Peer);
        }

        await silent[9].AssertClosedAsync();
        await Until.True(() => host.Listener.ConnectionsOpen == 2 + ConnectionReserve.TrialsCount, "ten are gone");
        await node.SendAsync(TestPeer.NumberedFrame(1));
        Assert.Equal(1, TestPeer.NumberOf(await node.ReadFrameAsync()));
        Array.ForEach([client, node, .. silent], one => one.Dispose());
    }

    [Fact]
    public async Task Leaked_admin_clients_make_room_for_the_next_operator()
    {
        var limits = new ConnectionLimits(Max: 0) { HasReserve = true };
        await using var host = new TestHost(new NetworkOptions { ConnectionLimits = limits }, new ManualClock());
        List<TestPeer> admins = [];
        for (var i = 0; i <= ConnectionReserve.OperatorsCount; i++)
        {
            var (peer, connection) = await host.ConnectServedAsync();
            admins.Add(peer);
            Assert.True(connection.TryIntroduce(PeerKind.Operator));
        }

        await admins[0].AssertClosedAsync();
        await Until.True(() => host.Listener.ConnectionsOpen == ConnectionReserve.OperatorsCount, "the others stay");
        admins.ForEach(one => one.Dispose());
    }

    [Fact]
    public void An_address_that_has_sent_clients_gets_few_trials_and_others_get_theirs()
    {
        var reserve = new ConnectionReserve();
        reserve.NoteTurnedAway(First);

        Assert.Equal(100, Enumerable.Range(0, 1000).Count(_ => reserve.MayTry(First)));
        Assert.True(reserve.MayTry(Second));
        reserve.Tick();
        Assert.True(reserve.MayTry(First));
    }

    [Fact]
    public void An_address_counts_as_the_same_through_a_socket_for_both_families()
    {
        var counts = new ConnectionCounts();
        var limits = new ConnectionLimits(PerAddressMax: 1);

        Assert.Null(counts.TryAdd(First.MapToIPv6(), limits));
        Assert.NotNull(counts.TryAdd(First, limits));
        counts.Remove(First);
        Assert.Null(counts.TryAdd(First, limits));
    }

    [Fact]
    public async Task Accepted_connections_are_kept_alive_and_have_the_buffers_that_were_asked_for()
    {
        await using var host = new TestHost(
            new NetworkOptions { SocketSendBufferBytes = 20_000, SocketReceiveBufferBytes = 30_000 });
        (var peer, var connection) = await host.ConnectServedAsync();
        var accepted = connection.Socket;

        Assert.Equal(1, accepted.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive));
        // Linux reserves as much again for its own records.
        Assert.Equal((40_000, 60_000), (accepted.SendBufferSize, accepted.ReceiveBufferSize));
        peer.Dispose();
    }

    private static Socket ConnectFrom(IPAddress address, IPEndPoint to)
    {
        var socket = new Socket(to.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(address, 0));
        socket.Connect(to);
        return socket;
    }
}
