using System.Net;
using System.Net.Sockets;
using FastLog.Network.Transport;

namespace FastLog.Network.Tests;

/// <summary>A connection that follows its host. tools/release/deploy-check.sh moves real hosts.</summary>
public sealed class MovedHostTests : IDisposable
{
    private static readonly IPAddress Elsewhere = IPAddress.Parse("127.0.0.2");

    private readonly BlockPool _pool = new();
    private readonly ManualClock _clock = new();
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private int _lookupsCount;

    public MovedHostTests() => _listener.Start();

    [Fact]
    public async Task It_ends_when_the_name_has_another_address()
    {
        await using var connection = await ConnectAsync(
            "localhost", () => _lookupsCount < 3 ? [IPAddress.Loopback] : [Elsewhere]);
        var frame = connection.RentFrame();
        frame.GetSpan(4)[..4].Clear();
        frame.Advance(4);
        var unanswered = connection.SendAsync(0, frame).AsTask();

        await PassTimeUntilAsync(() => unanswered.IsCompleted);

        var lost = await Assert.ThrowsAsync<ConnectionLostException>(() => unanswered);
        Assert.EndsWith("localhost has another address now", lost.Message, StringComparison.Ordinal);
        Assert.Equal(3, _lookupsCount);
    }

    [Fact]
    public async Task It_stays_while_the_name_has_its_address_or_does_not_resolve()
    {
        await using var connection = await ConnectAsync("localhost", () => _lookupsCount switch
        {
            1 => throw new SocketException((int)SocketError.TryAgain),
            2 => [],
            3 => [IPAddress.Loopback.MapToIPv6()],
            _ => [Elsewhere, IPAddress.Loopback],
        });

        await PassTimeUntilAsync(() => Volatile.Read(ref _lookupsCount) >= 5);

        Assert.True(connection.IsOpen);
    }

    [Theory]
    [InlineData(true, true, 1, 5000)]
    [InlineData(true, false, 1, 0)]
    [InlineData(false, false, 0, 0)]
    public async Task The_kernel_ends_it_when_the_host_is_silent(
        bool followsHost, bool hasSmallRequests, int keepAlive, int silenceMsMax)
    {
        var channels = new SocketKeeper();
        var options = new OutgoingConnectionOptions
        {
            FollowsHost = followsHost,
            HasSmallRequests = hasSmallRequests,
            ChannelBuilder = channels,
        };

        await using var connection = await ConnectAsync("127.0.0.1", options);

        var userTimeout = new byte[sizeof(int)];
        channels.Socket!.GetRawSocketOption((int)SocketOptionLevel.Tcp, 18, userTimeout);
        Assert.Equal(silenceMsMax, BitConverter.ToInt32(userTimeout));
        Assert.Equal(keepAlive, channels.Socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive));
    }

    public void Dispose()
    {
        _listener.Dispose();
        _pool.Dispose();
    }

    private Task<OutgoingConnection> ConnectAsync(string host, Func<IPAddress[]> find)
    {
        var options = new OutgoingConnectionOptions
        {
            FollowsHost = true,
            RequestTimeoutMs = 0,
            FindAddressesAsync = _ =>
            {
                Interlocked.Increment(ref _lookupsCount);
                return Task.FromResult(find());
            },
        };
        return ConnectAsync(host, options);
    }

    private Task<OutgoingConnection> ConnectAsync(string host, OutgoingConnectionOptions options) =>
        OutgoingConnection.ConnectAsync(host, ((IPEndPoint)_listener.LocalEndpoint).Port, options, _pool, _clock);

    private Task PassTimeUntilAsync(Func<bool> condition) => Wait.UntilAsync(() =>
    {
        _clock.Advance(TimeSpan.FromSeconds(2));
        return condition();
    });

    private sealed class SocketKeeper : IChannelBuilder
    {
        public Socket? Socket { get; private set; }

        public TransportLayer Build(Socket socket, string? host) =>
            new PlaintextChannelBuilder().Build(Socket = socket, host);
    }
}
