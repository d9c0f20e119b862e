using FastLog.Simulation.Brokers;

namespace FastLog.Simulation.Disks;

/// <summary>Reads a partition's files without the broker's help.</summary>
internal sealed class PartitionFolder(int index)
{
    private const int SegmentNameLength = 24;

    public string Name { get; } = $"{BrokerCluster.Topic}-{index}";

    public string Path { get; } = $"{BrokerMachine.Root}/{BrokerCluster.Topic}-{index}";

    public bool IsSegment(string path) => path.Length == Path.Length + 1 + SegmentNameLength
        && path.EndsWith(".log", StringComparison.Ordinal)
        && path.StartsWith(Path, StringComparison.Ordinal);

    /// <summary>The paths of its files, in the order of their names.</summary>
    public IEnumerable<string> Files(SimulatedFileSystem disk) => disk.DirectoryExists(Path)
        ? disk.ListFiles(Path).Order(StringComparer.Ordinal).Select(name => $"{Path}/{name}")
        : [];

    /// <summary>The first segment that has sound batches behind bytes that are none; null when there is none.</summary>
    public string? FindHole(SimulatedFileSystem disk) => Files(disk).Where(IsSegment).FirstOrDefault(path =>
    {
        ReadOnlyMemory<byte> bytes = disk.ReadAll(path);
        var soundBytes = StoredBatch.Split(bytes).TakeWhile(batch => batch.IsSound).Sum(batch => batch.SizeBytes);
        return Enumerable.Range(soundBytes, bytes.Length - soundBytes)
            .Any(position => StoredBatch.Split(bytes[position..]).FirstOrDefault()?.IsSound == true);
    });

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
