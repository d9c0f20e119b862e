using FastLog.Client;
using FastLog.Operations.Mirrors;
using FastLog.Security.Authorization;
using static FastLog.Server.Tests.Mirrors.Acls;

namespace FastLog.Server.Tests.Mirrors;

public sealed class ScopeRulesTests
{
    private static readonly AclBinding Denial = Read("*") with { Permission = AclPermissionType.Deny };

    [Theory]
    [InlineData(".*", "", true)]
    [InlineData(".*", "payroll", true)]
    [InlineData(".*", "shop-own", false)]
    [InlineData("orders|shop-.*", "payroll", true)]
    [InlineData("shop-a", "", false)]
    [InlineData("shop-[a-z]", "", false)]
    public void A_prefix_stays_if_the_mirror_copies_all_that_it_can_cover(string pattern, string own, bool stays)
    {
        var (wanted, _) = ScopeOf(pattern, ["shop-a", "orders"], own).Narrow([Prefixed("shop-")], _ => false);

        Assert.Equal([stays ? Prefixed("shop-") : Read("shop-a")], wanted);
    }

    [Fact]
    public void Internal_topics_narrow_no_wildcard_and_get_no_grant_by_name()
    {
        var scope = ScopeOf(".*", ["t"], "__consumer_offsets", "_schemas");

        Assert.Equal([Read("*")], scope.Narrow([Read("*"), Read("_schemas")], _ => false).Wanted);
    }

    [Theory]
    [InlineData("_fastlog_tables", "")]
    [InlineData("_schemas", "_schemas")]
    public void A_catalog_or_registry_that_is_not_copied_belongs_to_this_cluster(string own, string exclude)
    {
        var scope = new AclScope(
            new() { Exclude = exclude },
            new() { [AclResourceType.Topic] = new([], ["t"]) { Copied = ["t"], Own = [own] } });

        Assert.Equal([Read("t")], scope.Narrow([Read("*"), Prefixed("_")], _ => false).Wanted);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Rights_are_taken_away_while_groups_cannot_be_listed_unless_a_topic_has_moved(bool hasMoved)
    {
        AclBinding[] brought = [Group("revoked"), Group("narrowed"), Denied(Group("pardoned"))];
        var notes = brought.ToDictionary(acl => MirrorNotes.Acls.Set($"{acl}").Key, _ => "");
        MirrorDescription mirror = new("m", "", "a", new Dictionary<string, string?>(), 0, false, notes, []);
        var rules = new AclRules(
            new(mirror, new Dictionary<string, TopicMetadata>()),
            new() { [AclResourceType.Topic] = new(hasMoved ? ["moved"] : [], ["t"]) });
        var wide = Group("narrow") with { PatternType = AclPatternType.Prefixed };

        var (differences, _) = rules.Compare(
            [wide, Group("new"), Denied(Group("one")), Denied(Group("*"))], [.. brought, Group("own")], _ => false);

        AclDifference[] expected =
            [new(Group("revoked"), false), new(Denied(Group("one")), true), new(Denied(Group("narrowed")), true)];
        Assert.Equal(hasMoved ? [] : expected, differences.Cast<AclDifference>());

        static AclBinding Group(string name) => Read(name, AclResourceType.Group);

        static AclBinding Denied(AclBinding acl) => acl with { Principal = "User:x", Permission = Denial.Permission };
    }

    [Theory]
    [InlineData(1, 1, null)]
    [InlineData(1, -1, "__transaction_state-0 has no leader")]
    [InlineData(-1, 1, "__transaction_state-0 has just changed its leader")]
    [InlineData(1, 2, "__transaction_state-0 has just changed its leader")]
    public void Transactional_ids_are_complete_only_under_a_steady_leader(int before, int after, string? gap) =>
        Assert.Equal(gap, AclSync.FindGap([new(0, before, 0, [], [], [])], [new(0, after, 0, [], [], [])]));

    [Theory]
    [InlineData(1, 5, null, 3)]
    [InlineData(1, 2, null, 2)]
    [InlineData(3, 1, null, 1)]
    [InlineData(4, 5, null, 4)]
    [InlineData(3, 5, 1, 1)]
    public void A_copy_has_three_replicas_or_as_many_as_its_source(int atSource, int brokers, int? chosen, int expected)
    {
        var copy = TopicRules.CopyOf(TopicOf(atSource), [], new() { ReplicationFactor = (short?)chosen }, brokers);

        Assert.Equal(expected, copy.Topic.ReplicationFactor);
    }

    [Fact]
    public void A_narrowed_denial_holds_wherever_a_grant_does()
    {
        AclBinding[] grants = [Prefixed("shop-"), Read("later")];

        var (wanted, _) = ScopeOf(".*", ["t"], "payroll").Narrow([Denial, .. grants], _ => false);

        AclBinding[] denials = [.. grants.Append(Read("t")).Select(acl => acl with { Permission = Denial.Permission })];
        Assert.Equal(grants.Concat(denials).ToHashSet(), wanted.ToHashSet());
    }

    [Fact]
    public void A_denial_stays_as_wide_as_it_is_beside_a_wider_grant()
    {
        AclBinding[] source = [Read("*"), Prefixed("pay") with { Permission = Denial.Permission }];

        Assert.Equal(source, ScopeOf("t", ["t"], "payroll").Narrow(source, acl => acl == source[0]).Wanted);
    }

    [Fact]
    public void With_too_many_names_a_denial_stays_and_a_grant_is_reported()
    {
        var topics = Enumerable.Range(0, AclScope.LiteralsMax + 1).Select(number => $"t{number}").ToHashSet();

        var (wanted, remarks) = ScopeOf(".*", topics, "payroll").Narrow([Read("*"), Denial], _ => false);

        Assert.Equal([Denial], wanted);
        Assert.Equal(DifferenceKind.Open, Assert.Single(remarks).Kind);
    }

    [Fact]
    public void A_grant_that_changes_its_form_goes_after_the_new_one_has_come_and_before_its_denial()
    {
        AclDifference[] order = [new(Read("t"), true), new(Read("*"), false) { IsReplaced = true }, new(Denial, false)];

        Assert.Equal(order, order.Reverse().OrderBy(one => one.Rank));
    }

    [Fact]
    public void A_turn_after_the_last_switch_keeps_the_notes_that_a_reversal_needs()
    {
        var switched = new MirroredTopic("t", "a", default, Protocol.MirrorState.Switched, []);
        var notes = new Dictionary<string, string> { [MirrorNotes.Acls.Set($"{Read("t")}").Key] = "" };
        MirrorDescription mirror = new("m", "", "a", new Dictionary<string, string?>(), 0, false, notes, [switched]);
        var rules = new AclRules(
            new(mirror, new Dictionary<string, TopicMetadata>()), new() { [AclResourceType.Topic] = new(["t"], []) });

        Assert.Empty(rules.Compare([Read("t")], [Read("t")], _ => false).Notes);
    }

    [Theory]
    [InlineData(2, 3, "2")]
    [InlineData(2, 2, "2")]
    [InlineData(3, 3, "3")]
    [InlineData(3, 2, "2")]
    [InlineData(2, 1, null)]
    [InlineData(1, 3, null)]
    public void A_copy_gets_the_minimum_of_its_source_as_far_as_its_replicas_allow(
        int atSource, int replicasCount, string? expected)
    {
        var copy = TopicRules.CopyOf(TopicOf(3), Minimum(atSource), new(), brokersCount: replicasCount);
        var later = TopicRules.RaiseMinimum(TopicOf(replicasCount), Minimum(atSource), Minimum(1));

        Assert.Equal(expected, copy.Topic.Configs.GetValueOrDefault(TopicRules.MinInSync));
        Assert.Equal(expected, later.Cast<ConfigDifference>().SingleOrDefault()?.Change.Value);
    }

    [Fact]
    public void A_minimum_that_is_higher_here_or_was_chosen_for_the_mirror_stays()
    {
        var chosen = new MirrorSettings { Configs = new Dictionary<string, string> { [TopicRules.MinInSync] = "1" } };
        List<ConfigEntry> own = [Minimum(2)[0] with { Source = ConfigSource.DynamicTopic }];

        Assert.True(TopicRules.HasLowerMinimum(Minimum(2), Minimum(1), new()));
        Assert.False(TopicRules.HasLowerMinimum(Minimum(2), Minimum(1), chosen));
        Assert.False(TopicRules.HasLowerMinimum(Minimum(1), own, new()));
        Assert.Empty(TopicRules.CompareConfigs("t", Minimum(1), own, new()));
    }

    private static AclScope ScopeOf(string pattern, HashSet<string> copied, params string[] own) => new(
        new() { Topics = pattern },
        new() { [AclResourceType.Topic] = new([], copied) { Copied = copied, Own = [.. own.Except([""])] } });

    private static List<ConfigEntry> Minimum(int count) =>
        [new(TopicRules.MinInSync, $"{count}", ConfigSource.StaticBroker, false, false)];

    private static TopicMetadata TopicOf(int replicasCount) =>
        new("t", Guid.Empty, false, [new(0, 1, 0, [.. Enumerable.Range(1, replicasCount)], [], [])]);
}
