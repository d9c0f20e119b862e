using FastLog.Client;
using FastLog.Operations.Mirrors;
using FastLog.Security.Authorization;

namespace FastLog.Server.Tests.Mirrors;

public sealed class ComparisonRulesTests
{
    private static readonly MirrorDescription Mirror = new(
        "m", "", "a", new Dictionary<string, string?>(), 0, false, new Dictionary<string, string>(), []);

    [Fact]
    public void A_look_that_could_not_read_everything_clears_no_difference()
    {
        List<Difference> refused = [new("an ACL is refused")];
        List<Difference>[] incomplete = [Difference.Unread("no answer"), [new("not ready", DifferenceKind.Pending)]];

        Assert.All(incomplete, look => Assert.Equal(look, Difference.Lasting(look, before: refused)));
        Assert.All(incomplete, look => Assert.Equal(refused, Difference.Lasting(refused, before: look)));
        Assert.Equal(refused, Difference.Lasting([.. refused, new("a new commit")], before: refused));
    }

    [Fact]
    public void Held_groups_are_as_old_as_the_last_reading_that_the_copy_has_reached()
    {
        var reached = ReachedOffsets.None;

        Assert.Null(Read(at: 1, offset: 20, end: 10));
        Assert.Null(Read(at: 2, offset: 30, end: 15));
        Assert.Equal(1, Read(at: 3, offset: 40, end: 25));
        Assert.Equal(4, Read(at: 4, offset: 40, end: 40));
        Assert.Equal(4, Read(at: 5, offset: 50, end: 40));

        long? Read(long at, long offset, long end) =>
            (reached = reached.After(at, [(Site.T0, offset)], new() { [Site.T0] = end })).ReadAt;
    }

    [Fact]
    public void An_incomplete_comparison_shows_its_notices()
    {
        var ledger = new SyncLedger(new ManualClock());

        ledger.Record(MirrorParts.Topics, 0, [new("left out", DifferenceKind.Notice), new("", DifferenceKind.Pending)]);

        Assert.Equal(["left out"], MirrorStatus.Of(Mirror with { Comparisons = ledger.Describe() }).Notices);
    }

    [Fact]
    public void A_failover_warns_of_all_but_a_source_that_is_gone()
    {
        var clock = new ManualClock();
        var ledger = new SyncLedger(clock);
        Assert.StartsWith("no comparison", Assert.Single(Warnings()));

        foreach (var part in MirrorParts.Names.Append(MirrorSync.SourcePart))
        {
            ledger.Record(part, clock.GetTimestamp(), []);
        }

        ledger.RecordFailure(MirrorSync.SourcePart, "no answer");
        Assert.Empty(Warnings());

        ledger.Record(MirrorParts.Acls, clock.GetTimestamp(), [new("refused")]);
        Assert.Equal(["the acls were not known to be in sync"], Warnings());

        IEnumerable<string> Warnings() =>
            MirrorStatus.WarningsForFailover(Mirror with { Comparisons = ledger.Describe() }, []);
    }

    [Fact]
    public void A_failover_warns_of_a_pause_and_of_partitions_that_had_failed()
    {
        MirroredPartition[] partitions =
        [
            new(new("t", 0), Protocol.MirrorState.Failed) { Problem = "tombstones are missing" },
            new(new("t", 1), Protocol.MirrorState.Waiting) { Problem = "no answer" },
        ];
        var topic = new MirroredTopic("t", "a", default, Protocol.MirrorState.Failed, partitions);

        Assert.Collection(
            MirrorStatus.WarningsForFailover(Mirror with { IsPaused = true }, [topic]),
            warning => Assert.StartsWith("the mirror was paused", warning),
            warning => Assert.Equal("copying had failed for t-0: tombstones are missing", warning),
            warning => Assert.StartsWith("no comparison", warning));
    }

    [Fact]
    public void Only_a_recent_and_complete_comparison_makes_a_mirror_healthy()
    {
        var clock = new ManualClock();
        var ledger = new SyncLedger(clock);
        Assert.Contains("reports no sync", Assert.Single(MirrorStatus.Of(Mirror).Problems));
        Assert.False(Status().IsHealthy);

        RecordAll();
        Assert.Equal((true, 0), (Status().IsHealthy, Status().ComparedMs));

        clock.Advance(TimeSpan.FromMinutes(6));
        RecordAll(new Difference("topic t is not ready", DifferenceKind.Pending));
        Assert.EndsWith("is 6 min old: topic t is not ready", Assert.Single(Status().Problems));

        // Neither a failure nor an incomplete comparison shows that a difference is gone.
        ledger.Record(MirrorParts.Acls, clock.GetTimestamp(), [new("refused")]);
        ledger.RecordFailure(MirrorParts.Acls, "no answer");
        RecordAll(new Difference("", DifferenceKind.Pending));
        Assert.Equal("acls: refused", Status().Problems[0]);

        RecordAll(new Difference("a group has moved here", DifferenceKind.Notice));
        Assert.True(Status().IsHealthy);
        Assert.Contains("a group has moved here", Status().Notices);

        MirrorStatus Status() => MirrorStatus.Of(Mirror with { Comparisons = ledger.Describe() });

        void RecordAll(params List<Difference> left) =>
            MirrorParts.Names.ToList().ForEach(part => ledger.Record(part, clock.GetTimestamp(), left));
    }

    [Theory]
    [InlineData("delete.retention.ms=-1", "delete.retention.ms=3153600000000")]
    [InlineData("", "delete.retention.ms=3153600000000")]
    [InlineData("", "message.timestamp.after.max.ms=9223372036854775807")]
    [InlineData("segment.ms=-1", "segment.ms=9223372036854775807")]
    [InlineData("segment.bytes=8589934592", "segment.bytes=2147483647")]
    [InlineData("min.cleanable.dirty.ratio=-1", "min.cleanable.dirty.ratio=0")]
    [InlineData("compression.type=none", "compression.type=producer")]
    [InlineData("cleanup.policy=none", "cleanup.policy=")]
    [InlineData("retention.ms=-5", "retention.ms=-1")]
    [InlineData(
        "message.timestamp.difference.max.ms=9 message.timestamp.after.max.ms=9223372036854775807",
        "message.timestamp.after.max.ms=9")]
    [InlineData(
        "message.timestamp.difference.max.ms=9 message.timestamp.after.max.ms=5", "message.timestamp.after.max.ms=5")]
    public void A_config_of_another_broker_gets_the_value_with_the_same_effect(string source, string expected)
    {
        var configs = SourceConfigs.Of(Described($"{source} cleanup.policy=compact"));

        Assert.Contains(expected, configs.Select(config => $"{config.Key}={config.Value}"));
        Assert.All(configs, one => Assert.Null(
            Configs.TopicConfigDefinitions.Catalog.Find(one.Key)!.WhyRefused(one.Value)));
    }

    [Fact]
    public void A_source_that_shows_no_configs_is_not_equal_and_removes_none()
    {
        var here = Described("segment.ms=5");

        Assert.StartsWith("the source shows no", Assert.Single(TopicRules.CompareConfigs("t", [], here, new())).Text);
        Assert.Empty(TopicRules.CompareConfigs("t", [], here, new() { TopicConfigs = false }));
    }

    [Fact]
    public void A_group_is_the_same_difference_until_its_offsets_change_here()
    {
        Assert.Equal(KeyOf(source: 5, here: 1), KeyOf(source: 6, here: 1));
        Assert.NotEqual(KeyOf(source: 6, here: 1), KeyOf(source: 6, here: 5));

        static string KeyOf(long source, long here) =>
            OffsetRules.Compare(At(source), At(here), At(source), hasMembers: false)!.Key;

        static GroupPositions At(long offset) => new(
            new("g", "", "Empty", "classic"),
            new Dictionary<TopicAndPartition, OffsetAndMetadata> { [Site.T0] = new(offset) });
    }

    [Theory]
    [InlineData("cleanup.policy=delete retention.bytes=100", true)]
    [InlineData("cleanup.policy=delete retention.bytes=101", false)]
    [InlineData("cleanup.policy=delete retention.bytes=-1", false)]
    [InlineData("cleanup.policy=compact retention.bytes=100", false)]
    [InlineData("cleanup.policy=compact,delete retention.bytes=101", true)]
    public void A_size_limit_explains_a_late_start_only_if_the_log_has_reached_it(string configs, bool explains)
    {
        var late = new LateStart(Site.T0, 5, RetentionLimits.Of(Described(configs)));

        Assert.Equal(explains, late.IsDueToSize(new(Site.T0, SizeInBytes: 100, 0, false)));
    }

    [Fact]
    public void Settings_keep_what_only_the_commands_set()
    {
        var (name, json) = new MirrorSettings { IsPatternGiven = true, TopicConfigs = false }.ToNote();

        var read = MirrorSettings.In(new Dictionary<string, string> { [name] = json! });

        Assert.Equal((true, false), (read.IsPatternGiven, read.TopicConfigs));
    }

    [Fact]
    public void Values_that_mean_the_same_do_not_differ()
    {
        var source = Described("min.cleanable.dirty.ratio=1.0E-4 compression.type=lz4");
        Assert.Empty(TopicRules.CompareConfigs(
            "t", source, Described("min.cleanable.dirty.ratio=0.0001 compression.type=lz4"), new()));
        Assert.Empty(TopicRules.Changes(
            new() { ["cleanup.policy"] = "compact, delete" }, Described("cleanup.policy=delete,compact")));
        Assert.Single(TopicRules.Changes(
            new() { ["retention.ms"] = "9223372036854775807" }, Described("retention.ms=9223372036854775806")));
    }

    [Theory]
    [InlineData("cleanup.policy", "retention.ms")]
    [InlineData("delete.retention.ms", "cleanup.policy")]
    [InlineData("max.message.bytes", null)]
    public void No_config_deletes_records_because_another_was_refused(string refused, string? withheld)
    {
        string[] keys = ["cleanup.policy", "retention.ms", "compression.type"];

        var found = TopicRules.Withheld([.. keys.Except([refused]).Select(Of)], [Of(refused)]);

        Assert.Equal(withheld, found.SingleOrDefault()?.Change.Name);

        static ConfigDifference Of(string key) => new("t", new(key, ConfigChangeKind.Set, "1"), null);
    }

    [Fact]
    public void What_takes_a_right_away_comes_before_what_gives_one()
    {
        var (grant, denial) = (Acls.Read("t"), Acls.Read("t") with { Permission = AclPermissionType.Deny });
        AclDifference[] order = [new(denial, true), new(grant, false), new(grant, true), new(denial, false)];

        Assert.Equal(order, order.Reverse().OrderBy(one => one.Rank));
    }

    private static List<ConfigEntry> Described(string text) =>
    [
        .. text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(config => config.Split('='))
            .Select(pair => new ConfigEntry(pair[0], pair[1], ConfigSource.DynamicTopic, false, false)),
    ];
}
