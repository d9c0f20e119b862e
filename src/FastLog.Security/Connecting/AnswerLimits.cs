namespace FastLog.Security.Connecting;

/// <summary>What one answer of a server may hold, so that the server cannot fill this process's heap.</summary>
/// <param name="BytesMax">Its size. A larger answer ends the connection unread.</param>
/// <param name="EntriesMax">The elements of all its arrays. One of three bytes becomes objects of hundreds.
/// Integers stay small, so 16 of them count as one.</param>
/// <param name="TextBytesMax">The size of all its strings, which doubles when they are decoded.</param>
public sealed record AnswerLimits(int BytesMax, long EntriesMax, long TextBytesMax)
{
    private const int HeapBytesPerEntry = 1024;

    /// <summary>For the nodes of the own cluster, which would repeat a refused answer for ever.</summary>
    public static AnswerLimits Widest { get; } = new(512 << 20, long.MaxValue, long.MaxValue);

    /// <summary>What fits the heap that this process may have now.</summary>
    public static AnswerLimits OfProcess =>
        GC.GetGCMemoryInfo().TotalAvailableMemoryBytes is > 0 and var bytes ? ForHeap(bytes) : Widest;

    /// <summary>What fits a heap of some size.</summary>
    public static AnswerLimits ForHeap(long bytes) =>
        new((int)Math.Min(Widest.BytesMax, bytes / 2), bytes / HeapBytesPerEntry, bytes / 16);
}
