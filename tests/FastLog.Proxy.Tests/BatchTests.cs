using System.IO.Compression;
using System.Text;
using FastLog.Client;

namespace FastLog.Proxy.Tests;

[Collection(nameof(ProxyCluster))]
public sealed class BatchTests(ProxyCluster cluster)
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Json_is_stored_with_its_digits_and_null_is_a_tombstone(int node)
    {
        var topic = await cluster.AddTopicAsync();

        var reply = await cluster.Root(node).WriteAsync(topic, """
            {"records": [{"key": "a", "value": {"n": 12345678901234567890.10, "s": "x \" y"}},
                         {"key": "a", "value": null}, {"value": ""}]}
            """);

        Assert.Equal(200, reply.Status);
        Assert.StartsWith("""{"offsets":[{"partition":0,"offset":0,"error_code":null,"error":null},""", reply.Text);
        Assert.EndsWith("""],"key_schema_id":null,"value_schema_id":null}""", reply.Text);
        Assert.Equal(
            [("\"a\"", """{"n":12345678901234567890.10,"s":"x \" y"}"""), ("\"a\"", null), (null, "\"\"")],
            (await cluster.ConsumeAsync(topic, 3)).Select(TextOf));
    }

    [Fact]
    public async Task An_empty_binary_value_is_no_tombstone()
    {
        var topic = await cluster.AddTopicAsync();

        await cluster.Root().WriteAsync(
            topic, """{"records":[{"key":"","value":""},{"key":"YQ"},{"value":"Pz8\/"}]}""", "binary");

        Assert.Equal([("", ""), ("a", null), (null, "???")], (await cluster.ConsumeAsync(topic, 3)).Select(TextOf));
    }

    [Fact]
    public async Task Keys_go_where_a_Kafka_client_sends_them_unless_a_partition_is_named()
    {
        var topic = await cluster.AddTopicAsync(partitionsCount: 7);
        byte[][] keys = [[], .. Enumerable.Range(0, 30).Select(number => Encoding.UTF8.GetBytes($"key-{number}"))];
        await using var producer = cluster.ProducerOf("root");
        var expected = await Task.WhenAll(keys.Select(async key =>
            (await producer.ProduceAsync(topic, new ProducerRecord { Key = key })).Partition));

        var hashed = await cluster.Root().WriteAsync(
            topic, new { records = keys.Select(key => new { key }) }, "binary");
        var named = await cluster.Root().WriteAsync(
            $"{topic}/partitions/5", """{"records":[{"key":"a"},{"key":"a","partition":2}]}""");

        Assert.Equal(expected, PartitionsOf(hashed));
        Assert.Equal([5, 2], PartitionsOf(named));

        static int[] PartitionsOf(Reply reply) =>
            [.. reply.Json["offsets"]!.AsArray().Select(one => (int)one!["partition"]!)];
    }

    [Fact]
    public async Task Requests_at_the_same_time_keep_their_order_across_small_batches()
    {
        var topic = await cluster.AddTopicAsync(1, ("max.message.bytes", "2000"));
        var requests = Enumerable.Range(0, 20)
            .Select(request => Enumerable.Range(0, 100).Select(index => $"{request}.{index}").ToArray()).ToArray();

        var replies = await Task.WhenAll(requests.Select(values => cluster.Root().WriteValuesAsync(topic, values)));

        var stored = await cluster.ConsumeAsync(topic, 2000);
        Assert.Equal(2000, await cluster.EndOfAsync(topic));
        foreach (var (values, reply) in requests.Zip(replies))
        {
            Assert.Equal(reply.Offsets.Order(), reply.Offsets);
            Assert.Equal(values, reply.Offsets.Select(offset => TextOf(stored[(int)offset!]).Value!.Trim('"')));
        }
    }

    [Fact]
    public async Task A_restored_topic_takes_no_record_for_a_duplicate_of_one_before_its_deletion()
    {
        const string Same = """{"timestamp":"2024-01-01T00:00:00Z","value":{"type":"JSON","data":1}}""";
        var topic = await cluster.AddTopicAsync(1, ("retention.ms", "-1"));
        await cluster.Root().WriteRecordsAsync(topic, Same);
        await cluster.Admin.DeleteTopicAsync(topic);
        await cluster.Admin.UndeleteTopicAsync(
            (await cluster.Admin.ListDeletedTopicsAsync()).Single(deleted => deleted.Name == topic));
        await cluster.SettleAsync();

        var reply = await cluster.Root().WriteRecordsAsync(topic, Same);

        Assert.Equal((1, 2), ((int)reply.Json["offset"]!, await cluster.EndOfAsync(topic)));
    }

    [Fact]
    public async Task A_record_that_is_too_large_fails_alone_and_the_status_says_so()
    {
        var topic = await cluster.AddTopicAsync(1, ("max.message.bytes", "2000"));

        var partly = await cluster.Root().WriteValuesAsync(topic, 1, new string('x', 3000), 3);
        var wholly = await cluster.Root().WriteValuesAsync(topic, new string('x', 3000));

        Assert.Equal(207, partly.Status);
        Assert.Equal([0, null, 1], partly.Offsets);
        Assert.Equal(50002, (int)partly.Json["offsets"]![1]!["error_code"]!);
        wholly.AssertRefused(413, "MESSAGE_TOO_LARGE");
    }

    [Theory]
    [InlineData("json", "", 422, "cannot be read")]
    [InlineData("json", """{"records":[]}""", 422, "at least one")]
    [InlineData("json", """{"records":[{"value":1},{"vale":2}]}""", 422, "records[1]: The field \"vale\"")]
    [InlineData("json", """{"records":[{"value":1}],"records":[{"value":2}]}""", 422, "comes twice")]
    [InlineData("json", """{"records":[{"value":1}]} {""", 422, "cannot be read")]
    [InlineData("json", """{"records":[{"value":1},{"value":2,"partition":1}]}""", 40402, "0 to 0, and not 1")]
    [InlineData("json", """{"records":[{"value":1}],"value_schema_id":1}""", 422, "its own Content-Type")]
    [InlineData("binary", """{"records":[{"value":"YQ=="},{"value":"a!"}]}""", 422, "not base64")]
    [InlineData("binary", """{"records":[{"value":{"a":1}}]}""", 422, "a string in base64")]
    [InlineData("avro", """{"records":[{"value":1}]}""", 42202, "value_schema")]
    [InlineData("xml", """{"records":[{"value":1}]}""", 415, "Content-Type")]
    public async Task A_malformed_batch_stores_nothing(string format, string body, int errorCode, string words)
    {
        var topic = await cluster.AddTopicAsync();

        (await cluster.Root().WriteAsync(topic, body, format)).AssertRefused(errorCode, words);

        Assert.Equal(0, await cluster.EndOfAsync(topic));
    }

    [Fact]
    public async Task Size_nesting_and_the_number_of_records_have_limits_also_behind_gzip()
    {
        var topic = await cluster.AddTopicAsync();
        var deep = $$"""{"records":[{"value":{{new string('[', 100)}}{{new string(']', 100)}}}]}""";

        (await cluster.Root().WriteAsync(topic, deep)).AssertRefused(422, "depth of 64");
        (await cluster.Root().WriteValuesAsync(topic, new object[262_145])).AssertRefused(413, "262144 records");
        (await PackedAsync(new string(' ', 17 << 20))).AssertRefused(413, "16777216 bytes");
        Assert.Equal([0], (await PackedAsync("\uFEFF{\r\n\"records\": [{\"value\": 1}]}\r\n")).Offsets);

        Task<Reply> PackedAsync(string body)
        {
            using var packed = new MemoryStream();
            using (var gzip = new GZipStream(packed, CompressionLevel.Fastest))
            {
                gzip.Write(Encoding.UTF8.GetBytes(body));
            }

            var content = new ByteArrayContent(packed.ToArray()) { Headers = { ContentEncoding = { "gzip" } } };
            content.Headers.ContentType = new(Caller.TypeOf("json"));
            var root = cluster.Root();
            return root.SendAsync(new(HttpMethod.Post, $"{root.Url}topics/{topic}") { Content = content });
        }
    }

    [Fact]
    public async Task A_schema_is_registered_only_when_all_records_fit_it()
    {
        const string Schema = """{"type":"record","name":"Order","fields":[{"name":"id","type":"int"}]}""";
        var topic = await cluster.AddTopicAsync(1, ("confluent.value.schema.validation", "true"));
        using var http = new HttpClient { DefaultRequestHeaders = { { "Authorization", cluster.Root().Login } } };

        (await WriteAsync(new { id = 1 }, new { id = "x" })).AssertRefused(42203, "records[1]");
        Assert.DoesNotContain(
            topic + "-value", await http.GetStringAsync($"{cluster.Node(1).SchemaRegistryUrl}subjects"));
        var id = (int)(await WriteAsync(new { id = 1 }, null)).Json["value_schema_id"]!;
        var byId = await cluster.Root(1).WriteAsync(
            topic, new { value_schema_id = id, records = new[] { new { value = new { id = 2 } } } }, "avro");
        var latest = await cluster.Root().WriteRecordsAsync(topic, """{"value":{"data":{"id":3}}}""");

        Assert.Equal([2], byId.Offsets);
        Assert.Equal(
            $$"""{"type":"AVRO","subject":"{{topic}}-value","schema_id":{{id}},"schema_version":1,"size":6}""",
            latest.Json["value"]!.ToJsonString());
        Assert.Equal(
            [[0, 0, 0, 0, (byte)id, 2], null, [0, 0, 0, 0, (byte)id, 4], [0, 0, 0, 0, (byte)id, 6]],
            (await cluster.ConsumeAsync(topic, 4)).Select(record => record.Value?.ToArray()));

        Task<Reply> WriteAsync(params object?[] values) => cluster.Root().WriteAsync(
            topic, new { value_schema = Schema, records = values.Select(value => new { value }) }, "avro");
    }

    internal static (string? Key, string? Value) TextOf(ConsumedRecord record) => (
        record.Key is { } key ? Encoding.UTF8.GetString(key.Span) : null,
        record.Value is { } value ? Encoding.UTF8.GetString(value.Span) : null);
}
