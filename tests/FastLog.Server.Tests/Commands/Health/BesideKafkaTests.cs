using FastLog.Client;
using FastLog.Operations;
using FastLog.Server.Commands.Health;

namespace FastLog.Server.Tests.Commands.Health;

/// <summary>What is said of rules and of new topics while some nodes run Kafka. The brokers are given as words, the
/// first for broker 1: K for Kafka or F for FastLog, and then the replication factor of its file, if that has one.
/// Node 9 is a dedicated controller.</summary>
public sealed class BesideKafkaTests
{
    private const string Rule = "topic.rules.min.replicas";

    [Theory]
    [InlineData("F F F", null, true, null)]
    [InlineData("K F K", 2, true, "node 2 does")]
    [InlineData("K F K", 9, true, "only while the active controller knows them")]
    [InlineData("K F K", 1, false, $"enforces no rules now: .*node 1.*stored: {Rule}")]
    [InlineData("K K K", 9, false, $"^the brokers .* hide the values of these rules: {Rule}")]
    [InlineData("K K K", null, false, $"^the brokers .* hide the values of these rules: {Rule}")]
    public void A_stored_rule_is_never_left_unmentioned(string brokers, int? activeId, bool isListed, string? note)
    {
        var found = RulesInForce.Of(ConfigsOf(brokers), activeId);

        Assert.Equal(isListed ? ["3"] : [], found.Rules.Select(rule => rule.Value));
        Assert.Matches(note ?? "^$", found.Note ?? "");
    }

    [Theory]
    [InlineData("F1 F1 F1", 1, "^new topics get one replica")]
    [InlineData("F F1 F", 1, "^new topics get one replica")]
    [InlineData("F1 F3 F3", 1, "^new topics get one replica")]
    [InlineData("K F F", 1, "^new topics get one replica")]
    [InlineData("K F K3", 2, @"^topics that broker\(s\) 1 create automatically get one replica")]
    [InlineData("K K K", 9, "automatically, and all new ones if the active controller runs Kafka, get one")]
    [InlineData("F F F", 1, null)]
    [InlineData("F1 F3 F", 3, null)]
    [InlineData("K3 F1 F1", 1, null)]
    public void Health_says_which_new_topics_get_one_replica(string brokers, int activeId, string? remark)
    {
        var checks = CopyChecks.OfNewTopics(3, ConfigsOf(brokers), activeId).ToList();

        Assert.Matches(remark ?? "^$", checks.SingleOrDefault()?.Reason ?? "");
        Assert.All(checks, check => Assert.Equal(Cluster.Health.HealthStatus.Ok, check.Status));
        Assert.Empty(CopyChecks.OfNewTopics(2, ConfigsOf(brokers), activeId));
    }

    // Kafka shows a stored key that it does not know as a secret.
    private static Dictionary<int, IReadOnlyList<ConfigEntry>> ConfigsOf(string brokers) => brokers.Split(' ')
        .Index().ToDictionary(one => one.Index + 1, IReadOnlyList<ConfigEntry> (one) =>
        {
            var (isKafka, inFile) = (one.Item[0] == 'K', one.Item[1..]);
            return
            [
                new(Rule, isKafka ? null : "3", ConfigSource.DynamicDefaultBroker, false, IsSensitive: isKafka),
                inFile is ""
                    ? new("default.replication.factor", isKafka ? "1" : "3", ConfigSource.Default, true, false)
                    : new("default.replication.factor", inFile, ConfigSource.StaticBroker, true, false),
            ];
        });
}
