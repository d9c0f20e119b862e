namespace FastLog.Storage;

/// <content>What the log leaves in the kernel's page cache.</content>
public sealed partial class PartitionLog
{
    // The kernel keeps a run of pages (a folio) that reaches over the end of a range; none reaches over such a step.
    private const int UncacheStepBytes = 4 * 1024 * 1024;

    private int _cachedTailBytes = int.MaxValue;

    /// <summary>
    /// How many bytes behind a sync stay in the page cache; the pages before them are given back to be written anew.
    /// Less than the largest number is for a log that is written here and read elsewhere, as a follower's is. The
    /// directory's own bound holds too.
    /// </summary>
    public int CachedTailBytes
    {
        get => Volatile.Read(ref _cachedTailBytes);
        set => Volatile.Write(ref _cachedTailBytes, value);
    }

    /// <summary>Gives back what a flush has made superfluous in the page cache. On the flusher's thread.</summary>
    private void Uncache(in PendingFlush flush)
    {
        var segment = flush.Segments[^1];
        var upTo = flush.ToPosition - Math.Min(CachedTailBytes, _home.CachedTailBytes);
        upTo -= upTo % UncacheStepBytes;
        if (upTo <= segment.UncachedBytes || !segment.Log.TryAcquire())
        {
            return;
        }

        segment.Log.File.Uncache(segment.UncachedBytes, upTo - segment.UncachedBytes);
        segment.UncachedBytes = upTo;
        segment.Log.Dispose();
    }
}
