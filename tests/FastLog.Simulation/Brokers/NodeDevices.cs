using FastLog.Simulation.Machines;
using FastLog.Storage;

namespace FastLog.Simulation.Brokers;

/// <summary>The devices of a machine that can fail alone: its second log directory, and its journal volume.</summary>
internal sealed class NodeDevices(SimulatedWorld world, SimulatedMachine machine)
{
    public const string JournalRoot = "/journal";

    private (string Path, int SyncMs) _slow = ("", 0);

    /// <summary>The device that answers everything with an error until the process ends; null for none.</summary>
    public string? Dead { get; private set; }

    public static bool IsFlusher(string worker) => worker.StartsWith("flusher", StringComparison.Ordinal);

    public static bool IsProbe(string worker) => worker.StartsWith("disk probe", StringComparison.Ordinal);

    public static bool IsExecutor(string worker) => worker.StartsWith("disk /", StringComparison.Ordinal);

    public void SlowDown(string path, int syncMs) => _slow = (path, syncMs);

    public void SpeedUp() => _slow = ("", 0);

    /// <summary>How much longer than usual a flusher or a probe takes. Its name ends with its directory.</summary>
    public int DelayMsOf(string work) =>
        work.EndsWith(_slow.Path, StringComparison.Ordinal) || (_slow.Path == JournalRoot && UsesJournal(work))
            ? _slow.SyncMs
            : 0;

    public void Kill(string path)
    {
        world.History.Note($"the device under {path} of broker {machine} dies");
        Dead = path;
        machine.Disk.Fault = (_, file) =>
            file.StartsWith(path, StringComparison.Ordinal) ? DiskException.InputOutputError : 0;
    }

    /// <summary>A dead device works again. A journal volume that no directory counts on may be a new one.</summary>
    public void BeforeStart(bool hasJournalVolume)
    {
        var disk = machine.Disk;
        string[] directories = [NodeMachine.Root, NodeMachine.SecondRoot, NodeMachine.MetadataRoot];
        disk.Fault = Dead is null ? disk.Fault : null;
        if (Dead == JournalRoot && directories.All(path => FormatFile.ReadJournal(disk, path) is null)
            && world.Happens(0.5))
        {
            disk.Lose(JournalRoot);
        }

        Dead = null;
        if (hasJournalVolume && !disk.DirectoryExists(JournalRoot))
        {
            disk.PutBack(JournalRoot, NewVolume());
        }
    }

    private static SimulatedFileSystem NewVolume()
    {
        var volume = new SimulatedFileSystem(0);
        volume.CreateDirectory(JournalRoot);
        return volume;
    }

    private static bool UsesJournal(string work) =>
        IsFlusher(work) && !work.EndsWith(NodeMachine.MetadataRoot, StringComparison.Ordinal);
}
