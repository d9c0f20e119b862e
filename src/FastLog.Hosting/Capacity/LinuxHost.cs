using System.Runtime;
using FastLog.Cluster.Capacity;
using static FastLog.Hosting.Capacity.KernelFiles;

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

        return new DeviceSample(
            Path.GetFileName(folder),
            new(writtenSectors * SectorBytes, writes),
            new(readSectors * SectorBytes, reads),
            busyMs / 1000)
        {
            WriteLimit = _cgroup.ReadWriteLimit(files.Text(folder + "/dev").Trim()),
        };
    }

    private CpuSample? ReadCpu()
    {
        var allowed = (
            from row in files.Rows("/proc/self/status")
            where row[0] == "Cpus_allowed_list:"
            from range in row[^1].Split(',')
            let ends = Array.ConvertAll(range.Split('-'), end => (int)Number(end))
            from core in Enumerable.Range(ends[0], ends[^1] - ends[0] + 1)
            select $"cpu{core}").ToHashSet();
        var cores = files.Rows("/proc/stat").Where(row => row.Length > 5 && allowed.Contains(row[0])).ToList();
        if (cores.Count == 0)
        {
            return null;
        }

        // A core that waits for a disk is idle too.
        return new CpuSample(
            Environment.CpuUsage.TotalTime.TotalSeconds,
            JitInfo.GetCompilationTime().TotalSeconds,
            cores.Sum(row => Number(row[4]) + Number(row[5])) / TicksPerSecond,
            cores.Count,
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
            var kind = stat.Contains(" (.NET Sockets") ? Resource.SocketThreads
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
