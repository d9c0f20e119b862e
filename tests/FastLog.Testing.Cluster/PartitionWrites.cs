using System.Buffers;
using FastLog.Replication.Partitions;
using FastLog.Storage;

namespace FastLog.Testing.Cluster;

/// <summary>The halves of <see cref="Partition.ReplicateAsync"/>, for tests that need only one.</summary>
public static class PartitionWrites
{
    public static AppendResult AppendAsLeader(
        this Partition partition, in ReadOnlySequence<byte> records, AppendOrigin origin = AppendOrigin.Client) =>
        partition.Log.Append(records, origin, partition.LeaderEpoch);

    public static void Await(this Partition partition, PendingWrite write, long endOffset, bool isAcksAll)
    {
        if (!partition.TryWaitForReplication(write, endOffset, isAcksAll))
        {
            write.OnOffsetReached(partition);
        }
    }
}
