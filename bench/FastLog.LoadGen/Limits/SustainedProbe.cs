using System.Diagnostics;
using System.Runtime.InteropServices;
using FastLog.LoadGen.Storage.Disk;

namespace FastLog.LoadGen.Limits;

/// <summary>Measures the most that a disk keeps writing: large, direct, synced writes, several at once.</summary>
internal static class SustainedProbe
{
    private const int WritersCount = 4;
    private const int WriteBytes = 8 << 20;
    private const int PageBytes = 4096;

    /// <summary>A writer starts over after 2 GiB, so that a fast disk does not fill up.</summary>
    private const long FileBytesMax = 2L << 30;

    /// <summary>Megabytes (10^6) a second in the second half of the time, when a disk's burst is over.</summary>
    public static async Task<double> MeasureAsync(string folder, TimeSpan time, CancellationToken cancellationToken)
    {
        var clock = Stopwatch.StartNew();
        var writers = await Task.WhenAll(Enumerable.Range(0, WritersCount).Select(_ => Task.Factory.StartNew(
            () => Write(folder, clock, time, cancellationToken),
            cancellationToken,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default)));

        return writers.Sum(syncedAt => WritesPerSecond(syncedAt, time / 2, time)) * WriteBytes / 1e6;
    }

    /// <summary>One writer's rate between two times. A write that crosses either counts in part.</summary>
    /// <param name="syncedAt">When each of its writes was synced; the next one began then.</param>
    /// <param name="from">The first time.</param>
    /// <param name="to">The second.</param>
    public static double WritesPerSecond(IReadOnlyList<TimeSpan> syncedAt, TimeSpan from, TimeSpan to) =>
        syncedAt.Prepend(TimeSpan.Zero)
            .Zip(syncedAt, (began, ended) =>
                ((ended < to ? ended : to) - (began > from ? began : from)) / (ended - began))
            .Where(share => share > 0)
            .Sum() / (to - from).TotalSeconds;

    private static List<TimeSpan> Write(
        string folder, Stopwatch clock, TimeSpan time, CancellationToken cancellationToken)
    {
        var memory = GC.AllocateUninitializedArray<byte>(WriteBytes + PageBytes, pinned: true);
        var alignedStart = (int)(-Marshal.UnsafeAddrOfPinnedArrayElement(memory, 0) & (PageBytes - 1));
        var bytes = memory.AsSpan(alignedStart, WriteBytes);
        Random.Shared.NextBytes(bytes);
        var syncedAt = new List<TimeSpan>();
        using var file = new RawFile(folder) { LengthMax = FileBytesMax };

        // Where the file system refuses, the syncs still make every byte reach the disk.
        file.TryBypassCache();
        while (clock.Elapsed < time)
        {
            cancellationToken.ThrowIfCancellationRequested();
            file.Append(bytes);
            file.Sync();
            syncedAt.Add(clock.Elapsed);
        }

        return syncedAt;
    }
}
