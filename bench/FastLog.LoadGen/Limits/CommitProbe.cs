using System.Diagnostics;
using FastLog.LoadGen.Storage.Disk;

namespace FastLog.LoadGen.Limits;

/// <summary>What the disk takes in commits of one size.</summary>
/// <param name="CommitBytes">The bytes between two syncs.</param>
/// <param name="MegabytesPerSecond">Megabytes (10^6) a second.</param>
internal sealed record CommitRate(int CommitBytes, double MegabytesPerSecond);

/// <summary>
/// Measures the disk under a load that waits for its responses. To keep the disk busy, a broker commits one half of
/// what is in flight while the other half arrives. The probe does only that, in the cheapest way that we know: direct
/// writes from huge pages into reserved space of one file, each followed by a sync.
/// </summary>
internal static class CommitProbe
{
    private const int PageBytes = 4096;
    private const int CommitBytesMax = 8 << 20;
    private const int ReservedStepBytes = 64 << 20;

    /// <summary>Half of what is in flight, in whole pages.</summary>
    public static int CommitBytesOf(double inFlightBytes) =>
        (int)Math.Clamp(Math.Round(inFlightBytes / 2 / PageBytes) * PageBytes, PageBytes, CommitBytesMax);

    /// <summary>Megabytes (10^6) a second.</summary>
    public static double Run(string folder, int commitBytes, TimeSpan time)
    {
        var bytes = RawFile.HugePages(commitBytes).Span;
        Random.Shared.NextBytes(bytes);
        using var file = new RawFile(folder);
        file.TryBypassCache();
        var (clock, writtenBytes, reservedBytes) = (Stopwatch.StartNew(), 0L, 0L);
        for (; clock.Elapsed < time || writtenBytes == 0; writtenBytes += commitBytes)
        {
            if (writtenBytes + commitBytes > reservedBytes)
            {
                file.TryReserve(reservedBytes += ReservedStepBytes);
            }

            file.Append(bytes);
            file.Sync();
        }

        return writtenBytes / 1e6 / clock.Elapsed.TotalSeconds;
    }
}
