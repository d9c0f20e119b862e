using FastLog.Client;
using FastLog.Operations.Usage;
using FastLog.Protocol;
using FastLog.Security.Authorization;
using FastLog.Security.Quotas;

namespace FastLog.Proxy.Tests;

/// <summary>A caller is a user of the cluster, on the leader's node (1) and on another (2).</summary>
[Collection(nameof(ProxyCluster))]
public sealed class CallerTests(ProxyCluster cluster)
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Acls_and_schemas_refuse_what_they_refuse_over_Kafkas_protocol(int node)
    {
        var user = await cluster.AddUserAsync();
        var (hidden, described, elsewhere, here) = (await Add(), await Add(), await Add(), await Add());
        var validated = await cluster.AddTopicAsync(1, ("confluent.value.schema.validation", "true"));
        var compacted = await cluster.AddTopicAsync(1, ("cleanup.policy", "compact"));
        var (created, notCreated) = ($"new-{user}", $"not-{user}");
        await cluster.AllowAsync(user, AclOperation.Describe, described);
        await cluster.AllowAsync(user, AclOperation.Write, elsewhere, host: "192.0.2.1");
        await cluster.AllowAsync(user, AclOperation.Write, here, host: "127.0.0.1");
        await cluster.AllowAsync(user, AclOperation.Create, created);
        await Task.WhenAll(new[] { validated, compacted, created, notCreated }
            .Select(topic => cluster.AllowAsync(user, AclOperation.Write, topic)));
        await using var producer = cluster.ProducerOf(user);
        var caller = cluster.As(user, node) with { Change = one => one.Headers.Add("X-Forwarded-For", "192.0.2.1") };
        string[] topics = [hidden, described, elsewhere, here, validated, compacted, created, notCreated];

        List<(string Http, string Kafka)> outcomes = [];
        foreach (var topic in topics)
        {
            var reply = await caller.WriteValuesAsync(topic, 1);
            var failure = await Record.ExceptionAsync(
                async () => await producer.ProduceAsync(topic, new ProducerRecord { Value = "1"u8.ToArray() }));
            outcomes.Add((
                ((string?)reply.Json["message"])?.Split(':')[0] ?? "NONE",
                ((failure as KafkaException)?.ErrorCode ?? ErrorCode.None).Name()));
        }

        const string Denied = "TOPIC_AUTHORIZATION_FAILED";
        Assert.Equal(
            [Denied, Denied, Denied, "NONE", "INVALID_RECORD", "INVALID_RECORD", "NONE", Denied],
            outcomes.Select(one => one.Http));
        Assert.All(outcomes, one => Assert.Equal(one.Kafka, one.Http));
        Assert.DoesNotContain($"\"{hidden}\"", (await caller.AskAsync("topics")).Text);
        (await caller.AskAsync($"topics/{hidden}")).AssertRefused(40301, Denied);
        (await caller.AskAsync($"topics/{here}/partitions/0/records?offset=0")).AssertRefused(40301, Denied);

        Task<string> Add() => cluster.AddTopicAsync();
    }

    [Fact]
    public async Task Users_that_share_the_connections_keep_their_own_rights()
    {
        var (topic, stranger) = (await cluster.AddTopicAsync(), await cluster.AddUserAsync());
        await cluster.AllowAsync(stranger, AclOperation.Describe, topic);

        var replies = await Task.WhenAll(Enumerable.Range(0, 200)
            .Select(index => cluster.As(index % 2 == 0 ? "root" : stranger).WriteValuesAsync(topic, index)));

        Assert.All(replies.Index(), one => Assert.Equal(one.Index % 2 == 0 ? 200 : 403, one.Item.Status));
        Assert.Equal(100, await cluster.EndOfAsync(topic));
    }

    [Fact]
    public async Task An_invalid_record_fails_alone_among_those_of_its_batch()
    {
        var topic = await cluster.AddTopicAsync(1, ("cleanup.policy", "compact"));

        var reply = await cluster.Root().WriteAsync(topic, """{"records":[{"key":1},{"value":2},{"key":3},{}]}""");

        Assert.Equal([0, null, 1, null], reply.Offsets);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Bytes_over_http_use_up_the_same_quota_as_those_of_a_Kafka_client(int node)
    {
        var (topic, user) = (await cluster.AddTopicAsync(), await cluster.AddUserAsync());
        await cluster.AllowAsync(user, AclOperation.Write, topic);
        await cluster.Admin.AlterClientQuotasAsync(
            new QuotaEntity(User: new(user)), new Dictionary<string, double?> { ["producer_byte_rate"] = 100 });
        await cluster.SettleAsync();
        var producer = cluster.ProducerOf(user);

        // This puts the user hours behind. As in Kafka, the request that exceeds the quota is answered at once.
        Assert.Equal([0], (await cluster.As(user, node).WriteValuesAsync(topic, new string('x', 900_000))).Offsets);
        var overHttp = cluster.As(user, node).WriteValuesAsync(topic, 2);
        await producer.ProduceAsync(topic, new ProducerRecord { Value = "3"u8.ToArray() });
        var overKafka = producer.ProduceAsync(topic, new ProducerRecord { Value = "4"u8.ToArray() });

        for (var offset = 2; offset < 22; offset++)
        {
            Assert.Equal([offset], (await cluster.Root(node).WriteValuesAsync(topic, 5)).Offsets);
        }

        Assert.False(overHttp.IsCompleted || overKafka.IsCompleted);
        await cluster.Admin.DeleteTopicAsync(topic);
        (await overHttp).AssertRefused(40401, "deleted");
        await producer.AbortAsync();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task The_leader_counts_the_records_for_the_caller(int node)
    {
        var (topic, user) = (await cluster.AddTopicAsync(), await cluster.AddUserAsync());
        await cluster.AllowAsync(user, AclOperation.Write, topic);

        await Wait.UntilAsync(async () =>
        {
            await cluster.As(user, node).WriteValuesAsync(topic, 1);
            var usage = await ClusterUsage.ReadAsync(cluster.Admin, new(UsageGrouping.Client, Topic: topic), default);
            return usage.Rows.Any(
                row => (row.User, row.ClientId, row.Host) == ($"User:{user}", "rest-proxy", "127.0.0.1"));
        });
    }

    [Fact]
    public async Task Trouble_names_a_refused_caller_and_the_address_of_a_failed_login()
    {
        var (topic, user) = (await cluster.AddTopicAsync(), await cluster.AddUserAsync());
        await cluster.As(user).WriteValuesAsync(topic, 1);
        await (cluster.As(user) with { Password = "wrong" }).WriteValuesAsync(topic, 1);

        var rows = (await ClusterTrouble.ReadAsync(cluster.Admin, new(), default)).Refused;

        Assert.Contains(rows, row => (row.User, row.ClientId, row.Topic) == ($"User:{user}", "rest-proxy", topic));
        Assert.Contains(rows, row => row.Host == "127.0.0.1" && row.Message.Contains("REST proxy"));
    }

    [Fact]
    public async Task A_caller_needs_its_present_password_and_no_page_of_another_site_writes()
    {
        var (topic, user) = (await cluster.AddTopicAsync(), await cluster.AddUserAsync());
        var (caller, root) = (cluster.As(user), cluster.Root());
        Assert.Equal(200, (await caller.AskAsync("topics")).Status);
        await cluster.Admin.SetPasswordAsync(user, "another", ["SCRAM-SHA-256"]);
        await cluster.SettleAsync();

        (await caller.AskAsync("topics")).AssertRefused(40101, "wrong");
        Assert.Equal(200, (await (caller with { Password = "another" }).AskAsync("topics")).Status);
        (await (root with { Password = "rooT" }).AskAsync("topics")).AssertRefused(40101, "wrong");
        (await (root with { User = null }).AskAsync("topics")).AssertRefused(40101, "Log in");
        Assert.Equal(200, (await (root with { User = null }).AskAsync("status/ready")).Status);
        (await (root with { Change = one => one.Headers.Add("Origin", "https://other.example") })
            .WriteValuesAsync(topic, 1)).AssertRefused(40301, "another site");
        (await (root with { Change = one => one.Headers.Host = "other.example" })
            .WriteValuesAsync(topic, 1)).AssertRefused(40301, "host name");
        (await root.PostAsync($"topics/{topic}", """{"records":[{}]}""", "text/plain")).AssertRefused(415, "Type");
    }
}
