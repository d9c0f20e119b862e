using System.Net;
using System.Net.Sockets;

namespace FastLog.Interop.Sasl;

/// <summary>Ten thousand clients who connect and never log in cost a stated memory and keep nobody out.</summary>
public sealed class HalfOpenConnectionTests(SaslBroker broker, ITestOutputHelper output) : IClassFixture<SaslBroker>
{
    private const int ConnectionsCount = 10_000;

    /// <summary>What docs/security.md promises for each of them.</summary>
    private const long ConnectionBytesMax = 100 * 1024;

    /// <summary>The head of a TLS record that announces 512 bytes of a ClientHello which never come.</summary>
    private static readonly byte[] BegunHandshake = [0x16, 0x03, 0x01, 0x02, 0x00, 0x01, 0x00, 0x01, 0xFC];

    [Theory(Explicit = true)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Handshakes_that_never_end_stay_within_a_stated_memory(bool isHandshakeBegun)
    {
        var before = broker.Broker.Figures.ResidentBytes;
        var sockets = new List<Socket>(ConnectionsCount);
        try
        {
            while (sockets.Count < ConnectionsCount)
            {
                // Closing drops what is under way, so that no ports stay behind in TIME_WAIT.
                var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp)
                {
                    LingerState = new LingerOption(enable: true, seconds: 0),
                };
                sockets.Add(socket);
                await socket.ConnectAsync(IPAddress.Loopback, broker.Broker.Port);
                if (isHandshakeBegun)
                {
                    await socket.SendAsync(BegunHandshake);
                }
            }

            var served = await broker.CommandAsync("$fastlog topic list");

            Assert.True(served.ExitCode == 0, served.Errors);
            var each = (broker.Broker.Figures.ResidentBytes - before) / ConnectionsCount;
            output.WriteLine($"{each} bytes for each connection");
            Assert.True(each <= ConnectionBytesMax, $"{each} bytes for each connection");
        }
        finally
        {
            sockets.ForEach(socket => socket.Dispose());
        }
    }
}
