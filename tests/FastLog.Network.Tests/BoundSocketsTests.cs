using System.Net;
using System.Net.Sockets;
using FastLog.Testing.Programs;

namespace FastLog.Network.Tests;

public sealed class BoundSocketsTests
{
    // Stands for an address that a name has and this machine has not: kept for documentation, nobody has it.
    private static readonly IPAddress Elsewhere = IPAddress.Parse("192.0.2.1");

    [Fact]
    public async Task Every_address_of_a_name_is_listened_on_with_one_port()
    {
        await using var host = new TestHost();
        var first = host.Listener.Start("LOCAL", "localhost", 0);

        IPEndPoint[] bound = [.. host.Listener.EndPoints.Where(entry => entry.Name == "LOCAL")
            .Select(entry => entry.EndPoint)];

        Assert.Equal(first, bound[0]);
        Assert.All(bound, endPoint => Assert.Equal(first.Port, endPoint.Port));
        Assert.Equal(Own(Dns.GetHostAddresses("localhost")), bound.Select(endPoint => endPoint.Address));
        foreach (var endPoint in bound)
        {
            using var peer = new TestPeer(endPoint);
            await peer.SendFrameAsync([7]);
            Assert.Equal([7], await peer.ReadFrameAsync());
        }
    }

    [Fact]
    public void Both_families_get_one_port_that_the_system_chose()
    {
        IPAddress[] both = [IPAddress.IPv6Loopback, IPAddress.Loopback];

        Socket[] sockets = [.. BoundSockets.Listen(both, 0, backlog: 1, prepare: null)];

        Assert.Equal(Own(both), sockets.Select(socket => ((IPEndPoint)socket.LocalEndPoint!).Address));
        Assert.Single(sockets.Select(socket => ((IPEndPoint)socket.LocalEndPoint!).Port).Distinct());
        Array.ForEach(sockets, socket => socket.Dispose());
        NeedIPv6();
    }

    [Fact]
    public void An_address_that_this_machine_does_not_have_is_left_out_unless_it_is_the_only_one()
    {
        var only = Assert.Single(BoundSockets.Listen([Elsewhere, IPAddress.Loopback], 0, backlog: 1, prepare: null));
        Assert.Equal(IPAddress.Loopback, ((IPEndPoint)only.LocalEndPoint!).Address);
        only.Dispose();

        var refused = Assert.Throws<SocketException>(() => BoundSockets.Listen([Elsewhere], 0, 1, null));
        Assert.Equal(SocketError.AddressNotAvailable, refused.SocketErrorCode);
    }

    [Fact]
    public void A_port_that_is_taken_on_one_address_is_refused_and_frees_the_others()
    {
        using var taken = Assert.Single(BoundSockets.Listen("127.0.0.2", 0, 1));
        var port = ((IPEndPoint)taken.LocalEndPoint!).Port;

        var refused = Assert.Throws<SocketException>(
            () => BoundSockets.Listen([IPAddress.Loopback, IPAddress.Parse("127.0.0.2")], port, 1, null));

        Assert.Equal(SocketError.AddressAlreadyInUse, refused.SocketErrorCode);
        using var again = Assert.Single(BoundSockets.Listen("127.0.0.1", port, 1));
    }

    [Theory]
    [InlineData("")]
    [InlineData("0.0.0.0")]
    [InlineData("::")]
    public async Task Every_interface_means_both_families(string host)
    {
        await using var server = new TestHost();
        var port = server.Listener.Start("ANY", host, 0).Port;

        foreach (var address in Own([IPAddress.Loopback, IPAddress.IPv6Loopback]))
        {
            using var peer = new TestPeer(new IPEndPoint(address, port));
            await peer.SendFrameAsync([1]);
            Assert.Equal([1], await peer.ReadFrameAsync());
        }

        NeedIPv6();
    }

    // Called last, so that a machine without IPv6 still checks IPv4.
    private static void NeedIPv6() => Needs.That(
        Own([IPAddress.IPv6Loopback]).Any(), "IPv6 is missing, so only IPv4 was checked. Enable ::1 on loopback.");

    // Those that something can be bound to here: there are machines without IPv6.
    private static IEnumerable<IPAddress> Own(IEnumerable<IPAddress> addresses) => addresses.Distinct().Where(address =>
    {
        try
        {
            using var probe = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            probe.Bind(new IPEndPoint(address, 0));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    });
}
