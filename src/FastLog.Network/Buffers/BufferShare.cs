namespace FastLog.Network;

/// <summary>
/// The memory for large buffers of connections. They only save system calls, so nobody waits for one: a connection that
/// gets none works with a small block.
/// </summary>
internal sealed class BufferShare(long bytesMax, TrafficTotal total)
{
    private long _bytes;

    public long Bytes => Volatile.Read(ref _bytes);

    public long FreeBytes => bytesMax - Bytes;

    /// <summary>Whether more than half of it is taken.</summary>
    public bool IsScarce => Bytes > bytesMax / 2;

    public bool TryTake(long bytes)
    {
        if (bytes > FreeBytes || !total.TryMakeRoom(bytes))
        {
            return false;
        }

        if (Interlocked.Add(ref _bytes, bytes) <= bytesMax)
        {
            return true;
        }

        Return(bytes);
        return false;
    }

    public void Return(long bytes) => Interlocked.Add(ref _bytes, -bytes);
}
