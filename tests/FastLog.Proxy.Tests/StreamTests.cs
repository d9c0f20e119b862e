using FastLog.Security.Authorization;

namespace FastLog.Proxy.Tests;

[Collection(nameof(ProxyCluster))]
public sealed class StreamTests(ProxyCluster cluster)
{
    [Fact]
    public async Task A_record_has_its_headers_and_its_time()
    {
        var topic = await cluster.AddTopicAsync(partitionsCount: 2, ("retention.ms", "-1"));

        var reply = await cluster.Root().WriteRecordsAsync(topic, """
            {"partition_id": 1, "timestamp": "2024-02-05T20:14:42.5+01:00",
             "headers": [{"name": "é", "value": "YQ=="}, {"name": "none"}],
             "key": {"data": "k\n", "type": "string"}, "value": {"type": "JSON", "data": [1.0, 2]}}
            """);

        Assert.Equal(
            $$"""{"error_code":200,"cluster_id":"{{cluster.Node(1).ClusterId}}","topic_name":"{{topic}}","""
            + "\"partition_id\":1,\"offset\":0,\"timestamp\":\"2024-02-05T19:14:42.5Z\","
            + "\"key\":{\"type\":\"STRING\",\"size\":2},\"value\":{\"type\":\"JSON\",\"size\":7}}\r\n",
            reply.Text);
        var record = Assert.Single(await cluster.ConsumeAsync(topic, 1, partition: 1));
        Assert.Equal(("k\n", "[1.0,2]"), BatchTests.TextOf(record));
        Assert.Equal(1_707_160_482_500, record.TimestampMs);
        Assert.Equal(
            [("é", false), ("none", true)],
            record.Headers.Select(header => (header.Key, header.Value is null)));
    }

    [Fact]
    public async Task Each_record_is_reported_while_the_stream_goes_on_and_a_bad_one_does_not_end_it()
    {
        var topic = await cluster.AddTopicAsync();
        using var call = new RawCall(cluster.Root(), $"kafka/v3/clusters/any/topics/{topic}/records");

        await call.SendChunkAsync(Record("a") + """{"value":{"type":"BINARY","data":1}}""" + Record("}")[..30]);
        var (first, second) = (await call.ReadReportAsync(), await call.ReadReportAsync());
        await call.SendChunkAsync(Record("}")[30..] + "\n" + Record(new string('x', 500_000)));
        var (third, fourth) = (await call.ReadReportAsync(), await call.ReadReportAsync());

        Assert.Equal([0, null, 1, 2], new[] { first, second, third, fourth }.Select(report => (long?)report["offset"]));
        Assert.Equal(400, (int)second["error_code"]!);
    }

    [Fact]
    public async Task A_long_stream_keeps_its_order()
    {
        var topic = await cluster.AddTopicAsync();
        var values = Enumerable.Range(0, 5000).Select(number => $"{number}").ToArray();

        var reply = await cluster.Root().WriteRecordsAsync(topic, string.Join('\n', values.Select(Record)));

        Assert.Equal(Enumerable.Range(0, 5000), reply.Lines.Select(report => (int)report["offset"]!));
        Assert.Equal(values, (await cluster.ConsumeAsync(topic, 5000)).Select(one => BatchTests.TextOf(one).Value));
    }

    [Fact]
    public async Task The_stream_of_a_deleted_user_ends_at_its_next_record()
    {
        var (topic, user) = (await cluster.AddTopicAsync(), await cluster.AddUserAsync());
        await cluster.AllowAsync(user, AclOperation.Write, topic);
        using var call = new RawCall(cluster.As(user), $"v3/clusters/any/topics/{topic}/records");
        await call.SendChunkAsync(Record("a"));
        Assert.Equal(200, (int)(await call.ReadReportAsync())["error_code"]!);

        await cluster.Admin.DeletePasswordAsync(user, ["SCRAM-SHA-256"]);
        await cluster.SettleAsync();
        await call.SendChunkAsync(Record("b"));

        Assert.Equal(40101, (int)(await call.ReadReportAsync())["error_code"]!);
        (await cluster.As(user).WriteValuesAsync(topic, 1)).AssertRefused(40101, "password is wrong");
        Assert.Equal(1, await cluster.EndOfAsync(topic));
    }

    [Theory]
    [InlineData("", 400, "no record")]
    [InlineData("""[{"value":null}]""", 400, "no brackets")]
    [InlineData("""{"value":{"type":"JSON","data":1}""", 400, "ends within a record")]
    [InlineData("""{"value":{"type":"TEXT","data":"a"}}""", 400, "must be one of")]
    [InlineData("""{"value":{"type":"JSON","schema_id":1,"data":1}}""", 400, "names a schema")]
    [InlineData("""{"timestamp":"2024-02-05T20:14:42"}""", 400, "with its zone")]
    [InlineData("""{"value":{"data":1}}""", 42205, "not found")]
    [InlineData("""{"partition_id":-1}""", 40402, "not -1")]
    public async Task A_lone_bad_record_has_the_status_of_its_error(string body, int errorCode, string words)
    {
        var topic = await cluster.AddTopicAsync();

        (await cluster.Root().WriteRecordsAsync(topic, body)).AssertRefused(errorCode, words);

        Assert.Equal(0, await cluster.EndOfAsync(topic));
    }

    private static string Record(string value) => $$$"""{"value":{"type":"STRING","data":"{{{value}}}"}}""";
}
