using FastLog.Cluster.Health;
using FastLog.Configs;
using FastLog.Server.Commands.Health;

namespace FastLog.Server.Tests.Commands.Health;

public sealed class DoctorTests
{
    [Fact]
    public void The_disk_is_measured_and_nothing_is_left_on_it()
    {
        using var scratch = new ScratchDirectory();

        var checks = DoctorCommand.Examine(Read($"log.dirs={scratch.Path}/not/yet", "log.dris=x"), null).Checks;

        Assert.Contains(checks, check => check is { Name: "disk-sync" });
        Assert.Contains(checks, check => check is { Name: "configuration", Status: HealthStatus.Warning });
        Assert.Empty(Directory.GetFileSystemEntries(scratch.Path));
    }

    [Fact]
    public void A_directory_that_cannot_be_written_fails()
    {
        using var scratch = new ScratchDirectory();
        File.WriteAllText($"{scratch.Path}/file", "");

        var report = DoctorCommand.Examine(Read($"log.dirs={scratch.Path}/file"), null);

        Assert.Contains(report.Checks, check => check is { Name: "log-directories", Status: HealthStatus.Failed });
        Assert.Equal(1, report.Write(isJson: false, TextWriter.Null));
    }

    [Theory]
    [InlineData("", HealthStatus.Warning, "is on the file system of")]
    [InlineData("/typo", HealthStatus.Failed, "does not exist")]
    public void A_journal_volume_must_exist_and_be_a_device_of_its_own(string name, HealthStatus status, string reason)
    {
        using var scratch = new ScratchDirectory();
        var data = Directory.CreateDirectory($"{scratch.Path}/data").FullName;

        var report = DoctorCommand.Examine(
            Read($"log.dirs={data}", $"log.flush.journal.dir={scratch.Path}{name}"), null);

        var check = Assert.Single(report.Checks, check => check.Name == "journal");
        Assert.Equal(status, check.Status);
        Assert.Contains(reason, check.Reason);
        Assert.NotEqual(Machine.DeviceOf("/proc"), Machine.DeviceOf(data));
    }

    [Fact]
    public void A_kernel_limit_below_the_configuration_comes_with_its_remedy()
    {
        var checks = MachineChecks.KernelLimits(
            Read("socket.listen.backlog.size=500").Config, name => name == "net.core.somaxconn" ? 128 : null);
        var text = new StringWriter();

        Assert.Equal(3, CheckReport.Of([.. checks]).Write(isJson: false, text));
        Assert.Equal(
            """
            warning  kernel  socket.listen.backlog.size asks for 500, and the kernel's net.core.somaxconn allows 128
                             Run 'sysctl -w net.core.somaxconn=500': the kernel silently uses the smaller value.

            """,
            text.ToString());
    }

    [Theory]
    [InlineData("ext4", "rw", HealthStatus.Ok)]
    [InlineData("ext4", "nobarrier", HealthStatus.Warning)]
    [InlineData("xfs", "rw", HealthStatus.Ok)]
    [InlineData("btrfs", "rw", HealthStatus.Warning)]
    [InlineData("zfs", "rw", HealthStatus.Warning)]
    [InlineData("fuse.s3fs", "rw", HealthStatus.Warning)]
    [InlineData("f2fs", "rw", HealthStatus.Warning)]
    [InlineData("overlay", "rw", HealthStatus.Warning)]
    [InlineData("tmpfs", "rw", HealthStatus.Failed)]
    public void File_systems_that_lose_data_are_found(string type, string option, HealthStatus status) =>
        Assert.Equal(status, MachineChecks.FileSystem("/data", new Mount(type, [option])).Status);

    [Theory]
    [InlineData(2, HealthStatus.Ok)]
    [InlineData(20, HealthStatus.Warning)]
    public void A_disk_is_judged_by_its_median(double medianMs, HealthStatus status) =>
        Assert.Equal(status, MachineChecks.SyncTime("/data", [500, 1, medianMs]).Status);

    [Theory]
    [InlineData("127.0.0.1", HealthStatus.Ok)]
    [InlineData("", HealthStatus.Warning)]
    public void Plaintext_is_for_this_machine_only(string host, HealthStatus status)
    {
        var config = Read($"listeners=PLAINTEXT://{host}:9092").Config;

        Assert.Equal(status, MachineChecks.Listener(config.Listeners[0], config, isPortInUse: false).Status);
    }

    private static BrokerConfigResult Read(params string[] properties) =>
        BrokerConfig.Parse(ServerProperties.Empty.With(properties), "localhost");
}
