using FastLog.Replication.Partitions;
using FastLog.Storage;

namespace FastLog.Replication.Hosting;

/// <summary>The log of a deleted topic is to be kept, so that the topic can be restored.</summary>
/// <param name="Log">The log, which need not be open.</param>
/// <param name="LeaderEpoch">The last one that the metadata has of its partition.</param>
/// <param name="HighWatermark">That of its replica; null if this run of the broker has not served it.</param>
public sealed record LogKeeping(NewLog Log, int LeaderEpoch, long? HighWatermark)
{
    /// <summary>Opens and checks the log, which waits for the disk.</summary>
    /// <returns>Nothing if the directory does not have it, or it is damaged.</returns>
    internal (PartitionLog Log, long HighWatermark, CopyTrust Trust)[] Examine(LogDirectory directory)
    {
        try
        {
            if (!directory.HasFolder(Log.Partition))
            {
                return [];
            }

            var log = directory.CreateOrOpen(Log.Partition, Log.TopicId, Log.Config);
            var trust = HighWatermark is not null || directory.WasCleanShutdown ? CopyTrust.Certain
                : Log.Config.SyncsBeforeAck ? CopyTrust.Recovered
                : CopyTrust.Unproven;
            return log.TopicId == Log.TopicId && Replica.Examine(log, LeaderEpoch).Fault == LogFault.None
                ? [(log, HighWatermark ?? 0, trust)]
                : [];
        }
        catch (Exception failure) when (failure is IOException or LogUnavailableException)
        {
            return [];
        }
    }
}
