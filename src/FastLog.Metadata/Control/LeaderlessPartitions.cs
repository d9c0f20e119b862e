using FastLog.Metadata.Images;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Metadata.Control;

/// <summary>Says in the log when partitions are left without a leader, who or what can give them one, and what they
/// have lost when they go on.</summary>
public static class LeaderlessPartitions
{
    /// <summary>Tells of the partitions to which a change does this; one line for all that wait for the same
    /// brokers.</summary>
    /// <param name="delta">The change.</param>
    /// <param name="logger">Where to tell it.</param>
    public static void Tell(MetadataDelta delta, ILogger logger)
    {
        var waiting = new Dictionary<string, List<TopicPartition>>(StringComparer.Ordinal);
        foreach (var id in delta.TouchedTopicIds)
        {
            if (delta.Before.FindTopic(id) is not { } before || delta.After.FindTopic(id) is not { } after)
            {
                continue;
            }

            for (var index = 0; index < before.PartitionsCount; index++)
            {
                var (old, now) = (before.Partitions[index], after.Partitions[index]);
                if (now.Lost is { } lost && lost != old.Lost)
                {
                    logger.LogError(
                        ClusterEvents.Of("records-lost"),
                        "{Partition} has lost committed records at the offsets {First} to {Last}, and maybe later "
                        + "ones: all in-sync replicas crashed before they synced them (flush.messages). The partition "
                        + "continues from the longest remaining log",
                        new TopicPartition(after.Name, index),
                        lost.FirstOffset,
                        lost.EndOffset - 1);
                }

                if (ReferenceEquals(old, now) || now.Leader != PartitionImage.NoLeader)
                {
                    continue;
                }

                var awaited = Awaited(delta.After, now);
                if (!IsAwaitedStarting(delta, now)
                    && (old.Leader != PartitionImage.NoLeader || awaited != Awaited(delta.Before, old)))
                {
                    waiting.TryAdd(awaited, []);
                    waiting[awaited].Add(new TopicPartition(after.Name, index));
                }
            }
        }

        foreach (var (awaited, partitions) in waiting)
        {
            if (awaited.Length > 0)
            {
                logger.LogWarning(
                    ClusterEvents.Of("partitions-offline"),
                    "{Count} partition(s), including {First}, have no leader until broker {Awaited} is back",
                    partitions.Count,
                    partitions[0],
                    awaited);
            }
            else
            {
                logger.LogError(
                    ClusterEvents.Of("partitions-offline"),
                    "{Count} partition(s), including {First}, have no leader, and no remaining replica is known to "
                    + "have all their records. `fastlog cluster elect --unclean` elects another replica, and loses the "
                    + "records that this replica lacks",
                    partitions.Count,
                    partitions[0]);
            }
        }
    }

    // A broker that registers anew leads nothing for a moment, which is no news.
    private static bool IsAwaitedStarting(MetadataDelta delta, PartitionImage partition) =>
        partition.PossibleLeaders.Any(id => delta.After.FindBroker(id) is { } broker
            && broker.Epoch != delta.Before.FindBroker(id)?.Epoch
            && broker.HasOnlineDirectory(partition.DirectoryOf(id)));

    // A broker that came back without the replica's directory is waited for in vain. One that is back from a crash
    // waits for another itself.
    private static string Awaited(MetadataImage image, PartitionImage partition)
    {
        var stored = partition.PossibleLeaders
            .Where(id => image.FindBroker(id)?.HasOnlineDirectory(partition.DirectoryOf(id)) == true)
            .ToList();
        var undoubted = stored.FindAll(id => !partition.Succession.Doubted.Contains(id));
        return string.Join(" or ", undoubted.Count > 0 ? undoubted : stored);
    }
}
