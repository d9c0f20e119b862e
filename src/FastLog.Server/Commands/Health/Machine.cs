using System.Diagnostics;
using System.Globalization;
using System.Net.NetworkInformation;
using System.Runtime.InteropServices;
using FastLog.Storage;

namespace FastLog.Server.Commands.Health;

/// <summary>A mounted file system.</summary>
/// <param name="Type">Such as ext4.</param>
/// <param name="Options">Such as noatime.</param>
internal sealed record Mount(string Type, string[] Options);

/// <summary>Reads and measures the machine that the command runs on. It connects to nothing.</summary>
internal static partial class Machine
{
    private const int SyncsMax = 100;
    private const int SyncBytes = 4096;
    private const int TimexBytes = 256;
    private const int TimeError = 5;
    private const int StatxBytes = 256;
    private const int StatxDeviceAt = 136;
    private const int CurrentDirectory = -100;

    private static readonly TimeSpan MeasuringTimeMax = TimeSpan.FromSeconds(2);

    /// <summary>A kernel setting; null where it is hidden, as some are in containers.</summary>
    public static long? Sysctl(string name) =>
        LinesOf($"/proc/sys/{name.Replace('.', '/')}") is [var line]
        && long.TryParse(line, CultureInfo.InvariantCulture, out var value) ? value : null;

    public static bool HasSwap() => LinesOf("/proc/swaps").Length > 1;

    public static bool IsPortInUse(int port) =>
        IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Any(endPoint => endPoint.Port == port);

    /// <summary>Whether an NTP client steers the clock. A timex of zeros changes nothing, and only asks.</summary>
    public static bool? IsClockSynchronized() =>
        AdjustTime(stackalloc byte[TimexBytes]) is >= 0 and var state ? state != TimeError : null;

    /// <summary>The file system under an open file, whatever links led there; null when it is not listed.</summary>
    public static Mount? MountOf(IFile file)
    {
        var id = LinesOf($"/proc/self/fdinfo/{file.Handle?.DangerousGetHandle()}")
            .FirstOrDefault(line => line.StartsWith("mnt_id:", StringComparison.Ordinal))?.Split('\t')[^1];
        return LinesOf("/proc/self/mountinfo").Select(line => line.Split(' '))
            .FirstOrDefault(fields => fields[0] == id) is [.., var type, _, var options]
            ? new Mount(type, options.Split(','))
            : null;
    }

    /// <summary>The device number of the file system under a directory; null when that is not known.</summary>
    public static string? DeviceOf(string directory)
    {
        // struct statx is the same on every architecture.
        Span<byte> status = stackalloc byte[StatxBytes];
        return Statx(CurrentDirectory, directory, flags: 0, mask: 0, status) == 0
            ? Convert.ToHexString(status.Slice(StatxDeviceAt, 2 * sizeof(uint)))
            : null;
    }

    /// <summary>Appends and syncs as a log does, and returns the milliseconds of each sync.</summary>
    public static List<double> MeasureSyncs(IFile file)
    {
        var block = new byte[SyncBytes];
        Random.Shared.NextBytes(block);
        List<double> timesMs = [];
        while (timesMs.Count < SyncsMax && timesMs.Sum() < MeasuringTimeMax.TotalMilliseconds)
        {
            file.Write(timesMs.Count * SyncBytes, block);
            var started = Stopwatch.GetTimestamp();
            file.FlushData();
            timesMs.Add(Stopwatch.GetElapsedTime(started).TotalMilliseconds);
        }

        return timesMs;
    }

    private static string[] LinesOf(string path)
    {
        try
        {
            return File.ReadAllLines(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    [LibraryImport("libc", EntryPoint = "adjtimex")]
    private static partial int AdjustTime(Span<byte> timex);

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Statx(int directory, string path, int flags, uint mask, Span<byte> status);
}
