using System.Text;
using FastLog.Simulation.Brokers;
using FastLog.Storage;

namespace FastLog.Simulation.Disks;

/// <summary>Reads a partition's files without the broker's help.</summary>
internal sealed class PartitionFolder(int index)
{
    private const int SegmentNameLength = 24;

    public TopicPartition Partition { get; } = new(BrokerCluster.Topic, index);

    public string Name { get; } = $"{BrokerCluster.Topic}-{index}";

    public string Path { get; } = $"{NodeMachine.Root}/{BrokerCluster.Topic}-{index}";

    public bool IsSegment(string path) => path.Length == Path.Length + 1 + SegmentNameLength
        && path.EndsWith(".log", StringComparison.Ordinal)
        && path.StartsWith(Path, StringComparison.Ordinal);

    /// <summary>The paths of its files, in the order of their names.</summary>
    public IEnumerable<string> Files(SimulatedFileSystem disk) => disk.DirectoryExists(Path)
        ? disk.ListFiles(Path).Order(StringComparer.Ordinal).Select(name => $"{Path}/{name}")
        : [];

    /// <summary>What one of the directory's checkpoints says of the partition; 0 for nothing.</summary>
    public long ReadCheckpoint(SimulatedFileSystem disk, string name)
    {
        var path = $"{NodeMachine.Root}/{name}";
        try
        {
            return !disk.FileExists(path) ? 0
                : CheckpointLines.Parse(path, Encoding.UTF8.GetString(disk.ReadAll(path)), 3)
                    .Where(fields => $"{fields[0]}-{fields[1]}" == Name)
                    .Select(fields => CheckpointLines.ParseNumber(path, fields[2]))
                    .FirstOrDefault();
        }
        catch (CheckpointFormatException)
        {
            return 0;
        }
    }

    /// <summary>All sound batches, also those behind damage.</summary>
    public List<StoredBatch> ReadSound(SimulatedFileSystem disk) =>
        [.. Files(disk).Where(IsSegment).SelectMany(path => StoredBatch.FindSound(disk.ReadAll(path)))];

    /// <summary>The batches from offset 0 on, up to the first that is missing or damaged.</summary>
    public List<StoredBatch> ReadWhole(SimulatedFileSystem disk)
    {
        List<StoredBatch> whole = [];
        foreach (var batch in Files(disk).Where(IsSegment).SelectMany(path => StoredBatch.Split(disk.ReadAll(path))))
        {
            if (batch.Offset != (whole.Count == 0 ? 0 : whole[^1].NextOffset) || !batch.IsSound)
            {
                break;
            }

            whole.Add(batch);
        }

        return whole;
    }
}
