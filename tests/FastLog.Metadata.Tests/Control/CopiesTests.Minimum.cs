using FastLog.Configs;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Metadata.Tests.Control;

/// <content>The default min.insync.replicas of a topic that exists.</content>
public sealed partial class CopiesTests
{
    [Theory]
    [InlineData("default", true)]
    [InlineData("default", false)]
    [InlineData("unmarked", true)]
    [InlineData("unmarked", false)]
    [InlineData("chosen", true)]
    [InlineData("chosen", false)]
    public void Removing_or_replacing_configs_leaves_the_default_minimum(string origin, bool replacesAll)
    {
        _cluster = new(brokers: 3);
        Create(new NewTopic { Name = "t", Configs = origin == "chosen" ? [new(Minimum, "1")] : [] });
        if (origin == "unmarked")
        {
            StoreUnmarked(OfT, "2");
        }

        ConfigOperation retention = new("retention.ms", ConfigOperationKind.Set, "5");
        _cluster.Alter(new ConfigAlteration(
            OfT, replacesAll ? [retention] : [retention, new(Minimum, ConfigOperationKind.Delete, null)], replacesAll));
        Restart();

        Assert.Equal(("2", ConfigSource.Default), Described());
        Assert.Equal((3, "2"), CopiesOf("t"));
        Assert.Equal("5", _cluster.Image.FindTopic("t")!.Overrides["retention.ms"]);
        Assert.False(Grow());
    }

    [Fact]
    public void A_minimum_is_shown_as_the_topics_own_only_while_somebody_has_set_it()
    {
        _cluster = new(brokers: 3);
        Create("t");
        Set(OfT, "retention.ms", "5");
        Assert.Equal(("2", ConfigSource.Default), Described());

        Set(OfT, Minimum, "2");
        Set(ConfigResource.AllBrokers, Minimum, "3");
        Assert.False(Grow());
        Assert.Equal(("2", ConfigSource.Topic), Described());
    }

    [Theory]
    [InlineData("1")]
    [InlineData("3")]
    public void A_default_minimum_gives_way_to_one_for_all_brokers_and_comes_back(string chosen)
    {
        _cluster = new(brokers: 3);
        Create("t");

        Set(ConfigResource.AllBrokers, Minimum, chosen);
        Assert.True(Grow());
        Restart();
        Assert.False(Grow());
        Assert.Equal((chosen, ConfigSource.DynamicDefaultBroker), Described());

        _cluster.Alter(new ConfigAlteration(ConfigResource.AllBrokers, [], ReplacesAll: true));
        Assert.True(Grow());
        Assert.Equal(("2", ConfigSource.Default), Described());
    }

    [Theory]
    [InlineData(1, "2")]
    [InlineData(3, "3")]
    public void The_file_of_a_broker_that_joins_raises_a_default_minimum_and_never_lowers_it(int inFile, string minimum)
    {
        _cluster = new(brokers: 3);
        Create("t");

        Start($"{Minimum}={inFile}", 4);
        Grow();

        Assert.False(Grow());
        Assert.Equal((3, minimum), CopiesOf("t"));
    }

    [Theory]
    [InlineData(1, null)]
    [InlineData(3, null)]
    [InlineData(3, "2")]
    public void A_topic_of_an_earlier_release_stays_as_it_is(int replicas, string? minimum)
    {
        _cluster = new(brokers: 3);
        var topic = new NewTopic { Name = "t", ReplicationFactor = replicas };
        var records = _cluster.State.CreateTopics(_cluster.Image, [topic], false).Records;
        var created = Assert.IsType<TopicRecord>(records[0].Record);
        (created.HasDefaultFactor, created.HasDefaultMinimum) = (false, false);
        _cluster.Apply([.. records.Where(one => one.Record is not ConfigRecord)]);
        StoreUnmarked(OfT, minimum);

        Set(OfT, "retention.ms", "5");

        Assert.False(Grow());
        Assert.Equal((replicas, minimum), CopiesOf("t"));
    }

    [Fact]
    public void A_default_minimum_comes_back_although_a_broker_is_down()
    {
        _cluster = new(brokers: 2);
        _cluster.RegisterFenced(3);
        Set(ConfigResource.AllBrokers, Minimum, "2");
        Assert.Equal((3, null), Create("t"));

        _cluster.Alter(new ConfigAlteration(ConfigResource.AllBrokers, [], ReplacesAll: true));

        Assert.True(Grow());
        Assert.Equal((3, "2"), CopiesOf("t"));
    }

    [Theory]
    [InlineData("other", ErrorCode.PolicyViolation, "2")]
    [InlineData("t", ErrorCode.None, null)]
    public void A_1_for_all_brokers_takes_no_default_minimum_below_a_rule(string exempt, ErrorCode error, string? left)
    {
        _cluster = new(brokers: 3);
        StoreOneForAllBrokers();
        Set(ConfigResource.AllBrokers, "topic.rules.min.insync.replicas", "2");
        Set(ConfigResource.AllBrokers, "topic.rules.exempt.pattern", exempt);
        Create("t");

        var result = _cluster.Alter(
            new ConfigAlteration(ConfigResource.AllBrokers, [new(Minimum, ConfigOperationKind.Set, "1")], false));
        Grow();

        Assert.Equal((error, (3, left)), (result.Error, CopiesOf("t")));
    }
}
