using FastLog.Broker.Delayed;

namespace FastLog.Broker.Tests.Harness;

/// <summary>Reads the partitions of a fetch that has no connection.</summary>
internal static class FetchPass
{
    /// <summary><see cref="FetchReads.ReadAll"/>, however long the disks take.</summary>
    public static bool ReadAll(this FetchReads reads, TestBroker broker, FetchLimits limits)
    {
        using var wheel = new TimerWheel(new ManualClock());
        var cold = new ColdReads(wheel, () => false) { SendsFromFiles = true };
        var isSatisfied = false;
        Wait.Until(() =>
        {
            isSatisfied = reads.ReadAll(broker.Server.Replicas, limits, cold);
            return !reads.IsWithinPass;
        });
        return isSatisfied;
    }
}
