using FastLog.Load.Measuring;

namespace FastLog.LoadGen.Drivers.Paced;

/// <summary>When the requests of one connection are due. Latency counts from then, so a broker that holds its
/// producers back cannot hide that.</summary>
internal sealed class Timetable(long firstNs, long intervalNs, LatencyHistogram latency)
{
    private long _settledCount;

    public long DueCountAt(long nowNs) => nowNs < firstNs ? 0 : ((nowNs - firstNs) / intervalNs) + 1;

    public long NextAfter(long nowNs) => firstNs + (DueCountAt(nowNs) * intervalNs);

    /// <summary>Ends the wait of the first so many requests. Those that were due too early are not recorded.</summary>
    public void Settle(long count, long nowNs, long measuredFromNs)
    {
        for (; _settledCount < count; _settledCount++)
        {
            var dueNs = firstNs + (_settledCount * intervalNs);
            if (dueNs >= measuredFromNs)
            {
                latency.Record(nowNs - dueNs);
            }
        }
    }
}
