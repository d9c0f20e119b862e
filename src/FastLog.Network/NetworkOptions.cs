using FastLog.Network.Transport;

namespace FastLog.Network;

/// <summary>How a plaintext connection sends a region of a file.</summary>
public enum FileRegionSending
{
    /// <summary>The way that measured best: see <see cref="PlaintextTransportLayer.SendfileBytesMin"/>.</summary>
    Default,

    /// <summary>Read into a pooled block and send that.</summary>
    Pread,

    /// <summary>Let the kernel send the file's pages.</summary>
    Sendfile,
}

/// <summary>Bounds and settings of the serving side. Sizes are in bytes, times in milliseconds.</summary>
public sealed record NetworkOptions
{
    /// <summary>The largest request that is read (socket.request.max.bytes).</summary>
    public int SocketRequestBytesMax { get; init; } = 100 * 1024 * 1024;

    /// <summary>
    /// The bytes of requests taken and not yet answered, over all connections, at which reading pauses
    /// (queued.max.request.bytes); -1 for no bound. One request is admitted even when it is larger than the bound.
    /// Long requests that are still arriving share half as much again.
    /// </summary>
    public long QueuedBytesMax { get; init; } = 1024L * 1024 * 1024;

    /// <summary>What connections, requests, answers, buffers and free blocks have together.</summary>
    public long TotalBytesMax { get; init; } = long.MaxValue;

    /// <summary>The most that the connections themselves count against that total. Whoever allows more connections
    /// than the default has the memory for them, and idle ones must not leave busy ones without buffers.</summary>
    public long ConnectionsBytesMax { get; init; } = long.MaxValue;

    /// <summary>The bound of queued bytes for one connection; responses that wait to be sent count too.</summary>
    public long ConnectionQueuedBytesMax { get; init; } = 128L * 1024 * 1024;

    /// <summary>How many requests of one connection may wait for their response.</summary>
    public int ConnectionPendingResponsesMax { get; init; } = 4096;

    /// <summary>How long a client may take until it has proved who it is: for the TLS handshake and the login
    /// together. One that takes longer is closed.</summary>
    public long LoginMsMax { get; init; } = 30_000;

    /// <summary>The bytes of requests of more than one small block, over all clients that have not logged in yet. At
    /// that bound such requests wait, and nobody else's.</summary>
    public long LoginBytesMax { get; init; } = 64L * 1024 * 1024;

    /// <summary>How many connections are served at once; one more is closed when accepted.</summary>
    public ConnectionLimits ConnectionLimits { get; init; } = new();

    /// <summary>A connection without a byte in or out for so long is closed (connections.max.idle.ms).</summary>
    public long ConnectionsIdleMsMax { get; init; } = 600_000;

    /// <summary>How long a connection that must be closed still answers what it had taken.</summary>
    public long ConnectionDrainMsMax { get; init; } = 30_000;

    /// <summary>SO_SNDBUF (socket.send.buffer.bytes); -1 leaves it to the system, which then adapts it.</summary>
    public int SocketSendBufferBytes { get; init; } = -1;

    /// <summary>SO_RCVBUF (socket.receive.buffer.bytes); -1 leaves it to the system, which then adapts it.</summary>
    public int SocketReceiveBufferBytes { get; init; } = -1;

    /// <summary>How many connections may wait to be accepted (socket.listen.backlog.size).</summary>
    public int SocketListenBacklog { get; init; } = 512;

    /// <summary>How plaintext connections send regions of files.</summary>
    public FileRegionSending FileRegionSending { get; init; }

    /// <summary>The part of <see cref="QueuedBytesMax"/> that is for writes and for the requests of nodes, so that
    /// answers which nobody reads cannot hold those up; 0 if all requests share the whole.</summary>
    public long WriteBytesMax { get; init; }

    /// <summary>What a pending request counts beside its bytes, for the objects that wait with it.</summary>
    public int RequestOverheadBytes { get; init; }

    /// <summary>How many times its size a long request outside of all streams counts, for the objects that it is
    /// decoded to.</summary>
    public int DecodedFactor { get; init; } = 1;

    /// <summary>The large buffers of all connections: half for receiving, and half for sending.</summary>
    public long BufferBytesMax { get; init; } = 1024L * 1024 * 1024;

    /// <summary>What the kernel may hold for all sockets whose buffers have no fixed size; -1 leaves that to it.
    /// </summary>
    public long KernelBytesMax { get; init; } = -1;

    /// <summary>Throws <see cref="ArgumentOutOfRangeException"/> for values that nothing could work with.</summary>
    internal void Check()
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(SocketRequestBytesMax);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(SocketRequestBytesMax, int.MaxValue - 64);
        ArgumentOutOfRangeException.ThrowIfZero(QueuedBytesMax);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(ConnectionQueuedBytesMax);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(LoginMsMax);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(LoginBytesMax);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(ConnectionPendingResponsesMax);
    }
}
