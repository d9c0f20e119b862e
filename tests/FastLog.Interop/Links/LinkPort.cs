using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using FastLog.Interop.Harness;

namespace FastLog.Interop.Links;

/// <summary>The way to one port of one node. It refuses connections while the node's process is not there, as the port
/// itself would.</summary>
internal sealed class LinkPort(NodeLinks links, int nodeId, int nodePort) : IAsyncDisposable
{
    private const int BufferBytes = 64 * 1024;
    private const int TravellingPiecesMax = 64;

    private readonly ConcurrentDictionary<Socket, Task> _connections = new();
    private Socket? _listener;
    private Task _accepting = Task.CompletedTask;

    /// <summary>Whose port it leads to.</summary>
    public int NodeId => nodeId;

    /// <summary>Where other nodes connect to.</summary>
    public int Port { get; } = LoopbackPort.Free();

    /// <summary>Accepts connections.</summary>
    public void Open()
    {
        _listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        _listener.Bind(new IPEndPoint(IPAddress.Loopback, Port));
        _listener.Listen();
        _accepting = AcceptAsync(_listener);
    }

    /// <summary>Refuses new connections; those that are there end with the process.</summary>
    public async Task CloseAsync()
    {
        _listener?.Dispose();
        _listener = null;
        await _accepting;
    }

    /// <summary>Closes all connections.</summary>
    public void CloseConnections()
    {
        foreach (var accepted in _connections.Keys)
        {
            accepted.Dispose();
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await CloseAsync();
        CloseConnections();
        await Task.WhenAll(_connections.Values);
    }

    private async Task AcceptAsync(Socket listener)
    {
        try
        {
            while (true)
            {
                var accepted = await listener.AcceptAsync();
                _connections[accepted] = Task.Run(() => RelayAsync(accepted));
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // Closed.
        }
    }

    private async Task RelayAsync(Socket accepted)
    {
        using var onward = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            accepted.NoDelay = onward.NoDelay = true;
            await onward.ConnectAsync(IPAddress.Loopback, nodePort);

            // Only now: finding the caller is dear, and a node that starts refuses hundreds of connections.
            var (from, to) = (links.NodeOfAsync(accepted), Task.FromResult(nodeId));

            // One side that has ended ends both: nodes do not close half of a connection.
            await await Task.WhenAny(
                PassAsync(accepted, onward, from, to), PassAsync(onward, accepted, to, from));
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // One of them is gone: so is the connection.
        }
        finally
        {
            accepted.Dispose();
            _connections.TryRemove(accepted, out _);
        }
    }

    // The end of a connection is held back like its bytes.
    private async Task PassAsync(Socket source, Socket target, Task<int> from, Task<int> to)
    {
        var buffer = new byte[BufferBytes];
        var travelling = new Queue<Task>();
        var last = Task.CompletedTask;
        int count;
        do
        {
            try
            {
                count = await source.ReceiveAsync(buffer);
            }
            catch (SocketException)
            {
                count = 0;
            }

            // On a link with a delay, further bytes leave while these are on their way.
            var delay = links.Delay;
            var bytes = delay > TimeSpan.Zero ? buffer[..count] : buffer.AsMemory(0, count);
            travelling.Enqueue(last = SendAsync(Task.WhenAll(last, Task.Delay(delay)), bytes));
            while (travelling.Count > (delay > TimeSpan.Zero && count > 0 ? TravellingPiecesMax : 0))
            {
                await travelling.Dequeue();
            }
        }
        while (count > 0);

        async Task SendAsync(Task due, ReadOnlyMemory<byte> bytes)
        {
            await due;
            await links.UntilOpenAsync(from, to);
            while (!bytes.IsEmpty)
            {
                bytes = bytes[await target.SendAsync(bytes)..];
            }
        }
    }
}
