using System.Net;
using System.Net.Sockets;

namespace FastLog.Network.Tests;

public sealed class ReservedPortsTests
{
    [Fact]
    public void The_system_gives_a_reserved_port_to_nobody_else()
    {
        // Were they not held, 500 of Linux's 28,000 ports would meet 500 others nearly every time.
        const int Count = 500;
        using var reserved = new ReservedPorts(Count);
        var ports = Enumerable.Range(0, Count).Select(index => reserved[index]).ToHashSet();
        Assert.Equal(Count, ports.Count);

        for (var attempt = 0; attempt < Count; attempt++)
        {
            using var other = Assert.Single(BoundSockets.Listen("127.0.0.1", 0, backlog: 1));
            Assert.DoesNotContain(((IPEndPoint)other.LocalEndPoint!).Port, ports);
        }
    }

    [Fact]
    public void A_server_comes_and_goes_on_a_reserved_port()
    {
        using var reserved = new ReservedPorts(1);

        for (var start = 0; start < 2; start++)
        {
            using (Assert.Single(BoundSockets.Listen("127.0.0.1", reserved[0], backlog: 1)))
            {
                Connect(reserved[0]);
            }

            var refused = Assert.Throws<SocketException>(() => Connect(reserved[0]));
            Assert.Equal(SocketError.ConnectionRefused, refused.SocketErrorCode);
        }
    }

    [Fact]
    public void A_preferred_port_is_taken_unless_somebody_listens_there()
    {
        using var held = new ReservedPorts(1);
        using (var whileFree = new ReservedPorts(2, preferredPort: held[0]))
        {
            Assert.Equal(held[0], whileFree[0]);
            Assert.NotEqual(held[0], whileFree[1]);
        }

        using var server = Assert.Single(BoundSockets.Listen("127.0.0.1", held[0], backlog: 1));
        using var whileUsed = new ReservedPorts(1, preferredPort: held[0]);
        Assert.NotEqual(held[0], whileUsed[0]);
    }

    private static void Connect(int port)
    {
        using var client = new TcpClient();
        client.Connect(IPAddress.Loopback, port);
    }
}
