using System.Text;
using FastLog.Client;
using FastLog.Interop.Chaos;
using FastLog.Interop.Cluster;
using FastLog.Interop.Wire;

namespace FastLog.Interop.Replicas;

/// <summary>Writes and reads topics of one partition.</summary>
internal static class ClusterRecords
{
    /// <summary>Writes one record, and returns its offset once it is acknowledged.</summary>
    public static async Task<long> WriteAsync(this Producer producer, string topic, string key, string? value) =>
        (await producer.ProduceAsync(topic, new ProducerRecord
        {
            Key = Encoding.UTF8.GetBytes(key),
            Value = value is null ? null : Encoding.UTF8.GetBytes(value),
        })).Offset;

    /// <summary>Writes records with acks=all, each in a batch of its own, and returns their keys.</summary>
    public static async Task<string[]> WriteAsync(this ServerCluster cluster, string topic, int count, int bytes = 10)
    {
        await using var producer = cluster.OpenProducer();
        string[] keys = [.. Enumerable.Range(0, count).Select(number => $"{topic}:{number}")];
        foreach (var key in keys)
        {
            await producer.WriteAsync(topic, key, new string('x', bytes));
        }

        return keys;
    }

    /// <summary>An idempotent producer with acks=all.</summary>
    public static Producer OpenProducer(this ServerCluster cluster, string? transactionalId = null) =>
        new(new ProducerOptions { BootstrapServers = cluster.BootstrapServers, TransactionalId = transactionalId });

    /// <summary>The keys that a broker serves as the leader; null when it answers with an error.</summary>
    public static async Task<IReadOnlyList<string?>?> TryReadAsync(this ClusterNode node, string topic)
    {
        await using var client = await node.OpenAsync();
        var records = new List<WireRecord>();
        for (var next = 0L; ;)
        {
            var fetched = await client.FetchAsync(topic, 0, next);
            if (fetched.Error != WireErrors.None)
            {
                return null;
            }

            if (fetched.Records.Length == 0)
            {
                return [.. records.Select(record => record.Key)];
            }

            next = WireBatch.Decode(fetched.Records, records);
        }
    }

    /// <summary>Waits until a leader serves these records. None may serve others meanwhile.</summary>
    public static Task UntilServedAsync(this ServerCluster cluster, string topic, string[] keys) =>
        cluster.UntilAsync($"{topic} is served", async () =>
        {
            var leader = await cluster.LeaderAsync(topic, 0);
            if (!leader.IsRunning || await leader.TryReadAsync(topic) is not { } served)
            {
                return false;
            }

            // A new leader serves more as its followers tell it what they have.
            Assert.Equal(keys.Take(served.Count), served);
            return served.Count == keys.Length;
        });

    /// <summary>Waits until all replicas are in sync and have just these records in their files.</summary>
    public static async Task UntilStoredEverywhereAsync(this ServerCluster cluster, string topic, string[] keys)
    {
        foreach (var node in cluster.Brokers)
        {
            await cluster.UntilAsync($"node {node.Id} has all of {topic}", () => Task.FromResult(
                ReplicaFiles.TryRead(node, topic, 0)?.Select(record => record.Key).SequenceEqual(keys)
                    ?? false));
        }

        await cluster.UntilInSyncAsync(topic);
    }

    /// <summary>Asks for the preferred leader until it leads.</summary>
    public static Task UntilLedByAsync(this ServerCluster cluster, string topic, ClusterNode preferred) =>
        cluster.UntilAsync($"node {preferred.Id} leads {topic}", async () =>
        {
            await cluster.Admin.ElectLeadersAsync(LeaderElectionType.Preferred, [new TopicAndPartition(topic, 0)]);
            return await cluster.ServingLeaderAsync(topic, 0) == preferred;
        });

    /// <summary>The file of a replica that has only one segment.</summary>
    public static FileInfo Segment(this ClusterNode node, string topic) =>
        new DirectoryInfo(Path.Combine(node.DataPath, $"{topic}-0")).EnumerateFiles("*.log").Single();
}
