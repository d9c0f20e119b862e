using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.Changes;

[Trait("Speed", "Slow")]
public sealed class ClusterHistoryTests(ThreeNodes nodes) : IClassFixture<ThreeNodes>
{
    [Fact]
    public async Task Forwarded_changes_keep_their_authors_after_the_loss_of_the_controller()
    {
        var (active, other) = (nodes.ActiveId, (nodes.ActiveId % 3) + 1);
        using var admin = nodes.Connect(other);
        using var producer = nodes.Connect(other);
        (admin.ClientId, producer.ClientId) = ("admin", "shop");
        var create = new CreateTopicsRequest();
        create.Topics.Add(new() { Name = "orders", NumPartitions = -1, ReplicationFactor = -1 });
        create.Topics[0].Assignments.Add().BrokerIds.Add(other);
        var move = new AlterPartitionReassignmentsRequest();
        move.Topics.Add(new() { Name = "orders", Partitions = { new() { Replicas = [other, active] } } });

        admin.Send(create, 7);
        admin.Produce("orders", TestBatch.Of("v"));
        Assert.Equal(ErrorCode.None, admin.DeleteRecordsBefore("orders", 1));
        admin.Send(move, 0);
        admin.DeleteTopic("orders");
        admin.Configure(4, "", ("topic.rules.min.replicas", "3"), ("topic.rules.name.pattern", "o.*"));
        await nodes.AgreeAsync();
        Wait.Until(() => producer.UseTopic("typo") == ErrorCode.PolicyViolation);
        Wait.Until(() => producer.UseTopic("orders") == ErrorCode.None);
        await nodes.StopAsync(active);
        await nodes.StopAsync(other);
        await Task.WhenAll(nodes.StartAsync(active), nodes.StartAsync(other));

        foreach (var id in new[] { 1, 2, 3 })
        {
            using var reader = nodes.Connect(id);
            var history = reader.History(new() { Resource = "orders" });
            Assert.Equal(
                [
                    "topic-created admin", "records-deleted admin", "partitions-reassigned admin",
                    "topic-deleted admin", "topic-created shop",
                ],
                history.Select(change => $"{change.Kind} {change.Author.ClientId}"));
            Assert.All(history, change => Assert.Equal("127.0.0.1", change.Author.Address));
            Assert.Equal($"partition 0: from {other} to {other},{active}", history[2].Details[0]);
            Assert.Equal("automatically, 1 partition(s), 3 replica(s)", history[^1].Details[0]);
        }
    }
}
