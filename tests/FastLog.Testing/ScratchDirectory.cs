namespace FastLog.Testing;

/// <summary>A directory of a test's own, gone after it.</summary>
public sealed class ScratchDirectory : IDisposable
{
    /// <summary>For nodes in memory, where reserving the default journal costs more than all else in a start.</summary>
    public const int SmallJournalBytes = 4 << 20;

    /// <summary>The same as a node's property.</summary>
    public static readonly string SmallJournal = $"log.flush.journal.bytes={SmallJournalBytes}";

    private const string MemoryRoot = "/dev/shm";

    // Containers often have no more than 64 MB there.
    private static readonly bool HasMemory =
        Directory.Exists(MemoryRoot) && new DriveInfo(MemoryRoot).AvailableFreeSpace > 2L << 30;

    /// <param name="isInMemory">For what is small and often synced: in memory, where the machine can.</param>
    public ScratchDirectory(bool isInMemory = false)
    {
        var root = isInMemory && HasMemory ? MemoryRoot : System.IO.Path.GetTempPath();
        Path = System.IO.Path.Combine(root, "fastlog-test-" + Guid.NewGuid().ToString("N"));
        Directory.CreateDirectory(Path);
    }

    public string Path { get; }

    public void Dispose() => Directory.Delete(Path, recursive: true);
}
