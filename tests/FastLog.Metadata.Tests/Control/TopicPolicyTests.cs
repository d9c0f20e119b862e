using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Metadata.Tests.Control;

public sealed class TopicPolicyTests
{
    private static readonly ConfigResource Old = new(ConfigResourceType.Topic, "old");

    private readonly TestCluster _cluster = new(brokers: 3);

    [Theory]
    [InlineData("min.replicas=3", 1, 2, "")]
    [InlineData("min.insync.replicas=2", 1, 3, "min.insync.replicas=1")]
    [InlineData("min.insync.replicas=2", 1, 2, "")]
    [InlineData("min.insync.replicas=2", 1, 1, "min.insync.replicas=2")]
    [InlineData("max.partitions=4", 5, 3, "")]
    [InlineData("min.retention.ms=1000", 1, 3, "retention.ms=999")]
    [InlineData("max.retention.ms=1000", 1, 3, "")]
    [InlineData("max.retention.ms=1000", 1, 3, "retention.ms=-1")]
    [InlineData("max.retention.ms=1000", 1, 3, "retention.ms=5 cleanup.policy=")]
    [InlineData("max.retention.bytes=1000", 1, 3, "")]
    [InlineData("name.pattern=order", 1, 3, "")]
    public void A_new_topic_that_breaks_a_rule_is_refused_with_its_name(
        string rule, int partitions, short replicas, string configs)
    {
        SetRules(rule);

        foreach (var validateOnly in new[] { true, false })
        {
            var result = _cluster.Create(Topic("orders", partitions, replicas, configs), validateOnly);

            Assert.Equal(ErrorCode.PolicyViolation, result.Error);
            Assert.StartsWith(
                $"Topic 'orders' breaks the rule topic.rules.{rule}: ", result.Message, StringComparison.Ordinal);
        }

        Assert.Equal(0, _cluster.Image.TopicsCount);
    }

    [Theory]
    [InlineData("shop.a", 4, -1, "retention.ms=1000 retention.bytes=9")]
    [InlineData("shop.b", 1, 3, "retention.ms=2000 retention.bytes=1")]
    [InlineData("shop.table", 1, 3, "cleanup.policy=compact")]
    [InlineData("app-repartition", 9, 1, "retention.ms=-1")]
    [InlineData("__consumer_offsets", 50, 1, "")]
    [InlineData("_schemas", 1, 1, "")]
    public void Topics_within_the_rules_and_spared_ones_are_created(
        string name, int partitions, short replicas, string configs)
    {
        SetRules("min.replicas=3 min.insync.replicas=2 max.partitions=4 min.retention.ms=1000 max.retention.ms=2000 "
            + @"max.retention.bytes=9 name.pattern=shop\..+ exempt.pattern=.*-repartition");

        Assert.Equal(ErrorCode.None, _cluster.Create(Topic(name, partitions, replicas, configs)).Error);
    }

    [Theory]
    [InlineData("name", "[a-z]+")]
    [InlineData("name", @"[a-z]+\.[a-z.-]+")]
    [InlineData("name", "team[a-zA-Z0-9._-]*")]
    [InlineData("name", "team-[a-z]")]
    [InlineData("name", "[a-z].*")]
    [InlineData("exempt", "tmp-[0-9]{4}")]
    public void A_pattern_whose_brackets_Kafkas_tool_has_removed_is_refused(string rule, string pattern)
    {
        var sent = string.Concat(pattern.Where(letter => letter is not ('[' or ']')));

        var result = Alter(ConfigResource.AllBrokers, $"topic.rules.{rule}.pattern={sent}");

        Assert.Equal(ErrorCode.InvalidConfig, result.Error);
        Assert.Contains("--add-config-file", result.Message, StringComparison.Ordinal);
        SetRules($"{rule}.pattern={pattern}");
    }

    [Theory]
    [InlineData("data-zone-.*", "data-zone-1")]
    [InlineData(@"team-a\-z", "team-a-z")]
    [InlineData(@"\w+", "orders")]
    public void A_pattern_that_needs_no_brackets_is_taken(string pattern, string topic)
    {
        SetRules($"name.pattern={pattern}");

        Assert.Equal(ErrorCode.None, _cluster.Create(Topic(topic, 1, 3, "")).Error);
    }

    [Fact]
    public void A_stored_pattern_without_its_brackets_stays_in_force_and_its_refusals_say_what_is_wrong()
    {
        var stored = new ConfigRecord { ResourceType = 4, ResourceName = "", Value = "a-z+" };
        stored.Name = "topic.rules.name.pattern";
        _cluster.Apply([RecordVersions.Versioned(stored)]);
        SetRules("max.partitions=4");

        var result = _cluster.Create(Topic("orders", 1, 3, ""));

        Assert.Equal(ErrorCode.PolicyViolation, result.Error);
        Assert.Matches(@"name\.pattern=a-z\+: .* without square brackets.*pattern=\[a-z\]\+'", result.Message);
    }

    [Fact]
    public void Only_what_a_request_changes_is_judged()
    {
        _cluster.Create(Topic("old", 9, 1, "retention.ms=5"));
        SetRules("min.replicas=3 min.insync.replicas=2 max.partitions=4 min.retention.ms=1000 name.pattern=new");

        Assert.Equal(ErrorCode.None, Alter(Old, "flush.ms=7").Error);
        Assert.Equal(ErrorCode.None, Alter(Old, "retention.ms=5 flush.ms=8", replacesAll: true).Error);
        Assert.Equal(ErrorCode.PolicyViolation, Alter(Old, "retention.ms=6").Error);
        Assert.Equal(
            ErrorCode.PolicyViolation, _cluster.AddPartitions(false, new PartitionIncrease("old", 10))[0].Error);
        Assert.Equal(ErrorCode.None, Reassign(2, 3));

        // Programs create their topics at each start.
        Assert.Equal(ErrorCode.TopicAlreadyExists, _cluster.Create(Topic("old", 9, 1, "")).Error);
    }

    [Theory]
    [InlineData("retention.ms", false)]
    [InlineData("min.insync.replicas", false)]
    [InlineData("retention.ms=5", true)]
    [InlineData("min.insync.replicas=3", true)]
    public void A_default_that_comes_into_force_is_judged(string change, bool replacesAll)
    {
        SetRules("min.insync.replicas=3 max.retention.ms=1000");
        _cluster.Create(Topic("old", 1, 3, "retention.ms=5 min.insync.replicas=3"));

        Assert.Equal(ErrorCode.PolicyViolation, Alter(Old, change, replacesAll).Error);
    }

    [Fact]
    public void Retention_is_judged_when_it_begins_to_apply()
    {
        SetRules("min.retention.ms=1000");
        _cluster.Create(Topic("old", 1, 3, "retention.ms=5 cleanup.policy=compact"));

        Assert.Equal(ErrorCode.PolicyViolation, Alter(Old, "cleanup.policy=compact,delete").Error);
    }

    [Fact]
    public void A_reassignment_cannot_take_too_many_replicas_away()
    {
        SetRules("min.replicas=2");
        _cluster.Create(Topic("old", 1, 3, ""));

        Assert.Equal((ErrorCode.PolicyViolation, ErrorCode.None), (Reassign(1), Reassign(1, 2)));
    }

    [Theory]
    [InlineData("", "log.retention.ms=5", ErrorCode.PolicyViolation)]
    [InlineData("2", "log.retention.ms=5", ErrorCode.PolicyViolation)]
    [InlineData("", "log.retention.ms=5 topic.rules.min.retention.ms=5", ErrorCode.None)]
    [InlineData("", "topic.rules.max.retention.ms=999", ErrorCode.InvalidConfig)]
    [InlineData("", "topic.rules.name.pattern=(", ErrorCode.InvalidConfig)]
    [InlineData("", "topic.rules.min.replica=3", ErrorCode.InvalidConfig)]
    [InlineData("1", "topic.rules.min.replicas=1", ErrorCode.InvalidRequest)]
    public void Changes_of_brokers_are_judged(string broker, string change, ErrorCode expected)
    {
        SetRules("min.retention.ms=1000");

        Assert.Equal(expected, Alter(new(ConfigResourceType.Broker, broker), change).Error);
    }

    [Theory]
    [InlineData("old", "cleanup.policy=delete", "", "log.retention.ms=-1", true)]
    [InlineData("old", "cleanup.policy=delete", "", "log.retention.ms", true)]
    [InlineData("old", "cleanup.policy=delete", "2", "log.retention.ms=-1", true)]
    [InlineData("old", "retention.ms=-1", "", "log.cleanup.policy=delete", true)]
    [InlineData("old", "cleanup.policy=delete", "", "log.retention.ms=900", false)]
    [InlineData("old", "cleanup.policy=delete retention.ms=5", "", "log.retention.ms=-1", false)]
    [InlineData("exempt", "cleanup.policy=delete", "", "log.retention.ms=-1", false)]
    public void A_default_is_judged_with_the_configs_of_each_topic(
        string name, string configs, string broker, string change, bool isRefused)
    {
        Alter(ConfigResource.AllBrokers, "log.cleanup.policy=compact log.retention.ms=1000");
        SetRules("max.retention.ms=1000 exempt.pattern=exempt");
        Assert.Equal(ErrorCode.None, _cluster.Create(Topic(name, 1, 3, configs)).Error);

        var result = Alter(new(ConfigResourceType.Broker, broker), change);

        Assert.Equal(isRefused ? ErrorCode.PolicyViolation : ErrorCode.None, result.Error);
        Assert.Equal(isRefused, result.Message?.Contains("topic 'old'", StringComparison.Ordinal) == true);
    }

    [Fact]
    public void A_default_is_judged_with_the_configs_of_each_broker()
    {
        Alter(ConfigResource.AllBrokers, "log.cleanup.policy=compact log.retention.ms=1000");
        Alter(new(ConfigResourceType.Broker, "2"), "log.cleanup.policy=delete");
        SetRules("max.retention.ms=1000");

        Assert.Equal(ErrorCode.PolicyViolation, Alter(ConfigResource.AllBrokers, "log.retention.ms=-1").Error);
    }

    private static ConfigOperation[] Operations(string text) =>
    [
        .. from word in text.Split(' ', StringSplitOptions.RemoveEmptyEntries)
           let parts = word.Split('=')
           select parts is [var name, var value]
               ? new ConfigOperation(name, ConfigOperationKind.Set, value)
               : new ConfigOperation(word, ConfigOperationKind.Delete, null),
    ];

    private static NewTopic Topic(string name, int partitions, short replicas, string configs) => new()
    {
        Name = name,
        PartitionsCount = partitions,
        ReplicationFactor = replicas,
        Configs = [.. Operations(configs).Select(one => KeyValuePair.Create(one.Name, one.Value))],
    };

    private void SetRules(string rules) => Assert.Equal(
        ErrorCode.None,
        Alter(ConfigResource.AllBrokers, string.Join(' ', rules.Split(' ').Select(one => "topic.rules." + one))).Error);

    private ConfigAlterationResult Alter(ConfigResource resource, string changes, bool replacesAll = false) =>
        _cluster.Alter(new ConfigAlteration(resource, Operations(changes), replacesAll));

    private ErrorCode Reassign(params int[] brokers) =>
        _cluster.State.AlterReassignments(_cluster.Image, [new("old", 0, brokers)]).Result[0].Error;
}
