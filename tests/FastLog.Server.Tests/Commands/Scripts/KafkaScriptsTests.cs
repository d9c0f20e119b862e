using FastLog.Hosting;
using FastLog.Network;
using FastLog.Server.Commands.Scripts;

namespace FastLog.Server.Tests.Commands.Scripts;

[Trait("Speed", "Slow")]
public sealed class KafkaScriptsTests : IDisposable
{
    private readonly ScratchDirectory _scratch = new();
    private readonly Executable _shell;

    public KafkaScriptsTests() => _shell = new Executable(_scratch.Path);

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task An_init_container_waits_for_the_broker_and_makes_its_topics()
    {
        using var ports = new ReservedPorts(1);
        var topics = $"kafka-topics.sh --bootstrap-server PLAINTEXT://127.0.0.1:{ports[0]}";
        using var early = _shell.Start($"{topics} --create --topic orders --partition 2 --config retention.ms=5000");
        Assert.Contains("trying again", await early.StandardError.ReadLineAsync(), StringComparison.Ordinal);
        await using var node = await StartAsync($"listeners=PLAINTEXT://127.0.0.1:{ports[0]}");
        Assert.Equal("Created topic orders.\n", await early.StandardOutput.ReadToEndAsync());

        Assert.Equal("", await _shell.SucceedAsync($"{topics} --create --if-not-exists --topic orders"));
        Assert.Equal(
            (1, "Error while executing topic command : Topic 'orders' already exists.\n", ""),
            await _shell.RunAsync($"{topics} --create --topic orders"));
        Assert.Equal("orders\n", await _shell.SucceedAsync($"{topics} --list"));
        Assert.Equal("", await _shell.SucceedAsync($"{topics} --alter --topic orders --partitions 3"));
        Assert.Matches(
            @"\ATopic: orders\tTopicId: \S{22}\tPartitionCount: 3\tReplicationFactor: 1\tConfigs: \S*retention.ms=5000"
            + @"\S*\n(\tTopic: orders\tPartition: \d\tLeader: 1\tReplicas: 1\tIsr: 1\tElr: \tLastKnownElr: \n){3}\z",
            await _shell.SucceedAsync($"{topics} --describe --topic ord.*"));
        Assert.Equal("", await _shell.SucceedAsync($"{topics} --delete --topic orders"));
        Assert.Equal(
            (1, "Error while executing topic command : Topic 'orders' does not exist as expected\n", ""),
            await _shell.RunAsync($"{topics} --describe --topic orders"));
    }

    [Fact]
    public async Task Health_checks_pass_with_a_login()
    {
        const string Plain = "org.apache.kafka.common.security.plain.PlainLoginModule required";
        await using var node = await StartAsync(
            "listeners=SASL_PLAINTEXT://127.0.0.1:0,PLAINTEXT://127.0.0.1:0",
            "sasl.enabled.mechanisms=PLAIN",
            $"listener.name.sasl_plaintext.plain.sasl.jaas.config={Plain} user_a=\"b\";");
        await File.WriteAllLinesAsync(
            Path.Combine(_scratch.Path, "client.properties"),
            [
                "security.protocol=SASL_PLAINTEXT", "sasl.mechanism=PLAIN",
                $"sasl.jaas.config={Plain} username=a password=b;",
            ]);
        var options = $"--bootstrap-server={node.BootstrapServers} --command-config client.properties";

        Assert.StartsWith(
            $"{node.BootstrapServers} (id: 1 rack: null isFenced: false) -> (\n\tProduce(0): 0 to ",
            await _shell.SucceedAsync($"kafka-broker-api-versions {options}"),
            StringComparison.Ordinal);
        Assert.Equal(
            $"Cluster ID: {node.ClusterId}\n", await _shell.SucceedAsync($"kafka-cluster cluster-id {options}"));
        Assert.StartsWith(
            $"ClusterId:              {node.ClusterId}\nLeaderId:               1\n",
            await _shell.SucceedAsync($"kafka-metadata-quorum.sh {options} describe --status"),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Health_checks_fail_without_a_broker()
    {
        using var ports = new ReservedPorts(1);
        await File.WriteAllTextAsync(Path.Combine(_scratch.Path, "hasty.properties"), "default.api.timeout.ms=1");
        var server = $"--bootstrap-server 127.0.0.1:{ports[0]}";

        Assert.Equal(1, (await _shell.RunAsync($"kafka-broker-api-versions.sh {server}")).ExitCode);
        Assert.Equal(
            1, (await _shell.RunAsync($"kafka-topics --list {server} --command-config hasty.properties")).ExitCode);
    }

    [Fact]
    public async Task Storage_is_formatted_once()
    {
        var data = Path.Combine(_scratch.Path, "data");
        await File.WriteAllLinesAsync(
            Path.Combine(_scratch.Path, "server.properties"),
            [
                "process.roles=broker,controller", "node.id=1", "controller.quorum.voters=1@localhost:9093",
                "listeners=PLAINTEXT://:9092,CONTROLLER://:9093", "controller.listener.names=CONTROLLER",
                $"log.dirs={data}",
            ]);
        var id = (await _shell.SucceedAsync("kafka-storage.sh random-uuid")).Trim();
        var format = $"kafka-storage format --cluster-id={id} -c server.properties";

        Assert.StartsWith(
            $"Formatting metadata directory {data} with metadata.version ",
            await _shell.SucceedAsync($"{format} --add-scram SCRAM-SHA-512=[name=a,password=b]"),
            StringComparison.Ordinal);
        Assert.Equal(1, (await _shell.RunAsync(format)).ExitCode);
        Assert.Equal(
            "All of the log directories are already formatted.\n",
            await _shell.SucceedAsync($"{format} --ignore-formatted"));
    }

    [Theory]
    [InlineData("kafka-console-consumer.sh --topic t", "use fastlog consume")]
    [InlineData("kafka-topics --alter --topic t --config a=b", "use fastlog topic")]
    [InlineData("kafka-cluster.sh unregister --id 1", "use fastlog cluster describe and unregister")]
    public async Task What_is_not_there_names_the_command(string line, string advice)
    {
        var (exitCode, _, errors) = await _shell.RunAsync(line);

        Assert.Equal(1, exitCode);
        Assert.Contains(advice, errors, StringComparison.Ordinal);
    }

    [Fact]
    public void The_list_that_images_link_has_all_names()
    {
        Assert.Equal(
            KafkaScripts.Names,
            File.ReadLines(Checkout.PathOf("src/FastLog.Server/Commands/Scripts/names.txt")));
    }

    private Task<NodeHost> StartAsync(params string[] properties) =>
        NodeHost.StartAsync(Path.Combine(_scratch.Path, "data"), properties);
}
