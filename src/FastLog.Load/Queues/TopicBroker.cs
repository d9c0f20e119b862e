using FastLog.Client;
using FastLog.Load.Consuming;
using FastLog.Load.Loads;

namespace FastLog.Load.Queues;

/// <summary>A broker whose queue is a topic, read by a new group that is deleted afterwards.</summary>
internal abstract class TopicBroker(LoadTarget target) : IQueueBroker
{
    /// <summary>Kafka's default. A fetch brings whole batches, however few of their records it acquires.</summary>
    private const int BatchSizeBytes = 16 * 1024;

    private readonly Producer _producer = new(new ProducerOptions
    {
        BootstrapServers = target.BootstrapServers,
        Security = target.Security,
        BatchSizeBytes = BatchSizeBytes,
    });

    private int _partitionsCount;

    protected LoadTarget Target => target;

    protected AdminClient Admin { get; } = new(target.Client);

    protected string GroupId { get; } = $"load-{Guid.NewGuid():N}";

    /// <summary>What is closed before the group is deleted.</summary>
    protected abstract IEnumerable<IAsyncDisposable> Workers { get; }

    public async Task OpenAsync(CancellationToken cancellationToken)
    {
        await LoadTopic.EnsureAsync(target, cancellationToken).ConfigureAwait(false);
        var ends = await PartitionStarts.FindAsync(target, atEnd: true, cancellationToken).ConfigureAwait(false);
        _partitionsCount = ends.Count;
        await JoinAsync(ends.ToDictionary(), cancellationToken).ConfigureAwait(false);
    }

    public Task AddAsync(IReadOnlyList<byte[]> values, CancellationToken cancellationToken) =>
        Task.WhenAll(values.Select((value, index) => _producer.ProduceAsync(
            target.Topic, new() { Value = value, Partition = index % _partitionsCount }, cancellationToken)));

    public abstract Task WorkAsync(int worker, QueueTally tally);

    public async ValueTask DisposeAsync()
    {
        await _producer.DisposeAsync().ConfigureAwait(false);
        await Task.WhenAll(Workers.Select(worker => worker.DisposeAsync().AsTask())).ConfigureAwait(false);
        // A load that failed may have made no group.
        await Admin.DeleteGroupAsync(GroupId).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Admin.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Starts the group at the ends of the partitions, and connects its workers.</summary>
    protected abstract Task JoinAsync(Dictionary<TopicAndPartition, long> ends, CancellationToken cancellationToken);
}
