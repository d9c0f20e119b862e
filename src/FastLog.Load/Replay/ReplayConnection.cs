using System.Buffers.Binary;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using FastLog.Load.Loads;
using FastLog.Load.Measuring;
using FastLog.Protocol;

namespace FastLog.Load.Replay;

/// <summary>One socket to a leader: sends its requests and checks the responses. No call waits.</summary>
internal sealed partial class ReplayConnection(
    ReplayLeader leader, Func<ReplayedRequest> next, IResponseCheck api, ReplayTally tally, int inFlightMax)
    : IDisposable
{
    private const int DropBytes = 0x20;
    private const int DontWait = 0x40;
    private const int NoSignal = 0x4000;
    private const int WouldBlock = 11;
    private const int BufferBytes = 16 * 1024;

    private readonly Queue<(ReplayedRequest Request, long SentAtNs)> _inFlight = new();
    private readonly StringCache _strings = new(entriesMax: 16);
    private byte[] _received = new byte[Math.Min(BufferBytes, sizeof(int) + api.CheckedBytesMax)];
    private int _receivedBytes;
    private int _uncheckedBytes;
    private Moved _checked;
    private ReadOnlyMemory<byte> _unsent;

    public Socket Socket { get; } = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };

    /// <summary>Whether a part of a request waits for room in the socket.</summary>
    public bool IsBlocked => !_unsent.IsEmpty;

    /// <exception cref="LoadFailedException">The leader cannot be reached.</exception>
    public void Connect()
    {
        try
        {
            // After an asynchronous call the runtime's socket thread would wake for every response.
            Socket.Connect(leader.Endpoint.Host, leader.Endpoint.Port);
        }
        catch (SocketException e)
        {
            throw new LoadFailedException($"cannot connect to {leader.Endpoint}: {e.Message}", e);
        }
    }

    /// <summary>Sends until the socket is full, enough requests are in flight, or the quota is used.</summary>
    public void Send()
    {
        do
        {
            if (!IsBlocked)
            {
                if (_inFlight.Count >= inFlightMax || !tally.IsOpen)
                {
                    return;
                }

                var request = next();
                tally.OnSent(request);
                _inFlight.Enqueue((request, MonotonicClock.NowNs));
                _unsent = request.Frame;
            }

            _unsent = _unsent[Count(Send(Socket.SafeHandle, _unsent.Span, _unsent.Length, DontWait | NoSignal))..];
        }
        while (!IsBlocked);
    }

    /// <summary>Takes what has arrived.</summary>
    /// <exception cref="LoadFailedException">A response is an error, or the connection has ended.</exception>
    public void Receive()
    {
        if (_uncheckedBytes == 0)
        {
            var room = _received.AsSpan(_receivedBytes);
            _receivedBytes += Count(Receive(Socket.SafeHandle, room, room.Length, DontWait));
            CheckResponses();
        }

        if (_uncheckedBytes > 0)
        {
            _uncheckedBytes -= Count(Receive(Socket.SafeHandle, default, _uncheckedBytes, DontWait | DropBytes));
            CompleteIfWhole();
        }
    }

    public void Dispose() => Socket.Dispose();

    [LibraryImport("libc", EntryPoint = "send", SetLastError = true)]
    private static partial nint Send(SafeSocketHandle socket, ReadOnlySpan<byte> bytes, nint count, int flags);

    [LibraryImport("libc", EntryPoint = "recv", SetLastError = true)]
    private static partial nint Receive(SafeSocketHandle socket, Span<byte> bytes, nint count, int flags);

    private int Count(nint result) => result switch
    {
        > 0 => (int)result,
        0 => throw new LoadFailedException($"{leader.Endpoint} closed the connection"),
        _ when Marshal.GetLastPInvokeError() == WouldBlock => 0,
        _ => throw new LoadFailedException(
            $"the connection to {leader.Endpoint} failed: {Marshal.GetLastPInvokeErrorMessage()}"),
    };

    private void CheckResponses()
    {
        var rest = _received.AsMemory(0, _receivedBytes);
        while (rest.Length >= sizeof(int))
        {
            var size = Math.Max(0, BinaryPrimitives.ReadInt32BigEndian(rest.Span));
            var neededBytes = sizeof(int) + Math.Min(size, api.CheckedBytesMax);
            if (rest.Length < neededBytes)
            {
                Array.Resize(ref _received, Math.Max(_received.Length, neededBytes));
                break;
            }

            _checked = Check(rest[sizeof(int)..neededBytes]);
            var arrivedBytes = Math.Min(size, rest.Length - sizeof(int));
            rest = rest[(sizeof(int) + arrivedBytes)..];
            _uncheckedBytes = size - arrivedBytes;
            CompleteIfWhole();
        }

        rest.CopyTo(_received);
        _receivedBytes = rest.Length;
    }

    private Moved Check(ReadOnlyMemory<byte> response)
    {
        try
        {
            var reader = new MessageReader(response, _strings);
            return _inFlight.TryPeek(out var oldest) && reader.ReadInt32() == oldest.Request.CorrelationId
                ? api.Check(oldest.Request, ref reader)
                : throw new LoadFailedException($"{leader.Endpoint} sent a response out of order");
        }
        catch (ProtocolException e)
        {
            throw new LoadFailedException($"{leader.Endpoint} sent a malformed response: {e.Message}", e);
        }
    }

    private void CompleteIfWhole()
    {
        if (_uncheckedBytes == 0)
        {
            tally.OnAnswered(_checked, _inFlight.Dequeue().SentAtNs);
        }
    }
}
