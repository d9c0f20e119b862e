using System.Runtime;
using FastLog.Cluster.Capacity;
using FastLog.Platform.Kernel;
using FastLog.Platform.Sharing;
using static FastLog.Platform.Kernel.KernelFiles;

namespace FastLog.Hosting.Capacity;

/// <summary>Reads what Linux counts of cores, threads and disks. It serves one caller at a time.</summary>
internal sealed class LinuxHost(KernelFiles files)
{
    private const double TicksPerSecond = 100;
    private const double SectorBytes = 512;

    private readonly CgroupLimits _cgroup = new(files);

    // Resolving a path touches its disk, which may hang later. So each path is resolved once.
    private readonly Dictionary<string, Mount?> _mounts = [];

    /// <summary>Finds the mounts of directories while the node starts, so that no later reading touches them.</summary>
    public LinuxHost Knowing(IEnumerable<string> directories)
    {
        foreach (var directory in directories)
        {
            MountOf(directory);
        }

        return this;
    }

    public HostSample Read(IEnumerable<string> directories)
    {
        Dictionary<string, DeviceSample> devices = [];
        foreach (var directory in directories)
        {
            if (MountOf(directory) is { } mount && ReadDevice(mount) is { } device)
            {
                devices[directory] = device;
            }
        }

        return new HostSample(ReadCpu(), devices);
    }

    private Mount? MountOf(string directory) => _mounts.TryGetValue(directory, out var mount)
        ? mount
        : _mounts[directory] = FindMount(files.Resolve(directory));

    // A later mount hides an earlier one at the same place.
    private Mount? FindMount(string path) => (
        from row in files.Rows("/proc/self/mountinfo")
        where row.Length > 8
        let place = row[4].Replace(@"\040", " ").TrimEnd('/') + "/"
        where (path + "/").StartsWith(place, StringComparison.Ordinal)
        orderby place.Length
        select new Mount(row[2], row[Array.IndexOf(row, "-") + 1])).LastOrDefault();

    // Partitions share their disk, and cgroups limit only whole disks.
    private DeviceSample? ReadDevice(Mount mount)
    {
        if (mount.Type is "tmpfs" or "ramfs")
        {
            return DeviceSample.Memory;
        }

        var folder = files.Resolve("/sys/dev/block/" + mount.Device);
        folder = files.Has(folder + "/partition") ? Path.GetDirectoryName(folder)! : folder;
        if (files.Rows(folder + "/stat").SelectMany(row => row.Select(Number)).ToArray()
            is not [var reads, _, var readSectors, _, var writes, _, var writtenSectors, _, _, var busyMs, ..])
        {
            return null;
        }

        var limit = _cgroup.ReadWriteLimit(files.Text(folder + "/dev").Trim());
        return new DeviceSample(
            Path.GetFileName(folder),
            new(writtenSectors * SectorBytes, writes),
            new(readSectors * SectorBytes, reads),
            busyMs / 1000)
        {
            WriteLimit = new(limit.Bytes, limit.Requests),
        };
    }

    private CpuSample? ReadCpu()
    {
        var cores = CoreTicks.ReadAllowed(files);
        if (cores.CoresCount == 0)
        {
            return null;
        }

        return new CpuSample(
            Environment.CpuUsage.TotalTime.TotalSeconds,
            JitInfo.GetCompilationTime().TotalSeconds,
            (cores.Total - cores.Busy) / TicksPerSecond,
            cores.CoresCount,
            _cgroup.ReadCores(),
            ReadThreads());
    }

    private Dictionary<int, (string Kind, double Seconds)> ReadThreads()
    {
        Dictionary<int, (string, double)> threads = [];
        foreach (var id in files.Folders("/proc/self/task"))
        {
            // The thread's name stands in parentheses, and may hold spaces and parentheses itself.
            var stat = files.Text($"/proc/self/task/{id}/stat");
            var kind = stat.Contains(" (sockets)") || stat.Contains(" (.NET Sockets") ? Resource.SocketThreads
                : stat.Contains(" (flusher ") ? Resource.CommitPath
                : null;
            if (kind is not null && stat[(stat.LastIndexOf(')') + 1)..].Split(' ') is { Length: > 13 } fields)
            {
                threads[(int)Number(id)] = (kind, (Number(fields[12]) + Number(fields[13])) / TicksPerSecond);
            }
        }

        return threads;
    }

    private sealed record Mount(string Device, string Type);
}
