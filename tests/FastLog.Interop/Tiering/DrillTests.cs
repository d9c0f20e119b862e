using System.Text.Json;
using Avro;
using Avro.Generic;
using Confluent.Kafka;
using Confluent.Kafka.SyncOverAsync;
using Confluent.SchemaRegistry;
using Confluent.SchemaRegistry.Serdes;
using FastLog.Interop.Cluster;
using FastLog.Interop.Harness;
using FastLog.Testing.Stores;
using NewTopic = FastLog.Client.NewTopic;

namespace FastLog.Interop.Tiering;

/// <summary>An application on Confluent's client logs in, reads Avro payments in a group, and keeps their sum in a
/// compacted topic.</summary>
public sealed class DrillTests(AzuriteServer azurite) : IClassFixture<AzuriteServer>
{
    private const string Payments = "payments";
    private const string Sums = "sums";

    private static readonly RecordSchema Payment = (RecordSchema)Avro.Schema.Parse(
        """{"type":"record","name":"Payment","fields":[{"name":"cents","type":"long"}]}""");

    private readonly int[] _loginPorts = [LoopbackPort.Free(), LoopbackPort.Free(), LoopbackPort.Free()];
    private readonly SchemaRegistryConfig _registry = new()
    {
        Url = $"http://127.0.0.1:{LoopbackPort.Free()}",
        BasicAuthUserInfo = "billing:its password",
    };

    private ClientConfig Login => new()
    {
        BootstrapServers = string.Join(',', _loginPorts.Select(port => $"127.0.0.1:{port}")),
        SecurityProtocol = SecurityProtocol.SaslPlaintext,
        SaslMechanism = SaslMechanism.ScramSha256,
        SaslUsername = "billing",
        SaslPassword = "its password",
    };

    [Fact]
    public async Task After_all_nodes_were_wiped_one_command_lets_an_application_go_on_where_it_was()
    {
        await using var minio = await MinioServer.StartAsync();
        await DrillAsync(minio.Settings("drill"));
    }

    [Fact]
    public async Task The_application_goes_on_from_a_store_in_Azure_too() =>
        await DrillAsync(AzuriteServer.Settings("drill", await azurite.GetPortAsync()));

    private async Task DrillAsync(string[] store)
    {
        await using var cluster =
            ServerCluster.CreateCombined(3, [.. store, "remote.log.manager.task.interval.ms=100"]);
        await AddListenersAsync(cluster);
        await cluster.StartStoppedAsync();
        await cluster.Admin.SetPasswordAsync(Login.SaslUsername, Login.SaslPassword, ["SCRAM-SHA-256"]);
        await CreateAsync(cluster, Payments, ("remote.storage.enable", "true"), ("segment.ms", "200"));
        await CreateAsync(cluster, Sums, ("cleanup.policy", "compact"), ("fastlog.remote.snapshot.enable", "true"));
        await PayAsync(1, 2, 4, 8, 16);
        Assert.Equal(1 + 2 + 4, await Task.Run(() => AddUpAsync(3)));
        string[] restore =
        [
            "cluster", "restore", "--json", "-b", cluster.BootstrapServers,
            .. store.SelectMany(setting => new[] { "--override", setting }),
        ];
        await cluster.UntilAsync("the store has it all", () => IsSavedAsync(cluster, restore));

        await cluster.KillAllAsync();
        cluster.Nodes.ToList().ForEach(node => node.EmptyDisk());
        await cluster.StartStoppedAsync();
        Assert.Empty(await cluster.Admin.DescribeUsersAsync());
        await ExternalProgram.SucceedAsync(TestRunPaths.Server, [.. restore, "--execute", "--old-cluster-is-gone"]);

        // A node may hear of the user a moment after the controller, and a login that fails is not tried again.
        await CreateAsync(cluster, "clicks");
        using var registry = new CachedSchemaRegistryClient(_registry);
        var other = new Confluent.SchemaRegistry.Schema("\"string\"", SchemaType.Avro);
        Assert.InRange(await registry.RegisterSchemaAsync("clicks-value", other), 100_000, int.MaxValue);
        await PayAsync(32);
        Assert.Equal(63, await Task.Run(() => AddUpAsync(3)));
        Assert.Equal(1, (await registry.GetLatestSchemaAsync($"{Payments}-value")).Id);
    }

    private static async Task CreateAsync(ServerCluster cluster, string topic, params (string, string)[] configs)
    {
        await cluster.Admin.CreateTopicAsync(new NewTopic(topic, 1, 3) { Configs = configs.ToDictionary() });
        await cluster.UntilKnownAsync(topic);
    }

    // The preview of a restore says what the store has.
    private static async Task<bool> IsSavedAsync(ServerCluster cluster, string[] restore)
    {
        var leader = await cluster.LeaderAsync(Payments, 0);
        var replicas = (await cluster.Admin.DescribeLogDirsAsync(leader.Id, [Payments]))
            .SelectMany(directory => directory.Replicas);
        if (replicas.Single().Tiers?.RemoteEndOffset != 5)
        {
            return false;
        }

        var preview = await ExternalProgram.RunAsync(TestRunPaths.Server, restore);
        return preview.ExitCode == 0
            && JsonElement.Parse(preview.Text) is var report
            && report.GetProperty("parts").EnumerateArray().Sum(part => part.GetProperty("savedCount").GetInt32()) == 3
            && report.GetProperty("topics")[1].GetProperty("partitions")[0].GetProperty("endOffset").GetInt32() == 1;
    }

    private async Task AddListenersAsync(ServerCluster cluster)
    {
        foreach (var node in cluster.Nodes)
        {
            var file = Directory.GetFiles(Path.GetDirectoryName(node.LogPath)!, "*.properties").Single();
            var lines = (await File.ReadAllLinesAsync(file)).Select(line =>
                line.StartsWith("listeners=", StringComparison.Ordinal)
                    ? $"{line},SASL_PLAINTEXT://127.0.0.1:{_loginPorts[node.Id - 1]}"
                    : line);
            await File.WriteAllLinesAsync(file,
            [
                .. lines,
                "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT",
                "sasl.enabled.mechanisms=SCRAM-SHA-256",
                $"schema.registry.listeners={(node.Id == 1 ? _registry.Url : "")}",
            ]);
        }
    }

    private async Task PayAsync(params long[] amounts)
    {
        using var registry = new CachedSchemaRegistryClient(_registry);
        var config = new ProducerConfig(Login) { EnableIdempotence = true };
        using var producer = new ProducerBuilder<Null, GenericRecord>(config)
            .SetValueSerializer(new AvroSerializer<GenericRecord>(registry)).Build();
        foreach (var cents in amounts)
        {
            var payment = new GenericRecord(Payment);
            payment.Add("cents", cents);
            await producer.ProduceAsync(Payments, new() { Value = payment }, Wait.Timeout());
        }
    }

    /// <summary>One run of the application: it loads its sum, adds so many payments, and saves both.</summary>
    private async Task<long> AddUpAsync(int count)
    {
        var config = new ConsumerConfig(Login)
        {
            GroupId = "billing",
            EnableAutoCommit = false,
            AutoOffsetReset = AutoOffsetReset.Earliest,
        };
        using var registry = new CachedSchemaRegistryClient(_registry);
        using var payments = new ConsumerBuilder<Ignore, GenericRecord>(config)
            .SetValueDeserializer(new AvroDeserializer<GenericRecord>(registry).AsSyncOverAsync()).Build();
        config.EnablePartitionEof = true;
        using var sums = new ConsumerBuilder<string, long>(config).Build();
        sums.Assign(new TopicPartitionOffset(Sums, 0, Offset.Beginning));
        var sum = 0L;
        while (sums.Consume(Wait.Timeout()) is { IsPartitionEOF: false } saved)
        {
            sum = saved.Message.Value;
        }

        payments.Subscribe(Payments);
        sum += Enumerable.Range(0, count).Sum(_ => (long)payments.Consume(Wait.Timeout()).Message.Value["cents"]);
        using var producer = new ProducerBuilder<string, long>(Login).Build();
        await producer.ProduceAsync(Sums, new() { Key = "all", Value = sum }, Wait.Timeout());
        payments.Commit();
        payments.Close();
        return sum;
    }
}
