using System.Text.Json.Nodes;
using FastLog.Client;

namespace FastLog.WebConsole.Tests.Api;

/// <summary>One node gives the preview, the cluster changes, and another node gets the confirmation.</summary>
[Trait("Speed", "Slow")]
public sealed class PreviewTests(TwoConsoles nodes) : IClassFixture<TwoConsoles>
{
    private const string Refused = "refused";

    private readonly string _topic = $"t-{Guid.NewGuid():N}";

    private AdminClient Admin => nodes.Admin;

    // The topic begins on broker 1 with three records, of which its group has read one.
    [Theory]
    [InlineData("apply", "records arrive", "offsets 0-5, committed 1, on 1, retention.ms=-1")]
    [InlineData("apply", "a config is set", Refused)]
    [InlineData("apply", "the topic is replaced", Refused)]
    [InlineData("reset to latest", "records arrive", "offsets 0-5, committed 3, on 1")]
    [InlineData("reset to latest", "the group commits", Refused)]
    [InlineData("reset to latest", "the topic is replaced", Refused)]
    [InlineData("reset to latest", "the topic is deleted", Refused)]
    [InlineData("reset to earliest", "records are deleted", Refused)]
    [InlineData("delete records", "records arrive", "offsets 3-5, committed 1, on 1")]
    [InlineData("delete records", "records are deleted", "offsets 3-3, committed 1, on 1")]
    [InlineData("delete records", "the topic is replaced", Refused)]
    [InlineData("delete topic", "records arrive", "deleted")]
    [InlineData("delete topic", "the topic is replaced", Refused)]
    [InlineData("delete topic", "nothing is kept any more", Refused)]
    [InlineData("move", "records arrive", "offsets 0-5, committed 1, on 2")]
    [InlineData("move", "the partition moves", Refused)]
    [InlineData("move", "the topic is replaced", Refused)]
    [InlineData("move", "its target is cordoned", Refused)]
    [InlineData("cancel moves", "a long move begins", Refused)]
    [InlineData("drain", "another topic is deleted", Refused)]
    [InlineData("send again", "records arrive", "offsets 0-6, committed 1, on 1")]
    [InlineData("send again", "the topic is replaced", Refused)]
    [InlineData("send dead letters again", "the topic is replaced", Refused)]
    public async Task What_is_confirmed_is_what_was_previewed_or_nothing(string kind, string change, string outcome)
    {
        await nodes.RestoreDefaultsAsync();
        await CreateAsync(timestampMs: 1_000);
        var (request, body) = await PreviewAsync(kind);
        await ChangeAsync(change);
        await nodes.AgreeAsync();
        var before = await DescribeAsync();

        var (status, text) = await nodes.Second.SendAsync(request, body);

        if (outcome == Refused)
        {
            Assert.Equal((409, "PREVIEW_CHANGED"), (status, (string?)JsonNode.Parse(text)!["code"]));
            await nodes.AgreeAsync();
            Assert.Equal(before, await DescribeAsync());
        }
        else
        {
            Assert.True(status < 300, text);
            await Wait.UntilAsync(async () => await DescribeAsync() == outcome, outcome);
            await Wait.UntilAsync(async () =>
                (bool?)(await nodes.Second.GetAsync("reassignments"))["last"]?["running"] != true);
        }
    }

    [Fact]
    public async Task The_way_back_of_a_drain_uncordons_its_broker_through_any_node()
    {
        await nodes.RestoreDefaultsAsync();
        await CreateAsync(timestampMs: 1_000);
        var there = await PlanMoveAsync();
        await nodes.First.SendAsync(
            "POST reassignments", $"{{'partitions':{there["partitions"]},'drains':1,'ignoresDeletedTopics':true}}");
        await Wait.UntilAsync(async () => !(bool)(await nodes.First.GetAsync("reassignments"))["last"]!["running"]!);
        await nodes.AgreeAsync();

        var back = await nodes.First.GetAsync("reassignments/plan?plan=undo");
        var (status, text) = await nodes.Second.SendAsync(
            $"POST reassignments?preview={back["preview"]}",
            $"{{'partitions':{back["partitions"]},'uncordons':{back["uncordons"]}}}");

        Assert.True(status == 202, text);
        await Wait.UntilAsync(async () => !(bool)(await nodes.Second.GetAsync("reassignments"))["last"]!["running"]!);
        await nodes.AgreeAsync();
        Assert.Equal("offsets 0-3, committed 1, on 1", await DescribeAsync());
        Assert.DoesNotContain(await Admin.DescribeBrokersAsync(), broker => broker.IsCordoned);
    }

    [Theory]
    [InlineData("the partition moves")]
    [InlineData("the topic is replaced")]
    public async Task The_way_back_leaves_what_others_have_done_since(string change)
    {
        await nodes.RestoreDefaultsAsync();
        await CreateAsync(timestampMs: 1_000);
        await PlaceAsync([2]);
        var plan = await PlanMoveAsync(to: 1);
        await nodes.First.SendAsync("POST reassignments", $"{{'partitions':{plan["partitions"]}}}");
        await Wait.UntilAsync(async () => !(bool)(await nodes.First.GetAsync("reassignments"))["last"]!["running"]!);
        Assert.Single(await PlanBackAsync());

        await ChangeAsync(change);

        await Wait.UntilAsync(async () => await PlanBackAsync() is []);

        async Task<JsonArray> PlanBackAsync() =>
            (await nodes.First.GetAsync("reassignments/plan?plan=undo"))["partitions"]!.AsArray();
    }

    [Fact]
    public async Task The_preview_of_a_move_does_not_confirm_other_replicas()
    {
        await nodes.RestoreDefaultsAsync();
        await CreateAsync(timestampMs: 1_000);
        var shown = await PlanMoveAsync();
        shown["partitions"]![0]!["newReplicas"] = new JsonArray(2, 1);

        var (status, _) = await nodes.First.SendAsync(
            $"POST reassignments?preview={shown["preview"]}", $"{{'partitions':{shown["partitions"]}}}");

        Assert.Equal(409, status);
    }

    private async Task PlaceAsync(IReadOnlyList<int> replicas)
    {
        await Admin.AlterPartitionReassignmentsAsync(
            new Dictionary<TopicAndPartition, IReadOnlyList<int>?> { [new(_topic, 0)] = replicas });
        await Wait.UntilAsync(() =>
            nodes.First.Broker.Image.FindTopic(_topic)!.FindPartition(0)!.Replicas.SequenceEqual(replicas));
    }

    private async Task<(string Request, string? Body)> PreviewAsync(string kind)
    {
        var (first, path) = (nodes.First, $"topics/{_topic}");
        JsonNode shown;
        switch (kind)
        {
            case "apply":
                var file = $"'file':'topics: [{{name: {_topic}, configs: {{retention.ms: -1}}}}]',"
                    + "'prune':{'configs':true}";
                shown = JsonNode.Parse((await first.SendAsync("POST apply", $"{{{file}}}")).Text)!;
                return ($"POST apply?preview={shown["preview"]}", $"{{{file},'execute':true}}");
            case "reset to latest" or "reset to earliest":
                shown = await first.GetAsync($"group/reset?id={_topic}&to={kind.Split(' ')[^1]}");
                return ($"POST group/reset?id={_topic}&preview={shown["preview"]}", $"{shown["partitions"]}");
            case "delete records":
                shown = await first.GetAsync($"{path}/emptying");
                return ($"POST {path}/emptying?preview={shown["preview"]}", $"{shown["partitions"]}");
            case "delete topic":
                shown = await first.GetAsync($"{path}/deletion");
                return ($"DELETE {path}?preview={shown["preview"]}", null);
            case "move":
                shown = await PlanMoveAsync();
                return ($"POST reassignments?preview={shown["preview"]}", $"{{'partitions':{shown["partitions"]}}}");
            case "drain":
                shown = await first.GetAsync("reassignments/plan?plan=drain&broker=1");
                return (
                    $"POST reassignments?preview={shown["preview"]}",
                    $"{{'partitions':{shown["partitions"]},'drains':1,'ignoresDeletedTopics':true}}");
            case "cancel moves":
                shown = await first.GetAsync("reassignments/cancellation");
                return ($"POST reassignments/cancellation?preview={shown["preview"]}", $"{shown["partitions"]}");
            case "send again":
                return ($"POST {path}/records/0/0/resend?timestampMs=1000", "{}");
            default:
                await SetAsync(ConfigResourceType.Group, _topic, "fastlog.share.dead.letter.topic", _topic);
                return ($"POST group/dead-letters?id={_topic}", "[{'partition':0,'offset':0,'timestampMs':1000}]");
        }
    }

    private Task<JsonNode> PlanMoveAsync(int to = 2) =>
        nodes.First.GetAsync($"reassignments/plan?plan=partition&topic={_topic}&partition=0&replicas={to}");

    private async Task ChangeAsync(string change)
    {
        switch (change)
        {
            case "records arrive":
                await WriteAsync(2, timestampMs: 2_000);
                break;
            case "records are deleted":
                await Admin.DeleteRecordsAsync(new(_topic, 0), 1);
                break;
            case "a config is set":
                await SetAsync(ConfigResourceType.Topic, _topic, "segment.ms", "77777");
                break;
            case "the group commits":
                await CommitAsync(2);
                break;
            case "the topic is replaced":
                await Admin.PurgeTopicAsync(_topic);
                await nodes.AgreeAsync();
                await CreateAsync(timestampMs: 2_000);
                break;
            case "nothing is kept any more":
                await SetAsync(ConfigResourceType.Broker, "", "delete.topic.retention.ms", "0");
                break;
            case "the partition moves":
                await Admin.AlterPartitionReassignmentsAsync(
                    new Dictionary<TopicAndPartition, IReadOnlyList<int>?> { [new(_topic, 0)] = [1, 2] });
                break;
            case "the topic is deleted":
                await Admin.PurgeTopicAsync(_topic);
                break;
            case "a long move begins":
                await WriteAsync(3, timestampMs: 2_000, valueBytes: 900_000);
                await SetAsync(ConfigResourceType.Topic, _topic, "follower.replication.throttled.replicas", "*");
                await SetAsync(ConfigResourceType.Broker, "2", "follower.replication.throttled.rate", "1");
                await nodes.AgreeAsync();
                goto case "the partition moves";
            case "its target is cordoned":
                await Admin.SetCordonedAsync(2, true);
                break;
            default:
                await Admin.CreateTopicAsync(new NewTopic($"{_topic}-other") { Replicas = [[1]] });
                await Admin.DeleteTopicAsync($"{_topic}-other");
                break;
        }
    }

    private async Task CreateAsync(long timestampMs)
    {
        await Admin.CreateTopicAsync(new NewTopic(_topic) { Replicas = [[1]] });
        await nodes.AgreeAsync();
        await WriteAsync(3, timestampMs);
        await CommitAsync(1);
    }

    private async Task WriteAsync(int count, long timestampMs, int valueBytes = 1)
    {
        await using var producer = new Producer(new() { BootstrapServers = nodes.First.BootstrapServers });
        for (var at = 0; at < count; at++)
        {
            await producer.ProduceAsync(_topic, new() { Value = new byte[valueBytes], TimestampMs = timestampMs });
        }
    }

    private Task CommitAsync(long offset) => Admin.AlterGroupOffsetsAsync(
        _topic, new Dictionary<TopicAndPartition, OffsetAndMetadata> { [new(_topic, 0)] = new(offset) });

    private Task SetAsync(ConfigResourceType type, string name, string key, string value) =>
        Admin.IncrementalAlterConfigsAsync(type, name, [new(key, ConfigChangeKind.Set, value)]);

    private async Task<string> DescribeAsync()
    {
        if (nodes.First.Broker.Image.FindTopic(_topic) is not { } topic)
        {
            return "deleted";
        }

        TopicAndPartition partition = new(_topic, 0);
        var start = (await Admin.ListOffsetsAsync([new(partition, StartPosition.Earliest)]))[partition].Offset;
        var end = (await Admin.ListOffsetsAsync([new(partition, StartPosition.Latest)]))[partition].Offset;
        var committed = (await Admin.ListGroupOffsetsAsync([_topic]))[_topic][partition].Offset;
        var replicas = string.Join('+', topic.FindPartition(0)!.Replicas);
        var configs = string.Concat(topic.Overrides.Select(config => $", {config.Key}={config.Value}"));
        return $"offsets {start}-{end}, committed {committed}, on {replicas}{configs}";
    }
}
