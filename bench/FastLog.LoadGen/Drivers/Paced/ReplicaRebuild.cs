using FastLog.Client;
using FastLog.Load.Loads;
using FastLog.Protocol;

namespace FastLog.LoadGen.Drivers.Paced;

/// <summary>Gives the last node replicas of a topic of old records, without a throttle.</summary>
internal sealed class ReplicaRebuild(AdminClient admin, int newNode, TopicMetadata history, TopicMetadata live)
{
    private const int PartitionsCount = 12;

    /// <summary>Asks for the topic of old records, which begins on the first two nodes.</summary>
    public static LoadOrder HistoryOf(LoadOrder live) => live with
    {
        Scenario = live.Scenario with { Cluster = new(2), Load = live.Load with { PartitionsCount = PartitionsCount } },
    };

    public static async Task<ReplicaRebuild> PrepareAsync(
        AdminClient admin, LoadOrder order, string topic, double megabytes, CancellationToken cancellation)
    {
        await OwnDriver.RunAsync(
            [
                "replay", "-b", order.Target.Address, "--topic", topic, "--partitions", $"{PartitionsCount}", "--json",
                "--records", $"{megabytes * 1000:F0}", "--record-size-bytes", "1000", "--batch-records", "128",
                "--connections", "2", "--in-flight-max", "1", "--request-partitions", "2",
            ],
            cancellation);
        var live = await admin.DescribeTopicAsync(order.Topic, cancellation);
        return new(admin, live.Partitions[0].Replicas.Max(), await admin.DescribeTopicAsync(topic, cancellation), live);
    }

    public async Task StartAsync(CancellationToken cancellation)
    {
        var moves = history.Partitions.ToDictionary(
            partition => new TopicAndPartition(history.Name, partition.Index),
            IReadOnlyList<int>? (partition) => [.. partition.Replicas, newNode]);
        foreach (var outcome in await admin.AlterPartitionReassignmentsAsync(moves, cancellation))
        {
            if (outcome.ErrorCode != ErrorCode.None)
            {
                throw new LoadFailedException($"the reassignment was refused: {outcome.Message}");
            }
        }
    }

    /// <exception cref="LoadFailedException">The live topic has lost a leader or an in-sync replica.</exception>
    public async Task<bool> IsDoneAsync(CancellationToken cancellation)
    {
        var now = (await admin.DescribeTopicAsync(live.Name, cancellation)).Partitions;
        if (now.Any(one => one.LeaderEpoch > live.Partitions[one.Index].LeaderEpoch
            || one.Isr.Count < one.Replicas.Count))
        {
            throw new LoadFailedException("a failover: the live topic lost a leader or an in-sync replica");
        }

        return (await admin.DescribeTopicAsync(history.Name, cancellation)).Partitions
            .All(one => one.Isr.Contains(newNode));
    }
}
