using System.Net;
using System.Net.Sockets;

namespace FastLog.Network.Transport;

/// <summary>
/// The calls of one socket that may have to wait. Here the runtime waits for them. A server has its own threads do
/// that: see <see cref="SocketWatcher"/>. One receive and one send may be under way at a time.
/// </summary>
public class SocketCalls
{
    private protected SocketCalls(Socket socket) => Socket = socket;

    private protected Socket Socket { get; }

    /// <summary>Waits for a socket in the way of this process. Nothing else may wait for it.</summary>
    public static SocketCalls Of(Socket socket) => Of(socket, SocketWatcher.Choose());

    /// <summary>Receives what has arrived, and waits if nothing has. With an empty block it waits until something may
    /// have arrived.</summary>
    public virtual ValueTask<int> ReceiveAsync(Memory<byte> block, CancellationToken cancellationToken) =>
        Socket.ReceiveAsync(block, SocketFlags.None, cancellationToken);

    /// <summary>Receives without a wait, which gives <see cref="SocketError.WouldBlock"/> instead.</summary>
    public virtual int Receive(Span<byte> block, out SocketError error) =>
        Socket.Receive(block, SocketFlags.None, out error);

    /// <summary>Sends at least one of the bytes, and waits until there is room for that.</summary>
    public virtual ValueTask<int> SendAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken) =>
        Socket.SendAsync(bytes, SocketFlags.None, cancellationToken);

    /// <summary>The runtime waits for it where there is no watcher.</summary>
    internal static SocketCalls Of(Socket socket, SocketWatcher? watcher) =>
        watcher is null ? new SocketCalls(socket) : new WatchedSocket(socket, watcher);

    internal virtual ValueTask ConnectAsync(IPEndPoint peer, CancellationToken cancellationToken) =>
        Socket.ConnectAsync(peer, cancellationToken);

    /// <summary>No further call is made, and the socket is about to be closed or handed on.</summary>
    internal virtual void End()
    {
    }
}
