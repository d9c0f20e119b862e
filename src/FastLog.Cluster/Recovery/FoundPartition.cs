using FastLog.Raft.Log;
using FastLog.Storage;
using FastLog.Storage.Inspection;

namespace FastLog.Cluster.Recovery;

/// <summary>What a partition's folder tells of the metadata.</summary>
/// <param name="Partition">Topic and number.</param>
/// <param name="TopicId">The topic's id.</param>
/// <param name="DirectoryId">Where it lies.</param>
/// <param name="LeaderEpoch">The last epoch in its table.</param>
/// <param name="ProducerId">The highest id in its newest snapshot of producers.</param>
internal sealed record FoundPartition(
    TopicPartition Partition, Guid TopicId, Guid DirectoryId, int LeaderEpoch, long ProducerId)
{
    public static IEnumerable<FoundPartition> In(LogDirectory directory, IFileSystem files) =>
        from existing in ExistingIn(directory)
        where existing.Partition != MetadataLog.Partition && existing.TopicId is not null
        let folder = Path.Combine(directory.DirectoryPath, existing.Partition.ToString())
        select new FoundPartition(
            existing.Partition,
            existing.TopicId.GetValueOrDefault(),
            directory.DirectoryId,
            ReadEpoch(files, folder),
            ReadProducerId(files, PartitionFiles.List(files, folder)));

    private static List<ExistingPartition> ExistingIn(LogDirectory directory)
    {
        using var access = directory.Disk.Borrow();
        return directory.ExistingPartitions();
    }

    private static int ReadEpoch(IFileSystem files, string folder)
    {
        try
        {
            return CheckpointReader.ReadLeaderEpochs(files, folder) is [.., var last] ? last.Epoch : 0;
        }
        catch (CheckpointFormatException)
        {
            return 0;
        }
    }

    // A client can make up an id, and one near the end of the range would leave none to hand out.
    private static long ReadProducerId(IFileSystem files, PartitionFiles found) => found.ProducerSnapshotOffsets
        .TakeLast(1)
        .SelectMany(offset => EntryFileReader.ReadProducerSnapshot(files, found.PathOf(offset, ".snapshot")).Entries)
        .Select(entry => entry.ProducerId)
        .Where(id => id < long.MaxValue / 2)
        .DefaultIfEmpty()
        .Max();
}
