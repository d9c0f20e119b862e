using FastLog.Client;
using FastLog.Interop.Cluster;

namespace FastLog.Interop.HungDisks;

/// <summary>The only member of a group. It commits a higher offset in each step, and often joins anew.</summary>
internal sealed class GroupWorkload(ServerCluster cluster, string group, string topic) : IWorkload
{
    private const int JoinEvery = 6;

    private static readonly TimeSpan ReadTime = TimeSpan.FromMilliseconds(50);

    private readonly TopicAndPartition _partition = new(topic, 0);

    // A static member takes its own place again, where another would wait for the session of one whose leave was lost.
    private readonly Consumer _consumer = new(new ConsumerOptions
    {
        BootstrapServers = cluster.BootstrapServers,
        GroupId = group,
        GroupInstanceId = "member",
        EnableAutoCommit = false,
    });

    private volatile int _committed;

    public IEnumerable<Lane> CreateLanes() => [new Lane("groups", group, StepAsync)];

    public async Task CheckAsync() =>
        AssertKept((await cluster.Admin.ListGroupOffsetsAsync([group]))[group]);

    public ValueTask DisposeAsync() => _consumer.DisposeAsync();

    private async Task StepAsync(int number, CancellationToken stop)
    {
        if (number % JoinEvery == 0)
        {
            await _consumer.UnsubscribeAsync(stop);
            _consumer.Subscribe([topic]);
        }

        // The topic is empty, but a member takes part in its group only while it reads.
        while (_consumer.IsRebalancing || _consumer.Assignment.Count == 0)
        {
            stop.ThrowIfCancellationRequested();
            using var moment = new CancellationTokenSource(ReadTime);
            try
            {
                using var records = await _consumer.ReadAsync(moment.Token);
            }
            catch (OperationCanceledException)
            {
                // It may have joined by now.
            }
        }

        // The next commit would hide a loss.
        AssertKept(await _consumer.CommittedAsync([_partition], stop));
        await _consumer.CommitAsync(
            new Dictionary<TopicAndPartition, OffsetAndMetadata> { [_partition] = new(number) }, stop);
        _committed = number;
    }

    private void AssertKept(IReadOnlyDictionary<TopicAndPartition, OffsetAndMetadata> offsets)
    {
        var found = offsets.TryGetValue(_partition, out var offset) ? offset.Offset : 0;
        Assert.True(found >= _committed, $"{group} had committed {_committed}, and is at {found}.");
    }
}
