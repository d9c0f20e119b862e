using System.CommandLine;
using FastLog.Configs.Variables;
using FastLog.Server.Commands;
using FastLog.Server.Commands.Init;

namespace FastLog.Server.Tests.Commands.Init;

/// <summary>What <c>cluster init</c> writes into its folder, and what it refuses.</summary>
public sealed class InitFolderTests : IDisposable
{
    private const string Three = "h1=a h2=b h3=c";

    private readonly ScratchDirectory _scratch = new(isInMemory: true);

    private string Folder => Path.Combine(_scratch.Path, "prod");

    public void Dispose() => _scratch.Dispose();

    /// <summary>Runs the command in this process, and returns what it prints.</summary>
    internal static string Run(string folder, params string[] words)
    {
        var (options, command) = (new InitOptions(), new Command("init"));
        options.AddTo(command);
        var parsed = command.Parse([folder, .. words]);
        Assert.Empty(parsed.Errors);
        return InitCommand.Run(options, parsed).Steps;
    }

    [Fact]
    public void Secrets_are_closed_and_nodes_get_neither_the_key_of_the_CA_nor_the_passwords_of_users()
    {
        var printed = Init($"{Three} --user app");

        Assert.All(
            Directory.GetFileSystemEntries(_scratch.Path, "*", SearchOption.AllDirectories),
            path => Assert.Equal(Directory.Exists(path) ? "700" : "600", ModeOf(path)));
        string[] secrets =
        [
            Read("ca-key.pem").Split("PRIVATE KEY-----")[1], Read("admin/admin.password").Trim(),
            Read("admin/app.password").Trim(), Read("admin/prometheus/prod-password").Trim(),
        ];
        var handedOut = Contents().Where(file => file.Key.Contains("fastlog-node-")).Select(file => file.Value);
        Assert.Equal(15, handedOut.Count());
        Assert.Distinct(secrets);
        Assert.All(handedOut.Append(printed), text => Assert.DoesNotContain(secrets, text.Contains));
    }

    [Fact]
    public void The_rest_proxy_is_on_for_later_nodes_too()
    {
        Assert.Contains("REST proxy on port 18082", Init($"{Three} --rest-proxy --port rest=18082"));
        Init("--add fourth=a");

        var nodes = Contents().Where(file => file.Key.EndsWith("server.properties", StringComparison.Ordinal)).ToList();

        Assert.Equal(4, nodes.Count);
        Assert.All(nodes, file => Assert.Contains("\nrest.proxy.listeners=https://:18082\n", file.Value));
    }

    [Fact]
    public void Later_runs_change_no_file_but_what_the_folder_remembers()
    {
        Init(Three);
        foreach (var line in (string[])["--add h4=a", "--renew", "--new-ca", "--renew", "--drop-old-ca", "--forget h4"])
        {
            var before = Contents().Where(file => Path.GetFileName(file.Key) != "cluster.json").ToList();
            Init(line);
            Assert.Empty(before.Except(Contents()));
        }

        Assert.NotEqual(Read("fastlog-node-1/node.pem"), Read("3-renew/fastlog-node-1/node.pem"));
        Assert.Equal(Read("5-renew/fastlog-node-4/node.pem"), Read("6-drop-old-ca/fastlog-node-4/node.pem"));
        Assert.Contains("8-add/fastlog-node-5 h4:", Init("--add h4=a --controllers 1"));
        Assert.Contains("auto.join.enable=true", Read("8-add/fastlog-node-5/server.properties"));
        Assert.Contains("--no-initial-controllers", Read("8-add/fastlog-node-5/format.args"));
    }

    [Theory]
    [InlineData("h1", "1")]
    [InlineData("h1 h2", "1")]
    [InlineData("h1=a h2=a h3=b h4=c", "1 3 4")]
    [InlineData("h1=a h2=a h3=a h4=b h5=b h6=c", "1 2 4 5 6")]
    [InlineData("h1 h2 h3 h4 h5 --controllers 3", "1 2 3")]
    public void An_odd_number_of_hosts_are_controllers_and_are_spread_over_the_racks(string line, string expected)
    {
        Init(line);

        var nodes = Directory.GetDirectories(Folder, "fastlog-node-*").Order()
            .Select(folder => NodeSettings.Read(new($"{folder}/server.properties") { IsFromEnvironment = false }));
        Assert.All(nodes, node => Assert.Empty(node.Warnings));
        var controllers = nodes.Select(node => node.Config).Where(config => config.IsController);
        Assert.Equal(expected, string.Join(' ', controllers.Select(config => config.NodeId)));
    }

    [Fact]
    public void Addresses_and_folders_stay_text_in_commands_properties_and_the_job()
    {
        var folder = Path.Combine(_scratch.Path, "it's $HOME: x");
        var printed = Run(folder, "[2001:DB8:0::1]", "10.0.0.2", "Kafka3.Example.com", "--name", "no");

        Assert.Contains(
            $"scp -rp '{_scratch.Path}/it'\\''s $HOME: x/fastlog-node-1' '[2001:db8::1]:' && ssh -t 2001:db8::1 '",
            printed);
        var config = NodeSettings.Read(new($"{folder}/fastlog-node-1/server.properties")).Config;
        Assert.All(config.AdvertisedListeners, listener => Assert.Equal("2001:db8::1", listener.Host));
        Assert.Equal(
            ["- '[2001:db8::1]:9644'", "- '10.0.0.2:9644'", "- 'kafka3.example.com:9644'"],
            File.ReadLines($"{folder}/admin/prometheus/no.yml").TakeLast(3).Select(line => line.Trim()));
    }

    [Theory]
    [InlineData("-- -oProxyCommand", "is not a host")]
    [InlineData("h1;id", "is not a host")]
    [InlineData("h1\n", "'h1\\u000a' is not a host")]
    [InlineData("h1:9092", "without a port")]
    [InlineData("root@h1", "is not a host")]
    [InlineData("10.1", "is not a host")]
    [InlineData("10.0.0.256", "is not a host")]
    [InlineData("0x7f000001", "is not a host")]
    [InlineData("0.0.0.0", "is not a host")]
    [InlineData("fe80::1%eth0", "is not a host")]
    [InlineData("h1 H1", "the host h1 would be in the cluster twice")]
    [InlineData("h1=a h2", "h2 has no rack")]
    [InlineData("h1=${env:X}", "is not a rack")]
    [InlineData("h1=", "is not a rack")]
    [InlineData("h1 h2 --controllers 2", "odd number")]
    [InlineData("h1 h2 --controllers 3", "more than the 2 host(s)")]
    [InlineData("h1 --user fastlog-node", "needs that name itself")]
    [InlineData("h1 --user admin", "needs that name itself")]
    [InlineData("h1 --user ../x", "is not a user name")]
    [InlineData("h1 --name a'b", "is not a name for the cluster")]
    [InlineData("h1 --log-dirs data", "absolute path")]
    [InlineData("h1 --log-dirs /home/data", "that the service can see")]
    [InlineData("h1 --port nodes=9092", "the port 9092")]
    [InlineData("h1 --port web=8080", "expected one of clients")]
    [InlineData("h1 --days 0", "between 1 and")]
    [InlineData("h1 --ca ca.pem", "go together")]
    [InlineData("--days 1", "give the hosts")]
    [InlineData("--add h4", "has no cluster.json")]
    public void A_mistake_is_named_and_leaves_nothing_behind(string line, string expected)
    {
        Assert.Contains(expected, RefusalOf(line));
        Assert.Empty(Directory.GetFileSystemEntries(_scratch.Path));
    }

    [Theory]
    [InlineData(Three, "has a cluster already")]
    [InlineData("--add h2=b", "the host h2")]
    [InlineData("--add h4", "h4 has no rack")]
    [InlineData("--add h4=a --user app", "--user does not apply to --add")]
    [InlineData("--renew h1", "give no hosts")]
    [InlineData("--renew --new-ca", "a run each")]
    [InlineData("--drop-old-ca", "only one CA")]
    [InlineData("--forget h9", "h9 is not a host")]
    [InlineData("--forget h1 h2 h3", "no controller")]
    public void A_mistake_in_a_later_run_changes_nothing(string line, string expected)
    {
        Init(Three);
        var before = Contents();

        Assert.Contains(expected, RefusalOf(line));
        Assert.Equal(before, Contents());
    }

    [Fact]
    public void The_steps_of_a_new_CA_cannot_be_taken_in_the_wrong_order()
    {
        Init(Three);
        Init("--new-ca");
        Assert.Contains("run --renew first", RefusalOf("--drop-old-ca"));
        Init("--renew");
        Assert.Contains("run --drop-old-ca first", RefusalOf("--new-ca"));
    }

    [Theory]
    [InlineData("\"format\": 1", "\"format\": 2", "has format 2")]
    [InlineData("\"h1\"", "\"h1; id\"", "is damaged: 'h1; id' is not a host")]
    [InlineData("\"nodes\": [", "\"nodes\": ", "is damaged")]
    public void A_newer_or_damaged_memory_is_refused(string text, string replacement, string expected)
    {
        Init(Three);
        File.WriteAllText(Path.Combine(Folder, "cluster.json"), Read("cluster.json").Replace(text, replacement));

        Assert.Contains(expected, RefusalOf("--renew"));
    }

    [Fact]
    public void What_a_killed_run_left_does_not_block_the_next_but_other_files_do()
    {
        Directory.CreateDirectory(Path.Combine(Folder, ".unfinished/admin"));
        File.WriteAllText(Path.Combine(Folder, "notes.txt"), "mine");
        Assert.Contains("is not an empty folder", RefusalOf(Three));

        File.Delete(Path.Combine(Folder, "notes.txt"));
        Init(Three);

        Assert.False(Directory.Exists(Path.Combine(Folder, ".unfinished")));
        Assert.Equal("700", ModeOf(Folder));
    }

    [Fact]
    public void A_write_that_fails_halfway_takes_back_its_files()
    {
        Init(Three);
        var (before, folder) = (Contents(), new ClusterFolder(Folder));
        var files = new Dictionary<string, string> { ["new/a"] = "a", ["ca-key.pem"] = "another key" };

        Assert.Throws<IOException>(() => folder.Write(files, folder.ReadCluster()));
        Assert.Equal(before, Contents());
    }

    private static string ModeOf(string path) => Convert.ToString((int)File.GetUnixFileMode(path), 8);

    private string Init(string line) => Run(Folder, line.Split(' '));

    private string RefusalOf(string line)
    {
        var refusal = Assert.ThrowsAny<Exception>(() => Init(line));
        Assert.NotNull(CommandLine.ExitCodeOf(refusal));
        return refusal.Message;
    }

    private string Read(string name) => File.ReadAllText(Path.Combine(Folder, name));

    private Dictionary<string, string> Contents() =>
        Directory.GetFiles(Folder, "*", SearchOption.AllDirectories).ToDictionary(path => path, File.ReadAllText);
}
