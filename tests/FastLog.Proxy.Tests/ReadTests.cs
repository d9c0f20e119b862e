using FastLog.Client;

namespace FastLog.Proxy.Tests;

[Collection(nameof(ProxyCluster))]
public sealed class ReadTests(ProxyCluster cluster)
{
    [Fact]
    public async Task Records_are_read_from_an_offset_up_to_a_size_as_json_or_binary()
    {
        var topic = await cluster.AddTopicAsync(1, ("compression.type", "zstd"));
        await cluster.Root().WriteAsync(topic, """{"records":[{"value":0},{"key":"k","value":1.50},{},{"value":3}]}""");

        var one = await cluster.Root().AskAsync(Records(topic, "offset=1&max_bytes=1"), "json");
        var rest = await cluster.Root(1).AskAsync(Records(topic, "offset=2&timeout=1000&max_bytes=100000"));

        Assert.Equal($$"""[{"topic":"{{topic}}","key":"k","value":1.50,"partition":0,"offset":1}]""", one.Text);
        Assert.Equal([null, "Mw=="], rest.Json.AsArray().Select(record => (string?)record!["value"]));
        Assert.Equal("[]", (await cluster.Root().AskAsync(Records(topic, "offset=4"))).Text);
    }

    [Fact]
    public async Task A_read_waits_for_records_and_passes_over_aborted_ones()
    {
        var topic = await cluster.AddTopicAsync();
        await using var producer =
            new Producer(new ProducerOptions { BootstrapServers = cluster.Bootstrap, TransactionalId = topic });
        await producer.InitTransactionsAsync();
        var reading = cluster.Root().AskAsync(Records(topic, "offset=0&timeout=30000&max_bytes=1"), "json");

        await producer.BeginTransactionAsync();
        await producer.ProduceAsync(topic, new ProducerRecord { Value = "1"u8.ToArray() });
        await producer.AbortTransactionAsync();
        await producer.BeginTransactionAsync();
        await producer.ProduceAsync(topic, new ProducerRecord { Value = "2"u8.ToArray() });
        Assert.Equal("[]", (await cluster.Root().AskAsync(Records(topic, "offset=0"))).Text);
        await producer.CommitTransactionAsync();

        var record = Assert.Single((await reading).Json.AsArray())!;
        Assert.Equal((2, 2), ((int)record["value"]!, (int)record["offset"]!));
    }

    [Fact]
    public async Task Many_readers_that_wait_do_not_keep_another_from_reading()
    {
        var (quiet, full) = (await cluster.AddTopicAsync(), await cluster.AddTopicAsync());
        await cluster.Root().WriteValuesAsync(full, 1);
        var waiting = Enumerable.Range(0, 100)
            .Select(_ => cluster.Root().AskAsync(Records(quiet, "offset=0&timeout=30000"))).ToArray();

        Assert.Single((await cluster.Root().AskAsync(Records(full, "offset=0"))).Json.AsArray());
        await cluster.Root().WriteValuesAsync(quiet, 1);

        Assert.All(await Task.WhenAll(waiting), reply => Assert.Single(reply.Json.AsArray()));
    }

    [Fact]
    public async Task What_cannot_be_read_is_explained()
    {
        var (topic, root) = (await cluster.AddTopicAsync(), cluster.Root());
        await root.WriteAsync(topic, """{"records":[{"value":"MQ=="},{"value":"/w=="}]}""", "binary");

        Assert.Single((await root.AskAsync(Records(topic, "offset=0"), "json")).Json.AsArray());
        (await root.AskAsync(Records(topic, "offset=1"), "json")).AssertRefused(42206, "offset 1 is not JSON");
        (await root.AskAsync(Records(topic, "offset=9"))).AssertRefused(40002, "from 0 to 2");
        (await root.AskAsync(Records(topic, "offset=-1"))).AssertRefused(400, "offset");
        (await root.AskAsync(Records(topic, "offset=0"), "avro")).AssertRefused(406, "Accept");
        (await root.AskAsync($"topics/{topic}/partitions/1/records?offset=0")).AssertRefused(40402, "not 1");
        (await root.AskAsync(Records("missing", "offset=0"))).AssertRefused(40401, "missing");
        (await root.PostAsync("consumers/group", "{}", "application/json")).AssertRefused(501, "no consumer instances");
    }

    [Fact]
    public async Task Topics_and_partitions_are_listed()
    {
        var (topic, root) = (await cluster.AddTopicAsync(1, ("retention.ms", "86400000")), cluster.Root());
        const string Partition =
            """{"partition":0,"leader":1,"replicas":[{"broker":1,"leader":true,"in_sync":true}]}""";

        Assert.Contains($"\"{topic}\"", (await root.AskAsync("topics")).Text);
        Assert.Equal("""{"brokers":[1,2]}""", (await root.AskAsync("brokers")).Text);
        Assert.Equal($"[{Partition}]", (await root.AskAsync($"topics/{topic}/partitions")).Text);
        Assert.Equal(Partition, (await root.AskAsync($"topics/{topic}/partitions/0")).Text);
        Assert.Equal("86400000", (string?)(await root.AskAsync($"topics/{topic}")).Json["configs"]!["retention.ms"]);
        Assert.Contains($"\"cluster_id\":\"{cluster.Node(1).ClusterId}\"", (await root.AskAsync("v3/clusters")).Text);
    }

    private static string Records(string topic, string query) => $"topics/{topic}/partitions/0/records?{query}";
}
