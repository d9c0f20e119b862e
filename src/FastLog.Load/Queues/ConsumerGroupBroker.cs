using FastLog.Client;
using FastLog.Load.Loads;

namespace FastLog.Load.Queues;

/// <summary>Works a topic off as a consumer group does: each partition has one worker, which commits its offset after
/// every batch and waits for the answer. The partitions are assigned here, so that no rebalance is measured.</summary>
internal sealed class ConsumerGroupBroker(LoadTarget target, QueueSettings settings) : TopicBroker(target)
{
    private Consumer[] _workers = [];
    private TopicAndPartition[] _partitions = [];

    protected override IEnumerable<IAsyncDisposable> Workers => _workers;

    public override async Task WorkAsync(int worker, QueueTally tally)
    {
        var consumer = _workers[worker];
        var own = Array.FindAll(_partitions, partition => partition.Partition % _workers.Length == worker);
        Array.ForEach(own, consumer.AssignAtCommitted);
        try
        {
            while (true)
            {
                using var fetched = await consumer.ReadAsync(tally.Ended).ConfigureAwait(false);
                var partition = new TopicAndPartition(fetched.Topic, fetched.Partition);
                foreach (var batch in Deliver(fetched, tally).Chunk(settings.BatchRecordsMax))
                {
                    Dictionary<TopicAndPartition, OffsetAndMetadata> next = new() { [partition] = new(batch[^1] + 1) };
                    await consumer.CommitAsync(next, tally.Ended).ConfigureAwait(false);
                    tally.OnAcknowledged(batch.Length);
                }
            }
        }
        finally
        {
            Array.ForEach(own, consumer.Unassign);
        }
    }

    protected override Task JoinAsync(Dictionary<TopicAndPartition, long> ends, CancellationToken cancellationToken)
    {
        var options = new ConsumerOptions
        {
            BootstrapServers = Target.BootstrapServers,
            Security = Target.Security,
            OnResponse = Target.Throttles.OnResponse,
            GroupId = GroupId,
            EnableAutoCommit = false,
            IsolationLevel = IsolationLevel.ReadUncommitted,
        };
        _partitions = [.. ends.Keys];
        _workers = [.. Enumerable.Range(0, settings.WorkersCount).Select(_ => new Consumer(options))];
        return Admin.AlterGroupOffsetsAsync(
            GroupId, ends.ToDictionary(end => end.Key, end => new OffsetAndMetadata(end.Value)), cancellationToken);
    }

    private static List<long> Deliver(FetchedRecords fetched, QueueTally tally)
    {
        List<long> offsets = [];
        foreach (var record in fetched)
        {
            tally.OnDelivered(record.Value);
            offsets.Add(record.Offset);
        }

        return offsets;
    }
}
