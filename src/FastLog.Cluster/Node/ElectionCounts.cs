using FastLog.Metadata.Images;

namespace FastLog.Cluster.Node;

/// <summary>Counts the cluster's leader elections from the node's start on. Metrics are attached only once the node
/// serves, and the start after an outage is when an unclean election is likeliest.</summary>
internal sealed class ElectionCounts
{
    private long _all;
    private long _unclean;

    /// <summary>How often a partition got another leader.</summary>
    public long All => Volatile.Read(ref _all);

    /// <summary>How often it got one that may lack acknowledged records.</summary>
    public long Unclean => Volatile.Read(ref _unclean);

    public void Follow(MetadataDelta delta)
    {
        foreach (var id in delta.TouchedTopicIds)
        {
            if (delta.Before.FindTopic(id) is not { } before || delta.After.FindTopic(id) is not { } after)
            {
                continue;
            }

            for (var index = 0; index < Math.Min(before.PartitionsCount, after.PartitionsCount); index++)
            {
                var (then, now) = (before.Partitions[index], after.Partitions[index]);

                // One change may hold several elections, as a snapshot does. A mirror's cut is none, but begins such an
                // epoch too.
                var isUnclean = now.UncleanEpoch > then.UncleanEpoch
                    && now.UncleanEpoch != after.Mirror?.Find(index)?.CutEpoch;
                if (isUnclean)
                {
                    Interlocked.Increment(ref _unclean);
                }

                if (isUnclean || (now.Leader != PartitionImage.NoLeader && now.Leader != then.Leader))
                {
                    Interlocked.Increment(ref _all);
                }
            }
        }
    }
}
