using FastLog.Client;
using FastLog.Operations.Mirrors;
using FastLog.Protocol;

namespace FastLog.Server.Tests.Mirrors;

/// <summary>What protects a queue's jobs and a topic's records at the source does so after a switch too.</summary>
[Trait("Speed", "Slow")]
public sealed class MirrorProtectionTests : TwoSites
{
    private const string DeadLetters = "fastlog.share.dead.letter.topic";
    private const string Limit = "share.delivery.count.limit";
    private const string Isolation = "share.isolation.level";
    private const string Validation = "confluent.value.schema.validation";

    [Fact]
    public async Task A_queue_gets_the_configs_of_its_source_and_loses_only_those_that_were_copied()
    {
        await StartAsync();
        await Source.StartQueueAtAsync(1);
        await SetAsync(Source, DeadLetters, "dead");
        await SetAsync(Source, Limit, "7");
        await SetAsync(Here, Isolation, "read_committed");
        await Here.MirrorAsync(Source);
        await Here.UntilComparedAsync();
        Assert.Equal([$"{DeadLetters}=dead", $"{Limit}=7", $"{Isolation}=read_committed"], await ConfigsAsync());

        await SetAsync(Source, DeadLetters, "failed");
        await SetAsync(Source, Limit, null);
        var report = await PromoteAsync();

        Assert.Equal([$"{DeadLetters}=failed", $"{Isolation}=read_committed"], await ConfigsAsync());
        Assert.Empty(report.Warnings);
    }

    [Fact]
    public async Task A_refused_config_holds_up_the_promotion_and_no_other_config()
    {
        await StartMirroringAsync(here: ["group.share.max.delivery.count.limit=6"]);
        await Source.StartQueueAtAsync(1);
        await SetAsync(Source, Limit, "7");
        await SetAsync(Source, DeadLetters, "dead");
        await Here.UntilProblemAsync("the brokers' limits here");
        await Here.UntilComparedAsync();
        Assert.Equal([$"{DeadLetters}=dead"], await ConfigsAsync());

        var promoting = await PromoteUntilAsync($"group queue has {Limit}=7");
        await SetAsync(Source, Limit, "6");
        await promoting;

        Assert.Equal([$"{DeadLetters}=dead", $"{Limit}=6"], await ConfigsAsync());
    }

    [Fact]
    public async Task The_source_configures_no_queue_of_this_cluster_and_sends_no_letters_to_its_topics()
    {
        await StartMirroringAsync();
        await Task.WhenAll(Here.WriteAsync(1, "payroll"), Source.StartQueueAtAsync(1));
        await SetAsync(Source, DeadLetters, "payroll");
        await Here.UntilProblemAsync("That topic belongs to this cluster");

        await Here.Admin.AlterShareGroupOffsetsAsync(
            "queue", new Dictionary<TopicAndPartition, long> { [new("payroll", 0)] = 0 });
        await Here.UntilNoticeAsync("so its configs stay");
        await SetAsync(Source, DeadLetters, "dead");

        await Here.UntilNoticeAsync($"{DeadLetters}=dead");
        Assert.Empty(await ConfigsAsync());
    }

    [Fact]
    public async Task A_promoted_topic_validates_schemas_and_the_promotion_says_that_none_were_copied()
    {
        await StartAsync();
        await Source.SetAsync(Validation, "true");
        await Here.MirrorAsync(Source);
        await Here.UntilCopiedAsync(3);

        var report = await PromoteAsync();

        Assert.Contains("topic t validates schema ids", Assert.Single(report.Warnings));
        var refusal = await Assert.ThrowsAnyAsync<KafkaException>(() => Here.WriteAsync(1));
        Assert.Equal(ErrorCode.InvalidRecord, refusal.ErrorCode);
    }

    [Fact]
    public async Task A_reversal_says_when_all_records_of_a_partition_go()
    {
        await StartAsync();
        await Source.SetAsync(SourceConfigs.Policy, "compact");
        await Here.MirrorAsync(Source);
        await Here.UntilCopiedAsync(3);
        await Here.FailOverAsync();
        await Source.WriteAsync(1);

        var plan = await Source.MirrorAsync(Here, reverses: true);

        Assert.StartsWith("all records of t-0 are truncated", Assert.Single(plan.Notices));
    }

    private static Task SetAsync(Site site, string key, string? value) => site.Admin.IncrementalAlterConfigsAsync(
        ConfigResourceType.Group,
        "queue",
        [new(key, value is null ? ConfigChangeKind.Delete : ConfigChangeKind.Set, value)]);

    private async Task<IEnumerable<string>> ConfigsAsync() =>
        (await Here.Admin.DescribeConfigsAsync(ConfigResourceType.Group, "queue"))
        .Where(entry => entry.Source == ConfigSource.Group).Select(entry => $"{entry.Name}={entry.Value}");
}
