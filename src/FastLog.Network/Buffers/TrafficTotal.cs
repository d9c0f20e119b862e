namespace FastLog.Network;

/// <summary>
/// The total that the shares of a listener borrow from. It has no count of its own, but adds up those of the shares, so
/// it costs a request no further atomic operation. Large buffers get what requests and connections leave of it, and
/// free blocks keep what is left then.
/// </summary>
/// <param name="bytesMax">The total.</param>
/// <param name="countBorrowed">What all shares hold now.</param>
/// <param name="pool">Has the free blocks.</param>
internal sealed class TrafficTotal(long bytesMax, Func<long> countBorrowed, BlockPool pool)
{
    /// <summary>Whether a connection may have a buffer of that size.</summary>
    public bool TryMakeRoom(long bytes) => bytes <= DropFreeBlocks();

    /// <summary>Has the pool keep no more than the shares leave.</summary>
    /// <returns>What they leave.</returns>
    public long DropFreeBlocks()
    {
        var leftBytes = bytesMax - countBorrowed();
        pool.ShrinkTo(leftBytes);
        return leftBytes;
    }
}
