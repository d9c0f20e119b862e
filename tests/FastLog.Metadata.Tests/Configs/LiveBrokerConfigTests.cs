using FastLog.Configs;
using FastLog.Metadata.Configs;
using FastLog.Metadata.Images;
using FastLog.Metadata.Tests.Control;
using FastLog.Protocol.Messages;

namespace FastLog.Metadata.Tests.Configs;

public sealed class LiveBrokerConfigTests
{
    private readonly LiveBrokerConfig _live = new(
        BrokerConfig.Parse(ServerProperties.Empty.With(["message.max.bytes=1000", "log.retention.hours=2"]), "localhost").Config);

    private readonly TestCluster _cluster = new();

    [Fact]
    public void The_nearest_place_counts_and_what_is_deleted_brings_the_next_back()
    {
        Assert.Equal((1000, "Static"), Now());
        Store("", "message.max.bytes", "2000");
        Assert.Equal((2000, "DynamicDefaultBroker"), Now());
        Store("1", "message.max.bytes", "3000");
        Assert.Equal((3000, "DynamicBroker"), Now());
        Assert.Equal(
            ["3000 DynamicBroker", "2000 DynamicDefaultBroker", "1000 Static", "1048588 Default"],
            _live.In(_cluster.Image).Values.SynonymsOf("message.max.bytes").Select(place => $"{place.Value} {place.Source}"));
        Store("", "message.max.bytes", null);
        Assert.Equal((3000, "DynamicBroker"), Now());
        Store("1", "message.max.bytes", null);
        Assert.Equal((1000, "Static"), Now());

        (int, string) Now()
        {
            var config = _live.In(_cluster.Image);
            var place = config.Values.Get("message.max.bytes");
            Assert.Equal(place.Value, config.TopicDefaults.MessageBytesMax.ToString());
            return (config.TopicDefaults.MessageBytesMax, place.Source.ToString());
        }
    }

    [Fact]
    public void A_value_of_another_unit_set_at_run_time_is_stronger_than_the_files()
    {
        Assert.Equal(7_200_000, _live.In(_cluster.Image).TopicDefaults.RetentionMs);
        Store("", "log.retention.ms", "5");

        Assert.Equal(5, _live.In(_cluster.Image).TopicDefaults.RetentionMs);
        Assert.Equal(6, _live.TopicSettingsIn(_cluster.Image, Overrides("retention.ms", "6")).RetentionMs);
    }

    [Fact]
    public void The_cleaners_options_follow()
    {
        Store("1", "log.cleaner.threads", "2");
        Store("", "log.cleaner.io.max.bytes.per.second", "1e6");

        var cleaner = _live.In(_cluster.Image).Cleaner;
        Assert.Equal((2, 1e6), (cleaner.ThreadsCount, cleaner.IoBytesPerSecondMax));
    }

    [Fact]
    public void Other_brokers_and_other_resources_do_not_matter()
    {
        var before = _live.In(_cluster.Image);
        Store("2", "message.max.bytes", "2000");
        Store("1", "interval.ms", "200", ConfigResourceType.ClientMetrics);

        Assert.Same(before, _live.In(_cluster.Image));
    }

    [Theory]
    [InlineData("nope", "1")]
    [InlineData("message.max.bytes", "much")]
    [InlineData("node.id", "7")]
    [InlineData("log.roll.ms", "0")]
    public void What_cannot_be_used_is_left_out_and_told(string name, string value)
    {
        Store("1", name, value);

        Assert.Equal((1, 1000, 7_200_000), Read());
        Assert.Contains(name, Assert.Single(_live.FaultsIn(_cluster.Image)), StringComparison.Ordinal);

        (int, int, long) Read()
        {
            var config = _live.In(_cluster.Image);
            return (config.NodeId, config.TopicDefaults.MessageBytesMax, config.TopicDefaults.RetentionMs);
        }
    }

    [Fact]
    public void Groups_have_their_own_values_over_the_brokers()
    {
        Store("g", "consumer.session.timeout.ms", "50000", ConfigResourceType.Group);

        Assert.Equal(new GroupSettings(50_000, 5_000), _live.GroupSettingsIn(_cluster.Image, "g"));
        Assert.Equal(new GroupSettings(45_000, 5_000), _live.GroupSettingsIn(_cluster.Image, "other"));
    }

    [Fact]
    public void A_groups_value_that_the_broker_allows_no_more_counts_as_the_nearest()
    {
        Store("g", "consumer.session.timeout.ms", "99000", ConfigResourceType.Group);
        Store("g", "consumer.heartbeat.interval.ms", "1", ConfigResourceType.Group);

        Assert.Equal(new GroupSettings(60_000, 5_000), _live.GroupSettingsIn(_cluster.Image, "g"));
    }

    [Fact]
    public void A_groups_defaults_are_the_brokers()
    {
        var broker = BrokerConfig.Parse(
            ServerProperties.Empty.With(["group.consumer.session.timeout.ms=46000"]), "localhost").Config.Values;

        var told = ConfigDescriber.DescribeGroup(broker, Overrides("consumer.heartbeat.interval.ms", "6000"), null)
            .ToDictionary(entry => entry.Name, entry => (entry.Value, entry.Source));
        Assert.Equal(31, told.Count);
        Assert.Equal(("46000", ConfigSource.Default), told["consumer.session.timeout.ms"]);
        Assert.Equal(("6000", ConfigSource.Group), told["consumer.heartbeat.interval.ms"]);
    }

    [Fact]
    public void A_reload_takes_over_what_may_change_and_tells_the_rest()
    {
        Store("", "max.connections", "3");

        IReadOnlyList<ConfigChange> changes = Reload(
            "message.max.bytes=5000", "max.connections=9", "num.partitions=4", "num.io.threads=5", "log.retention.hours=2");

        Assert.Equal(
            ["max.connections: 2147483647 -> 9, Overridden", "message.max.bytes: 1000 -> 5000, InForce", "num.partitions: 1 -> 4, NeedsRestart"],
            changes.Select(change => $"{change}, {change.Effect}"));
        BrokerConfig now = _live.In(_cluster.Image);
        Assert.Equal((5000, 3, 1), (now.TopicDefaults.MessageBytesMax, now.ConnectionsMax, now.NumPartitions));

        // What the file names no more has its default again, and what was deleted at run time has the file's value.
        Store("", "max.connections", null);
        Assert.Equal(9, _live.In(_cluster.Image).ConnectionsMax);
        Assert.Equal(
            ["max.connections: 9 -> 2147483647", "message.max.bytes: 5000 -> 1048588"],
            Reload("log.retention.hours=2").Select(change => change.ToString()));
        Assert.Equal(1048588, _live.In(_cluster.Image).TopicDefaults.MessageBytesMax);
        Assert.Empty(Reload("log.retention.hours=2"));
    }

    [Fact]
    public void A_reload_judges_the_size_of_batches_only_if_it_has_changed()
    {
        static BrokerConfig Of(string bytes) =>
            BrokerConfig.Parse(ServerProperties.Empty.With([$"message.max.bytes={bytes}"]), "localhost").Config;
        var live = new LiveBrokerConfig(Of("200000000"));

        Assert.Empty(live.Reload(_cluster.Image, Of("200000000")));
        Assert.Throws<ConfigException>(() => live.Reload(_cluster.Image, Of("300000000")));
    }

    private IReadOnlyList<ConfigChange> Reload(params string[] properties) =>
        _live.Reload(_cluster.Image, BrokerConfig.Parse(ServerProperties.Empty.With(properties), "localhost").Config);

    private static Dictionary<string, string> Overrides(string name, string value) => new() { [name] = value };

    private void Store(string name, string key, string? value, ConfigResourceType type = ConfigResourceType.Broker) =>
        _cluster.Apply(
        [
            new MetadataRecord(
                new ConfigRecord { ResourceType = (sbyte)type, ResourceName = name, Name = key, Value = value }, 0),
        ]);
}
