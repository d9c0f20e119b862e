using FastLog.Client;
using FastLog.Load.Loads;
using FastLog.LoadGen.Suite.Runs;
using FastLog.Protocol;

namespace FastLog.LoadGen.Paced;

/// <summary>Gives the last node replicas of a topic of old records, without a throttle.</summary>
internal sealed class ReplicaRebuild(AdminClient admin, int newNode, TopicMetadata history, TopicMetadata live)
{
    private const int PartitionsCount = 12;

    public string Topic => history.Name;

    public static async Task<ReplicaRebuild> PrepareAsync(
        PacedTopics topics, string address, string liveTopic, double megabytes, CancellationToken cancellation)
    {
        var nodes = await topics.NodesAsync(PacedScenario.Rebuild.NodesCount);
        var topic = await topics.CreateAsync(PartitionsCount, nodes[..^1]);
        await OwnDriver.RunAsync(
            [
                "replay", "-b", address, "--topic", topic, "--partitions", $"{PartitionsCount}", "--json",
                "--records", $"{megabytes * 1000:F0}", "--record-size-bytes", "1000", "--batch-records", "128",
                "--connections", "2", "--in-flight-max", "1", "--request-partitions", "2",
            ],
            cancellation);
        var history = await topics.Admin.DescribeTopicAsync(topic, cancellation);
        return new(topics.Admin, nodes[^1], history, await topics.Admin.DescribeTopicAsync(liveTopic, cancellation));
    }

    public async Task StartAsync(CancellationToken cancellation)
    {
        var moves = history.Partitions.ToDictionary(
            partition => new TopicAndPartition(Topic, partition.Index),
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

        return (await admin.DescribeTopicAsync(Topic, cancellation)).Partitions.All(one => one.Isr.Contains(newNode));
    }
}
