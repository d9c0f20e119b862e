using FastLog.Storage.Segments;
using FastLog.Storage.Values;

namespace FastLog.Storage.Tests;

/// <summary>The fuzzer's steps around snapshots within segments: transactions, checkpoints, damaged files.</summary>
internal sealed class SnapshotSteps(Random random, LogStand stand, FuzzedLog[] logs)
{
    /// <summary>The logs that a start after a crash has found with a mark in their open segment.</summary>
    public int MarkedStartsCount { get; private set; }

    /// <summary>Snapshots are due all the time, and some take several pieces.</summary>
    public static SnapshotRule RuleOf(int seed) => new(
        LogBytesMin: 100 << (seed & 3), LogBytesPerSnapshotByte: 0, EarlyBytesMin: 0, LogsMax: 1 + (seed / 4 & 3));

    public void Step()
    {
        // The model of compaction knows no markers.
        if (random.Next(4) > 0 && !stand.Config.IsCompacted)
        {
            logs[random.Next(logs.Length)].Transact();
        }
        else
        {
            stand.Directory.CheckpointBusyLogs();
        }
    }

    /// <summary>Between a crash and the start, it sometimes destroys a file that the start must do without.</summary>
    public void Damage()
    {
        var (disk, log) = (stand.Simulation!, logs[random.Next(logs.Length)].Log);
        // A crash may take the folder of a log that has had no commit.
        var found = disk.DirectoryExists(log.DirectoryPath) ? disk.ListFiles(log.DirectoryPath) : [];
        var bases = SegmentInventory.BasesOf(found);
        if (bases.Count == 0 || random.Next(4) > 0)
        {
            return;
        }

        var marks = IndexMark.Among(found).FindAll(mark => mark.Offset > bases[^1]);
        string[] names =
        [
            SegmentNames.Of(bases[^1], SegmentNames.TransactionIndex),
            .. marks.SelectMany(mark => new[] { mark.Name, SegmentNames.Of(mark.Offset, SegmentNames.Snapshot) }),
        ];
        var path = Path.Combine(log.DirectoryPath, names[random.Next(names.Length)]);
        if (!disk.FileExists(path))
        {
            return;
        }

        var length = (int)disk.FileLength(path);
        switch (length == 0 ? 0 : random.Next(3))
        {
            case 0:
                disk.DeleteFile(path);
                break;
            case 1:
                disk.Shorten(path, random.Next(length));
                break;
            default:
                disk.FlipBit(path, random.Next(length), random.Next(8));
                break;
        }
    }

    public void NoteStart() => MarkedStartsCount += logs.Count(one => IndexMark
        .Among(stand.Files.ListFiles(one.Log.DirectoryPath))
        .Exists(mark => mark.Offset > one.Log.ActiveSegmentBaseOffset));
}
