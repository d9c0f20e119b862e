using FastLog.Client;
using FastLog.Operations;
using FastLog.Operations.Teams;
using FastLog.Security.Authorization;
using FastLog.Security.Quotas;

namespace FastLog.Server.Tests.Commands.Teams;

public sealed class TeamFileTests
{
    [Theory]
    [InlineData("", "the file is empty")]
    [InlineData("topics:\n  - name: a\n    partition: 3", "line 3: unknown field 'partition' (expected name, partit")]
    [InlineData("topics:\n  - name: a\ntopics: []", "line 3: 'topics' is given twice")]
    [InlineData("topics:\n  - name: a\n  - name: a", "line 3: topic a is given twice")]
    [InlineData("topics:\n  - partitions: 1", "line 2: the field 'name' is missing")]
    [InlineData("topics:\n  - name: a\n    partitions: 1.5", "line 3: '1.5' is not a whole number")]
    [InlineData("topics:\n  - name: a\n    configs:\n      retention.ms:", "line 4: the value is missing")]
    [InlineData("topics:\n  - name: __consumer_offsets", "line 2: topic __consumer_offsets is internal")]
    [InlineData("topics:\n  name: a", "line 2: expected a list")]
    [InlineData("topics:\n\t- name: a", "line 2: YAML is indented with spaces")]
    [InlineData("topics: [", "line")]
    [InlineData("topics: [{name: a}]\n---\ntopics: [{name: a}]", "line 3: topic a is given twice")]
    [InlineData("brokerConfigs: {a: 1}\n---\nbrokerConfigs: {a: 2}", "line 3: 'a' is given twice")]
    [InlineData("topics: [{name: a, partitions: 1.000}]", "line 1: '1.000' is not a whole number")]
    [InlineData("acls: [{principal: a, name: t, operations: []}]", "line 1: the field 'resource' is missing")]
    [InlineData("topics: []\n\0acls: []", "line 2: a NUL character")]
    [InlineData("topics: !include other.yaml", "line 1: tags are not supported")]
    [InlineData("topics: &self [*self]", "line 1: the alias '*self' has no anchor")]
    [InlineData("acls: [{principal: a, resource: topic, name: t, operations: 'Read,Write'}]", "line 1: 'Read,Write'")]
    [InlineData("acls: [{principal: a, resource: any, name: t, operations: Read}]", "line 1: 'any' is not one of")]
    [InlineData("acls: [{principal: a, resource: topic, name: t, operations: }]", "line 1: the value is missing")]
    [InlineData("quotas:\n  - user: a\n    limits:\n      byte_rate: 1", "line 4: Invalid configuration key byte_rate")]
    [InlineData("quotas:\n  - limits: {}", "line 2: a quota needs a user")]
    public void A_mistake_is_named_with_its_line(string text, string message) => Assert.StartsWith(
        message, Assert.Throws<FormatException>(() => TeamFile.Parse(text)).Message, StringComparison.Ordinal);

    [Fact]
    public void Nesting_and_aliases_have_bounds()
    {
        var doubling = string.Concat(Enumerable.Range(1, 60).Select(n => $"a{n}: &a{n} [*a{n - 1}, *a{n - 1}]\n"));
        var (longText, aliases) = (new string('x', 10_000), string.Concat(Enumerable.Repeat(", *a", 4_000)));

        Assert.Contains("too many", Fault($"a0: &a0 x\n{doubling}"), StringComparison.Ordinal);
        Assert.Contains("too many", Fault($"brokerConfigs: {{a: [&a {longText}{aliases}]}}"), StringComparison.Ordinal);
        var documents = string.Concat(Enumerable.Repeat("---\nx-a: *a\n", 4_000));
        Assert.Contains("too many", Fault($"x-a: &a {longText}\n{documents}"), StringComparison.Ordinal);
        Assert.Contains("too deeply", Fault(new string('[', 2_000) + new string(']', 2_000)), StringComparison.Ordinal);

        static string Fault(string text) => Assert.Throws<FormatException>(() => TeamFile.Parse(text)).Message;
    }

    [Fact]
    public void Several_documents_with_anchors_and_defaults_count_as_one_file()
    {
        var file = TeamFile.Parse("""
            ---
            # A template that made nothing.
            ---
            x-usual: &usual { partitions: !!int 7.0, replicationFactor: -1 }
            topics: [{ <<: *usual, name: first, x-owner: payments }]
            brokerConfigs: { log.retention.ms: 1e3 }
            ---
            topics: [{ <<: *usual, name: second }, { name: third, partitions: ~ }]
            brokerConfigs: { log.preallocate: On }
            quotas: [{ defaultUser: yes, defaultClientId: no, limits: { producer_byte_rate: 1_000 } }]
            """);

        Assert.Equal(
            ["first 7 ", "second 7 ", "third  "],
            file.Topics.Select(topic => $"{topic.Name} {topic.Partitions} {topic.ReplicationFactor}"));
        Assert.Equal(["1000", "true"], file.BrokerConfigs!.Values);
        Assert.Equal(new(QuotaName.Default), file.Quotas[0].Entity);
        Assert.Equal(1000, file.Quotas[0].Limits[QuotaKeys.ProducerByteRate]);
    }

    [Theory]
    [InlineData("retention.ms", "6.048e+08", "604800000")]
    [InlineData("retention.ms", "'6.048e+08'", "604800000")]
    [InlineData("retention.ms", "604_800_000", "604800000")]
    [InlineData("retention.ms", "9223372036854775806", "9223372036854775806")]
    [InlineData("retention.ms", "9.223372036854776e+18", "9223372036854775807")]
    [InlineData("retention.ms", "86.000", "86.000")]
    [InlineData("retention.ms", "1.5", "1.5")]
    [InlineData("segment.bytes", "0x100000", "1048576")]
    [InlineData("min.cleanable.dirty.ratio", ".5", "0.5")]
    [InlineData("unclean.leader.election.enable", "no", "false")]
    [InlineData("compression.type", "no", "no")]
    [InlineData("key.of.a.later.release", "1_0", "1_0")]
    public void A_config_is_read_by_the_type_of_its_key(string key, string typed, string sent) => Assert.Equal(
        sent, TeamFile.Parse($"topics: [{{ name: t, configs: {{ {key}: {typed} }} }}]").Topics[0].Configs[key]);

    [Fact]
    public void Names_stay_as_typed_and_what_is_written_is_read_back()
    {
        var file = TeamFile.Parse("""
            topics:
              - name: no
                configs: &usual { cleanup.policy: [compact, delete], retention.ms: 1 }
              - name: 010
                configs: { <<: *usual, retention.ms: 2, compression.type: "" }
            acls:
              - { principal: "User:CN=a, O=\"é\"", resource: TRANSACTIONAL_ID, name: "null", operations: write }
              - { principal: a, resource: cluster, operations: [describe_configs], host: "::1", permission: deny }
            quotas:
              - { defaultUser: true, clientId: <default>, limits: { request_percentage: 12.5 } }
            """.ReplaceLineEndings("\r\n"));

        Assert.Equal(["no", "010"], file.Topics.Select(topic => topic.Name));
        Assert.Equal(["2", "", "compact,delete"], file.Topics[1].Configs.Values);
        Assert.Equal(
            new(
                AclResourceType.Cluster, "kafka-cluster", AclPatternType.Literal, "User:a", "::1",
                AclOperation.DescribeConfigs, AclPermissionType.Deny),
            file.Acls[1]);
        Assert.Equal(new(QuotaName.Default, new QuotaName("<default>")), file.Quotas[0].Entity);
        foreach (var text in new[] { file.ToYaml(), file.ToDocument().ToString() })
        {
            var read = TeamFile.Parse(text);
            Assert.Empty(new TeamPlan(read, file, new(true, true, true)).Steps);
            Assert.Empty(new TeamPlan(file, read, new(true, true, true)).Steps);
        }
    }

    [Theory]
    [InlineData("Unknown", "0.50", "0.5", true)]
    [InlineData("Unknown", "TRUE", "true", true)]
    [InlineData("Unknown", "9223372036854775807", "9223372036854775806", false)]
    [InlineData("Unknown", "a, b", "a,b", false)]
    [InlineData("List", "a, b", "a,b", true)]
    [InlineData("List", "b,a", "a,b", false)]
    [InlineData("String", "zone-a", "Zone-A", false)]
    [InlineData("String", "010", "10", false)]
    public void A_value_equals_the_brokers_spelling_of_it(string type, string typed, string shown, bool areSame) =>
        Assert.Equal(areSame, ConfigValues.AreSame("key", Enum.Parse<ConfigValueType>(type), typed, shown));

    [Fact]
    public void A_topic_gets_its_own_retention_before_the_default_changes_and_loses_it_afterwards()
    {
        var present = TeamFile.Parse("""
            topics: [{ name: loses, configs: { retention.ms: 9 } }, { name: gets }]
            brokerConfigs: { log.retention.ms: 5, auto.balance.plan: "{}" }
            """);
        var wanted = TeamFile.Parse("""
            topics: [{ name: loses }, { name: gets, configs: { retention.ms: 5 } }]
            brokerConfigs: { log.retention.ms: 1 }
            """);

        var changes = new TeamPlan(wanted, present, new(Configs: true)).Steps.SelectMany(step => step.Changes);

        Assert.Equal(["add gets", "change all", "remove loses"], changes.Select(one => $"{one.Action} {one.Name}"));
    }

    [Theory]
    [InlineData("segment.ms: 9", "retention.ms: 5", "log.retention.ms: 1", "t all")]
    [InlineData("segment.ms: 9", "retention.ms: 5", "log.roll.ms: 1", "all t")]
    [InlineData("segment.ms: 9", "retention.ms: 5", "log.retention.ms: 1, log.roll.ms: 1", null)]
    [InlineData("cleanup.policy: compact", "cleanup.policy: delete", "log.retention.ms: -1", "all t")]
    [InlineData("cleanup.policy: delete", "cleanup.policy: compact", "log.retention.ms: 1", "t all")]
    public void A_topic_changes_before_or_after_the_defaults_whichever_is_safe(
        string before, string after, string defaults, string? order)
    {
        var present = TeamFile.Parse(
            $"topics: [{{ name: t, configs: {{ {before} }} }}]\nbrokerConfigs: {{ log.retention.ms: 5 }}");
        var wanted = TeamFile.Parse($$"""
            topics: [{ name: t, configs: { {{after}} } }]
            brokerConfigs: { <<: { log.retention.ms: 5 }, {{defaults}} }
            """);

        var plan = new TeamPlan(wanted, present, new(Configs: true));

        Assert.Equal(
            order, plan.Problems.Count > 0 ? null : string.Join(' ', plan.Steps.Select(step => step.Changes[0].Name)));
    }

    [Fact]
    public void Pruning_spares_other_topics_throttles_and_the_minimum_of_replicas()
    {
        var present = TeamFile.Parse("""
            topics:
              - name: a
                configs: { retention.ms: 1, min.insync.replicas: 2, leader.replication.throttled.replicas: "*" }
              - { name: b, configs: { retention.ms: 1 } }
            """);
        var wanted = TeamFile.Parse("topics: [{ name: a }]");

        var removals = new TeamPlan(wanted, present, new(true, true, true)).Steps.SelectMany(step => step.Changes);
        var unasked = new TeamPlan(wanted, present, new());

        Assert.Equal([new("remove", "topic", "a", "retention.ms", "1")], removals);
        Assert.Empty(unasked.Steps);
        Assert.Equal(removals, unasked.Kept);
    }
}
