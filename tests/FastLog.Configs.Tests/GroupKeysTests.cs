namespace FastLog.Configs.Tests;

/// <summary>The group coordinator's keys.</summary>
public sealed class GroupKeysTests
{
    private static readonly Dictionary<string, string> None = [];

    [Fact]
    public void Defaults_are_kafkas()
    {
        var config = Parse();

        Assert.Equal((6_000, 1_800_000, 3_000), (config.GroupSessionTimeoutMsMin, config.GroupSessionTimeoutMsMax, config.GroupInitialRebalanceDelayMs));
        Assert.Equal(new GroupSettings(45_000, 5_000), config.GroupDefaults);
        Assert.Equal(7 * 24 * 3_600_000L, config.OffsetsRetentionMs);
        Assert.Equal(["uniform", "range"], config.GroupConsumerAssignors);
        Assert.Equal(["classic", "consumer", "streams"], config.GroupRebalanceProtocols);
        Assert.Equal(GroupMigrationPolicy.Bidirectional, config.GroupConsumerMigrationPolicy);
        Assert.Equal((4096, int.MaxValue), (config.OffsetMetadataBytesMax, config.GroupConsumerMembersMax));
    }

    [Theory]
    [InlineData("group.consumer.session.timeout.ms=44999", "group.consumer.session.timeout.ms")]
    [InlineData("group.consumer.session.timeout.ms=60001", "group.consumer.session.timeout.ms")]
    [InlineData("group.consumer.min.session.timeout.ms=60001", "group.consumer.max.session.timeout.ms")]
    [InlineData("group.consumer.heartbeat.interval.ms=4999", "group.consumer.heartbeat.interval.ms")]
    [InlineData("group.consumer.max.heartbeat.interval.ms=4999", "group.consumer.max.heartbeat.interval.ms")]
    [InlineData("group.share.heartbeat.interval.ms=15001", "group.share.heartbeat.interval.ms")]
    [InlineData("group.streams.session.timeout.ms=44999", "group.streams.session.timeout.ms")]
    [InlineData("group.streams.num.standby.replicas=3", "group.streams.num.standby.replicas")]
    [InlineData("group.consumer.assignors=range,range", "group.consumer.assignors")]
    [InlineData("group.consumer.assignors=", "group.consumer.assignors")]
    [InlineData("group.consumer.assignors=mine", "group.consumer.assignors")]
    [InlineData("group.coordinator.rebalance.protocols=consumer", "group.coordinator.rebalance.protocols")]
    [InlineData("group.consumer.migration.policy=both", "group.consumer.migration.policy")]
    public void What_cannot_be_together_is_refused_by_name(string given, string name)
    {
        var thrown = Assert.Throws<ConfigException>(() => Parse(given));

        Assert.StartsWith(name + ":", thrown.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_heartbeat_comes_before_the_session_ends()
    {
        var thrown = Assert.Throws<ConfigException>(() => Parse(
            "group.consumer.max.heartbeat.interval.ms=60000", "group.consumer.heartbeat.interval.ms=45000"));

        Assert.Contains("less than group.consumer.session.timeout.ms", thrown.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Kafkas_classes_are_known_by_short_names_and_share_groups_are_warned_of()
    {
        var (config, warnings) = BrokerConfig.Parse(
            ServerProperties.Empty.With(
            [
                "group.consumer.assignors=org.apache.kafka.coordinator.group.assignor.RangeAssignor",
                "group.coordinator.rebalance.protocols=classic,consumer,share",
            ]),
            "localhost");

        Assert.Equal(["range"], config.GroupConsumerAssignors);
        Assert.Equal(["classic", "consumer"], config.GroupRebalanceProtocols);
        Assert.Contains("share", Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void Neither_does_the_session_of_a_group_end_before_the_heartbeat()
    {
        var broker = Parse("group.consumer.min.session.timeout.ms=1000").Values;

        Assert.Null(Validate("consumer.session.timeout.ms", "5001"));
        Assert.Equal(
            "consumer.session.timeout.ms must be greater than consumer.heartbeat.interval.ms",
            Validate("consumer.session.timeout.ms", "5000"));

        string? Validate(string name, string value) =>
            GroupConfig.WhyNotChanged(broker, None, new Dictionary<string, string> { [name] = value });
    }

    [Fact]
    public void A_streams_group_has_no_more_standby_replicas_than_the_broker_allows()
    {
        var own = new Dictionary<string, string> { ["streams.num.standby.replicas"] = "2" };
        var strict = Parse("group.streams.max.standby.replicas=1").Values;

        Assert.Null(GroupConfig.WhyNotChanged(Parse().Values, None, own));
        Assert.Equal(
            "streams.num.standby.replicas must be less than or equal to group.streams.max.standby.replicas",
            GroupConfig.WhyNotChanged(strict, None, own));
        Assert.Equal(new StreamsGroupSettings(45_000, 5_000, 1, 3_000), GroupConfig.StreamsSettingsOf(strict, own));
    }

    internal static BrokerConfig Parse(params string[] overrides) =>
        BrokerConfig.Parse(ServerProperties.Empty.With(overrides), "localhost").Config;
}
