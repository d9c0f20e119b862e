namespace FastLog.Network;

/// <summary>
/// The total that the shares of a listener borrow from. It has no count of its own, but adds up those of the shares, so
/// it costs a request no further atomic operation. Free blocks keep only what no share has borrowed.
/// </summary>
/// <param name="bytesMax">The total.</param>
/// <param name="countBorrowed">What all shares hold now.</param>
/// <param name="pool">Has the free blocks.</param>
public sealed class TrafficTotal(long bytesMax, Func<long> countBorrowed, BlockPool pool)
{
    /// <summary>Whether a share may grow by so much. If so, free blocks make way for it.</summary>
    public bool TryMakeRoom(long bytes)
    {
        var leftBytes = bytesMax - countBorrowed();

        // The share will rent the bytes from the pool, so the free blocks need not make way for those too.
        pool.ShrinkTo(leftBytes);
        return bytes <= leftBytes;
    }
}
