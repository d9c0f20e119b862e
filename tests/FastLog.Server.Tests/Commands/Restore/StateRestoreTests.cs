using System.Text;
using FastLog.Client;
using FastLog.Client.Share;
using FastLog.Configs;
using FastLog.Metadata.Credentials;
using FastLog.Metadata.Images;
using FastLog.Records;
using FastLog.Security.Authorization;
using FastLog.Security.Quotas;
using FastLog.Server.Commands.Restore;
using ConfigResourceType = FastLog.Client.ConfigResourceType;

namespace FastLog.Server.Tests.Commands.Restore;

/// <summary>All that a cluster needs beside its tiered records comes back.</summary>
[Trait("Speed", "Slow")]
public sealed class StateRestoreTests : LostClusterTests
{
    private static readonly string[] Small =
    [
        "offsets.topic.num.partitions=1", "share.coordinator.state.topic.num.partitions=1",
        "transaction.state.log.num.partitions=1",
    ];

    private static readonly string[] Guarded =
    [
        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "allow.everyone.if.no.acl.found=true",
    ];

    [Fact]
    public async Task Groups_and_queues_go_on_where_they_were_and_never_behind_the_restored_end()
    {
        var old = await StartAsync(Small);
        await Admin.CreateTopicAsync(new NewTopic("plain", 1));
        await CommitAsync("slow", "t", 2);
        await CommitAsync("fast", "t", 5);
        await CommitAsync("fast", "plain", 9);
        await CommitAsync("deleted", "t", 1);
        await Admin.DeleteGroupAsync("deleted");
        await Admin.AlterShareGroupOffsetsAsync("queue", new Dictionary<TopicAndPartition, long> { [new("t", 0)] = 1 });
        await using (var worker = new ShareConsumer(
            new() { BootstrapServers = Cluster!.BootstrapServers, GroupId = "queue" }, ["t"]))
        {
            await foreach (var record in worker.RecordsAsync(Wait.Timeout()).Take(2))
            {
                record.Acknowledge();
            }

            await worker.CommitAsync();
        }

        await ReplaceAsync(1, "offsets.topic.num.partitions=3", Small[1]);
        Assert.Equal(3, PartOf(await RestoreAsync(new()), "group offsets").RestoredCount);
        Assert.Equal(0, Image.TopicsCount);
        Assert.False((await RestoreAsync(Executing)).HasFailures());

        Assert.Equal(["fast plain 0 m", "fast t 4 m", "slow t 2 m"], await OffsetsAsync("slow", "fast", "deleted"));
        Assert.Equal(3, (await Admin.ListShareGroupOffsetsAsync("queue")).Single().Value.StartOffset);
        await CommitAsync("slow", "t", 3);
        Assert.All((await RestoreAsync(Executing, old)).Parts, part => Assert.Equal(0, part.RestoredCount));
        Assert.Equal(["slow t 3 m"], await OffsetsAsync("slow"));
    }

    [Fact]
    public async Task Offsets_that_arrive_late_skip_no_record_that_was_written_meanwhile()
    {
        var old = await StartAsync(Small);
        await CommitAsync("g", "t", 5);
        var path = SnapshotPath(InternalTopics.ConsumerOffsets);
        await ReplaceAsync(1, Small);
        Directory.Move(path, $"{path}-late");

        var error = Assert.Single(PartOf(await RestoreAsync(Executing), "group offsets").Errors);
        Assert.Contains("there is no snapshot", error, StringComparison.Ordinal);
        Assert.False((await RestoreAsync(Executing with { SkipsDamage = true }, old)).HasFailures());
        await WriteAsync("t", 4, 8);
        Directory.Move($"{path}-late", path);

        Assert.False((await RestoreAsync(Executing, old)).HasFailures());
        Assert.Equal(["g t 4 m"], await OffsetsAsync("g"));
    }

    [Fact]
    public async Task A_compacted_topic_comes_back_with_its_committed_records_and_its_readers()
    {
        await ReplaceAsync(1, Small);
        await CreateTableAsync("message.timestamp.type=LogAppendTime");
        var (old, configs) = (Image.ClusterFolder!.Id, Image.FindTopic("table")!.Overrides.ToDictionary());
        var producer = new Producer(new() { BootstrapServers = Cluster!.BootstrapServers, TransactionalId = "x" });
        await producer.InitTransactionsAsync();
        await BeginAsync("aborted");
        await producer.AbortTransactionAsync();
        await BeginAsync("committed");
        await producer.CommitTransactionAsync();
        await CommitAsync("g", "table", await PutAsync("table", "b", "1"));
        await PutAsync("table", "b", null);
        await BeginAsync("open");
        await producer.AbortAsync();
        var before = await DumpAsync("table", 3);

        await ReplaceAsync(1, Small);
        Assert.Equal(3, (await RestoreAsync(Executing)).Topics.Single().Partitions.Single().EndOffset);

        Assert.Equal(before, await DumpAsync("table", 3));
        Assert.StartsWith("a=committed", before[0], StringComparison.Ordinal);
        Assert.Equal(["g table 1 m"], await OffsetsAsync("g"));
        Assert.Equal(configs, Image.FindTopic("table")!.Overrides.ToDictionary());
        Assert.Equal(3, await PutAsync("table", "c", "new"));
        Assert.Equal(RestoreState.Exists, (await RestoreAsync(Executing, old)).Topics.Single().State);

        await SavedAsync();
        var own = SnapshotPath("table");
        await Admin.DeleteTopicAsync("table");
        await Wait.UntilAsync(() => !Directory.Exists(own));

        async Task BeginAsync(string value)
        {
            await producer.BeginTransactionAsync();
            await producer.ProduceAsync("table", RecordOf("a", value));
        }
    }

    [Fact]
    public async Task A_load_goes_on_behind_a_damaged_part_once_that_is_whole_and_never_into_other_records()
    {
        await ReplaceAsync(1);
        await CreateTableAsync();
        await PutAsync("table", "a", new string('.', 900_000));
        await SavedAsync();
        await PutAsync("table", "b", "1");
        var (old, path, before) = (Image.ClusterFolder!.Id, SnapshotPath("table"), await DumpAsync("table", 2));
        await ReplaceAsync(1);
        await Admin.CreateTopicAsync(new NewTopic("table", 1));
        await PutAsync("table", "other", "1");
        Assert.Contains("Delete it", (await RestoreAsync(Executing)).Topics.Single().Error, StringComparison.Ordinal);
        await Admin.DeleteTopicAsync("table");

        var last = Directory.GetFiles(path, "*.last.log").Single();
        var whole = await File.ReadAllBytesAsync(last);
        await File.WriteAllBytesAsync(last, whole[..^1]);
        var failed = (await RestoreAsync(Executing)).Topics.Single();
        Assert.Contains(Path.GetFileName(last), failed.Error, StringComparison.Ordinal);
        Assert.Equal(before[..1], await DumpAsync("table", 1));
        await File.WriteAllBytesAsync(last, whole);

        Assert.Equal(RestoreState.Restored, (await RestoreAsync(Executing, old)).Topics.Single().State);
        Assert.Equal(before, await DumpAsync("table", 2));
    }

    [Fact]
    public async Task A_second_run_keeps_a_raised_retention_and_waits_for_no_deleted_record()
    {
        await ReplaceAsync(1);
        await SetAsync(ConfigResourceType.Broker, "", "log.retention.ms", "3600000");
        await Admin.CreateTopicAsync(new NewTopic("table", 1)
        {
            Configs = Configs("cleanup.policy=compact,delete", $"{TieringRules.SnapshotKey}=true"),
        });
        await PutAsync("table", "a", "1");
        var old = Image.ClusterFolder!.Id;
        await ReplaceAsync(1);
        await RestoreAsync(Executing);
        Assert.Equal("3600000", RetentionMs());
        await SetAsync(ConfigResourceType.Broker, "", "log.retention.ms", "-1");
        await Admin.DeleteRecordsAsync(new("table", 0), 1);

        Assert.Equal(RestoreState.Exists, (await RestoreAsync(Executing, old)).Topics.Single().State);
        Assert.Equal("-1", RetentionMs());

        string RetentionMs() => Image.FindConfigs(ConfigResource.AllBrokers)["log.retention.ms"];
    }

    [Fact]
    public async Task No_schema_id_gets_a_second_meaning()
    {
        var old = await StartAsync();
        await CreateSchemasAsync("old", 1);
        await ReplaceAsync(1);
        await CreateSchemasAsync("early", 1);

        var clash = Assert.Single(PartOf(await RestoreAsync(Executing), "schemas").Errors);
        Assert.Contains("delete the topic _schemas", clash, StringComparison.Ordinal);
        await Admin.DeleteTopicAsync(InternalTopics.Schemas);
        Assert.Equal(1, PartOf(await RestoreAsync(Executing, old), "schemas").RestoredCount);
        var again = PartOf(await RestoreAsync(Executing, old), "schemas");
        Assert.Equal((0, 0, 0), (again.RestoredCount, again.Notes.Count, again.Errors.Count));

        // The second cluster is lost too, and the first is restored once more.
        await PutAsync(InternalTopics.Schemas, "later", """{"id":7000000,"schema":"later"}""");
        await ReplaceAsync(1);
        Assert.Equal(
            ["new schemas get ids above 7100000"], PartOf(await RestoreAsync(Executing, old), "schemas").Notes);

        async Task CreateSchemasAsync(string schema, int id)
        {
            await Admin.CreateTopicAsync(new NewTopic(InternalTopics.Schemas, 1));
            await PutAsync(InternalTopics.Schemas, schema, $$"""{"id":{{id}},"schema":"{{schema}}"}""");
        }
    }

    [Fact]
    public async Task Settings_come_back_without_secrets_and_acls_that_lock_the_restore_out_come_last()
    {
        var old = await StartAsync([.. Guarded, "super.users=User:ANONYMOUS"]);
        var acl = new AclBinding(
            AclResourceType.Cluster, AclBinding.ClusterName, AclPatternType.Literal, "User:ada", "*",
            AclOperation.All, AclPermissionType.Allow);
        var entity = new QuotaEntity(new QuotaName("ada"), QuotaName.Default);
        await Admin.CreateAclsAsync([acl]);
        await Admin.AlterClientQuotasAsync(entity, new Dictionary<string, double?> { ["producer_byte_rate"] = 5000 });
        await Admin.SetPasswordAsync("ada", "hers", ["SCRAM-SHA-256", "SCRAM-SHA-512"]);
        await Admin.SetPasswordAsync("operator", "old", ["SCRAM-SHA-256"]);
        await SetAsync(ConfigResourceType.Group, "queue", "share.auto.offset.reset", "earliest");
        await SetAsync(ConfigResourceType.ClientMetrics, "all", "interval.ms", "7000");
        await SetAsync(ConfigResourceType.Broker, "1", "message.max.bytes", "77777");
        await SetAsync(ConfigResourceType.Broker, "1", "ssl.keystore.password", "");
        await ReplaceAsync(1, Guarded);
        await Admin.SetPasswordAsync("operator", "new", ["SCRAM-SHA-256"]);
        var segment = Objects("t", ".log")[0];
        File.Move(segment, $"{StorePath}-late");

        var first = await RestoreAsync(Executing);
        Assert.Empty(AclImage.Of(Image).All);
        File.Move($"{StorePath}-late", segment);
        Assert.False((await RestoreAsync(Executing, old)).HasFailures());

        Assert.Equal([acl], AclImage.Of(Image).All);
        Assert.Equal(5000, new LiveQuotas().In(Image).Entities[entity]["producer_byte_rate"]);
        var users = new MetadataUsers(() => Image, null, TimeProvider.System);
        Assert.All([users.Check("ada", "hers"), users.Check("operator", "new")], user => Assert.NotNull(user));
        Assert.Equal(
            ["7000", "77777", "earliest"],
            Image.Configs.Where(one => one.Key.Name != "").SelectMany(one => one.Value.Values).Order());
        Assert.Contains(first.NotRestored, line => line.EndsWith("ssl.keystore.password", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_key_takes_the_users_out_of_the_store()
    {
        await StartAsync();
        await Admin.SetPasswordAsync("ada", "hers", ["SCRAM-SHA-256"]);
        await SavedAsync();
        await SetAsync(ConfigResourceType.Broker, "", TieringConfig.UsersKey, "false");
        await SavedAsync();
        await Wait.UntilAsync(() => Objects(InternalTopics.ClusterMetadata, ".json").Length == 1);
        await ReplaceAsync(1);

        Assert.DoesNotContain("storedKey", Manifests(), StringComparison.Ordinal);
        Assert.Contains(
            $"users, because {TieringConfig.UsersKey} was false", (await RestoreAsync(Executing)).NotRestored);
        Assert.Empty(await Admin.DescribeUsersAsync());
    }

    private static PartReport PartOf(RestoreReport report, string name) => report.Parts.Single(one => one.Name == name);

    private static string TextOf(ReadOnlyMemory<byte>? bytes) =>
        bytes is { } some ? Encoding.UTF8.GetString(some.Span) : "null";

    private static ProducerRecord RecordOf(string key, string? value) => new()
    {
        Key = Encoding.UTF8.GetBytes(key),
        Value = value is null ? null : Encoding.UTF8.GetBytes(value),
        Headers = [new RecordHeader("set"u8.ToArray(), "x"u8.ToArray()), new RecordHeader("unset"u8.ToArray())],
    };

    private string Manifests() =>
        string.Concat(Objects(InternalTopics.ClusterMetadata, ".json").Select(File.ReadAllText));

    /// <summary>Starts a cluster that has uploaded four of the five records of "t".</summary>
    private async Task<Guid> StartAsync(params string[] properties)
    {
        await ReplaceAsync(1, properties);
        await CreateAsync("t");
        await WriteAsync("t", 0, 5);
        return Image.ClusterFolder!.Id;
    }

    private Task<CreatedTopic> CreateTableAsync(params string[] more) => Admin.CreateTopicAsync(new NewTopic("table", 1)
    {
        Configs = Configs(["cleanup.policy=compact", $"{TieringRules.SnapshotKey}=true", .. more]),
    });

    private Task SetAsync(ConfigResourceType type, string name, string key, string value) =>
        Admin.IncrementalAlterConfigsAsync(type, name, [new(key, ConfigChangeKind.Set, value)]);

    private Task CommitAsync(string group, string topic, long offset) => Admin.AlterGroupOffsetsAsync(
        group, new Dictionary<TopicAndPartition, OffsetAndMetadata> { [new(topic, 0)] = new(offset, Metadata: "m") });

    private async Task<IEnumerable<string>> OffsetsAsync(params string[] groups) =>
        (await Admin.ListGroupOffsetsAsync(groups)).SelectMany(
            group => group.Value,
            (group, one) => $"{group.Key} {one.Key.Topic} {one.Value.Offset} {one.Value.Metadata}").Order();

    private async Task<long> PutAsync(string topic, string key, string? value)
    {
        await using var producer = new Producer(new() { BootstrapServers = Cluster!.BootstrapServers });
        return (await producer.ProduceAsync(topic, RecordOf(key, value))).Offset;
    }

    private async Task<List<string>> DumpAsync(string topic, int count)
    {
        await using var consumer = new Consumer(
            new() { BootstrapServers = Cluster!.BootstrapServers, IsolationLevel = IsolationLevel.ReadCommitted });
        await consumer.AssignTopicAsync(topic, StartPosition.Earliest, Wait.Timeout());
        return await consumer.RecordsAsync(Wait.Timeout()).Take(count)
            .Select(record => $"{TextOf(record.Key)}={TextOf(record.Value)} {record.TimestampMs} "
                + string.Join(' ', record.Headers.Select(header => $"{header.Key}={TextOf(header.Value)}")))
            .ToListAsync();
    }
}
