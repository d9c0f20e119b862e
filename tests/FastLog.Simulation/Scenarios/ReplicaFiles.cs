using FastLog.Simulation.Brokers;
using FastLog.Simulation.Disks;
using FastLog.Simulation.Machines;
using FastLog.Storage;

namespace FastLog.Simulation.Scenarios;

/// <summary>Reads and damages one broker's files of the first partition, at places that are named by offset.</summary>
internal sealed class ReplicaFiles(SimulatedFileSystem disk)
{
    public PartitionFolder Folder { get; } = new(0);

    /// <summary>The valid batches in the segments.</summary>
    public List<StoredBatch> Batches => Folder.ReadSound(disk);

    /// <summary>The high watermark that a start would find; 0 for none.</summary>
    public long Checkpoint => Folder.ReadCheckpoint(disk, OffsetCheckpointFile.HighWatermark);

    /// <summary>Raises a batch's base offset by 256. No checksum covers that field.</summary>
    public void FlipBaseOffset(long offset)
    {
        var (path, position, _) = Find(offset);
        disk.FlipBit(path, position + sizeof(long) - 2, bit: 0);
    }

    /// <summary>Flips a bit in the last value of the batch that has an offset.</summary>
    public void FlipRecord(long offset)
    {
        var (path, position, batch) = Find(offset);
        disk.FlipBit(path, position + batch.SizeBytes - 2, bit: 0);
    }

    /// <summary>Shortens a segment, so that it ends before the batch that has an offset.</summary>
    public void TruncateAt(long offset)
    {
        var (path, position, _) = Find(offset);
        disk.Shorten(path, position);
    }

    /// <summary>Removes the segment that has an offset.</summary>
    public void LoseSegment(long offset) => disk.Lose(Find(offset).Path);

    public void LoseFolder() => disk.Lose(Folder.Path);

    public SimulatedFileSystem BackUp() => disk.Copy(NodeMachine.Root, isSyncedOnly: false);

    /// <summary>Restores only the partition's folder, so the directory's checkpoints stay newer.</summary>
    public void RestoreFolder(SimulatedFileSystem backup) => disk.PutBack(Folder.Path, backup);

    private (string Path, int Position, StoredBatch Batch) Find(long offset)
    {
        foreach (var path in Folder.Files(disk).Where(Folder.IsSegment))
        {
            var position = 0;
            foreach (var batch in StoredBatch.Split(disk.ReadAll(path)))
            {
                if (batch.Overlaps(offset, offset + 1))
                {
                    return (path, position, batch);
                }

                position += batch.SizeBytes;
            }
        }

        throw new SimulationFailure($"no segment has offset {offset}, which was to be damaged");
    }
}
