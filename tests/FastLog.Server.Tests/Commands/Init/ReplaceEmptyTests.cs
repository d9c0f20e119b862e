using System.Security.Cryptography;
using FastLog.Client;
using FastLog.Cluster;
using FastLog.Configs;
using FastLog.Hosting;
using FastLog.Storage;

namespace FastLog.Server.Tests.Commands.Init;

/// <summary><c>storage format --replace-empty</c> erases nothing but a stopped single node that nobody used.</summary>
public sealed class ReplaceEmptyTests : IDisposable
{
    private readonly ScratchDirectory _scratch = new(isInMemory: true);

    private string Data => Path.Combine(_scratch.Path, "data");

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task An_empty_node_is_replaced_once_it_has_stopped_and_files_that_are_not_its_own_stay()
    {
        await using (await StartAsync())
        {
            Assert.Contains("stop the node", Assert.Throws<IOException>(() => Format(Data)).Message);
            Assert.True(Assert.Single(Format(Data, isDryRun: true)).ReplacesEmpty);
        }

        await File.WriteAllTextAsync(Path.Combine(Data, "notes.txt"), "mine");
        var before = Files();
        Format(Data, isDryRun: true);
        Assert.Equal(before, Files());

        Assert.True(Assert.Single(Format(Data)).ReplacesEmpty);
        Assert.Equal(
            ["bootstrap.checkpoint", "meta.properties", "notes.txt"],
            Directory.GetFileSystemEntries(Data).Select(Path.GetFileName).Order());
    }

    [Theory]
    [InlineData("nothing", "it has topics, such as orders")]
    [InlineData("orders-0", "it has topics, such as orders")]
    [InlineData("__cluster_metadata-0", "it holds the folder orders-0")]
    [InlineData("__cluster_metadata-0 orders-0", "a part of its metadata log cannot be read")]
    public async Task A_directory_with_any_trace_of_a_topic_is_kept(string missing, string expected)
    {
        await using (var node = await StartAsync())
        {
            await using var admin = new AdminClient(new ClientOptions { BootstrapServers = node.BootstrapServers });
            await admin.CreateTopicAsync(new NewTopic("orders", 1, 1));
            await Wait.UntilAsync(() => Directory.Exists(Path.Combine(Data, "orders-0")));
        }

        foreach (var folder in missing.Split(' ').Select(name => Path.Combine(Data, name)).Where(Directory.Exists))
        {
            Directory.Delete(folder, recursive: true);
        }

        AssertKept(expected);
    }

    [Theory]
    [InlineData("acl add --allow-principal alice --operation Describe --cluster --execute", "it has ACLs")]
    [InlineData("quota set producer_byte_rate=1000000 --user alice", "it has quotas")]
    [InlineData("config set log.retention.ms=3600000 --brokers", "it has dynamic configs, such as log.retention.ms")]
    [InlineData("config set min.insync.replicas=2 --brokers", "it has dynamic configs, such as min.insync.replicas")]
    public async Task A_node_with_settings_but_no_topic_is_kept(string line, string expected)
    {
        await using (var node = await StartAsync(
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users=User:ANONYMOUS"))
        {
            await new Executable(_scratch.Path).SucceedAsync($"fastlog {line} -b {node.BootstrapServers}");
        }

        AssertKept(expected);
    }

    [Fact]
    public async Task A_node_with_a_user_is_refused_while_it_still_runs()
    {
        await using (var node = await StartAsync())
        {
            await using var admin = new AdminClient(new ClientOptions { BootstrapServers = node.BootstrapServers });
            await admin.SetPasswordAsync("alice", "a long password", ["SCRAM-SHA-512"]);
            Assert.Contains("it has users", Assert.Throws<IOException>(() => Format(Data, isDryRun: true)).Message);
        }

        AssertKept("it has users, such as alice");
    }

    [Theory]
    [InlineData("notes.txt", "notes.txt")]
    [InlineData("www/index.html", "www")]
    public void An_unformatted_directory_with_other_data_is_refused_only_with_the_option(string file, string entry)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(Data, file))!);
        File.WriteAllText(Path.Combine(Data, file), "mine");

        AssertKept($"it holds other data, such as {entry}");
        Assert.Single(StorageFormatter.Format(
            new() { Config = ConfigOf(Data), ClusterId = "new" }, new PosixFileSystem(), TimeProvider.System));
    }

    [Fact]
    public void A_new_disk_is_formatted_even_after_an_interrupted_run()
    {
        Directory.CreateDirectory(Path.Combine(Data, "lost+found"));
        Format(Data);
        Directory.CreateDirectory(Path.Combine(Data, "__cluster_metadata-0"));
        File.Move(Path.Combine(Data, "meta.properties"), Path.Combine(Data, "meta.properties.tmp"));

        Assert.Single(Format(Data));
    }

    [Fact]
    public void A_controller_of_a_larger_cluster_is_kept()
    {
        StorageFormatter.Format(
            new StorageFormat
            {
                Config = ConfigOf(Data, "broker,controller", ",CONTROLLER://h1:9093"),
                ClusterId = "other",
                Voters = InitialVoters.Listed,
                Controllers = [new(2, "h1", 9093, Guid.NewGuid()), new(3, "h2", 9093, Guid.NewGuid())],
            },
            new PosixFileSystem(),
            TimeProvider.System);

        AssertKept("that cluster has other nodes");
    }

    private static BrokerConfig ConfigOf(string logDirs, string roles = "broker", string listener = "") =>
        BrokerConfig.Parse(
            ServerProperties.Empty.With(
            [
                "node.id=2", $"process.roles={roles}", $"log.dirs={logDirs}",
                $"listeners=PLAINTEXT://h1:9092{listener}",
                "controller.listener.names=CONTROLLER", "controller.quorum.bootstrap.servers=h1:9093,h2:9093",
            ]),
            "h1").Config;

    private static IReadOnlyList<FormattedDirectory> Format(string logDirs, bool isDryRun = false) =>
        StorageFormatter.Format(
            new() { Config = ConfigOf(logDirs), ClusterId = "new", ReplacesEmpty = true, IsDryRun = isDryRun },
            new PosixFileSystem(),
            TimeProvider.System);

    // A new directory that comes first in log.dirs is not formatted either.
    private void AssertKept(string reason)
    {
        var before = Files();
        Assert.Contains(reason, Assert.Throws<IOException>(() => Format($"{_scratch.Path}/new,{Data}")).Message);
        Assert.Equal(before, Files());
    }

    private Task<NodeHost> StartAsync(params string[] properties) =>
        NodeHost.StartAsync(Data, [ScratchDirectory.SmallJournal, .. properties]);

    private Dictionary<string, string> Files() =>
        Directory.GetFiles(_scratch.Path, "*", SearchOption.AllDirectories)
            .ToDictionary(path => path, path => Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(path))));
}
