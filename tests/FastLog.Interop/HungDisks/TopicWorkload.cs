using FastLog.Client;
using FastLog.Interop.Cluster;
using FastLog.Interop.Replicas;

namespace FastLog.Interop.HungDisks;

/// <summary>
/// Creates topics with a replica on every node, and deletes each one step later, so that a topic from before a hang is
/// deleted during it.
/// </summary>
/// <param name="cluster">The nodes.</param>
/// <param name="writes">Whether a step also writes to each new partition, which needs more than the controller.</param>
internal sealed class TopicWorkload(ServerCluster cluster, bool writes) : IWorkload
{
    private const int Partitions = 2;

    private readonly AdminClient _admin = new(new ClientOptions { BootstrapServers = cluster.BootstrapServers });
    private readonly Queue<string> _created = [];
    private readonly List<string> _deleted = [];

    private string Activity => writes ? "first-writes" : "topics";

    public IEnumerable<Lane> CreateLanes() => [new Lane(Activity, "new topics", StepAsync)];

    public Task CheckAsync() => cluster.UntilAsync("created topics exist, and deleted ones do not", async () =>
    {
        var names = (await cluster.Admin.ListTopicsAsync()).Select(topic => topic.Name).ToHashSet();
        return names.IsSupersetOf(_created) && !names.Overlaps(_deleted);
    });

    public ValueTask DisposeAsync() => _admin.DisposeAsync();

    private async Task StepAsync(int number, CancellationToken stop)
    {
        var topic = $"{Activity}-{number}";
        await _admin.CreateTopicAsync(new NewTopic(topic, Partitions, DiskStand.NodesCount), cancellationToken: stop);
        _created.Enqueue(topic);
        if (writes)
        {
            await WriteAsync(topic, stop);
        }

        while (_created.Count > 1)
        {
            var old = _created.Dequeue();
            await _admin.DeleteTopicAsync(old, stop);
            _deleted.Add(old);
        }
    }

    private async Task WriteAsync(string topic, CancellationToken stop)
    {
        var producer = cluster.OpenProducer();
        try
        {
            await Task.WhenAll(Enumerable.Range(0, Partitions).Select(async partition =>
                await producer.ProduceAsync(topic, new ProducerRecord { Partition = partition }, stop)));
        }
        finally
        {
            await producer.AbortAsync();
        }
    }
}
