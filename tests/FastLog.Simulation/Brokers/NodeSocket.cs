using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using FastLog.Network.Transport;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Brokers;

/// <summary>A simulated connection as the stream of bytes that a node reads and writes.</summary>
internal sealed class NodeSocket : TransportLayer, IAcceptedSocket
{
    private readonly SimulatedConnection _connection;
    private readonly List<byte> _unsent = [];
    private readonly List<byte> _unread = [];
    private TaskCompletionSource? _changed;
    private bool _hasEnded;
    private bool _isClosed;

    public NodeSocket(SimulatedConnection connection, int port)
        : base(EndPointOf(connection.Machine, port), EndPointOf(connection.Peer.Machine, port))
    {
        _connection = connection;
        connection.Received = OnReceived;
    }

    public static IPEndPoint EndPointOf(SimulatedMachine machine, int port) => new(IPAddress.Parse(machine.Host), port);

    public override async ValueTask<int> ReceiveAsync(Memory<byte> block, CancellationToken cancellationToken)
    {
        if (_unread.Count == 0 && !_hasEnded && !_isClosed)
        {
            _changed = new TaskCompletionSource();
            await _changed.Task.WaitAsync(cancellationToken);
        }

        ThrowIfClosed();
        var count = Math.Min(block.Length, _unread.Count);
        CollectionsMarshal.AsSpan(_unread)[..count].CopyTo(block.Span);
        _unread.RemoveRange(0, count);
        return count;
    }

    public override ValueTask<int> SendAsync(ReadOnlyMemory<byte> bytes)
    {
        ThrowIfClosed();
        _unsent.AddRange(bytes.Span);
        while (BinaryPrimitives.TryReadInt32BigEndian(CollectionsMarshal.AsSpan(_unsent), out var size)
            && _unsent.Count >= sizeof(int) + size)
        {
            _connection.Send(CollectionsMarshal.AsSpan(_unsent).Slice(sizeof(int), size).ToArray());
            _unsent.RemoveRange(0, sizeof(int) + size);
        }

        return new(bytes.Length);
    }

    public override void Close()
    {
        _isClosed = true;
        _connection.Close();
        _connection.Machine.After(0, () => _changed?.TrySetResult());
    }

    public TransportLayer Open(IChannelBuilder channels) => this;

    public void Dispose() => Close();

    private void ThrowIfClosed()
    {
        if (_isClosed)
        {
            throw new SocketException((int)SocketError.OperationAborted);
        }
    }

    private void OnReceived(byte[]? frame)
    {
        _hasEnded = frame is null;
        if (frame is not null)
        {
            Span<byte> size = stackalloc byte[sizeof(int)];
            BinaryPrimitives.WriteInt32BigEndian(size, frame.Length);
            _unread.AddRange(size);
            _unread.AddRange(frame);
        }

        _changed?.TrySetResult();
    }
}
