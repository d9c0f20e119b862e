using FastLog.Client;
using FastLog.Client.Share;
using FastLog.Load.Loads;

namespace FastLog.Load.Queues;

/// <summary>Works a topic off with a share group. A record counts when the broker has confirmed that it is accepted.
/// </summary>
internal sealed class ShareGroupBroker(LoadTarget target, QueueSettings settings) : TopicBroker(target)
{
    private static readonly TimeSpan IdleTime = TimeSpan.FromMilliseconds(100);

    private ShareConsumer[] _workers = [];

    protected override IEnumerable<IAsyncDisposable> Workers => _workers;

    public override async Task WorkAsync(int worker, QueueTally tally)
    {
        var consumer = _workers[worker];
        var acceptedCount = 0;
        // No poll is cancelled: its fetch would stay at the broker and take records of the next phase.
        while (!tally.Ended.IsCancellationRequested)
        {
            // The confirmation comes with the fetch's response, so that fetch must not wait for records.
            var records = await consumer.PollAsync(acceptedCount > 0 ? TimeSpan.Zero : IdleTime).ConfigureAwait(false);
            await consumer.CommitAsync().ConfigureAwait(false);
            tally.OnAcknowledged(acceptedCount);
            foreach (var record in records)
            {
                tally.OnDelivered(record.Value.Span);
                record.Acknowledge();
            }

            acceptedCount = records.Count;
        }
    }

    protected override async Task JoinAsync(
        Dictionary<TopicAndPartition, long> ends, CancellationToken cancellationToken)
    {
        await Admin.AlterShareGroupOffsetsAsync(GroupId, ends, cancellationToken).ConfigureAwait(false);
        var options = new ShareConsumerOptions
        {
            BootstrapServers = Target.BootstrapServers,
            Security = Target.Security,
            OnResponse = Target.Throttles.OnResponse,
            GroupId = GroupId,
            MaxPollRecords = settings.BatchRecordsMax,
        };
        _workers =
            [.. Enumerable.Range(0, settings.WorkersCount).Select(_ => new ShareConsumer(options, [Target.Topic]))];
        for (var waited = TimeSpan.Zero; _workers.Any(worker => worker.Assignment.Count == 0); waited += IdleTime)
        {
            if (waited.TotalMilliseconds > options.ApiTimeoutMs)
            {
                throw new LoadFailedException($"not all workers got a partition within {options.ApiTimeoutMs} ms");
            }

            await Task.Delay(IdleTime, cancellationToken).ConfigureAwait(false);
        }
    }
}
