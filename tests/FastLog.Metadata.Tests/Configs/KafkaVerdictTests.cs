using FastLog.Configs;
using FastLog.Metadata.Configs;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Metadata.Tests.Control;
using FastLog.Protocol;

namespace FastLog.Metadata.Tests.Configs;

/// <summary>
/// What Kafka 4.2 accepts for a dynamic key is accepted, and what it refuses is refused. The verdicts follow Kafka's
/// validators, and Java 17's parsers of numbers and durations.
/// </summary>
public sealed class KafkaVerdictTests
{
    // Resource and key | what Kafka accepts | what it refuses. Spaces separate the values.
    private const string Table = """
        topic cleanup.policy | compact delete,compact delete,delete | Compact compact, ,delete none
        topic compression.gzip.level | -1 1 9 | -2 0 10
        topic compression.lz4.level | 1 17 | 0 18
        topic compression.type | zstd uncompressed | ZSTD none
        topic compression.zstd.level | -131072 0 22 | -131073 23
        topic delete.retention.ms | 0 -0 | -1
        topic file.delete.delay.ms | 0 | -1
        topic flush.messages | 1 9223372036854775807 | 0 -1 9223372036854775808
        topic flush.ms | 0 | -1
        topic follower.replication.throttled.replicas | * 0:1,1:2 0:1, 0:1,,1:2 00:01 *, | 0 0: -1:1 *,0:1 *,*
        topic index.interval.bytes | 0 2147483647 | -1 2147483648
        topic leader.replication.throttled.replicas | * 0:1,1:2 , | 0:1:2 a:b
        topic local.retention.bytes | -2 -1 0 | -3
        topic local.retention.ms | -2 -1 0 | -3
        topic max.compaction.lag.ms | 1 | 0
        topic max.message.bytes | 0 | -1
        topic message.timestamp.after.max.ms | 0 | -1
        topic message.timestamp.before.max.ms | 0 | -1
        topic message.timestamp.type | LogAppendTime | logappendtime
        topic min.cleanable.dirty.ratio | 0.5f 0.5D .5 1. 1.f 5e-1 5E-1d -0.0 0x1p-1 0X.8P0f | 0,5 0.5ff 0x1 f 1.1 -1
        topic min.compaction.lag.ms | 0 | -1
        topic min.insync.replicas | 1 100 | 0
        topic retention.bytes | -9223372036854775808 -2 0 | -9223372036854775809
        topic retention.ms | -1 0 | -2
        topic segment.bytes | 1048576 | 0
        topic segment.index.bytes | 4 | 3
        topic segment.jitter.ms | 0 | -1
        topic segment.ms | 1 | 0
        topic message.format.version | | 3.0
        broker follower.replication.throttled.rate | 0 50000000 | -1
        broker leader.replication.throttled.rate | 0 50000000 | -1
        broker replica.alter.log.dirs.io.max.bytes.per.second | 0 50000000 | -1
        broker log.cleaner.backoff.ms | 0 | -1
        broker log.cleaner.dedupe.buffer.size | 1048577 | 1048576 -1
        broker log.cleaner.io.buffer.load.factor | 0.9f 2 | much
        broker log.cleaner.io.max.bytes.per.second | Infinity +Infinity 1e400 1e6d | infinity INFINITY Infinityd
        broker log.cleaner.min.cleanable.ratio | 0.5f | 2f
        broker log.cleaner.threads | 2 | 0 3
        broker log.cleanup.policy | compact,delete | keep
        broker log.flush.interval.messages | 1 | 0
        broker log.flush.interval.ms | -1 0 | never
        broker log.local.retention.bytes | -2 -1 0 | -3
        broker log.local.retention.ms | -2 0 604800000 | -3 -1 604800001
        broker log.retention.bytes | -2 0 | 1G
        broker log.retention.hours | | 1
        broker log.retention.ms | -1 -2 -9223372036854775808 1 | 0
        broker log.roll.jitter.ms | 0 | -1
        broker log.roll.ms | 1 | 0 -1
        broker max.connection.creation.rate | 1 | 0 -1
        broker max.connections | 1 | 0 -0 -1
        broker listener.name.plaintext.max.connections | 1 | 0
        broker max.connections.per.ip | 1 | 0 -1
        broker max.connections.per.ip.overrides | localhost:5 db_1.zone-a:+5 10.0.0.7:-1 ::1:5 ::1:5,, | a a:b [::1]:5
        broker max.connections.per.ip.overrides | a:1,b:2 | a:1,,b:2 a/b:1 a:2147483648
        broker message.max.bytes | 0 | -1
        broker producer.id.expiration.ms | 1 | 0
        broker remote.log.manager.copier.thread.pool.size | 5 20 | 4 21
        broker remote.log.manager.expiration.thread.pool.size | 5 20 | 4 21
        broker remote.log.manager.follower.thread.pool.size | 1 4 | 0 5
        broker remote.log.reader.threads | 5 20 | 4 21
        broker com.example.reporter.url | anything |
        group consumer.heartbeat.interval.ms | 5000 15000 | 4999 15001
        group consumer.session.timeout.ms | 45000 60000 | 44999 60001
        group share.auto.offset.reset | earliest latest | EARLIEST none by_duration by_duration: BY_DURATION:PT1H
        group share.isolation.level | read_committed | READ_COMMITTED
        group share.record.lock.duration.ms | 15000 60000 | 14999 60001
        group streams.initial.rebalance.delay.ms | 0 | -1
        group streams.num.standby.replicas | 0 2 | -1 3
        metrics interval.ms | 100 3600000 | 99 3600001
        metrics match | client_id=\p{Alpha}++ client_id=(a)\1 client_id=(?!a).* client_id=a= | client_id= client_id=a=b
        metrics match | client_id=a,client_id=b | client_id=a, client_id=a{1,2} CLIENT_ID=a
        metrics metrics | * a,b a,a | a,,b a,
        """;

    private readonly LiveBrokerConfig _live = LiveBrokerConfig.Defaults;

    [Fact]
    public void Each_key_has_kafkas_bounds_and_words()
    {
        var wrong =
            from row in Table.Split('\n')
            let columns = Array.ConvertAll(row.Split('|'), one => one.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            from value in columns[1].Concat(columns[2])
            let answer = Set(ResourceOf(columns[0][0]), columns[0][1], value).Result
            where (answer.Error == ErrorCode.None) != columns[1].Contains(value)
            select $"{columns[0][1]}={value}: {answer.Message ?? "accepted"}";

        Assert.Equal("", string.Join('\n', wrong));
    }

    [Theory]
    [InlineData("topic")]
    [InlineData("broker")]
    [InlineData("group")]
    [InlineData("metrics")]
    public void Every_number_and_boolean_has_javas_spellings(string kind)
    {
        var catalog = kind switch
        {
            "topic" => TopicConfigDefinitions.Catalog,
            "broker" => BrokerConfigDefinitions.Catalog,
            "group" => GroupConfig.Catalog,
            _ => ClientMetricsConfig.Catalog,
        };
        var keys = catalog.All
            .Where(key => key is { UpdateMode: ConfigUpdateMode.ClusterWide, Default: not null }
                && (key.IsNumber || key.Type == ConfigType.Boolean))
            .ToList();

        Assert.NotEmpty(keys);
        Assert.All(keys, key =>
        {
            var (accepted, refused) = SpellingsOf(key.Type, key.Default!);
            Assert.All(accepted, text => Assert.Equal(key.Parse(key.Default!), key.Parse(text)));
            Assert.All(accepted, text => Assert.Null(Set(ResourceOf(kind), key.Name, text).Result.Message));
            Assert.All(refused, text => Assert.NotNull(key.WhyRefused(text)));
        });
    }

    [Theory]
    [InlineData("PT24h", 86_400)]
    [InlineData("P7d", 604_800)]
    [InlineData("pt90m", 5400)]
    [InlineData("+PT1H", 3600)]
    [InlineData("PT1,5S", 1.5)]
    [InlineData("PT1.S", 1)]
    [InlineData("P1DT-1H", 82_800)]
    [InlineData("-PT-1H", 3600)]
    [InlineData("PT1M-0.5S", 59.5)]
    [InlineData("P1Dt", 86_400)]
    [InlineData("-PT0S", 0)]
    public void A_duration_means_what_it_means_to_java(string duration, double seconds)
    {
        var (result, image) = Set(ResourceOf("group"), "share.auto.offset.reset", $"by_duration:{duration}");

        Assert.Null(result.Message);
        Assert.Equal(TimeSpan.FromSeconds(seconds), _live.ShareSettingsIn(image, "g").StartsBack);
    }

    [Fact]
    public void A_duration_beyond_those_of_dotnet_reaches_back_to_the_start()
    {
        var image = Set(ResourceOf("group"), "share.auto.offset.reset", "by_duration:PT9223372036854775807S").Image;

        Assert.Equal(TimeSpan.MaxValue, _live.ShareSettingsIn(image, "g").StartsBack);
    }

    [Theory]
    [InlineData("P1M")]
    [InlineData("P1Y")]
    [InlineData("P1W")]
    [InlineData("P")]
    [InlineData("PT")]
    [InlineData("P1DT")]
    [InlineData("PT1.5H")]
    [InlineData("PT1M1H")]
    [InlineData("PT.5S")]
    [InlineData("PT0.1234567891S")]
    [InlineData("-PT1H")]
    [InlineData("PT-0.5S")]
    [InlineData(" PT1H")]
    [InlineData("P9223372036854775807D")]
    public void What_is_no_duration_to_java_or_negative_is_refused(string duration) => Assert.Equal(
        ErrorCode.InvalidConfig,
        Set(ResourceOf("group"), "share.auto.offset.reset", $"by_duration:{duration}").Result.Error);

    [Fact]
    public void Odd_values_of_a_broker_have_kafkas_meaning()
    {
        Assert.Equal(-1, Broker("log.retention.ms", "-2").TopicDefaults.RetentionMs);
        Assert.Equal(long.MaxValue, Broker("log.flush.interval.ms", "-1").TopicDefaults.FlushMs);
        Assert.Equal(0.75, Broker("log.cleaner.min.cleanable.ratio", "0x1.8p-1").TopicDefaults.CleanableDirtyRatioMin);
        Assert.Equal(5, Broker("leader.replication.throttled.rate", "5").Replication.LeaderThrottledBytesPerSecond);
        Assert.Equal(
            0, Broker("max.connections.per.ip.overrides", "10.0.0.7:-1").ConnectionsPerIpMaxOverrides.Single().Value);

        BrokerConfig Broker(string key, string value) => _live.In(Set(ConfigResource.AllBrokers, key, value).Image);
    }

    [Theory]
    [InlineData(@"client_id=\p{Alpha}++", "abc", true)]
    [InlineData(@"client_id=\p{Alpha}++", "abc1", false)]
    [InlineData("client_id=a,client_id=b", "b", true)]
    [InlineData("client_id=a,client_id=b", "a", false)]
    [InlineData("client_id=a=", "a", true)]
    public void Clients_match_as_in_kafka(string match, string clientId, bool isIncluded)
    {
        var image = Set(ResourceOf("metrics"), "match", match).Image;

        var subscription = Assert.Single(ClientMetricsSubscription.All(image));
        Assert.Equal(isIncluded, subscription.Includes(new ClientTraits(clientId, "", "", "", "", "")));
    }

    [Theory]
    [InlineData("topic", "min.cleanable.dirty.ratio", "NaN")]
    [InlineData("topic", "leader.replication.throttled.replicas", "0:99999999999")]
    [InlineData("broker", "log.retension.ms", "-1")]
    [InlineData("broker", "retention.ms", "-1")]
    public void What_kafka_stores_and_cannot_act_on_is_refused(string kind, string key, string value) =>
        Assert.Equal(ErrorCode.InvalidConfig, Set(ResourceOf(kind), key, value).Result.Error);

    [Theory]
    [InlineData("topic", "min.insync.replicas", " 1\t", "1")]
    [InlineData("topic", "unclean.leader.election.enable", "true ", "true")]
    [InlineData("topic", "remote.storage.enable", " false", "false")]
    [InlineData("topic", "leader.replication.throttled.replicas", " 0:1 ,, 1:2,", "0:1,1:2")]
    [InlineData("topic", "follower.replication.throttled.replicas", "*,", "*")]
    [InlineData("topic", "retention.ms", " 5", " 5")]
    [InlineData("broker", "min.insync.replicas", "1\n", "1")]
    [InlineData("broker", "leader.replication.throttled.rate", " 5", "5")]
    public void What_kafka_reads_without_its_parser_is_stored_without_spaces(
        string kind, string key, string value, string stored)
    {
        var image = Set(ResourceOf(kind), key, value).Image;

        var values = kind == "topic" ? image.FindTopic("t")!.Overrides : image.FindConfigs(ResourceOf(kind));
        Assert.Equal(stored, values[key]);
    }

    [Fact]
    public void A_new_topics_minimum_of_replicas_is_stored_without_spaces()
    {
        var cluster = new TestCluster();

        cluster.Create(new NewTopic { Name = "t", Configs = [new("min.insync.replicas", " 1")] });

        Assert.Equal("1", cluster.Image.FindTopic("t")!.Overrides["min.insync.replicas"]);
    }

    [Fact]
    public void A_list_does_not_grow_longer_than_a_record_can_hold()
    {
        var (cluster, resource) = (new TestCluster(), ResourceOf("metrics"));

        Assert.Equal(ErrorCode.None, Append(new string('a', short.MaxValue - 2)));
        Assert.Equal(ErrorCode.InvalidConfig, Append("\u00e9"));
        Assert.Equal(ErrorCode.None, Append("b"));

        ErrorCode Append(string item) =>
            cluster.Alter(new ConfigAlteration(resource, [new("metrics", ConfigOperationKind.Append, item)])).Error;
    }

    private static (string[] Accepted, string[] Refused) SpellingsOf(ConfigType type, string value)
    {
        var (sign, digits) = value.StartsWith('-') ? ("-", value[1..]) : ("+", value);
        var arabic = string.Concat(value.Select(c => char.IsAsciiDigit(c) ? (char)('\u0660' + c - '0') : c));
        string[] padded = [$" {value}\t", $"\u0001{value}\n"];
        string[] never = ["", $"{value}\u00a0", $"'{value}'", $"{value},", $"{value}L", $"{value}_0"];
        return type switch
        {
            ConfigType.Boolean => ([.. padded, value.ToUpperInvariant()], [.. never, "yes", "1"]),
            ConfigType.Double => ([.. padded, $"{sign}00{digits}", $"{value}d", $"{value}F"], [.. never, arabic]),
            _ => ([.. padded, $"{sign}00{digits}", arabic], [.. never, $"{value}.0", $"{value}e0", $"0x{digits}"]),
        };
    }

    private static ConfigResource ResourceOf(string kind) => kind switch
    {
        "topic" => new(ConfigResourceType.Topic, "t"),
        "broker" => ConfigResource.AllBrokers,
        "group" => new(ConfigResourceType.Group, "g"),
        _ => new(ConfigResourceType.ClientMetrics, "m"),
    };

    private static (ConfigAlterationResult Result, MetadataImage Image) Set(
        ConfigResource resource, string key, string value)
    {
        var cluster = new TestCluster();
        cluster.Create(new NewTopic { Name = "t" });
        var result = cluster.Alter(new ConfigAlteration(resource, [new(key, ConfigOperationKind.Set, value)]));
        return (result, cluster.Image);
    }
}
