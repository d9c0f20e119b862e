using System.Text;
using FastLog.Cluster;
using FastLog.Configs;
using FastLog.Hosting;
using FastLog.Server.Commands;
using FastLog.Testing.Disk;
using static FastLog.Server.Tests.Advice.OperatedCluster;

namespace FastLog.Server.Tests.Advice;

/// <summary>A node refuses to start, and the operator does what it says.</summary>
[Trait("Speed", "Slow")]
public sealed class RefusedStartTests
{
    private const string LogStarts = "log-start-offset-checkpoint";
    private const string State = "__cluster_metadata-0/quorum-state";

    [Theory]
    [InlineData("fastlog-format", "Delete it if no newer release", "remove")]
    [InlineData("fastlog-format", "restore a backup from before the upgrade", "backup", null, "version=99\n")]
    // This release stands in for the newer one once the file names its format.
    [InlineData("fastlog-format", "install the newer release again", "copy", null, "version=99\n")]
    [InlineData("meta.properties", "Restore it from a copy", "copy")]
    [InlineData("meta.properties", "write into it the lines version=1, cluster.id=ID and node.id=NUMBER", "write")]
    [InlineData("meta.properties", "write into it the lines", "write", null, "version=1\nnode.i")]
    [InlineData("meta.properties", "if you remove it", "remove")]
    [InlineData("bootstrap.checkpoint", "remove it if the cluster has run", "remove")]
    [InlineData(LogStarts, "put a copy of it back", "copy", LogStarts + ".copy")]
    [InlineData(LogStarts, "remove it to let every log start", "remove", LogStarts + ".copy")]
    [InlineData("__cluster_metadata-0/" + FirstSegment, "restore /data from a backup", "backup")]
    public async Task A_file_is_damaged(
        string name, string advice, string remedy, string? lostToo = null, string text = "junk")
    {
        await using var cluster = new OperatedCluster(1);
        await cluster.StartAsync(1);
        await cluster.WriteAsync(1);
        await cluster.StopAsync(1);
        var (disk, path) = (cluster.DiskOf(1), $"/data/{name}");
        var backup = disk.Copy("/data", isSyncedOnly: false);
        disk.WriteAll(path, Encoding.UTF8.GetBytes(text));
        if (lostToo is not null)
        {
            disk.Lose($"/data/{lostToo}");
        }

        await cluster.AssertRefusesAsync(1, advice);
        Apply(remedy, disk, path, backup);

        await cluster.StartAsync(1);
        await cluster.UntilHealthyAsync();
    }

    [Theory]
    [InlineData("Put a copy of quorum-state back", "copy")]
    [InlineData("remove it only if this node was always the only controller", "remove")]
    public async Task The_vote_is_lost_and_no_record_names_the_voters(string advice, string remedy)
    {
        await using var cluster = new OperatedCluster(1, "metadata.log.max.record.bytes.between.snapshots=1");
        var disk = cluster.DiskOf(1);
        await cluster.StartAsync(1);
        await cluster.WriteAsync(1);
        await cluster.UntilLoggedAsync("Metadata snapshot up to");
        await cluster.StopAsync(1);
        var backup = disk.Copy("/data", isSyncedOnly: false);
        disk.WriteAll($"/data/{State}", "junk"u8);
        disk.Lose("/data/fastlog-quorum-promises");

        await cluster.AssertRefusesAsync(1, advice);
        Apply(remedy, disk, $"/data/{State}", backup);

        await cluster.StartAsync(1);
        await cluster.UntilHealthyAsync();
    }

    [Theory]
    [InlineData("run 'fastlog storage format'")]
    [InlineData("set cluster.id")]
    public async Task A_directory_is_not_formatted(string advice)
    {
        await using var cluster = new OperatedCluster(1);
        await cluster.StartAsync(1);
        var properties = cluster.PropertiesOf(2).Where(one => !one.StartsWith("cluster.id")).ToList();

        var refusal = await Assert.ThrowsAsync<IOException>(() => cluster.StartWithAsync(2, properties));
        Assert.Contains(advice, refusal.Message);
        if (advice == "set cluster.id")
        {
            properties.Add($"cluster.id={ClusterId}");
        }
        else
        {
            var config = BrokerConfig.Parse(ServerProperties.Empty.With([.. properties, "log.dirs=/data"]), "h").Config;
            StorageFormatter.Format(
                new() { Config = config, ClusterId = ClusterId }, cluster.DiskOf(2), TimeProvider.System);
        }

        await cluster.StartWithAsync(2, properties);
        await cluster.UntilHealthyAsync(recordsCount: 0);
    }

    [Fact]
    public async Task The_command_that_recovers_metadata_takes_the_arguments_of_the_server()
    {
        using var data = new ScratchDirectory();
        var line = $"storage recover-metadata --override log.dirs={data.Path}";
        await using (var before = await NodeHost.StartAsync(data.Path, []))
        {
            Assert.Equal(0, await RunAsync($"topic create t --bootstrap-server {before.BootstrapServers}"));
            Assert.Equal(1, await RunAsync($"{line} --execute"));
        }

        Directory.Delete($"{data.Path}/__cluster_metadata-0", recursive: true);

        Assert.Equal(0, await RunAsync($"{line} --json"));
        await Assert.ThrowsAnyAsync<IOException>(() => NodeHost.StartAsync(data.Path, []));
        Assert.Equal(0, await RunAsync($"{line} --execute"));

        await using var after = await NodeHost.StartAsync(data.Path, []);
        Assert.Equal(1, after.Server.Image.FindPartition("t", 0)?.Leader);

        static Task<int> RunAsync(string line) => CommandTree.Create().Parse(line).InvokeAsync();
    }

    private static void Apply(string remedy, SimulatedFileSystem disk, string path, SimulatedFileSystem backup)
    {
        Action apply = remedy switch
        {
            "remove" => () => disk.Lose(path),
            "copy" => () => disk.WriteAll(path, backup.ReadAll(path)),
            "backup" => () => disk.PutBack("/data", backup),
            _ => () => disk.WriteAll(path, Encoding.UTF8.GetBytes($"version=1\ncluster.id={ClusterId}\nnode.id=1")),
        };
        apply();
    }
}
