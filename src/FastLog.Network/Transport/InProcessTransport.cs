using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;

namespace FastLog.Network.Transport;

/// <summary>One end of a connection between a node and a client in its own process. It has no socket, so nobody
/// outside of the process can open one.</summary>
internal sealed class InProcessTransport : TransportLayer, IAcceptedSocket
{
    private static readonly IPEndPoint NoAddress = new(IPAddress.Loopback, 0);

    private readonly Pipe _incoming;
    private readonly Pipe _outgoing;
    private readonly CancellationTokenSource _closed;

    private InProcessTransport(Pipe incoming, Pipe outgoing, CancellationTokenSource closed)
        : base(NoAddress, NoAddress) => (_incoming, _outgoing, _closed) = (incoming, outgoing, closed);

    public override bool HasPeerLeft => _closed.IsCancellationRequested;

    public static (InProcessTransport Client, InProcessTransport Server) Open()
    {
        var options = new PipeOptions(useSynchronizationContext: false);
        var (requests, responses, closed) = (new Pipe(options), new Pipe(options), new CancellationTokenSource());
        return (new(responses, requests, closed), new(requests, responses, closed));
    }

    public override async ValueTask<int> ReceiveAsync(Memory<byte> block, CancellationToken cancellationToken)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(_closed.Token, cancellationToken);
        try
        {
            var bytes = (await _incoming.Reader.ReadAsync(either.Token).ConfigureAwait(false)).Buffer;
            var count = (int)Math.Min(bytes.Length, block.Length);
            bytes.Slice(0, count).CopyTo(block.Span);
            _incoming.Reader.AdvanceTo(bytes.GetPosition(count));
            return count;
        }
        catch (OperationCanceledException) when (_closed.IsCancellationRequested)
        {
            return 0;
        }
    }

    public override async ValueTask<int> SendAsync(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            await _outgoing.Writer.WriteAsync(bytes, _closed.Token).ConfigureAwait(false);
            return bytes.Length;
        }
        catch (OperationCanceledException)
        {
            throw new SocketException((int)SocketError.ConnectionReset);
        }
    }

    public override void Close() => _closed.Cancel();

    public TransportLayer Open(IChannelBuilder channels) => this;

    public void Dispose() => Close();
}

/// <summary>Leads all connections of a client to a node in its own process, whatever address they name.</summary>
public sealed class InProcessChannels(Func<TransportLayer> connect) : IChannelBuilder
{
    /// <exception cref="SocketException">The node has stopped listening.</exception>
    public TransportLayer Connect() => connect();

    public TransportLayer Build(Socket socket, string? peerHost) =>
        throw new InvalidOperationException("A connection within the process has no socket.");
}
