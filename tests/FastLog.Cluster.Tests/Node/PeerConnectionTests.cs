using System.Net;
using System.Net.Sockets;
using FastLog.Cluster.Node.Network;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Raft;
using FastLog.Security.Connecting;

namespace FastLog.Cluster.Tests.Node;

/// <summary>What a request tells of a peer that ends before it answers.</summary>
public sealed class PeerConnectionTests : IAsyncDisposable
{
    private readonly BlockPool _pool = new();
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly ManualClock _clock = new();
    private readonly PeerConnection _peer;

    public PeerConnectionTests()
    {
        _listener.Start();
        var port = ((IPEndPoint)_listener.LocalEndpoint).Port;
        var options = new NodeConnectionOptions { TimeProvider = _clock };
        _peer = new PeerConnection(new NodeAddress("127.0.0.1", port), options, _pool);
    }

    [Fact]
    public async Task The_request_that_is_cut_off_says_that_the_process_has_ended()
    {
        var asked = AskAsync();
        using (var client = await _listener.AcceptTcpClientAsync(Wait.Timeout()))
        {
            await RawPeer.TellVersionsAsync(client, ApiKey.Vote);
            await RawPeer.ReadFrameAsync(client);
            _listener.Stop();
        }

        await Assert.ThrowsAsync<PeerGoneException>(() => asked);
    }

    [Fact]
    public async Task A_peer_that_still_listens_has_not_ended()
    {
        var asked = AskAsync();
        using (var client = await _listener.AcceptTcpClientAsync(Wait.Timeout()))
        {
            await RawPeer.TellVersionsAsync(client, ApiKey.Vote);
            await RawPeer.ReadFrameAsync(client);
        }

        // The peer accepts the next connection and stays silent.
        using var again = await _listener.AcceptTcpClientAsync(Wait.Timeout());
        _clock.Advance(TimeSpan.FromSeconds(1));

        Assert.IsNotType<PeerGoneException>(await Assert.ThrowsAnyAsync<IOException>(() => asked));
    }

    public async ValueTask DisposeAsync()
    {
        await _peer.DisposeAsync();
        _listener.Dispose();
        _pool.Dispose();
    }

    private Task<VoteResponse> AskAsync() => _peer.AskAsync<VoteResponse, VoteResponse>(
        ApiKey.Vote, _ => new VoteRequest(), response => response, Wait.Timeout());
}
