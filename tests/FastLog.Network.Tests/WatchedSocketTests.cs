using System.Net;
using System.Net.Sockets;
using FastLog.Network.Transport;

namespace FastLog.Network.Tests;

public sealed class WatchedSocketTests : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly Socket _peer = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
    private readonly byte[] _block = new byte[100];
    private readonly Socket _socket;
    private readonly SocketCalls _calls;

    public WatchedSocketTests()
    {
        _listener.Start();
        _peer.Connect(_listener.LocalEndpoint);
        _socket = _listener.AcceptSocket();
        _socket.Blocking = false;
        _calls = SocketCalls.Of(_socket);
        Assert.SkipUnless(_calls is WatchedSocket, "Only Linux has watchers.");
    }

    private static CancellationToken Ending => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _calls.End();
        _socket.Dispose();
        _peer.Dispose();
        _listener.Dispose();
    }

    [Fact]
    public async Task After_a_short_receive_the_next_one_does_not_ask_the_socket_before_a_change()
    {
        Arrive(10);
        Assert.Equal(10, await _calls.ReceiveAsync(_block, Ending));

        // A call of the socket would throw now, because a blocking one with a timeout finds nothing.
        (_socket.Blocking, _socket.ReceiveTimeout) = (true, 1);
        var next = _calls.ReceiveAsync(_block, Ending).AsTask();
        Assert.False(next.IsCompleted);

        _peer.Send(new byte[7]);
        Assert.Equal(7, await next);
    }

    [Fact]
    public async Task A_receive_that_fills_its_block_leaves_the_rest_for_the_next_without_a_change()
    {
        var first = _calls.ReceiveAsync(_block, Ending).AsTask();
        _peer.Send(new byte[130]);

        Assert.Equal(100, await first);
        Assert.Equal(30, await _calls.ReceiveAsync(_block, Ending));
    }

    [Fact]
    public async Task The_end_of_the_stream_is_seen_although_it_came_together_with_the_last_bytes()
    {
        var first = _calls.ReceiveAsync(_block.AsMemory(0, 1), Ending).AsTask();
        _peer.Send(new byte[10]);
        _peer.Shutdown(SocketShutdown.Send);
        Assert.Equal(1, await first);
        await Wait.UntilAsync(() => PeerState.HasLeft(_socket));

        Assert.Equal(9, await _calls.ReceiveAsync(_block, Ending));
        Assert.Equal(0, await _calls.ReceiveAsync(_block, Ending));
    }

    [Fact]
    public async Task A_cancelled_receive_loses_no_bytes()
    {
        using var cancelling = new CancellationTokenSource();
        var cancelled = _calls.ReceiveAsync(_block, cancelling.Token).AsTask();

        await cancelling.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        _peer.Send(new byte[5]);
        Assert.Equal(5, await _calls.ReceiveAsync(_block, Ending));
    }

    [Fact]
    public async Task A_cancellation_before_the_call_is_told_where_the_call_is_awaited()
    {
        Arrive(10);

        var cancelled = _calls.ReceiveAsync(_block, new CancellationToken(canceled: true)).AsTask();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        Assert.Equal(10, await _calls.ReceiveAsync(_block, Ending));
    }

    [Fact]
    public async Task An_empty_receive_waits_for_the_first_bytes_of_a_client()
    {
        var waiting = _calls.ReceiveAsync(Memory<byte>.Empty, Ending).AsTask();
        Assert.False(waiting.IsCompleted);

        _peer.Send(new byte[5]);

        Assert.Equal(0, await waiting);
        Assert.Equal(5, await _calls.ReceiveAsync(_block, Ending));
    }

    [Fact]
    public async Task A_send_waits_for_room_and_the_end_fails_what_waits()
    {
        var (bytes, sentBytes) = (new byte[1 << 20], 0L);
        Task<int> sending;
        while ((sending = _calls.SendAsync(bytes, Ending).AsTask()).IsCompleted)
        {
            sentBytes += await sending;
        }

        while (sentBytes > 0)
        {
            sentBytes -= _peer.Receive(bytes.AsSpan(0, (int)Math.Min(sentBytes, bytes.Length)));
        }

        Assert.InRange(await sending, 1, bytes.Length);
        var receiving = _calls.ReceiveAsync(_block, Ending).AsTask();
        _calls.End();
        var failure = await Assert.ThrowsAsync<SocketException>(() => receiving);
        Assert.Equal(SocketError.OperationAborted, failure.SocketErrorCode);
    }

    [Fact]
    public async Task Each_of_many_messages_in_turn_ends_its_wait()
    {
        const int MessagesCount = 20_000;
        var echo = Task.Factory.StartNew(
            () =>
            {
                for (var one = new byte[1]; _peer.Receive(one) == 1;)
                {
                    _peer.Send(one);
                }
            },
            Ending,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);

        for (var i = 0; i < MessagesCount; i++)
        {
            await _calls.SendAsync(new[] { (byte)i }, Ending);
            Assert.Equal((1, (byte)i), (await _calls.ReceiveAsync(_block, Ending), _block[0]));
        }

        _socket.Shutdown(SocketShutdown.Send);
        await echo;
    }

    private void Arrive(int count)
    {
        _peer.Send(new byte[count]);
        Wait.Until(() => _socket.Available == count);
    }
}
