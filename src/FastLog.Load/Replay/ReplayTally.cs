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
    public bool IsOpen => IsAtTail
        || (Math.Max(_sentRecordsCount, RecordsCount) < Quota.RecordsCount && MonotonicClock.NowNs < Quota.UntilNs);

    /// <summary>Whether its fetches wait for news, so that their duration says nothing about the broker.</summary>
    public bool IsAtTail { get; init; }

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
        if (moved.BytesCount > 0)
        {
            Add(moved.RecordsCount, moved.BytesCount, moved.BatchesCount);
        }

        if (!IsAtTail)
        {
            Latency.Record(MonotonicClock.NowNs - sentAtNs);
        }
    }

    public override void BeginAnew()
    {
        base.BeginAnew();
        AnsweredCount = _sentRecordsCount = 0;
    }
}
