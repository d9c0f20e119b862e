using System.Globalization;
using System.Text.RegularExpressions;
using FastLog.Client;
using FastLog.Network;
using FastLog.Operations.Groups;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;
using FastLog.WebConsole.Views;

namespace FastLog.WebConsole.Tests.Api;

/// <summary>Each test has a topic and a group of one name.</summary>
[Trait("Speed", "Slow")]
public sealed class LagTests(LagTests.Node node) : IClassFixture<LagTests.Node>
{
    private const long HourMs = TimeSpan.MillisecondsPerHour;

    private AdminClient Admin => node.Admin;

    private string Servers => node.Console.BootstrapServers;

    [Fact]
    public async Task Deleted_records_are_no_lag()
    {
        await CreateAsync("deleted", committed: 1);
        await using var producer = new Producer(new() { BootstrapServers = Servers });
        await WriteAsync(producer, "deleted", 9, 8, 7, 6);
        await UntilAllSayAsync("deleted", lag: 3, hours: 8);

        await Admin.DeleteRecordsAsync(new("deleted", 0), 3);
        await UntilAllSayAsync("deleted", lag: 1, hours: 6);
        await Admin.DeleteRecordsAsync(new("deleted", 0), 4);
        await UntilAllSayAsync("deleted", lag: 0, hours: 0);

        var finding = (await node.Console.GetAsync("group?id=deleted"))["findings"]![0]!;
        Assert.StartsWith("Up to 3 records were deleted", (string?)finding["reason"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_queue_with_records_in_a_partition_that_nobody_has_begun_has_a_partial_lag()
    {
        await Admin.CreateTopicAsync(new NewTopic("jobs", PartitionsCount: 2));
        await using var producer = new Producer(new() { BootstrapServers = Servers });
        await producer.ProduceAsync("jobs", new() { Partition = 0, Value = new byte[1] });
        await Admin.AlterShareGroupOffsetsAsync(
            "jobs", new Dictionary<TopicAndPartition, long> { [new("jobs", 1)] = 0 });

        var lag = await GroupLag.ReadAsync(Admin, "jobs", Wait.Timeout());

        Assert.Equal([null, 0], lag.Partitions.Select(one => one.Lag));
        Assert.True(lag.IsPartial);
        Assert.True(Assert.Single(new LagHistory().Watch(lag, nowMs: 0)).IsPartial);
    }

    [Fact]
    public async Task Markers_and_aborted_records_alone_are_no_lag()
    {
        await CreateAsync("atomic", committed: 1);
        await using var producer = new Producer(new() { BootstrapServers = Servers, TransactionalId = "writer" });
        await producer.InitTransactionsAsync();
        await producer.BeginTransactionAsync();
        await WriteAsync(producer, "atomic", 9);
        await producer.CommitTransactionAsync();
        await producer.BeginTransactionAsync();
        await WriteAsync(producer, "atomic", 8, 7);
        await UntilAllSayAsync("atomic", lag: 3, hours: 8);
        await Wait.UntilAsync(async () =>
            (await Admin.FindUnreadAsync([(new("atomic", 0), 1)])).Values.Any(first => first.WaitsForTransaction));

        await producer.AbortTransactionAsync();
        await UntilAllSayAsync("atomic", lag: 0, hours: 0);

        await producer.BeginTransactionAsync();
        await WriteAsync(producer, "atomic", 5);
        await producer.CommitTransactionAsync();
        await UntilAllSayAsync("atomic", lag: 6, hours: 5);
    }

    [Fact]
    public async Task Time_behind_begins_after_what_compaction_has_removed()
    {
        await Admin.CreateTopicAsync(new NewTopic("compacted")
        {
            Configs = new Dictionary<string, string>
            {
                ["cleanup.policy"] = "compact",
                ["segment.bytes"] = "1000",
                ["min.cleanable.dirty.ratio"] = "0",
            },
        });
        await using var producer = new Producer(new() { BootstrapServers = Servers });
        await WriteAsync(producer, "compacted", 9, 8, 7, 6);
        await Wait.UntilAsync(async () =>
            (await node.Console.SendAsync("GET topics/compacted/records/0/1/key")).Status == 404);

        await CommitAsync("compacted", 0);

        await UntilAllSayAsync("compacted", lag: 4, hours: 7);
    }

    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    public async Task A_stopped_static_member_is_removed_and_the_rebalance_says_so(GroupProtocol protocol)
    {
        var id = $"static-{protocol}";
        await CreateAsync(id, committed: 0);
        await node.Console.SendAsync($"POST topics/{id}/records", "{'value':'v'}");
        await using (var consumer = new Consumer(
            new() { BootstrapServers = Servers, GroupId = id, GroupInstanceId = "pod", GroupProtocol = protocol }))
        {
            consumer.Subscribe([id]);
            await consumer.RecordsAsync(Wait.Timeout()).FirstAsync();
        }

        var (_, refusal) = await node.Console.SendAsync($"DELETE group/members?id={id}&member=nobody");
        var (status, _) = await node.Console.SendAsync($"DELETE group/members?id={id}&member=pod");

        var state = await node.Console.GetAsync($"group?id={id}");
        Assert.Contains("has no member", refusal, StringComparison.Ordinal);
        Assert.Equal((204, 0, 1), (status, (int)state["group"]!["members"]!, (int)state["coordinator"]!));
        Assert.Matches(@"on 127.0.0.1 left \(removed by an operator\)", (string?)state["rebalances"]![0]!["reason"]);
    }

    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    public async Task A_partition_that_a_member_holds_without_a_commit_counts(GroupProtocol protocol)
    {
        var (id, other) = ($"holding-{protocol}", $"unread-{protocol}");
        await CreateAsync(id, committed: 0);
        await Admin.CreateTopicAsync(new NewTopic(other));
        await using var producer = new Producer(new() { BootstrapServers = Servers });
        await WriteAsync(producer, other, 9, 8, 7);
        await Admin.DeleteRecordsAsync(new(other, 0), 1);
        await using var consumer = new Consumer(new()
        {
            BootstrapServers = Servers,
            GroupId = id,
            GroupProtocol = protocol,
            EnableAutoCommit = false,
            OffsetReset = OffsetReset.Earliest,
        });
        consumer.Subscribe([id, other]);
        await consumer.RecordsAsync(Wait.Timeout()).FirstAsync();

        await Wait.UntilAsync(async () =>
            (await Admin.DescribeGroupOutlooksAsync([id])).GetValueOrDefault(id)?.UncommittedRecords > 0);
        await UntilAllSayAsync(id, lag: 0, hours: 0);

        var outlook = (await Admin.DescribeGroupOutlooksAsync([id]))[id];
        var listed = (await GroupSurvey.ReadAsync(Admin, default)).Single(one => one.Group.GroupId == id);
        var standing = (await node.Console.GetAsync($"group?id={id}"))["group"]!["standing"]!;
        Assert.Equal(2, outlook.UncommittedRecords);
        Assert.DoesNotContain(outlook.Trend, (LagTrend[])[LagTrend.CaughtUp, LagTrend.KeepingUp]);
        Assert.Null(listed.Topics[other]);
        Assert.Equal(("2 unread without a commit", 0), ((string?)standing["detail"], (int)standing["expired"]!));
        Assert.Contains(
            $$"""fastlog_group_uncommitted_records{group="{{id}}"} 2""",
            await node.Console.Http.GetStringAsync("/metrics"));
    }

    [Fact]
    public async Task An_offset_beyond_the_end_is_named()
    {
        await CreateAsync("beyond", committed: 500);

        await UntilAllSayAsync("beyond", lag: 0, hours: 0);

        var state = await node.Console.GetAsync("group?id=beyond");
        Assert.Equal("beyond the end", (string?)state["group"]!["standing"]!["label"]);
        Assert.Contains("beyond-0 is 500, beyond the end of the log at 0", (string?)state["findings"]![0]!["reason"]);
    }

    [Fact]
    public async Task Ages_outlooks_and_rebalances_take_the_rights_that_offsets_do()
    {
        await CreateAsync("secret", committed: 0);
        await Wait.UntilAsync(async () => (await Admin.DescribeGroupOutlooksAsync(["secret"])).Count == 1);
        Assert.NotEmpty(await Admin.FindUnreadAsync([(new("secret", 0), 0)]));

        await ReserveAsync(AclResourceType.Topic);
        await Wait.UntilAsync(async () => (await Admin.FindUnreadAsync([(new("secret", 0), 0)])).Count == 0);
        Assert.Empty(await Admin.DescribeGroupOutlooksAsync(["secret"]));

        await ReserveAsync(AclResourceType.Group);
        using var pool = new BlockPool();
        var endpoint = (await Admin.DescribeBrokersAsync())[0].Endpoint;
        await using var wire = await BrokerConnection.OpenAsync(
            endpoint, new() { BootstrapServers = Servers }, pool, continuesOnReadLoop: false, Wait.Timeout());
        var request = new DescribeClusterRequest { RebalancesOfGroup = "secret" };
        await Wait.UntilAsync(async () =>
            (await wire.RequestAsync(request, Wait.Timeout())).ErrorCode == ErrorCode.GroupAuthorizationFailed);

        Task ReserveAsync(AclResourceType type) => node.AllowOnlyAsync(type, "secret", "User:other", AclOperation.All);
    }

    private static async Task WriteAsync(Producer producer, string topic, params int[] hoursAgo)
    {
        foreach (var hours in hoursAgo)
        {
            var atMs = DateTimeOffset.UtcNow.AddHours(-hours).ToUnixTimeMilliseconds();
            await producer.ProduceAsync(topic, new() { Key = new byte[1], Value = new byte[600], TimestampMs = atMs });
        }
    }

    private async Task CreateAsync(string name, long committed)
    {
        await Admin.CreateTopicAsync(new NewTopic(name));
        await CommitAsync(name, committed);
    }

    private Task CommitAsync(string name, long offset) => Admin.AlterGroupOffsetsAsync(
        name, new Dictionary<TopicAndPartition, OffsetAndMetadata> { [new(name, 0)] = new(offset) });

    /// <summary>Asks the metrics, the console's list and its chart, and what the commands use.</summary>
    private async Task UntilAllSayAsync(string id, long lag, long hours)
    {
        long?[] expected = [lag, lag, lag, lag, lag, hours, hours, hours], said = [];
        await Wait.UntilAsync(async () =>
        {
            await node.Console.Broker.History!.SampleAsync(default);
            var metrics = await node.Console.Http.GetStringAsync("/metrics");
            var row = (await node.Console.GetAsync($"groups?sort=behind&search={id}"))["items"]!.AsArray()
                .FirstOrDefault();
            said =
            [
                Metric(metrics, "lag_total"),
                (long?)row?["lag"],
                (await Admin.DescribeGroupActivityAsync(id, 1)).Lags is [.., var last] ? last.Lag : null,
                (await GroupLag.ReadAsync(Admin, id, default)).Total,
                (await GroupSurvey.ReadAsync(Admin, default)).SingleOrDefault(one => one.Group.GroupId == id)?.Lag,
                Metric(metrics, "behind_seconds") * 1000 / HourMs,
                (long?)row?["standing"]?["behindMs"] / HourMs,
                (await Admin.DescribeGroupActivityAsync(id, 1)).Lags is [.., var past] ? past.BehindMs / HourMs : null,
            ];
            return said.SequenceEqual(expected);
        }).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Assert.Equal(expected, said);

        long? Metric(string page, string name) =>
            Regex.Match(page, $$"""fastlog_group_{{name}}\{group="{{id}}"\} (\d+)""") is { Success: true } found
                ? long.Parse(found.Groups[1].Value, CultureInfo.InvariantCulture)
                : null;
    }

    public sealed class Node : IAsyncLifetime
    {
        public RunningConsole Console { get; private set; } = null!;

        public AdminClient Admin { get; private set; } = null!;

        public async ValueTask InitializeAsync()
        {
            Console = await RunningConsole.StartAsync(
                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found=true",
                "http.metrics.anonymous=true",
                "group.initial.rebalance.delay.ms=0",
                "transaction.state.log.num.partitions=1",
                "log.initial.task.delay.ms=0",
                "log.cleaner.backoff.ms=50");
            Admin = new AdminClient(new() { BootstrapServers = Console.BootstrapServers });
            // With ClusterAction the tests would count as a node.
            await AllowOnlyAsync(AclResourceType.Cluster, AclBinding.ClusterName, "User:*", AclOperation.Alter);
        }

        public Task AllowOnlyAsync(AclResourceType type, string name, string user, AclOperation operation) =>
            Admin.CreateAclsAsync(
                [new(type, name, AclPatternType.Literal, user, "*", operation, AclPermissionType.Allow)]);

        public async ValueTask DisposeAsync()
        {
            await Admin.DisposeAsync();
            await Console.DisposeAsync();
        }
    }
}
