using FastLog.Client;
using FastLog.Operations;

namespace FastLog.Server.Tests.Advice;

/// <summary>Nodes whose files have no key about replicas.</summary>
[Trait("Speed", "Slow")]
public sealed class CopiesTests
{
    private const string Minimum = "min.insync.replicas";

    [Fact]
    public async Task A_node_that_grows_to_three_keeps_three_copies_of_everything_after_one_command()
    {
        await using var cluster = WithoutKeys(votersCount: 1);
        await cluster.StartAsync(1);
        await using var admin = new AdminClient(cluster.Options);
        await cluster.RunAsync("topic create old --partitions 2 --replication-factor 1");
        await cluster.RunAsync("topic create early --partitions 2");
        await cluster.RunAsync("group reset-offsets billing --topic old --to-earliest --execute");
        Assert.Equal("1", await DefaultFactorAsync());

        await cluster.StartAsync(2, 3);
        await Wait.UntilAsync(() => CopiesOf(cluster, InternalTopics.ConsumerOffsets) == (3, "2"));
        await Wait.UntilAsync(() => CopiesOf(cluster, "early") == (3, "2"));
        await cluster.RunAsync("topic create new");
        var minimum = (await admin.DescribeConfigsAsync(ConfigResourceType.Topic, "early"))
            .Single(config => config.Name == Minimum);
        Assert.Equal(("2", ConfigSource.Default), (minimum.Value, minimum.Source));
        Assert.Equal("3", await DefaultFactorAsync());
        await cluster.UntilAdvisedAsync("few-replicas", "'fastlog topic replicate --execute'");
        await cluster.RunAsync("topic replicate");
        await cluster.RunAsync("topic replicate old --replication-factor 4 --execute", exitCode: 1);
        await cluster.RunAsync("topic replicate missing --execute", exitCode: 1);
        Assert.Equal(((1, null), (3, "2")), (CopiesOf(cluster, "old"), CopiesOf(cluster, "new")));

        await cluster.RunAsync("topic replicate --execute");

        Assert.Equal((3, "2"), CopiesOf(cluster, "old"));

        async Task<string?> DefaultFactorAsync() => (await admin.DescribeConfigsAsync(ConfigResourceType.Broker, "1"))
            .Single(config => config.Name == "default.replication.factor").Value;
    }

    [Fact]
    public async Task A_topic_with_three_replicas_and_a_minimum_of_one_is_named_and_raised()
    {
        await using var cluster = WithoutKeys(votersCount: 1);
        await cluster.StartAsync(1, 2, 3);
        await cluster.RunAsync($"topic create lax --config {Minimum}=1");

        await cluster.UntilAdvisedAsync("low-min-isr", "'fastlog topic replicate --execute'");
        await cluster.StopAsync(3);
        await Wait.UntilAsync(() => CopiesOf(cluster, "lax").InSync == 2);
        await cluster.RunAsync("topic replicate lax --execute", exitCode: 1);
        Assert.Equal((2, "1"), CopiesOf(cluster, "lax"));

        await cluster.StartAsync(3);
        await Wait.UntilAsync(() => Enumerable.Range(1, 3).All(
            id => cluster.NodeOf(id).Image.FindPartition("lax", 0)?.Isr.Length == 3));
        await cluster.RunAsync("topic replicate lax --execute");

        await Wait.UntilAsync(() => CopiesOf(cluster, "lax") == (3, "2"));
    }

    [Fact]
    public async Task The_first_topic_waits_for_the_third_node()
    {
        await using var cluster = WithoutKeys(votersCount: 3);
        await cluster.StartAsync(1, 2);
        await using var admin = new AdminClient(cluster.Options);

        var creation = admin.CreateTopicAsync(new NewTopic("first"));
        await admin.CreateTopicAsync(new NewTopic("chosen", 1, 2), validateOnly: true);
        await cluster.StartAsync(3);

        Assert.Equal(3, (await creation).ReplicationFactor);
    }

    private static OperatedCluster WithoutKeys(int votersCount)
    {
        var cluster = new OperatedCluster(votersCount, "offsets.topic.num.partitions=3");
        cluster.Properties.Remove($"{Minimum}=1");
        return cluster;
    }

    private static (int InSync, string? Minimum) CopiesOf(OperatedCluster cluster, string name) =>
        cluster.NodeOf(1).Image.FindTopic(name) is { } topic
            ? (topic.Partitions.ToArray().Min(one => one.Isr.Length), topic.Overrides.GetValueOrDefault(Minimum))
            : default;
}
