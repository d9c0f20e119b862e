using System.Buffers;
using System.Text;
using FastLog.Client;
using FastLog.Configs;
using FastLog.Hosting;
using FastLog.Protocol;
using FastLog.Records;
using FastLog.Schemas;
using static FastLog.Registry.Tests.Rest;

namespace FastLog.Registry.Tests;

public sealed class ValidationTests
{
    private const string OfValues = "confluent.value.schema.validation";

    [Fact]
    public async Task A_topic_that_asks_takes_only_ids_of_its_subject()
    {
        await using var node = await RegistryNode.StartAsync();
        await using var admin = node.NewAdmin();
        await using var producer = node.NewProducer();
        await admin.CreateTopicAsync(Topic("orders", (OfValues, "true")));
        await admin.CreateTopicAsync(Topic("free"));
        var own = await node.Rest.AskAsync("POST subjects/orders-value/versions", new { schema = Record("Order") });
        var foreign = await node.Rest.RegisterAsync("other-value", Record("Other"));
        byte[] header = [1, .. Guid.Parse((string)own["guid"]!).ToByteArray(bigEndian: true)];

        await producer.ProduceAsync("orders", new() { Key = new byte[1], Value = Framed((int)own["id"]!) });
        await RefusedAsync(producer, "orders", new() { Value = "plain"u8.ToArray() }, "no schema id");
        await RefusedAsync(producer, "orders", new() { Value = Framed(foreign) }, "subject orders-value");
        await RefusedAsync(producer, "orders", new() { Value = Framed(99) }, "schema id 99");
        await producer.ProduceAsync("free", new ProducerRecord { Value = new byte[1] });
        await producer.ProduceAsync("orders", new ProducerRecord { Key = new byte[1] });
        var last = await producer.ProduceAsync("orders", new ProducerRecord
        {
            Value = new byte[1],
            Headers = [new RecordHeader(Encoding.UTF8.GetBytes(WireFormat.ValueHeader), header)],
        });
        Assert.Equal(2, last.Offset);

        await node.Rest.TextAsync("DELETE subjects/orders-value");
        await RefusedAsync(producer, "orders", new() { Value = Framed((int)own["id"]!) }, "not registered");
        Assert.Contains(
            await admin.DescribeConfigsAsync(ConfigResourceType.Topic, "orders"), key => key.Name == OfValues);
        Assert.DoesNotContain(
            await admin.DescribeConfigsAsync(ConfigResourceType.Topic, "free"), key => key.Name == OfValues);
    }

    [Theory]
    [InlineData("RecordName", "shop.Second", "t-key")]
    [InlineData("TopicRecordName", "t-shop.Second", "shop.Second")]
    public async Task The_strategy_says_which_subjects_count(string strategy, string right, string wrong)
    {
        await using var node = await RegistryNode.StartAsync();
        await using var admin = node.NewAdmin();
        await using var producer = node.NewProducer();
        await admin.CreateTopicAsync(Topic(
            "t",
            ("confluent.key.schema.validation", "true"),
            ("confluent.key.subject.name.strategy", $"io.confluent.kafka.serializers.subject.{strategy}Strategy")));
        var file = new
        {
            schemaType = "PROTOBUF",
            schema = "syntax = \"proto3\"; package shop; message First {} message Second {}",
        };
        var record = new ProducerRecord { Key = Framed(1), Value = new byte[1] };

        await node.Rest.TextAsync($"POST subjects/{wrong}/versions", file);
        await RefusedAsync(producer, "t", record, "key has the schema id 1");
        await node.Rest.TextAsync($"POST subjects/{right}/versions", file);
        await producer.ProduceAsync("t", record);
    }

    [Theory]
    [InlineData(CompressionType.None)]
    [InlineData(CompressionType.Lz4)]
    [Trait("Speed", "Slow")]
    public async Task A_good_batch_costs_no_allocation_and_a_bad_one_names_its_record(CompressionType compression)
    {
        await using var node = await RegistryNode.StartAsync();
        var id = await node.Rest.RegisterAsync("t-value", Record("Order"));
        var validator = node.Host.Server.Registry!.FindValidator!();
        var asked = new SchemaValidation(SubjectStrategy.None, SubjectStrategy.TopicName);
        var good = Batch(id, id, id);

        Assert.Equal(0, Allocations.OfSteadyState(() => Assert.Null(validator.Check("t", asked, good))));
        Assert.Equal(1, Assert.Single(validator.Check("t", asked, Batch(id, 7, id))!).RecordIndex);

        ReadOnlySequence<byte> Batch(params int[] ids)
        {
            using var batch = new RecordBatchBuilder();
            batch.Begin(compression: compression);
            Array.ForEach(ids, one => batch.TryAppend(0, [], Framed(one)));
            return TestBatches.InPieces(batch.Build().ToArray(), 40);
        }
    }

    [Fact]
    public async Task A_schema_is_parsed_for_its_name_only_where_there_is_time()
    {
        await using var node = await RegistryNode.StartAsync();
        var id = await node.Rest.RegisterAsync("Order", Record("Order"));
        var validator = node.Host.Server.Registry!.FindValidator!();
        var asked = new SchemaValidation(SubjectStrategy.None, SubjectStrategy.RecordName);
        using var builder = new RecordBatchBuilder();
        builder.Begin();
        builder.TryAppend(0, [], Framed(id));
        var batch = new ReadOnlySequence<byte>(builder.Build().ToArray());

        Assert.NotNull(validator.Check("t", asked, batch));
        Assert.Null(validator.Check("t", asked, batch, mayParse: true));
        Assert.Null(validator.Check("t", asked, batch));
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task A_leader_without_a_listener_knows_an_id_that_another_node_has_just_given()
    {
        using var scratch = new ScratchDirectory(isInMemory: true);
        using var layout = new LoopbackCluster("RegistryNodesAAAAAAAAA", 3);
        var starts = Enumerable.Range(1, 3).Select(id => NodeHost.StartAsync(
            Path.Combine(scratch.Path, $"{id}"),
            layout.PropertiesOf(id).Concat(id < 3 ? [RegistryNode.Listener] : [])));
        var nodes = await Task.WhenAll(starts);
        await using NodeHost first = nodes[0], second = nodes[1], third = nodes[2];
        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = layout.BootstrapServers });
        await using var producer = new Producer(new ProducerOptions { BootstrapServers = layout.BootstrapServers });
        await admin.CreateTopicAsync(Topic("t", (OfValues, "true")) with { PartitionsCount = -1, Replicas = [[3]] });
        Rest[] registries = [new(first.SchemaRegistryUrl!), new(second.SchemaRegistryUrl!)];

        for (var round = 0; round < 6; round++)
        {
            var schema = Record("Order", $"f{round}?");
            var id = await registries[round % 2].RegisterAsync("t-value", schema);
            Assert.Equal(
                schema, await registries[1 - (round % 2)].TextAsync("GET subjects/t-value/versions/-1/schema"));
            Assert.Equal(round, (await producer.ProduceAsync("t", new ProducerRecord { Value = Framed(id) })).Offset);
        }

        Assert.Null(third.SchemaRegistryUrl);
        await RefusedAsync(producer, "t", new() { Value = Framed(7) }, "schema id 7");
    }

    private static byte[] Framed(int id) => WireFormat.Frame(id, [0]);

    private static NewTopic Topic(string name, params (string Key, string Value)[] configs) =>
        new(name, 1) { Configs = configs.ToDictionary() };

    private static async Task RefusedAsync(Producer producer, string topic, ProducerRecord record, string reason)
    {
        var refusal = await Assert.ThrowsAsync<KafkaException>(() => producer.ProduceAsync(topic, record));
        Assert.Equal(ErrorCode.InvalidRecord, refusal.ErrorCode);
        Assert.Contains(reason, refusal.Message);
    }
}
