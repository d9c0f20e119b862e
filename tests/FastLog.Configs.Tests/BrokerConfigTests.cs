namespace FastLog.Configs.Tests;

public sealed class BrokerConfigTests
{
    private static BrokerConfigResult Parse(string text) =>
        BrokerConfig.Parse(ServerProperties.Parse(text), machineHostName: "box");

    private static string Refusal(string text)
    {
        string message = Assert.Throws<ConfigException>(() => Parse(text)).Message;
        Assert.DoesNotContain('\n', message);
        return message;
    }

    [Fact]
    public void Nothing_given_starts_on_loopback_without_a_warning()
    {
        (BrokerConfig config, IReadOnlyList<string> warnings) = Parse("");
        Assert.Empty(warnings);
        Assert.Equal(1, config.NodeId);
        Assert.Equal("PLAINTEXT://127.0.0.1:9092", Assert.Single(config.Listeners).ToString());
        Assert.Equal(config.Listeners, config.AdvertisedListeners);
        Assert.Equal(["./fastlog-data"], config.LogDirs);
        Assert.Equal(1, config.NumPartitions);
        Assert.Equal(104857600, config.SocketRequestBytesMax);
        Assert.Equal(600000, config.ConnectionsIdleMsMax);
        Assert.Null(config.Rack);
        Assert.Equal(1, config.TopicDefaults.FlushMessages);
        Assert.Equal(long.MaxValue, config.TopicDefaults.FlushMs);
        Assert.Equal(604800000, config.TopicDefaults.RetentionMs);
        Assert.Equal(604800000, config.TopicDefaults.SegmentMs);
    }

    [Fact]
    public void Kafkas_own_server_properties_starts_with_warnings_only()
    {
        (BrokerConfig config, IReadOnlyList<string> warnings) = Parse(StockProperties.Kafka4);
        Assert.StartsWith(
            "Kafka keys that FastLog ignores: num.network.threads, ",
            Assert.Single(warnings),
            StringComparison.Ordinal);
        Assert.True(config.Quorum.IsOfOne);
        Assert.Equal("CONTROLLER://:9093", Assert.Single(config.ControllerListeners).ToString());
        Assert.Equal("PLAINTEXT://:9092", Assert.Single(config.Listeners).ToString());
        Assert.Equal("PLAINTEXT://localhost:9092", Assert.Single(config.AdvertisedListeners).ToString());
        Assert.Equal(["/tmp/kraft-combined-logs"], config.LogDirs);
        Assert.Equal(1, config.OffsetsTopicReplicationFactor);
    }

    [Fact]
    public void A_static_quorum_of_this_node_alone_listens_for_other_nodes()
    {
        (BrokerConfig config, IReadOnlyList<string> warnings) = Parse("""
            process.roles=broker,controller
            node.id=7
            controller.quorum.voters=7@localhost:9093
            listeners=PLAINTEXT://:9092,CONTROLLER://:9093
            controller.listener.names=CONTROLLER
            """);
        Assert.Empty(warnings);
        Assert.Equal(7, config.NodeId);
        Assert.True(config.Quorum.IsOfOne);
        Assert.Equal("CONTROLLER://box:9093", Assert.Single(config.AdvertisedControllerListeners).ToString());
        Assert.Equal("PLAINTEXT://:9092", Assert.Single(config.Listeners).ToString());
        Assert.Equal("PLAINTEXT://box:9092", Assert.Single(config.AdvertisedListeners).ToString());
    }

    [Theory]
    [InlineData("log.segment.bytes=abc", "log.segment.bytes: 'abc' is not an int (expected 14 or more)")]
    [InlineData("num.network.threads=0", "num.network.threads: '0' is not allowed (expected 1 or more)")]
    [InlineData("node.id=-1", "node.id: '-1' is not allowed (expected 0 or more)")]
    [InlineData(
        "node.id=1\nbroker.id=2", "broker.id: 2 differs from node.id (expected the same value, or node.id alone)")]
    [InlineData("log.retention.hours=0", "log.retention.hours: '0' is not allowed (expected 1 or more, or -1 for no limit)")]
    [InlineData("queued.max.request.bytes=5", "queued.max.request.bytes: '5' is not allowed (expected socket.request.max.bytes or more, or -1 for no limit)")]
    [InlineData("log.dirs=", "log.dirs: '' is not a list of directories (expected a path)")]
    [InlineData("log.dirs=/a,/b,/a", "log.dirs: '/a' is listed twice (expected each path once)")]
    [InlineData("process.roles=brokr", "process.roles: 'brokr' is not allowed (expected one of broker, controller)")]
    [InlineData("controller.quorum.voters=a:1", "controller.quorum.voters: 'a:1' is not a voter (expected id@host:port)")]
    [InlineData("controller.quorum.bootstrap.servers=a", "controller.quorum.bootstrap.servers: 'a' is not an address (expected host:port)")]
    public void A_bad_value_is_one_clear_line(string text, string expected) => Assert.Equal(expected, Refusal(text));

    [Fact]
    public void The_first_mistake_of_the_file_is_the_one_told() =>
        Assert.StartsWith("num.partitions:", Refusal("num.partitions=x\nlog.segment.bytes=y"), StringComparison.Ordinal);

    [Fact]
    public void Keys_without_effect_share_one_warning_and_unknown_ones_get_a_suggestion()
    {
        IReadOnlyList<string> warnings = Parse("""
            num.io.threads=8
            log.segment.byte=100
            segment.ms=1
            remote.storage.enable=false
            listener.name.external.num.io.threads=2
            utterly.different.from.all=1
            """).Warnings;
        Assert.Equal(
            [
                "Kafka keys that FastLog ignores: num.io.threads, listener.name.external.num.io.threads",
                "log.segment.byte: unknown key (did you mean log.segment.bytes?)",
                "segment.ms: unknown key for a broker; it is a topic config (did you mean log.roll.ms?)",
                "remote.storage.enable: unknown key for a broker; it is a topic config",
                "utterly.different.from.all: unknown key",
            ],
            warnings);
    }

    [Theory]
    [InlineData("log.retention.hours=2", 7200000)]
    [InlineData("log.retention.hours=2\nlog.retention.minutes=3", 180000)]
    [InlineData("log.retention.ms=5\nlog.retention.hours=2\nlog.retention.minutes=3", 5)]
    [InlineData("log.retention.minutes=-1", -1)]
    [InlineData("log.retention.hours=2147483647", 2147483647 * 3600000L)]
    [InlineData("log.retention.hours=-7", -1)]
    public void The_finer_unit_of_retention_wins(string text, long expected) =>
        Assert.Equal(expected, Parse(text).Config.TopicDefaults.RetentionMs);

    [Theory]
    [InlineData("log.roll.hours=1", 3600000, 0)]
    [InlineData("log.roll.hours=1\nlog.roll.ms=9\nlog.roll.jitter.hours=1", 9, 3600000)]
    [InlineData("log.roll.jitter.hours=1\nlog.roll.jitter.ms=4", 604800000, 4)]
    public void The_finer_unit_of_rolling_wins(string text, long rollMs, long jitterMs)
    {
        TopicSettings settings = Parse(text).Config.TopicDefaults;
        Assert.Equal(rollMs, settings.SegmentMs);
        Assert.Equal(jitterMs, settings.SegmentJitterMs);
    }

    [Theory]
    [InlineData("log.dir=/a", "/a")]
    [InlineData("log.dir=/a\nlog.dirs=/b,/c", "/b|/c")]
    [InlineData("log.dirs= /b , /c ,", "/b|/c")]
    public void Log_dirs_win_over_log_dir(string text, string expected) =>
        Assert.Equal(expected.Split('|'), Parse(text).Config.LogDirs);

    [Theory]
    [InlineData("broker.id=5", 5)]
    [InlineData("broker.id=-1", 1)]
    [InlineData("node.id=0", 0)]
    [InlineData("node.id=3\nbroker.id=3", 3)]
    [InlineData("node.id=3\nbroker.id=-1", 3)]
    public void Broker_id_is_an_older_name_of_node_id(string text, int expected) =>
        Assert.Equal(expected, Parse(text).Config.NodeId);

    [Fact]
    public void Overrides_of_the_command_line_win()
    {
        ServerProperties properties = ServerProperties.Parse("num.partitions=2").With(["num.partitions=6"]);
        Assert.Equal(6, BrokerConfig.Parse(properties, "box").Config.NumPartitions);
    }

    [Fact]
    public void A_broker_only_node_starts_as_its_own_controller_with_a_warning() =>
        Assert.Equal(
            ["process.roles: this node is a single-node cluster, so it is also its controller"],
            Parse("process.roles=broker").Warnings);

    [Theory]
    [InlineData("retention.ms=-1", "log.retention.ms")]
    [InlineData("log.retention.hour=9000", "log.retention.hours")]
    [InlineData("cleanup.policy=compact", "log.cleanup.policy")]
    [InlineData("offset.retention.minutes=90000", "offsets.retention.minutes")]
    public void A_misspelt_retention_is_refused_unless_the_right_key_is_there_too(string line, string meant)
    {
        var refusal = Assert.Throws<ConfigException>(() => Parse(line));

        Assert.Contains($"(did you mean {meant}?) Correct or remove it", refusal.Message, StringComparison.Ordinal);
        Assert.Single(Parse($"{line}\n{meant}={line.Split('=')[1]}").Warnings);
    }

    [Theory]
    [InlineData(3, 1, 1)]
    [InlineData(3, 2, 2)]
    [InlineData(3, 5, 3)]
    [InlineData(3, 0, 1)]
    public void Internal_topics_have_no_more_replicas_than_there_are_brokers(short configured, int brokers, short expected) =>
        Assert.Equal(expected, BrokerConfig.InternalTopicReplicationFactor(configured, brokers));

    [Fact]
    public void A_key_that_has_nothing_to_act_on_is_told_with_the_reason() =>
        Assert.Equal(
            [
                "Kafka keys that FastLog ignores: request.timeout.ms (replica.socket.timeout.ms and "
                + "controller.socket.timeout.ms apply instead), offsets.commit.timeout.ms (a commit waits until it is "
                + "on the replicas' disks, or the broker loses leadership), "
                + "log.flush.start.offset.checkpoint.interval.ms (they are checkpointed whenever they change)",
            ],
            Parse("""
                request.timeout.ms=1
                offsets.commit.timeout.ms=1
                log.flush.start.offset.checkpoint.interval.ms=1
                """).Warnings);

    [Theory]
    [InlineData("\"/data/a\"", "quotes are part of the name")]
    [InlineData("'/data/a'", "quotes are part of the name")]
    [InlineData("~/data", "~ is not expanded to the home directory")]
    [InlineData("${HOME}/data", "variables are not expanded")]
    [InlineData("$HOME/data", "variables are not expanded")]
    [InlineData("/data/a # fast disk", "a comment needs its own line, so this one is part of the name")]
    [InlineData("C:/kafka", "Linux has no drive letters")]
    [InlineData("data\\\\logs", "a backslash does not separate directories on Linux")]
    [InlineData("file:///data", "a path is expected, not a URL")]
    public void A_log_directory_that_is_not_where_it_seems_is_warned_of(string value, string reason)
    {
        (BrokerConfig config, IReadOnlyList<string> warnings) = Parse("log.dirs=/plain," + value);

        string path = config.LogDirs[1];
        Assert.Equal([$"log.dirs: '{path}': {reason}; the directory will be {Path.GetFullPath(path)}"], warnings);
    }

    [Fact]
    public void A_windows_path_loses_its_backslashes_and_is_warned_of() =>
        Assert.StartsWith(
            "log.dirs: 'C:kafkalogs': Linux has no drive letters; the directory will be /",
            Assert.Single(Parse("log.dirs=C:\\kafka\\logs").Warnings),
            StringComparison.Ordinal);

    [Fact]
    public void Limits_of_addresses_are_read()
    {
        BrokerConfig config = Parse(
            "max.connections.per.ip=0\nmax.connections.per.ip.overrides= 10.0.0.7:20, ::1:5 ,[::2]:6,::ffff:10.0.0.8:7").Config;

        Assert.Equal(0, config.ConnectionsPerIpMax);
        Assert.Equal(
            ["10.0.0.7=20", "10.0.0.8=7", "::1=5", "::2=6"],
            config.ConnectionsPerIpMaxOverrides.Select(pair => $"{pair.Key}={pair.Value}").Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("max.connections.per.ip.overrides=10.0.0.999:5", "max.connections.per.ip.overrides: '10.0.0.999:5' is not allowed (expected address:count or host:count)")]
    [InlineData("max.connections.per.ip.overrides=10.0.0.7", "max.connections.per.ip.overrides: '10.0.0.7' is not allowed (expected address:count or host:count)")]
    [InlineData("max.connections.per.ip.overrides=10.0.0.7:many", "max.connections.per.ip.overrides: '10.0.0.7:many' is not allowed (expected address:count or host:count)")]
    [InlineData("max.connections.per.ip=0", "max.connections.per.ip: '0' is not allowed (expected 1 or more, or addresses in max.connections.per.ip.overrides)")]
    public void A_limit_that_cannot_be_kept_is_one_clear_line(string text, string expected) => Assert.Equal(expected, Refusal(text));
}
