using FastLog.Security.Quotas;

namespace FastLog.Broker.Quotas;

/// <summary>What those who share a limit have done of late, and how often they were throttled. Thread-safe.</summary>
public sealed class QuotaMeter(int samplesCount, long sampleMs) : SampledRate(samplesCount, sampleMs)
{
    private long _throttledCount;
    private long _throttledMs;

    /// <summary>Answers that told a client to wait.</summary>
    public long ThrottledCount => Volatile.Read(ref _throttledCount);

    /// <summary>How long those told it to wait, all together.</summary>
    public long ThrottledMs => Volatile.Read(ref _throttledMs);

    /// <summary>A client was told to wait.</summary>
    public void CountThrottled(long waitMs)
    {
        Interlocked.Increment(ref _throttledCount);
        Interlocked.Add(ref _throttledMs, waitMs);
    }
}
