using FastLog.Cluster.Capacity;
using FastLog.Hosting.Capacity;
using FastLog.Platform.Kernel;
using FastLog.Platform.Sharing;

namespace FastLog.Hosting.Tests.Capacity;

public sealed class LinuxHostTests : IDisposable
{
    private readonly ScratchDirectory _root = new(isInMemory: true);

    private KernelFiles Files => new(_root.Path);

    public void Dispose() => _root.Dispose();

    [Fact]
    public void Without_the_kernels_files_everything_is_unknown() =>
        Assert.True(new LinuxHost(Files).Read(["/data"]) is { Cpu: null, Devices.Count: 0 });

    [Fact]
    public void A_linked_directory_on_a_partition_has_the_counters_of_the_whole_disk()
    {
        Write(
            "proc/self/mountinfo",
            "1 0 0:9 / / rw - overlay overlay rw",
            @"2 1 8:1 / /my\040disk rw shared:1 - xfs /dev/sda1 rw",
            "3 1 0:7 / /ram rw - tmpfs tmpfs rw");
        Write("sys/devices/sda/sda1/partition", "1");
        Write("sys/devices/sda/stat", "   3 0 2 0   7 0 4 0 0 1500 0");
        File.CreateSymbolicLink(Prepare("sys/dev/block/8:1"), "../../devices/sda/sda1");
        File.CreateSymbolicLink(Prepare("data"), "/my disk");

        var devices = new LinuxHost(Files).Read(["/data/logs", "/ram", "/ramp"]).Devices;

        Assert.Equal(new DeviceSample("sda", new(2048, 7), new(1024, 3), 1.5), devices["/data/logs"]);
        Assert.Same(DeviceSample.Memory, devices["/ram"]);
        Assert.False(devices.ContainsKey("/ramp"));
    }

    [Theory]
    [InlineData(64, 40, "max", 8)]
    [InlineData(64, 30, "max", 0)]
    [InlineData(12, 11, "max", 3)]
    [InlineData(64, 60, "12884901888", 3)]
    [InlineData(64, 60, "4294967296", 0)]
    public void Memory_is_to_spare_beyond_half_of_it_and_8_GiB(long total, long available, string limit, long spare)
    {
        Write("proc/meminfo", $"MemTotal: {total << 20} kB", "MemFree: 1 kB", $"MemAvailable: {available << 20} kB");
        Write("proc/self/cgroup", "0::/pod/broker");
        Write("sys/fs/cgroup/pod/memory.max", limit);
        Write("sys/fs/cgroup/pod/memory.current", $"{1 << 30}");

        Assert.Equal(spare << 30, SpareMemory.ReadBytes(Files));
    }

    [Fact]
    public void Only_the_allowed_cores_and_the_known_threads_count()
    {
        Write("proc/self/status", "Cpus_allowed_list:\t0,2-3");
        Write("proc/stat", [.. Enumerable.Range(0, 5).Select(core => $"cpu{core} 9 9 9 150 50 9")]);
        Write("proc/self/task/7/stat", "7 (flusher /a) b) S 1 1 1 0 -1 0 0 0 0 0 100 50 0 0");
        Write("proc/self/task/8/stat", "8 (other) S 1 1 1 0 -1 0 0 0 0 0 100 50 0 0");

        var cpu = new LinuxHost(Files).Read([]).Cpu!;

        Assert.True(cpu is { IdleSeconds: 6, QuotaCores: null });
        Assert.Equal((Resource.CommitPath, 1.5), Assert.Single(cpu.Threads).Value);
    }

    [Theory]
    [InlineData("0", false)]
    [InlineData("1-2", true)]
    public void A_pinned_process_lacks_cores_only_if_its_own_are_full(string allowed, bool areScarce)
    {
        Write("proc/self/status", $"Cpus_allowed_list:\t{allowed}");
        Write("proc/stat", "cpu  260 0 0 40 0", "cpu0 60 0 0 40 0", "cpu1 100 0 0 0 0", "cpu2 100 0 0 0 0");

        Assert.Equal(areScarce, CoreTicks.ReadAllowed(Files).WereScarceSince(default));
    }

    [Theory]
    [InlineData("0::/a/b")]
    [InlineData("2:cpu,cpuacct:/container\n1:blkio:/container")]
    public void The_tightest_limits_of_either_cgroup_version_count(string groups)
    {
        Write("proc/self/cgroup", groups);
        Write("sys/fs/cgroup/a/b/cpu.max", "max 100000");
        Write("sys/fs/cgroup/a/cpu.max", "150000 100000");
        Write("sys/fs/cgroup/a/b/io.max", "8:0 rbps=1 wbps=900 riops=max wiops=30", "8:16 wbps=1");
        Write("sys/fs/cgroup/a/io.max", "8:0 wbps=500 wiops=max");
        Write("sys/fs/cgroup/cpu/cpu.cfs_quota_us", "150000");
        Write("sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000");
        Write("sys/fs/cgroup/blkio/blkio.throttle.write_bps_device", "8:16 1", "8:0 500");
        Write("sys/fs/cgroup/blkio/blkio.throttle.write_iops_device", "8:0 30");
        var limits = new CgroupLimits(Files);

        Assert.Equal(1.5, limits.ReadCores());
        Assert.Equal((500.0, 30.0), limits.ReadWriteLimit("8:0"));
        Assert.Equal(default, limits.ReadWriteLimit("8:32"));
    }

    private void Write(string path, params string[] lines) => File.WriteAllLines(Prepare(path), lines);

    private string Prepare(string path)
    {
        var full = Path.Combine(_root.Path, path);
        Directory.CreateDirectory(Path.GetDirectoryName(full)!);
        return full;
    }
}
