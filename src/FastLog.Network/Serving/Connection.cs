using System.Buffers;
using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using FastLog.Network.Files;
using FastLog.Network.Transport;
using Microsoft.Extensions.Logging;

namespace FastLog.Network;

/// <summary>One accepted connection: who it is, and its end.</summary>
/// <remarks>
/// A connection is two loops, <see cref="ConnectionReadLoop"/> and <see cref="ConnectionSendLoop"/>, with a
/// <see cref="RequestAdmission"/> and a <see cref="ResponseQueue"/> between them and a <see cref="TransportLayer"/>
/// below. Any thread may call <see cref="Close(string)"/>, any number of times: it closes the transport, which ends
/// both loops, and a response that is completed later is dropped.
/// </remarks>
public sealed class Connection
{
    private readonly ServingContext _context;
    private readonly TransportLayer _transport;
    private readonly ConnectionReadLoop _reading;
    private readonly ConnectionSendLoop _sending;
    private readonly long _started;
    private bool _isShaken;
    private volatile bool _awaitsLogin;
    private long _drainStarted;
    private long _sweptBytes;
    private long? _sweptSending;
    private long _lastActive;
    private long _sendTicks;
    private ConnectionMute? _mute;
    private int _isClosed;
    private (int Received, int Unsent) _kernelBytes;
    private volatile PeerKind _kind;

    internal Connection(ServingContext context, TransportLayer transport, long id, string listenerName)
    {
        _context = context;
        _transport = transport;
        Id = id;
        ListenerName = listenerName;
        Watcher = context.Processor.Watcher;
        var gate = new Lock();
        Queue = new ResponseQueue(this, gate);
        Admission = new RequestAdmission(this, context, gate);
        StallWatch = new StallWatch(this, context);
        var reader = new TransportPipeReader(transport, context.Pool) { BeforeWait = AcknowledgeIfDue };
        _reading = new ConnectionReadLoop(this, context, reader);
        var output = new TransportSendBuffer(transport, context.Pool) { Share = context.SendBuffers };
        _sending = new ConnectionSendLoop(this, context, output);
        _lastActive = _started = context.Time.GetTimestamp();
    }

    /// <summary>A number that no other connection of the listener ever has.</summary>
    public long Id { get; }

    /// <summary>The name of the listener that accepted the connection.</summary>
    public string ListenerName { get; }

    /// <summary>The peer.</summary>
    public IPEndPoint RemoteEndPoint => _transport.RemoteEndPoint;

    /// <summary>This side.</summary>
    public IPEndPoint LocalEndPoint => _transport.LocalEndPoint;

    /// <summary>The certificate that the peer proved to be its own; null when it showed none, and always in plaintext.
    /// </summary>
    public X509Certificate2? PeerCertificate => _transport.PeerCertificate;

    /// <inheritdoc cref="TransportLayer.TlsVersion"/>
    public string? TlsVersion => _transport.TlsVersion;

    /// <summary>Whether the kernel can send from files here. Over TLS their bytes pass through memory.</summary>
    public bool SendsFromFiles => _transport is PlaintextTransportLayer;

    /// <summary>The processor's own state of this connection.</summary>
    public object? State { get; set; }

    /// <summary>Whether the connection was closed.</summary>
    public bool IsClosed => Volatile.Read(ref _isClosed) != 0;

    /// <summary>Requests taken and not yet answered.</summary>
    public int PendingResponses => Queue.Count;

    /// <summary>The time since it was accepted.</summary>
    public TimeSpan Age => _context.Time.GetElapsedTime(_started);

    /// <summary>Bytes received so far.</summary>
    public long BytesReceived => _reading.BytesReceived;

    /// <summary>Bytes sent so far.</summary>
    public long BytesSent => _sending.BytesSent;

    /// <summary>Whether the time that sending takes is noted, for <see cref="TakeSendTime"/>.</summary>
    public bool IsSendTimed { get; set; }

    /// <summary>Whether the peer is known to have Nagle's algorithm off, so that it never waits for an acknowledgement.
    /// </summary>
    public bool PeerHasNoDelay { get; set; }

    internal QuickAcks QuickAcks { get; } = new();

    /// <summary>How many sends there were.</summary>
    internal long Sends => _sending.Sends;

    /// <summary>For tests, which look at its options.</summary>
    internal Socket Socket => _transport.Socket;

    /// <summary>Whether the peer is a part of this node's own process.</summary>
    public bool IsInProcess => _transport is InProcessTransport;

    public ResponseQueue Queue { get; }

    public RequestAdmission Admission { get; }

    internal StallWatch StallWatch { get; }

    internal IRequestWatcher? Watcher { get; }

    /// <summary>Whether it is not read because its client is beyond a quota.</summary>
    internal bool IsThrottled => Volatile.Read(ref _mute) is { IsOn: true };

    /// <summary>What the peer says that it is. That counts once it has logged in.</summary>
    public PeerKind Kind => HasProved ? _kind : PeerKind.Unknown;

    /// <summary>The limit of connections that this one came in beyond; null if it was within.</summary>
    internal int? ExceededLimit { get; init; }

    /// <summary>The request being processed, for a handler that keeps it in <see cref="SharedBlocks"/>.</summary>
    public ReadOnlySequence<byte> Frame { get; set; }

    /// <summary>Whether the handshake is done and the client has logged in, where it has to.</summary>
    public bool HasProved => Volatile.Read(ref _isShaken) && !_awaitsLogin;

    /// <summary>The client has to log in. Until <see cref="EndLogin"/> it has the time and the memory of
    /// <see cref="NetworkOptions.LoginMsMax"/> and <see cref="NetworkOptions.LoginBytesMax"/>. To be called before the
    /// first request.</summary>
    /// <param name="requestBytesMax">The largest request until then.</param>
    public void BeginLogin(int requestBytesMax)
    {
        _awaitsLogin = true;
        Admission.BeginLogin(requestBytesMax);
    }

    /// <summary>The client has logged in, perhaps once more. Any thread may call it, before the answer.</summary>
    public void EndLogin() => _awaitsLogin = false;

    /// <summary>Notes what a request says of the peer.</summary>
    /// <returns>False if the connection was closed, because it has a place that is not for clients.</returns>
    public bool TryIntroduce(PeerKind kind)
    {
        if (kind == PeerKind.Client && ExceededLimit is not null)
        {
            _context.Reserve.NoteTurnedAway(RemoteEndPoint.Address);
            TurnAway();
            return false;
        }

        // A follower's first request after its login is its longest, and must count as a node's while it arrives.
        _kind = HasProved || kind == PeerKind.Node ? kind : PeerKind.Unknown;
        if (_kind == PeerKind.Operator && ExceededLimit is not null)
        {
            _context.Reserve.KeepOperator(this);
        }

        return true;
    }

    /// <summary>Takes back a place in the <see cref="ConnectionReserve"/>.</summary>
    internal void TurnAway() => Close(
        $"{ExceededLimit} connections are open (max.connections, whose default follows the memory)",
        _context.NoteRefused(),
        null);

    /// <summary>Takes no further request for a while, since the client does too much. What was taken is answered. When
    /// the connection is muted already, the longer time counts. Any thread may call it.</summary>
    public void Mute(TimeSpan duration)
    {
        if (duration <= TimeSpan.Zero || IsClosed)
        {
            return;
        }

        if (Volatile.Read(ref _mute) is not { } mute)
        {
            var made = new ConnectionMute(Admission, _context.Time);
            mute = Interlocked.CompareExchange(ref _mute, made, null) ?? made;
        }

        mute.Extend(duration);
        if (IsClosed)
        {
            mute.Dispose();
        }
    }

    /// <summary>The time that threads spent on sending since the last call, waits for the peer left out.</summary>
    public TimeSpan TakeSendTime() =>
        IsSendTimed ? _context.Time.GetElapsedTime(0, Interlocked.Exchange(ref _sendTicks, 0)) : TimeSpan.Zero;

    /// <summary>Closes the connection now; what is pending is dropped.</summary>
    /// <param name="reason">For the log.</param>
    public void Close(string reason) => Close(reason, LogLevel.Debug, null);

    /// <summary>Takes no further request, answers what was taken, and closes then.</summary>
    /// <param name="reason">For the log.</param>
    public void CloseWhenAnswered(string reason) => Drain(reason, LogLevel.Information, null);

    /// <summary>The connection as log lines show it.</summary>
    public override string ToString() => $"{ListenerName} #{Id} {RemoteEndPoint}";

    internal void Close(string reason, LogLevel level, Exception? exception)
    {
        if (Interlocked.Exchange(ref _isClosed, 1) != 0)
        {
            return;
        }

        _context.Logger.Log(level, exception, "Closed connection {Connection}: {Reason}", this, reason);
        _transport.Close();
        Queue.Close();
        Volatile.Read(ref _mute)?.Dispose();
    }

    internal void AddSendTime(long ticks) => Interlocked.Add(ref _sendTicks, ticks);

    /// <summary>Serves the connection to its end.</summary>
    internal async Task RunAsync()
    {
        if (!await TryHandshakeAsync().ConfigureAwait(false))
        {
            _reading.ReleaseBlocks();
            return;
        }

        Task sending = _sending.RunAsync();
        try
        {
            _context.Processor.OnConnected(this);
            await _reading.RunAsync().ConfigureAwait(false);
        }
#pragma warning disable CA1031 // Whatever a processor throws ends this connection and no other.
        catch (Exception e)
#pragma warning restore CA1031
        {
            Close(e.Message, ConnectionFailure.LevelOf(e), ConnectionFailure.Trace(e));
        }

        _reading.ReleaseBlocks();
        if (!Queue.IsDraining)
        {
            Close("the peer closed it");
        }

        await sending.ConfigureAwait(false);
        _context.Processor.OnDisconnected(this);
    }

    /// <summary>Takes no further request, answers what was taken, and closes then.</summary>
    internal void Drain(string reason, LogLevel level, Exception? exception)
    {
        if (Queue.IsDraining)
        {
            return;
        }

        _drainStarted = _context.Time.GetTimestamp();
        bool isDrained = Queue.BeginDrain();
        if (isDrained)
        {
            Close(reason, level, exception);
            return;
        }

        _context.Logger.Log(level, exception, "Closing connection {Connection}: {Reason}", this, reason);
        _reading.Stop();
    }

    /// <summary>Keeps the socket to its part of <see cref="KernelBuffers"/>. A follower is sent as much as ever.
    /// </summary>
    internal void FitKernelBuffers(int bytes)
    {
        var (options, isFree) = (_context.Options, bytes == KernelBuffers.Unlimited);

        // The kernel never sizes a receive buffer again that was set, so one that was made small is made large.
        var wanted = (
            Received: options.SocketReceiveBufferBytes > 0 || (isFree && _kernelBytes.Received == 0) ? 0 : bytes,
            Unsent: options.SocketSendBufferBytes > 0 || isFree || Kind == PeerKind.Node ? 0 : bytes / 2);
        if (wanted != _kernelBytes)
        {
            _kernelBytes = wanted;
            _transport.LimitKernelBuffers(wanted.Received, wanted.Unsent);
        }
    }

    /// <summary>Closes the connection if it was silent, drained or without a login for too long, or keeps deleted
    /// files. Called by one timer.</summary>
    internal void Sweep()
    {
        NetworkOptions options = _context.Options;
        long bytes = BytesReceived + BytesSent;
        if (Queue.IsDraining && MsSince(_drainStarted) > options.ConnectionDrainMsMax)
        {
            Close($"not all answers were sent within {options.ConnectionDrainMsMax} ms");
        }
        else if (!HasProved && MsSince(_started) > options.LoginMsMax)
        {
            if (!Volatile.Read(ref _isShaken))
            {
                _context.Counters.CountHandshakeFailed();
            }

            // No line that an operator sees: who looks whether a port is open does this all day.
            Close($"its client did not authenticate within {options.LoginMsMax} ms");
        }
        else if (KeepsDeletedFiles())
        {
            Close(
                "it reads its responses too slowly, which prevents the broker from freeing the disk "
                + "space of deleted files",
                LogLevel.Information,
                null);
        }
        else if (bytes != _sweptBytes || (Admission.IsMuted && Volatile.Read(ref _mute) is not { IsOn: true }))
        {
            // A connection that waits for its share of a disk is soon read on, also if it has used acks=0 and left.
            _sweptBytes = bytes;
            _lastActive = _context.Time.GetTimestamp();
        }
        else if (Admission.IsWaiting && _transport.HasPeerLeft)
        {
            // The read loop will notice only when the request that it waits for is finished, which may take minutes.
            Close("the peer closed it");
        }
        else if (Volatile.Read(ref _mute) is { IsOn: true })
        {
            // The silence is our doing.
            _lastActive = _context.Time.GetTimestamp();
        }
        else if (MsSince(_lastActive) > options.ConnectionsIdleMsMax && (Queue.Count == 0 || Queue.IsSending))
        {
            Close($"it was idle for {options.ConnectionsIdleMsMax} ms (connections.max.idle.ms)");
        }
    }

    internal void Recycle(PendingResponse response)
    {
        Watcher?.OnFinished(this, response);
        _context.Recycle(response);
    }

    private async ValueTask<bool> TryHandshakeAsync()
    {
        try
        {
            // Sweep ends one that takes too long.
            await _transport.HandshakeAsync(CancellationToken.None).ConfigureAwait(false);
            Volatile.Write(ref _isShaken, true);
            return true;
        }
#pragma warning disable CA1031 // However a handshake fails, it ends this connection and no other.
        catch (Exception e)
#pragma warning restore CA1031
        {
            if (e is AuthenticationException)
            {
                _context.Counters.CountHandshakeFailed();
                Watcher?.OnHandshakeFailed(this);
            }

            Close("the handshake failed: " + e.Message, ConnectionFailure.LevelOf(e), ConnectionFailure.Trace(e));
            return false;
        }
    }

    private void AcknowledgeIfDue(bool isInRequest)
    {
        if (!PeerHasNoDelay && QuickAcks.TakeDue(isInRequest, Queue.IsSending, BytesSent))
        {
            _transport.AcknowledgeQuickly();
        }
    }

    // Only responses that have been under way since the sweep before count. A consumer fetches again on its next
    // connection.
    private bool KeepsDeletedFiles()
    {
        var before = _sweptSending;
        _sweptSending = Queue.IsSending ? Queue.ReleasedCount : null;
        return before is not null && before == _sweptSending && Queue.ListFiles().Exists(DeletedFiles.IsDeleted);
    }

    private double MsSince(long timestamp) => _context.Time.GetElapsedTime(timestamp).TotalMilliseconds;
}
