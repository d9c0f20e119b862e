using System.Globalization;
using System.Runtime.InteropServices;

namespace FastLog.Load.Measuring;

/// <summary>A disk, as the kernel counts its work for all processes together.</summary>
/// <param name="StatFile">Its <c>/sys/dev/block/MAJOR:MINOR/stat</c>.</param>
internal sealed partial record BlockDevice(string StatFile)
{
    private const int WorkingFolder = -100;

    // The file counts in these, whatever size the device's own sectors have.
    private const int SectorBytes = 512;

    /// <summary>The one that a folder lies on; null where the kernel names none, as for tmpfs and overlays.</summary>
    public static BlockDevice? Of(string folder)
    {
        if (Statx(WorkingFolder, folder, flags: 0, mask: 0, out var status) != 0)
        {
            return null;
        }

        var device = $"/sys/dev/block/{status.DeviceMajor}:{status.DeviceMinor}";
        if (File.Exists($"{device}/partition"))
        {
            // The kernel counts flushes only for the whole disk.
            device = Path.GetDirectoryName(Directory.ResolveLinkTarget(device, returnFinalTarget: false)?.FullName);
        }

        var file = $"{device}/stat";
        return File.Exists(file) ? new BlockDevice(file) : null;
    }

    /// <summary>What it has done since the machine started, and how many requests it is working on.</summary>
    public DeviceCounts Read()
    {
        var fields = File.ReadAllText(StatFile).Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return new DeviceCounts(Field(6) * SectorBytes, Field(8), Field(9), fields.Length > 15 ? Field(15) : null)
        {
            WritesCount = Field(4),
        };

        long Field(int index) => long.Parse(fields[index], CultureInfo.InvariantCulture);
    }

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Statx(int folder, string path, int flags, uint mask, out FileStatus status);

    /// <summary><c>struct statx</c>, which unlike <c>struct stat</c> is the same on all processors.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 256)]
    private struct FileStatus
    {
        [FieldOffset(136)]
        public uint DeviceMajor;

        [FieldOffset(140)]
        public uint DeviceMinor;
    }
}

/// <summary>What the kernel counts for a disk.</summary>
/// <param name="WrittenBytes">Bytes written.</param>
/// <param name="InFlightCount">Requests that it is working on now.</param>
/// <param name="BusyMs">How long it had at least one request.</param>
/// <param name="FlushesCount">Flushes of its write cache; null before Linux 5.5.</param>
internal readonly record struct DeviceCounts(long WrittenBytes, long InFlightCount, long BusyMs, long? FlushesCount)
{
    /// <summary>Write requests that it has completed.</summary>
    public long WritesCount { get; init; }

    /// <summary>What it did after an earlier reading.</summary>
    public DeviceCounts Since(DeviceCounts before) => new(
        WrittenBytes - before.WrittenBytes, InFlightCount, BusyMs - before.BusyMs, FlushesCount - before.FlushesCount)
    {
        WritesCount = WritesCount - before.WritesCount,
    };
}
