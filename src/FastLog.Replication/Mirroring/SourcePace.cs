namespace FastLog.Replication.Mirroring;

/// <summary>
/// How much the fetches of one connection ask for, how long they wait at the source, and how long they pause between.
/// A state machine without clock, lock or socket.
/// <para>A mirror asks for more and waits less than a consumer. Where a source then sends nothing, the mirror comes
/// down to a consumer's settings, and beyond them.</para>
/// </summary>
internal sealed class SourcePace
{
    /// <summary>A fetch that waits so long gets whatever the source can read.</summary>
    public const int LongWaitMs = 4_000;

    // A consumer's max.partition.fetch.bytes and fetch.max.wait.ms.
    private const int ConsumerBytes = 1 << 20;
    private const int ConsumerWaitMs = 500;

    private const int WaitMsMax = 2 * LongWaitMs;
    private const int ThrottleMsMax = 60_000;
    private const int GrowAfterMs = 60_000;
    private const int EmptyPauseMs = 100;

    private int _bytesMax = int.MaxValue;
    private long _shrunkMs;
    private long _busyUntilMs = long.MinValue;

    /// <summary>The least that the next fetch lets the source wait.</summary>
    public int WaitMs { get; private set; }

    /// <summary>The pause before the next fetch.</summary>
    public int PauseMs { get; private set; }

    /// <summary>Whether a quota at the source has emptied the last answer.</summary>
    public bool IsOverQuota { get; private set; }

    /// <summary>Whether fetches ask for less than they may, because of a quota.</summary>
    public bool IsReduced => _bytesMax < int.MaxValue;

    /// <summary>Up to when a partition without records may only have waited for its turn.</summary>
    public long BusyUntilMs => Volatile.Read(ref _busyUntilMs);

    /// <summary>What the next fetch asks for.</summary>
    public int BytesOf(int allowedBytes) => Math.Min(allowedBytes, _bytesMax);

    /// <summary>Other partitions, or the mirror's own throttle, take the connection until some time.</summary>
    public void OnBusyUntil(long ms) => Volatile.Write(ref _busyUntilMs, Math.Max(_busyUntilMs, ms));

    /// <summary>An answer has come.</summary>
    /// <param name="askedBytes">What the fetch asked for.</param>
    /// <param name="bytes">The records that came.</param>
    /// <param name="throttleMs">The pause that the source demands.</param>
    /// <param name="backlog">How the partitions fared that the source has more of.</param>
    /// <param name="nowMs">The time.</param>
    public void OnAnswer(int askedBytes, long bytes, int throttleMs, Backlog backlog, long nowMs)
    {
        var wasOverQuota = IsOverQuota;
        IsOverQuota = throttleMs > 0 && bytes == 0;
        PauseMs = Math.Clamp(throttleMs, backlog == Backlog.Unserved && bytes == 0 ? EmptyPauseMs : 0, ThrottleMsMax);
        if (IsOverQuota)
        {
            // Before Kafka 2.5 no pause helps an answer that is larger than the quota's whole window.
            (_bytesMax, _shrunkMs) = (wasOverQuota ? Math.Clamp(askedBytes / 2, 1, ConsumerBytes) : _bytesMax, nowMs);
            return;
        }

        if (IsReduced && nowMs - _shrunkMs >= GrowAfterMs)
        {
            (_bytesMax, _shrunkMs) = (_bytesMax < ConsumerBytes ? _bytesMax * 2 : int.MaxValue, nowMs);
        }

        var isFull = bytes > askedBytes / 2;
        if (isFull)
        {
            OnBusyUntil(nowMs);
        }

        // Kafka 3.6 and 3.7 give up a read from their object store when the fetch's wait is over. A long wait costs
        // nothing while there are records, because they end it.
        WaitMs = backlog == Backlog.None ? 0
            : backlog == Backlog.Unserved && !isFull ? Math.Clamp(WaitMs * 2, ConsumerWaitMs, WaitMsMax)
            : WaitMs;
    }
}

/// <summary>What an answer brought for the partitions that are behind their source.</summary>
public enum Backlog
{
    /// <summary>No partition is behind.</summary>
    None,

    /// <summary>Each got records.</summary>
    Served,

    /// <summary>At least one got none.</summary>
    Unserved,
}
