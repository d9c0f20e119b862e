using FastLog.Configs;
using FastLog.Metadata.Configs;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Metadata.Tests.Control;
using FastLog.Protocol.Messages;
using FastLog.Security.Quotas;

namespace FastLog.Metadata.Tests.Configs;

/// <summary>A stored value that cannot be used affects only its own key, and deletes, skips or permits nothing.
/// </summary>
public sealed class StoredConfigTests
{
    private const string JaasKey = "listener.name.sasl_plaintext.plain.sasl.jaas.config";
    private const string PlainModule =
        "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"a\" password=\"b\" user_a=\"b\"";

    private static readonly string[] PlainLogin =
    [
        "listeners=SASL_PLAINTEXT://127.0.0.1:9092", "sasl.enabled.mechanisms=PLAIN",
        "sasl.mechanism.inter.broker.protocol=PLAIN", $"{JaasKey}={PlainModule};",
    ];

    private static readonly ConfigResource All = ConfigResource.AllBrokers;
    private static readonly ConfigResource Broker = new(ConfigResourceType.Broker, "1");
    private static readonly ConfigResource Topic = new(ConfigResourceType.Topic, "t");
    private static readonly ConfigResource Group = new(ConfigResourceType.Group, "g");
    private static readonly ConfigResource Metrics = new(ConfigResourceType.ClientMetrics, "m");

    private readonly TestCluster _cluster = new();
    private readonly LiveBrokerConfig _live = LiveBrokerConfig.Defaults;

    public StoredConfigTests() => _cluster.Create(new NewTopic { Name = "t" });

    private BrokerConfig Config => _live.In(_cluster.Image);

    private TopicSettings Settings => _live.TopicSettingsIn(_cluster.Image, _cluster.Image.FindTopic("t")!.Overrides);

    [Theory]
    [InlineData("max.connections.per.ip.overrides", "no count")]
    [InlineData("max.connections.per.ip", "0")]
    [InlineData("ssl.client.auth", "required")]
    [InlineData("listener.name.gone.ssl.keystore.location", "/gone.p12")]
    [InlineData("log.roll.ms", "soon")]
    [InlineData("log.dirs", "/elsewhere")]
    [InlineData("log.message.format.version", "2.8")]
    public void One_value_of_a_broker_leaves_the_others_in_force_and_changeable(string key, string value)
    {
        Store(All, "log.retention.ms", "-1");
        Store(Broker, "message.max.bytes", "5000");
        Store(Broker, key, value);

        Assert.Equal((-1, 5000), (Settings.RetentionMs, Settings.MessageBytesMax));
        Assert.StartsWith($"{key}: ", Assert.Single(_live.FaultsIn(_cluster.Image)), StringComparison.Ordinal);
        var described = Assert.Single(ConfigDescriber.DescribeBroker(Config.Values, [key]));
        Assert.StartsWith("Not in force: ", described.Documentation, StringComparison.Ordinal);
        Assert.Null(Alter(Broker, "message.max.bytes", "6000"));
        Assert.Null(Alter(All, "log.retention.bytes", "7"));
        Assert.Equal((6000, 7), (Settings.MessageBytesMax, Settings.RetentionBytes));
        Assert.Null(Alter(Broker, key, null));
        Assert.Empty(_live.FaultsIn(_cluster.Image));
    }

    [Fact]
    public void Values_that_are_valid_only_together_stay_beside_those_that_are_not()
    {
        Store(All, "max.connections.per.ip", "0");
        Store(All, "max.connections.per.ip.overrides", "10.0.0.7:5");
        Store(Broker, "ssl.client.auth", "required");
        Store(Broker, "sasl.enabled.mechanisms", "PLAIN");

        Assert.Equal((0, 1), (Config.ConnectionsPerIpMax, Config.ConnectionsPerIpMaxOverrides.Count));
        Assert.Equal(
            ["sasl.enabled.mechanisms", "ssl.client.auth"],
            _live.FaultsIn(_cluster.Image).Select(fault => fault.Split(':')[0]));
        Assert.NotNull(Alter(All, "max.connections.per.ip.overrides", null));
    }

    [Fact]
    public void No_garbage_in_any_key_keeps_a_broker_topic_or_group_from_having_settings()
    {
        const string Garbage = "\u0001?,:";
        (ConfigResource, ConfigCatalog)[] resources =
        [
            (Broker, BrokerConfigDefinitions.Catalog), (All, BrokerConfigDefinitions.Catalog),
            (Topic, TopicConfigDefinitions.Catalog), (Group, GroupConfig.Catalog),
        ];
        foreach (var (resource, catalog) in resources)
        {
            foreach (var key in catalog.All)
            {
                Store(resource, key.Name, Garbage);
            }
        }

        Assert.Equal((-1, -1, false), (Settings.RetentionMs, Settings.RetentionBytes, Settings.IsDeleted));
        Assert.Equal(new GroupSettings(45_000, 5_000), _live.GroupSettingsIn(_cluster.Image, "g"));
        var rules = new PartitionRules(new(), _cluster.Image, _cluster.Image.FindTopic("t")!);
        Assert.Equal((false, null), (rules.IsUncleanAllowed, rules.TopicInsyncReplicasMin));
    }

    [Theory]
    [InlineData("retention.ms", "log.retention.ms")]
    [InlineData("retention.bytes", "log.retention.bytes")]
    [InlineData("local.retention.ms", "log.local.retention.ms")]
    [InlineData("local.retention.bytes", "log.local.retention.bytes")]
    [InlineData("cleanup.policy", "log.cleanup.policy")]
    [InlineData("delete.retention.ms", "log.cleaner.delete.retention.ms")]
    [InlineData("min.compaction.lag.ms", "log.cleaner.min.compaction.lag.ms")]
    [InlineData("max.compaction.lag.ms", "log.cleaner.max.compaction.lag.ms")]
    [InlineData("min.cleanable.dirty.ratio", "log.cleaner.min.cleanable.ratio")]
    [InlineData("unclean.leader.election.enable", "unclean.leader.election.enable")]
    public void The_work_that_a_key_controls_stops_where_its_value_would_count(string key, string brokerKey)
    {
        var (usual, isStopped) = key switch
        {
            "retention.ms" => ("5", (Func<bool>)(() => Settings.RetentionMs == -1)),
            "retention.bytes" => ("5", () => Settings.RetentionBytes == -1),
            "local.retention.ms" => ("5", () => Settings.LocalRetentionMs == Settings.RetentionMs),
            "local.retention.bytes" => ("5", () => Settings.LocalRetentionBytes == Settings.RetentionBytes),
            "cleanup.policy" => ("compact,delete", () => !Settings.IsDeleted && !Settings.IsCompacted),
            "unclean.leader.election.enable" => ("true", () => !Settings.IsUncleanElectionEnabled),
            _ => ("1", () => Settings.CompactionLagMsMin == long.MaxValue),
        };

        // Each place overrides the one before it.
        foreach (var (resource, name) in new[] { (All, brokerKey), (Broker, brokerKey), (Topic, key) })
        {
            Store(resource, name, "${env:UNSET}");
            Assert.True(isStopped(), $"unusable for {resource}");
            Store(resource, name, usual);
            Assert.False(isStopped(), $"usable for {resource}");
        }

        Store(Broker, brokerKey, "?");
        Assert.False(isStopped());
        Store(Topic, key, null);
        Assert.True(isStopped());
        Store(Broker, brokerKey, usual);
        Store(All, brokerKey, "?");
        Assert.False(isStopped());
    }

    [Fact]
    public void A_topic_shows_the_retention_that_it_has_in_effect_so_that_a_mirror_keeps_as_much()
    {
        Store(All, "log.retention.hours", "9000");

        var topic = _live.TopicIn(_cluster.Image, TopicImage.NoOverrides);
        Assert.Equal("-1", Assert.Single(ConfigDescriber.DescribeTopic(topic, ["retention.ms"])).Value);
    }

    [Theory]
    [InlineData("message.format.version", "0.11.0-IV2")]
    [InlineData("internal.segment.bytes", "1024")]
    [InlineData("segment.bytes", "1")]
    [InlineData("delete.retention.ms", "long")]
    public void One_value_of_a_topic_is_shown_and_blocks_no_change(string key, string value)
    {
        Store(Topic, key, value);

        Assert.Null(Alter(Topic, "retention.ms", "5"));
        Assert.Null(Alter(Topic, "max.compaction.lag.ms", "5"));
        Assert.Equal(5, Settings.RetentionMs);
        var topic = _live.TopicIn(_cluster.Image, _cluster.Image.FindTopic("t")!.Overrides);
        var described = Assert.Single(ConfigDescriber.DescribeTopic(topic, null), entry => entry.Name == key);
        Assert.Equal((value, ConfigSource.Topic), (described.Value, described.Source));
        Assert.StartsWith("Not in force: ", described.Documentation, StringComparison.Ordinal);
        Assert.NotNull(Alter(Topic, key, $"{value}x"));
        Assert.Null(Alter(Topic, key, null));
    }

    [Fact]
    public void A_throttled_replica_that_cannot_exist_leaves_the_others_throttled()
    {
        Store(Topic, "leader.replication.throttled.replicas", "0:99999999999,,0:1");

        Assert.True(Settings.LeaderThrottledReplicas.Includes(0, 1));
        Assert.False(Settings.LeaderThrottledReplicas.Includes(0, 2));
    }

    [Fact]
    public void Stored_values_that_contradict_each_other_block_only_a_new_contradiction()
    {
        Store(Topic, "min.compaction.lag.ms", "10");
        Store(Topic, "max.compaction.lag.ms", "5");
        Store(Group, "consumer.session.timeout.ms", "1000");

        Assert.Null(Alter(Topic, "retention.ms", "5"));
        Assert.NotNull(Alter(Topic, "max.compaction.lag.ms", "6"));
        Assert.Null(Alter(Group, "share.isolation.level", "read_committed"));
        Assert.NotNull(Alter(Group, "consumer.heartbeat.interval.ms", "6000"));
    }

    [Fact]
    public void A_share_group_skips_nothing_for_a_value_that_is_not_understood()
    {
        Store(Group, "share.auto.offset.reset", "by_duration:P1M");
        Store(Group, "share.isolation.level", "committed");
        Store(Group, "share.delivery.count.limit", "5000");
        Store(Group, "share.future.key", "1");

        Assert.Null(Alter(Group, "share.record.lock.duration.ms", "20000"));
        var settings = _live.ShareSettingsIn(_cluster.Image, "g");
        Assert.Equal((TimeSpan.MaxValue, true), (settings.StartsBack, settings.IsReadCommitted));
        Assert.Equal(20_000, settings.LockDurationMs);
        Assert.Equal(Config.Values.Get("group.share.max.delivery.count.limit").Value, $"{settings.DeliveriesMax}");
    }

    [Fact]
    public void A_subscription_outlives_an_unknown_key_and_matches_nobody_by_an_unknown_pattern()
    {
        var client = new ClientTraits("app", "", "", "", "10.0.0.7", "5000");
        Store(Metrics, "future.key", "1");
        Store(Metrics, "interval.ms", "often");
        Assert.Null(Alter(Metrics, "metrics", "*"));
        Assert.True(Assert.Single(ClientMetricsSubscription.All(_cluster.Image)).Includes(client));

        Store(Metrics, "match", "client_id=app,shoe_size=4");
        Assert.False(Assert.Single(ClientMetricsSubscription.All(_cluster.Image)).Includes(client));
    }

    [Theory]
    [InlineData("1", "principal.builder.class", "com.example.Builder", true)]
    [InlineData("1", "listeners", "SSL://:9093", true)]
    [InlineData("1", "listener.name.plaintext.plain.sasl.server.callback.handler.class", "com.example.Check", true)]
    [InlineData("", "max.connections", "few", true)]
    [InlineData("", "max.connections.per.ip.overrides", "no count", true)]
    [InlineData("", "max.connections.per.ip.overrides", "localhost:500", false)]
    [InlineData("1", "listeners", "PLAINTEXT://127.0.0.1:9092", false)]
    [InlineData("1", "listeners", " plaintext://127.0.0.1:9092", false)]
    [InlineData("1", "listeners", "PLAINTEXT://127.0.0.1:9092,SSL://:9093", true)]
    [InlineData("1", "ssl.engine.factory.class", "org.apache.kafka.common.security.ssl.DefaultSslEngineFactory", false)]
    [InlineData("1", "authorizer.class.name", "com.example.Ignored", false)]
    [InlineData("", "ssl.client.auth", "required", false)]
    [InlineData("", "log.retention.ms", "long", false)]
    [InlineData("2", "principal.builder.class", "com.example.Builder", false)]
    public void A_missing_protection_stops_the_start_until_the_operator_names_it(
        string broker, string key, string value, bool isRefused)
    {
        Store(new(ConfigResourceType.Broker, broker), key, value);

        var reason = StoredBrokerConfig.WhyNotStart(Config);
        Assert.Equal(isRefused, reason is not null);
        string[] advised = reason is null ? [] : [reason.Split("--override ")[1]];
        var given = BrokerConfig.Parse(ServerProperties.Empty.With(advised), "localhost").Config;
        Assert.Null(StoredBrokerConfig.WhyNotStart(new LiveBrokerConfig(given).In(_cluster.Image)));
    }

    [Fact]
    public void The_files_listeners_in_another_order_do_not_stop_the_start()
    {
        Store(Broker, "listeners", "b://127.0.0.1:9094 , A://127.0.0.1:9092");
        Store(Broker, "listener.security.protocol.map", "B : plaintext,A:PLAINTEXT");

        Assert.Null(StoredBrokerConfig.WhyNotStart(WithFile(
            "listeners=A://127.0.0.1:9092,B://127.0.0.1:9094",
            "listener.security.protocol.map=A:PLAINTEXT,B:PLAINTEXT")));
    }

    [Fact]
    public void Keys_of_a_login_have_javas_spellings()
    {
        Store(Broker, "sasl.mechanism.inter.broker.protocol", "\u0001PLAIN ");
        Store(Broker, "listener.name.sasl_plaintext.sasl.kerberos.ticket.renew.window.factor", "0.5f");
        Store(Broker, "sasl.login.refresh.buffer.seconds", "\u0663\u0660");

        var values = WithFile(PlainLogin).Values;
        Assert.Equal(ConfigSource.DynamicBroker, values.Get("sasl.mechanism.inter.broker.protocol").Source);
        Assert.Equal("0.5", values.GetFor("SASL_PLAINTEXT", "sasl.kerberos.ticket.renew.window.factor"));
        Assert.Equal("30", values.GetFor("SASL_PLAINTEXT", "sasl.login.refresh.buffer.seconds"));
    }

    [Theory]
    [InlineData("env", null, true)]
    [InlineData(null, "file, env", true)]
    [InlineData(null, "file", false)]
    [InlineData(null, null, false)]
    public void A_placeholder_that_kafka_would_fill_does_not_become_a_password(
        string? providersInFile, string? storedProviders, bool isRefused)
    {
        Store(All, "config.providers", storedProviders);
        Store(Broker, JaasKey, $"{PlainModule} user_app=\"${{env:APP_PASSWORD}}\";");
        string[] providers = providersInFile is null ? [] :
        [
            $"config.providers={providersInFile}",
            "config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider",
        ];

        var config = WithFile([.. PlainLogin, .. providers]);
        Assert.Equal(isRefused, StoredBrokerConfig.WhyNotStart(config) is not null);
        Assert.Equal(
            !isRefused, config.Values.Get(JaasKey).Value!.Contains("APP_PASSWORD", StringComparison.Ordinal));
    }

    [Fact]
    public void The_value_of_a_brokers_unknown_key_is_taken_for_a_secret()
    {
        Assert.Null(Alter(All, "com.example.password", "hunter2"));

        var described = Assert.Single(ConfigDescriber.DescribeAllBrokers(Config.Values, null));
        Assert.Equal((null, true, null), (described.Value, described.IsSensitive, described.Synonyms[0].Value));
        Assert.DoesNotContain("hunter2", Assert.Single(_live.FaultsIn(_cluster.Image)), StringComparison.Ordinal);
    }

    [Fact]
    public void What_is_stored_for_a_broker_that_is_gone_can_be_deleted()
    {
        var gone = new ConfigResource(ConfigResourceType.Broker, "7");
        Store(gone, "listeners", "SSL://:9093");

        Assert.Null(Alter(gone, "listeners", null));
        Assert.Empty(_cluster.Image.FindConfigs(gone));
    }

    [Fact]
    public void A_quota_of_any_address_can_be_deleted_and_one_without_an_end_is_a_number()
    {
        var record = new ClientQuotaRecord { Key = QuotaKeys.ConnectionCreationRate, Value = double.PositiveInfinity };
        record.Entity.Add(new() { EntityType = "ip", EntityName = "no/host" });
        _cluster.Apply([new MetadataRecord(record, 0)]);
        Assert.Equal(double.MaxValue, new LiveQuotas().In(_cluster.Image).Entities.Single().Value[record.Key]);

        var deletion = new QuotaAlteration([("ip", "no/host")], [(record.Key, null)]);
        _cluster.Apply(ControllerState.AlterQuotas(_cluster.Image, [deletion], validateOnly: false).Records);
        Assert.Empty(new LiveQuotas().In(_cluster.Image).Entities);
    }

    private BrokerConfig WithFile(params string[] lines) =>
        new LiveBrokerConfig(BrokerConfig.Parse(ServerProperties.Empty.With(lines), "localhost").Config)
            .In(_cluster.Image);

    /// <summary>Null when the change is made, otherwise the reason.</summary>
    private string? Alter(ConfigResource resource, string key, string? value) => _cluster.Alter(new ConfigAlteration(
        resource, [new(key, value is null ? ConfigOperationKind.Delete : ConfigOperationKind.Set, value)])).Message;

    private void Store(ConfigResource resource, string key, string? value)
    {
        var record = new ConfigRecord { ResourceType = (sbyte)resource.Type, ResourceName = resource.Name, Name = key };
        record.Value = value;
        _cluster.Apply([new MetadataRecord(record, 0)]);
    }
}
