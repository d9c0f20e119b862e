using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using FastLog.Records;

namespace FastLog.Network.Transport;

/// <summary>
/// Carries the bytes of one connection between its socket and its frames: as they are, or encrypted. All above it is
/// the same for every security protocol.
/// </summary>
/// <remarks>
/// <para>One task receives and one task sends at a time. Any thread may close, which ends what both are waiting
/// for.</para>
/// <para>When the connection breaks, every transport throws a <see cref="SocketException"/>: other exceptions are taken
/// for a failure of this side, such as a file that cannot be read, and are logged as errors.</para>
/// </remarks>
public abstract class TransportLayer
{
    // TCP_QUICKACK, for which .NET has no name.
    private const int QuickAckOption = 12;
    private const int SegmentBytesOption = 2;
    private const int WindowBytesMaxOption = 10;
    private const int UnsentBytesMaxOption = 25;

    /// <summary>Takes over a connected socket.</summary>
    /// <exception cref="SocketException">The peer went away already.</exception>
    protected TransportLayer(Socket socket)
    {
        ArgumentNullException.ThrowIfNull(socket);
        (Socket, Calls) = (socket, SocketCalls.Of(socket));
        RemoteEndPoint = (IPEndPoint)socket.RemoteEndPoint!;
        LocalEndPoint = (IPEndPoint)socket.LocalEndPoint!;
    }

    /// <summary>For a transport without a socket, which overrides <see cref="Close"/>.</summary>
    protected TransportLayer(IPEndPoint localEndPoint, IPEndPoint remoteEndPoint) =>
        (Socket, Calls, LocalEndPoint, RemoteEndPoint) = (null!, null!, localEndPoint, remoteEndPoint);

    /// <summary>The address of the peer.</summary>
    public IPEndPoint RemoteEndPoint { get; }

    /// <summary>The address of this side.</summary>
    public IPEndPoint LocalEndPoint { get; }

    /// <summary>The certificate that the peer proved to be its own in <see cref="HandshakeAsync"/>; null when it showed
    /// none.</summary>
    public virtual X509Certificate2? PeerCertificate => null;

    /// <summary>What the handshake agreed on, such as TLSv1.3; null before it, and in plaintext.</summary>
    public string? TlsVersion { get; protected set; }

    /// <summary>Whether the peer is known to have closed the connection, though bytes may still be unread.</summary>
    public virtual bool HasPeerLeft => Socket is not null && PeerState.HasLeft(Socket);

    /// <summary>Whether what it sends is copied into a buffer of its own, as for TLS.</summary>
    internal bool Encrypts => Socket is not null && this is not PlaintextTransportLayer;

    /// <summary>The socket underneath.</summary>
    protected internal Socket Socket { get; }

    /// <summary>All that waits for the socket.</summary>
    protected SocketCalls Calls { get; }

    /// <summary>Agrees with the peer on keys and checks its certificate; awaited once, before anything is received or
    /// sent.</summary>
    /// <exception cref="System.Security.Authentication.AuthenticationException">The two sides cannot agree, or the
    /// certificate is not trusted.</exception>
    public virtual ValueTask HandshakeAsync(CancellationToken cancellationToken) => default;

    /// <summary>Receives into a block what has arrived, and waits if nothing has.</summary>
    /// <returns>How many bytes were received; 0 when the peer has ended its side.</returns>
    public abstract ValueTask<int> ReceiveAsync(Memory<byte> block, CancellationToken cancellationToken);

    /// <summary>Sends bytes, and waits until there is room for them.</summary>
    /// <returns>How many of the bytes were sent, at least one.</returns>
    public abstract ValueTask<int> SendAsync(ReadOnlyMemory<byte> bytes);

    /// <summary>Sends pieces in their order, together if the transport can.</summary>
    /// <param name="pieces">At least one piece; none is empty.</param>
    /// <returns>How many bytes were sent, counted from the start of the first piece; at least one.</returns>
    public virtual ValueTask<int> SendAsync(List<ArraySegment<byte>> pieces)
    {
        ArgumentNullException.ThrowIfNull(pieces);
        return SendAsync((ReadOnlyMemory<byte>)pieces[0]);
    }

    /// <summary>Sends a region of a file behind the bytes that <paramref name="output"/> has gathered. Unless a
    /// transport knows a shorter way, the region is read into the gathering block and leaves from there.</summary>
    /// <exception cref="EndOfStreamException">The file is shorter than the region. Part of the frame may have been
    /// sent, so the connection must be closed.</exception>
    public virtual ValueTask SendRegionAsync(TransportSendBuffer output, FileRegion region)
    {
        ArgumentNullException.ThrowIfNull(output);
        return output.GatherAsync(region);
    }

    /// <summary>Closes the connection; called once.</summary>
    public virtual void Close()
    {
        try
        {
            Socket.Shutdown(SocketShutdown.Both);
        }
        catch (SocketException)
        {
            // The peer closed first.
        }

        Calls.End();
        Socket.Dispose();
    }

    /// <summary>Has TCP acknowledge at once what has arrived, and what arrives until the next send. Does nothing on
    /// other systems than Linux.</summary>
    internal void AcknowledgeQuickly()
    {
        if (Socket is null || !LinuxCalls.AreUsed)
        {
            return;
        }

        Span<byte> isOn = stackalloc byte[sizeof(int)];
        BitConverter.TryWriteBytes(isOn, 1);
        try
        {
            Socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, QuickAckOption, isOn);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The receive reports a connection that has ended. A sandbox without the option only keeps the delay.
        }
    }

    /// <summary>Bounds what the kernel holds for this socket. Does nothing on other systems than Linux.</summary>
    /// <param name="receivedBytes">Of what has arrived. With 0 the buffer stays as it is.</param>
    /// <param name="unsentBytes">Of what waits to be sent; 0 for no bound. What is on its way does not count, so a
    /// distant consumer is no slower for it.</param>
    internal void LimitKernelBuffers(int receivedBytes, int unsentBytes)
    {
        if (Socket is null || !LinuxCalls.AreUsed)
        {
            return;
        }

        Span<byte> value = stackalloc byte[sizeof(int)];
        try
        {
            if (receivedBytes > 0)
            {
                // The kernel doubles the value. A sender whose segments do not fit would wait 200 ms for each.
                Socket.GetRawSocketOption((int)SocketOptionLevel.Tcp, SegmentBytesOption, value);
                Socket.ReceiveBufferSize = Math.Max(receivedBytes / 2, 2 * BitConverter.ToInt32(value));

                // Older kernels keep the window that the buffer had when the connection began.
                BitConverter.TryWriteBytes(value, Socket.ReceiveBufferSize);
                Socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, WindowBytesMaxOption, value);
            }

            BitConverter.TryWriteBytes(value, unsentBytes);
            Socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, UnsentBytesMaxOption, value);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The receive reports a connection that has ended.
        }
    }
}
