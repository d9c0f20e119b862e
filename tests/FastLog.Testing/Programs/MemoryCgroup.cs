using System.Diagnostics;
using System.Globalization;

namespace FastLog.Testing.Programs;

/// <summary>A cgroup with a memory limit, below that of this process. It is gone after the test.</summary>
public sealed class MemoryCgroup : IDisposable
{
    private readonly string _path;

    private MemoryCgroup(string path) => _path = path;

    /// <summary>Skips the test where no such cgroup can be made.</summary>
    public static MemoryCgroup Create(long limitBytes)
    {
        var group = TryCreate(":memory:", "/sys/fs/cgroup/memory", "memory.limit_in_bytes", limitBytes)
            ?? TryCreate("0::", "/sys/fs/cgroup", "memory.max", limitBytes);
        Needs.That(
            group is not null,
            "No cgroup with a memory limit can be made here. That takes Linux and root, and with cgroup v2 a test "
            + "that runs in the root cgroup.");
        return group;
    }

    /// <summary>Runs a command that is in the cgroup from its start.</summary>
    public ProcessStartInfo StartInfoOf(params string[] command) =>
        new("/bin/sh", ["-c", "echo $$ >\"$0/cgroup.procs\" && exec \"$@\"", _path, .. command]);

    public void Dispose() => Directory.Delete(_path);

    private static MemoryCgroup? TryCreate(string mark, string root, string limitFile, long limitBytes)
    {
        var own = OperatingSystem.IsLinux()
            ? File.ReadLines("/proc/self/cgroup").FirstOrDefault(line => line.Contains(mark, StringComparison.Ordinal))
            : null;
        var parent = root + own?.Split(':', 3)[2];
        if (own is null || !File.Exists(Path.Combine(parent, "cgroup.procs")))
        {
            return null;
        }

        var path = Path.Combine(parent, $"fastlog-test-{Guid.NewGuid():N}");
        try
        {
            Directory.CreateDirectory(path);
            File.WriteAllText(Path.Combine(path, limitFile), limitBytes.ToString(CultureInfo.InvariantCulture));
            return new(path);
        }
        catch (Exception refusal) when (refusal is IOException or UnauthorizedAccessException)
        {
            if (Directory.Exists(path))
            {
                Directory.Delete(path);
            }

            return null;
        }
    }
}
