using System.Diagnostics;
using FastLog.Client;
using FastLog.LoadGen.Running;

namespace FastLog.LoadGen.Drivers.Faults;

/// <summary>Asks a cluster about one topic until it is as wanted.</summary>
internal sealed class ClusterState(string addresses, string topic, CancellationToken cancellation) : IAsyncDisposable
{
    private static readonly TimeSpan TimeMax = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    private readonly AdminClient _admin = new(new ClientOptions
    {
        BootstrapServers = addresses,
        ClientId = "runbench",
        RetryBackoffMs = 10,
    });

    /// <summary>The node that leads the first partition.</summary>
    public async Task<int> LeaderAsync() =>
        (await _admin.DescribeTopicAsync(topic, cancellation)).Partitions[0].LeaderId;

    /// <summary>The partitions that a node leads.</summary>
    public async Task<IReadOnlyList<TopicAndPartition>> LedByAsync(int node) =>
        [.. (await _admin.DescribeTopicAsync(topic, cancellation)).Partitions
            .Where(partition => partition.LeaderId == node)
            .Select(partition => new TopicAndPartition(topic, partition.Index))];

    /// <summary>Waits until every replica is in sync.</summary>
    /// <exception cref="BenchException">It does not come to that.</exception>
    public Task UntilInSyncAsync() => UntilAsync(
        "all replicas are in sync",
        async () => (await _admin.DescribeTopicAsync(topic, cancellation)).Partitions
            .All(partition => partition.LeaderId > 0 && partition.Isr.Count == partition.Replicas.Count));

    /// <summary>Waits until partitions have another leader than a lost one, and each answers as one.</summary>
    /// <exception cref="BenchException">It does not come to that.</exception>
    public async Task UntilServedAsync(IReadOnlyList<TopicAndPartition> partitions, int lost)
    {
        await UntilAsync(
            $"nothing is led by node {lost}",
            async () => (await _admin.DescribeTopicAsync(topic, cancellation)).Partitions
                .All(partition => partition.LeaderId > 0 && partition.LeaderId != lost));
        await UntilAsync(
            "all leaders answer",
            async () =>
            {
                var found = await _admin.ListOffsetsAsync(
                    [.. partitions.Select(partition => KeyValuePair.Create(partition, StartPosition.Latest))],
                    cancellationToken: cancellation);
                return found.Count == partitions.Count;
            });
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _admin.DisposeAsync();

    private async Task UntilAsync(string what, Func<Task<bool>> isSo)
    {
        var begunAt = Stopwatch.GetTimestamp();
        var reason = "";
        while (Stopwatch.GetElapsedTime(begunAt) < TimeMax)
        {
            try
            {
                if (await isSo())
                {
                    return;
                }
            }
            catch (KafkaException e)
            {
                // Nobody to ask at this moment, or somebody who does not know yet.
                reason = $": {e.Message}";
            }

            await Task.Delay(Pause, cancellation);
        }

        throw new BenchException($"in {TimeMax.TotalMinutes} minutes it did not come to this: {what}{reason}");
    }
}
