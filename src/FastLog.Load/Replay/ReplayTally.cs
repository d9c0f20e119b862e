using FastLog.Load.Loads;
using FastLog.Load.Measuring;

namespace FastLog.Load.Replay;

/// <summary>Counts what a replay has sent and what was answered. One thread writes, and any may read.</summary>
internal sealed class ReplayTally(int connectionsCount) : MeasuredFlow(connectionsCount)
{
    private long _sentRecordsCount;

    /// <summary>How much may be sent since <see cref="BeginAnew"/>.</summary>
    public LoadQuota Quota { get; set; }

    /// <summary>Whether the quota allows another request. A fetch's records are known only from its response.</summary>
    public bool IsOpen =>
        Math.Max(_sentRecordsCount, RecordsCount) < Quota.RecordsCount && MonotonicClock.NowNs < Quota.UntilNs;

    public int InFlightCount { get; private set; }

    public long AnsweredCount { get; private set; }

    public void OnSent(ReplayedRequest request)
    {
        InFlightCount++;
        _sentRecordsCount += request.RecordsCount;
    }

    public void OnAnswered(Moved moved, long sentAtNs)
    {
        InFlightCount--;
        AnsweredCount++;
        Add(moved.RecordsCount, moved.BytesCount, moved.BatchesCount);
        Latency.Record(MonotonicClock.NowNs - sentAtNs);
    }

    public override void BeginAnew()
    {
        base.BeginAnew();
        AnsweredCount = _sentRecordsCount = 0;
    }
}
