using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Storage;

namespace FastLog.Cluster.Balancing;

/// <summary>The space for further replicas, by what the brokers have reported. A broker that has reported nothing has
/// none, and a partition whose size nobody has reported fits nowhere.</summary>
internal sealed class ReportedRoom : IDiskRoom
{
    /// <summary>Brokers are asked for new reports so often, while a topic waits for room.</summary>
    public const long ReportAgeMsMax = 5_000;

    private readonly Dictionary<TopicPartition, long> _sizes = [];
    private readonly Dictionary<int, long> _roomBytes = [];

    /// <param name="image">The cluster.</param>
    /// <param name="reports">The newest report of each broker.</param>
    /// <param name="diskPercentMax">How full copies may make a disk.</param>
    public ReportedRoom(MetadataImage image, IReadOnlyDictionary<int, LoadReport> reports, int diskPercentMax)
    {
        Dictionary<(int BrokerId, TopicPartition Partition), long> held = [];
        foreach (var (brokerId, report) in reports.Where(one => one.Value.Disks.Count > 0))
        {
            // A report does not name its disks, so a copy must fit on whichever the broker gets it on.
            _roomBytes[brokerId] =
                report.Disks.Min(disk => disk.FreeBytes - (disk.TotalBytes / 100 * (100 - diskPercentMax)));
            foreach (var (partition, bytes, _) in report.Disks.SelectMany(disk => disk.Replicas))
            {
                held[(brokerId, partition)] = bytes;
                if (image.FindPartition(partition.Topic, partition.Partition)?.Isr.Contains(brokerId) == true)
                {
                    _sizes[partition] = Math.Max(_sizes.GetValueOrDefault(partition), bytes);
                }
            }
        }

        // What a broker still had to copy when it measured its disks will take space too.
        foreach (var (partition, bytes) in _sizes)
        {
            var replicas = image.FindPartition(partition.Topic, partition.Partition)!.Replicas;
            foreach (var brokerId in replicas.Where(_roomBytes.ContainsKey))
            {
                _roomBytes[brokerId] -= Math.Max(0, bytes - held.GetValueOrDefault((brokerId, partition)));
            }
        }
    }

    // An empty partition fits wherever a new topic would.
    public bool Fits(int brokerId, TopicPartition partition) => _roomBytes.TryGetValue(brokerId, out var room)
        && _sizes.TryGetValue(partition, out var bytes) && bytes <= Math.Max(0, room);

    public void Take(int brokerId, TopicPartition partition) => _roomBytes[brokerId] -= _sizes[partition];
}
