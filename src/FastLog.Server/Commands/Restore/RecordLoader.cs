using System.Text;
using FastLog.Client;
using FastLog.Records;

namespace FastLog.Server.Commands.Restore;

/// <summary>Writes saved records to a partition of the new cluster, in their order and with nothing between them.
/// </summary>
/// <param name="client">Reaches the cluster.</param>
/// <param name="partition">The partition.</param>
/// <param name="nextOffset">Where it ends.</param>
internal sealed class RecordLoader(ClientOptions client, TopicAndPartition partition, long nextOffset)
    : IAsyncDisposable
{
    /// <summary>The largest record that can be restored.</summary>
    public const int RecordBytesMax = 96 << 20;

    private const int UnansweredMax = 10_000;

    private readonly Queue<Task<DeliveryResult>> _unanswered = new();
    private readonly Producer _producer = new(new ProducerOptions
    {
        BootstrapServers = client.BootstrapServers,
        Security = client.Security,
        MaxRequestSizeBytes = RecordBytesMax,
        BufferMemoryBytes = 2L * RecordBytesMax,
    });

    /// <summary>Sends a record with its timestamp and headers.</summary>
    public async Task AddAsync(ConsumedRecord record, CancellationToken cancellationToken)
    {
        var copy = new ProducerRecord
        {
            Partition = partition.Partition,
            Key = record.Key,
            Value = record.Value,
            TimestampMs = record.TimestampMs,
            Headers = [.. record.Headers.Select(ToHeader)],
        };
        if (_producer.BufferedBytes > RecordBytesMax)
        {
            await _producer.WaitForSpaceAsync(cancellationToken).ConfigureAwait(false);
        }

        _unanswered.Enqueue(_producer.ProduceAsync(partition.Topic, copy, cancellationToken));
        await SettleAsync(UnansweredMax).ConfigureAwait(false);
    }

    /// <summary>Waits until all are stored.</summary>
    public Task FlushAsync() => SettleAsync(0);

    // It waits for what is on its way, so that the next run finds the partition's final end.
    public ValueTask DisposeAsync() => _producer.DisposeAsync();

    private static RecordHeader ToHeader(ConsumedHeader header) =>
        new(Encoding.UTF8.GetBytes(header.Key), header.Value?.ToArray());

    private async Task SettleAsync(int leftMax)
    {
        while (_unanswered.TryPeek(out var oldest) && (oldest.IsCompleted || _unanswered.Count > leftMax))
        {
            if ((await _unanswered.Dequeue().ConfigureAwait(false)).Offset != nextOffset++)
            {
                throw new InvalidDataException(
                    $"a client writes to {partition.Topic}: stop it, delete the topic, and restore again");
            }
        }
    }
}
