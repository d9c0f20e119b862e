namespace FastLog.Network;

/// <summary>
/// The table of the memory that the traffic of clients can make a node hold. All shares are multiples of one figure,
/// which follows the node's memory unless <c>queued.max.request.bytes</c> sets it. MEMORY.md says what counts against
/// each.
/// </summary>
/// <param name="QueuedBytes">Requests that were taken, and their answers.</param>
public readonly record struct TrafficShares(long QueuedBytes)
{
    /// <summary>What a connection holds beside the other shares: its objects and its smallest buffers.</summary>
    public const int ConnectionBytes = 24 * 1024;

    /// <summary>What a pending request holds beside its bytes: its response, and the objects that wait with it.
    /// </summary>
    public const int RequestOverheadBytes = 2048;

    /// <summary>A Metadata request with thousands of names takes about so many times its size while it is handled.
    /// </summary>
    public const int DecodedFactor = 4;

    private const long MiB = 1024 * 1024;

    /// <summary>What connections, requests, answers, buffers and free blocks have together. The shares of
    /// connections and requests add up to a little less, so only buffers and free blocks ever give way.</summary>
    public long TotalBytes => 4 * QueuedBytes;

    /// <summary>The connections themselves.</summary>
    public long ConnectionsBytes => 2 * QueuedBytes;

    /// <summary>The requests of clients that have not logged in.</summary>
    public long LoginBytes => Math.Clamp(QueuedBytes / 4, 1, 64 * MiB);

    /// <summary>Writes that are still arriving, and other requests above <see cref="OtherRequestBytesMax"/>.</summary>
    public long ArrivingBytes => QueuedBytes / 2;

    /// <summary>Fetches, commits and the like that are still arriving.</summary>
    public long OtherArrivingBytes => QueuedBytes / 8;

    /// <summary>The largest request that counts against <see cref="OtherArrivingBytes"/>.</summary>
    public int OtherRequestBytesMax => (int)Math.Clamp(QueuedBytes / 16, MiB, int.MaxValue);

    /// <summary>The part of the queued bytes for writes and for the requests of nodes.</summary>
    public long WriteBytes => QueuedBytes / 4 * 3;

    /// <summary>The part of them that one connection may have, so that no client fills the bound alone.</summary>
    public long ConnectionQueuedBytes => Math.Clamp(QueuedBytes / 2, 1, 128 * MiB);

    /// <summary>The large buffers of connections: half for receiving, and half for sending.</summary>
    public long BufferBytes => QueuedBytes;

    /// <summary>The free blocks that the pool of the listeners keeps: about all that can be in use at a time. Dropping
    /// and allocating them under load would cause full collections.</summary>
    public long PooledBytes => 2 * QueuedBytes;

    /// <summary>The free blocks that the pool of the followers keeps.</summary>
    public long FollowersPooledBytes => QueuedBytes / 2;

    /// <summary>The free arrays that are kept for unpacking and repacking batches.</summary>
    public long ScratchBytes => QueuedBytes / 2;

    /// <summary>The connections of the REST proxy.</summary>
    public long ProxyConnectionsBytes => QueuedBytes;

    /// <summary>The bodies that are arriving at the REST proxy.</summary>
    public long ProxyArrivingBytes => QueuedBytes / 8;

    /// <summary>The largest such body. It always holds a record of the usual limit, in base64.</summary>
    public int ProxyBodyBytesMax => (int)Math.Clamp(QueuedBytes / 16, 3 * MiB / 2, 16 * MiB);

    /// <summary>The records that the REST proxy holds for brokers. Those for its readers have as much again.</summary>
    public long ProxyRecordsBytes => QueuedBytes / 4;

    /// <summary>The kernel's buffers of sockets, which lie outside of the heap.</summary>
    public long KernelBytes => 2 * QueuedBytes;

    /// <summary>The shares of a node with so much memory.</summary>
    public static TrafficShares OfMemory(long memoryBytes) => new(Math.Max(memoryBytes / 16, 1));

    /// <summary>What TLS reads ahead. All nodes and clients of a process share it, so it follows the heap alone.
    /// </summary>
    public static long TlsReadAheadBytesOf(long heapBytes) => heapBytes / 32;
}
