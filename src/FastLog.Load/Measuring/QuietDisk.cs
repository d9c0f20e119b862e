using System.Diagnostics;
using System.Runtime.InteropServices;

namespace FastLog.Load.Measuring;

/// <summary>Lets the disk finish what earlier runs left to it: pages to write back, and blocks to discard.</summary>
/// <param name="timeMax">How long to wait after the sync; others may keep the disk busy for good.</param>
/// <param name="folders">One on the disk of each node.</param>
internal sealed partial class QuietDisk(TimeSpan timeMax, params string[] folders)
{
    private const int LookMs = 150;

    // Not zero, because a cluster at rest still writes its metadata log.
    private const int IdleBusyMsMax = LookMs / 10;

    /// <summary>How often it was still busy when the time was up.</summary>
    public int GivenUpCount { get; private set; }

    /// <summary>Reads the looks at a device up to the first that finds it idle since the one before.</summary>
    public static bool BecomesIdle(IEnumerable<(long InFlightCount, long BusyMs)> looks)
    {
        long? before = null;
        foreach (var (inFlightCount, busyMs) in looks)
        {
            if (inFlightCount == 0 && busyMs - before <= IdleBusyMsMax)
            {
                return true;
            }

            before = busyMs;
        }

        return false;
    }

    /// <summary>Writes all dirty pages of the file system, and says how long that took.</summary>
    public TimeSpan Sync()
    {
        var startedAt = Stopwatch.GetTimestamp();
        foreach (var synced in folders)
        {
            using var file = File.OpenHandle(
                Path.Combine(synced, $"sync-{Guid.NewGuid():N}"),
                FileMode.CreateNew,
                FileAccess.Write,
                options: FileOptions.DeleteOnClose);
            if (SyncFileSystem(file) != 0)
            {
                throw new IOException($"syncfs failed: {Marshal.GetLastPInvokeErrorMessage()}");
            }
        }

        return Stopwatch.GetElapsedTime(startedAt);
    }

    public void Settle()
    {
        // The blocks of deleted files are discarded only after the deletion is committed.
        Sync();
        if (!folders.Select(BlockDevice.Of).OfType<BlockDevice>().All(device => BecomesIdle(Looks(device))))
        {
            GivenUpCount++;
        }
    }

    [LibraryImport("libc", EntryPoint = "syncfs", SetLastError = true)]
    private static partial int SyncFileSystem(SafeHandle file);

    private IEnumerable<(long InFlightCount, long BusyMs)> Looks(BlockDevice device)
    {
        for (var waitedMs = 0; waitedMs <= timeMax.TotalMilliseconds; waitedMs += LookMs)
        {
            var (_, inFlightCount, busyMs, _) = device.Read();
            yield return (inFlightCount, busyMs);
            Thread.Sleep(LookMs);
        }
    }
}
