using System.Net.Sockets;

namespace FastLog.Network.Transport;

/// <summary>Carries bytes as they are: each call is one call of the socket.</summary>
internal sealed partial class PlaintextTransportLayer : TransportLayer
{
    private readonly bool _usesSendfile;

    /// <summary>Takes over a connected socket.</summary>
    /// <param name="socket">The socket.</param>
    /// <param name="regions">How regions of files are sent. Where the system has no sendfile, they are read.</param>
    /// <exception cref="SocketException">The peer went away already.</exception>
    public PlaintextTransportLayer(Socket socket, FileRegionSending regions)
        : base(socket)
    {
        _usesSendfile = regions != FileRegionSending.Pread && IsSendfileSupported;
        // Sends that must not wait go to the system directly, which then relies on this.
        socket.Blocking = false;
    }

    /// <inheritdoc/>
    public override ValueTask<int> ReceiveAsync(Memory<byte> block, CancellationToken cancellationToken) =>
        Calls.ReceiveAsync(block, cancellationToken);

    /// <inheritdoc/>
    public override ValueTask<int> SendAsync(ReadOnlyMemory<byte> bytes) => Calls.SendAsync(bytes, default);

    /// <inheritdoc/>
    /// <remarks>Several pieces leave in one vectored send. Where that would have to wait, the first piece waits alone:
    /// the runtime's vectored send that waits allocates.</remarks>
    public override ValueTask<int> SendAsync(List<ArraySegment<byte>> pieces)
    {
        ArgumentNullException.ThrowIfNull(pieces);
        if (pieces.Count > 1)
        {
            var sent = Socket.Send(pieces, SocketFlags.None, out var error);
            if (error is not (SocketError.Success or SocketError.WouldBlock))
            {
                throw new SocketException((int)error);
            }

            if (sent > 0)
            {
                return new(sent);
            }
        }

        // As memory: the overload for an array segment allocates a task.
        return SendAsync((ReadOnlyMemory<byte>)pieces[0]);
    }
}
