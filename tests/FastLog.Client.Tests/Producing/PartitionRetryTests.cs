using FastLog.Client.Tests.Fakes;
using FastLog.Protocol;

namespace FastLog.Client.Tests.Producing;

/// <summary>How long a partition pauses before it sends again.</summary>
public sealed class PartitionRetryTests : IAsyncDisposable
{
    private const int InFlight = 5;

    private readonly ProducerOptions _options = new()
    {
        EnableIdempotence = false,
        BatchRecordsMax = 1,
        LingerMs = 0,
        RetryBackoffMs = 100,
        MaxInFlightRequestsPerConnection = InFlight,
    };

    private readonly ClusterClient _cluster;
    private readonly BatchPool _batches = new(16);
    private readonly PartitionQueue _partition;
    private readonly long _pause;

    public PartitionRetryTests()
    {
        _cluster = new ClusterClient(_options);
        var resources = new ProducerResources(
            _options,
            new BufferMemory(_options.BufferMemoryBytes),
            _batches,
            new ProducerIdSource(_cluster, _options, _ => { }));
        _pause = resources.ToTicks(TimeSpan.FromMilliseconds(_options.RetryBackoffMs));
        _partition = new PartitionQueue("t", 0, resources) { LeaderId = 1 };
        for (var record = 0; record < InFlight; record++)
        {
            _partition.TryAppend(
                100, new RecordingHandler(), 0, [], keyIsNull: true, [1], valueIsNull: false, [], record);
        }
    }

    [Fact]
    public void All_that_a_lost_connection_returns_is_one_failure()
    {
        LoseAll(now: 0);
        Assert.Equal(TakeResult.Later, Take(_pause - 1, out _));
        Assert.Equal(TakeResult.Taken, Take(_pause, out _));
    }

    [Fact]
    public void The_next_failure_pauses_for_longer()
    {
        LoseAll(now: 0);
        LoseAll(now: _pause);
        Assert.Equal(TakeResult.Later, Take((3 * _pause) - 1, out _));
        Assert.Equal(TakeResult.Taken, Take(3 * _pause, out _));
    }

    [Fact]
    public void A_new_leader_is_not_made_to_wait_for_what_the_last_one_refused()
    {
        LoseAll(now: 0);
        _partition.LeaderId = 2;
        Assert.Equal(TakeResult.Taken, Take(0, out _));
    }

    public async ValueTask DisposeAsync()
    {
        _batches.Dispose();
        await _cluster.DisposeAsync();
    }

    private void LoseAll(long now)
    {
        List<ProducerBatch> sent = [];
        while (Take(now, out var batch) == TakeResult.Taken)
        {
            sent.Add(batch!);
        }

        Assert.Equal(InFlight, sent.Count);
        Assert.All(sent, batch =>
            Assert.Equal(Verdict.Retry, _partition.OnReturned(batch, ErrorCode.NetworkException, now, out _)));
    }

    private TakeResult Take(long now, out ProducerBatch? batch)
    {
        var wakeAt = long.MaxValue;
        return _partition.TryTake(now, int.MaxValue, out batch, ref wakeAt);
    }
}
