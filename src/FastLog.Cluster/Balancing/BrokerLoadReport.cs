using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;
using FastLog.Storage;

namespace FastLog.Cluster.Balancing;

/// <summary>A replica, as its broker reports it.</summary>
/// <param name="Partition">Topic and number.</param>
/// <param name="SizeInBytes">Its size.</param>
/// <param name="WrittenBytes">What was appended since its log was opened; -1 where the broker does not lead.</param>
public readonly record struct ReplicaLoad(TopicPartition Partition, long SizeInBytes, long WrittenBytes);

/// <summary>A log directory that is online, as its broker reports it.</summary>
/// <param name="TotalBytes">The size of its file system.</param>
/// <param name="FreeBytes">What is free of it.</param>
/// <param name="Replicas">What lies in it.</param>
public sealed record DiskLoad(long TotalBytes, long FreeBytes, IReadOnlyList<ReplicaLoad> Replicas);

/// <summary>Measures a broker's disks, and puts them into heartbeats and out again.</summary>
internal static class BrokerLoadReport
{
    /// <summary>Reads the last measurements, and waits for no disk.</summary>
    public static IReadOnlyList<DiskLoad> Measure(IEnumerable<LogDirectory> directories, ReplicaRegistry replicas)
    {
        var led = replicas.Partitions.Select(partition => new TopicPartition(partition.Topic, partition.Index))
            .ToHashSet();
        List<DiskLoad> disks = [];
        foreach (var directory in directories.Where(directory => !directory.IsOffline))
        {
            // A disk that cannot be measured has no room to offer.
            if (directory.Space.LastMeasured is var (totalBytes, freeBytes))
            {
                disks.Add(new(totalBytes, freeBytes, [.. directory.Logs.Select(LoadOf)]));
            }
        }

        return disks;

        ReplicaLoad LoadOf(PartitionLog log) =>
            new(log.Partition, log.SizeInBytes, led.Contains(log.Partition) ? log.Totals.Bytes : -1);
    }

    public static void Write(IReadOnlyList<DiskLoad> disks, BrokerHeartbeatRequest request)
    {
        request.HasLoad = true;
        foreach (var disk in disks)
        {
            var entry = request.Disks.Add();
            (entry.TotalBytes, entry.FreeBytes) = (disk.TotalBytes, disk.FreeBytes);
            foreach (var replica in disk.Replicas)
            {
                var log = entry.Logs.Add();
                (log.Topic, log.PartitionIndex) = (replica.Partition.Topic, replica.Partition.Partition);
                (log.SizeInBytes, log.WrittenBytes) = (replica.SizeInBytes, replica.WrittenBytes);
            }
        }
    }

    public static IReadOnlyList<DiskLoad> Read(BrokerHeartbeatRequest request) =>
    [
        .. request.Disks.Select(disk => new DiskLoad(
            disk.TotalBytes,
            disk.FreeBytes,
            [
                .. disk.Logs.Select(log =>
                    new ReplicaLoad(new(log.Topic, log.PartitionIndex), log.SizeInBytes, log.WrittenBytes)),
            ])),
    ];
}
