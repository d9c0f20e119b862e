using FastLog.Client.Tests.Fakes;
using FastLog.Protocol;

namespace FastLog.Client.Tests.Producing;

/// <summary>What an idempotent producer makes of answers about the order of its batches.</summary>
public sealed class PartitionOrderTests : IAsyncDisposable
{
    private readonly FakeCluster _brokers = new();
    private readonly BatchPool _batches = new(16);
    private readonly ProducerOptions _options;
    private readonly ClusterClient _cluster;
    private readonly PartitionQueue _partition;

    public PartitionOrderTests()
    {
        _options = new() { BootstrapServers = _brokers.BootstrapServers, LingerMs = 0 };
        _cluster = new ClusterClient(_options);
        _partition = NewPartition(recordsMax: 1, recordsCount: 3);
    }

    [Fact]
    public async Task What_a_restarted_broker_refuses_is_stored_when_a_later_batch_is()
    {
        var (second, third) = await SendAsync();
        Assert.Equal(Verdict.Retry, Return(second, ErrorCode.NetworkException));
        Assert.Equal(Verdict.Retry, Return(third, ErrorCode.NetworkException));
        Assert.Equal((second, third), (Take(), Take()));

        // It has both, and knows the last one only.
        Assert.Equal(Verdict.Retry, Return(second, ErrorCode.OutOfOrderSequenceNumber));
        Assert.Equal(Verdict.Delivered, Return(third, ErrorCode.None));

        Assert.Same(second, Take());
        Assert.Equal(Verdict.Delivered, Return(second, ErrorCode.OutOfOrderSequenceNumber));
    }

    [Theory]
    [InlineData(ErrorCode.NotEnoughReplicas)]
    [InlineData(ErrorCode.CorruptMessage)]
    public async Task What_was_always_refused_is_not_stored_although_a_later_batch_is(ErrorCode refusal)
    {
        var (second, third) = await SendAsync();

        // The broker has forgotten the producer, and takes the third as its first.
        Assert.Equal(Verdict.Retry, Return(second, refusal));
        Assert.Equal(Verdict.Delivered, Return(third, ErrorCode.None));

        Assert.Equal(Verdict.Fail, Return(Take()!, ErrorCode.OutOfOrderSequenceNumber));
    }

    [Fact]
    public async Task Parts_that_a_later_batch_has_overtaken_fail()
    {
        var partition = NewPartition(recordsMax: 2, recordsCount: 6);
        var (second, third) = await SendAsync(partition);
        var epoch = second.Assignment.ProducerEpoch;
        Assert.Equal(Verdict.Split, partition.OnReturned(second, ErrorCode.MessageTooLarge, 0, out _));
        Assert.Equal(Verdict.Delivered, partition.OnReturned(third, ErrorCode.None, 0, out _));

        for (var count = 0; count < 2; count++)
        {
            var part = Take(partition)!;
            Assert.Equal(epoch, part.Assignment.ProducerEpoch);
            Assert.Equal(Verdict.Fail, partition.OnReturned(part, ErrorCode.OutOfOrderSequenceNumber, 0, out _));
        }
    }

    [Fact]
    public async Task What_is_refused_alone_and_with_none_after_it_stored_was_lost()
    {
        var (second, third) = await SendAsync();

        Assert.Equal(Verdict.Retry, Return(second, ErrorCode.OutOfOrderSequenceNumber));
        Assert.Equal(Verdict.Retry, Return(third, ErrorCode.OutOfOrderSequenceNumber));

        Assert.Same(second, Take());
        Assert.Null(Take());
        Assert.Equal(Verdict.Fail, Return(second, ErrorCode.OutOfOrderSequenceNumber));
        Assert.Same(third, Take());
        Assert.Equal(Verdict.RetryWithNewSequence, Return(third, ErrorCode.OutOfOrderSequenceNumber));
    }

    [Theory]
    [InlineData(ErrorCode.NetworkException)]
    [InlineData(ErrorCode.NotLeaderOrFollower)]
    [InlineData(ErrorCode.NotEnoughReplicasAfterAppend)]
    public async Task What_an_earlier_attempt_may_have_stored_is_never_sent_under_another_number(ErrorCode first)
    {
        var (second, third) = await SendAsync();
        Assert.Equal(Verdict.Retry, Return(second, first));
        Assert.Equal(Verdict.Retry, Return(third, first));

        Assert.Equal(Verdict.Fail, Return(Take()!, ErrorCode.OutOfOrderSequenceNumber));
        Assert.Equal(Verdict.Fail, Return(Take()!, ErrorCode.OutOfOrderSequenceNumber));
    }

    [Fact]
    public async Task Nothing_is_stored_behind_a_batch_that_never_was()
    {
        var (second, third) = await SendAsync();
        Assert.Equal(Verdict.Fail, Return(second, ErrorCode.InvalidRecord));
        Assert.Equal(Verdict.Retry, Return(third, ErrorCode.NetworkException));

        Assert.Equal(Verdict.RetryWithNewSequence, Return(Take()!, ErrorCode.OutOfOrderSequenceNumber));
    }

    [Fact]
    public async Task A_batch_that_was_never_stored_says_nothing_of_those_before_it()
    {
        var (second, third) = await SendAsync();
        Assert.Equal(Verdict.Retry, Return(second, ErrorCode.RequestTimedOut));
        Assert.Equal(Verdict.Fail, Return(third, ErrorCode.MessageTooLarge));

        Assert.Equal(Verdict.Fail, Return(Take()!, ErrorCode.OutOfOrderSequenceNumber));
    }

    [Fact]
    public async Task A_producer_that_the_broker_has_forgotten_goes_on_in_its_next_epoch()
    {
        var (second, third) = await SendAsync();
        var epoch = second.Assignment.ProducerEpoch;
        Assert.Equal(Verdict.Retry, Return(second, ErrorCode.UnknownProducerId));
        Assert.Equal(Verdict.Retry, Return(third, ErrorCode.UnknownProducerId));

        Assert.Equal(Verdict.RetryWithNewSequence, Return(Take()!, ErrorCode.UnknownProducerId));
        Assert.Equal(Verdict.RetryWithNewSequence, Return(Take()!, ErrorCode.UnknownProducerId));

        Assert.Same(second, Take());
        Assert.Equal((epoch + 1, 0), (second.Assignment.ProducerEpoch, second.Assignment.BaseSequence));
    }

    public async ValueTask DisposeAsync()
    {
        _batches.Dispose();
        await _cluster.DisposeAsync();
        await _brokers.DisposeAsync();
    }

    private PartitionQueue NewPartition(int recordsMax, int recordsCount)
    {
        var resources = new ProducerResources(
            _options with { BatchRecordsMax = recordsMax },
            new BufferMemory(_options.BufferMemoryBytes),
            _batches,
            new ProducerIdSource(_cluster, _options, _ => { }));
        var partition = new PartitionQueue("t", 0, resources) { LeaderId = 1 };
        var handler = new RecordingHandler();
        for (var record = 0; record < recordsCount; record++)
        {
            partition.TryAppend(100, handler, 0, [], keyIsNull: true, [1], valueIsNull: false, [], record);
        }

        return partition;
    }

    // The first is stored; the second and the third are on their way.
    private async Task<(ProducerBatch Second, ProducerBatch Third)> SendAsync(PartitionQueue? partition = null)
    {
        partition ??= _partition;
        ProducerBatch? first = null;
        await Wait.UntilAsync(() => (first = Take(partition)) is not null);
        Assert.Equal(Verdict.Delivered, partition.OnReturned(first!, ErrorCode.None, 0, out _));
        return (Take(partition)!, Take(partition)!);
    }

    private Verdict Return(ProducerBatch batch, ErrorCode error) => _partition.OnReturned(batch, error, 0, out _);

    // Long after any pause.
    private ProducerBatch? Take(PartitionQueue? partition = null)
    {
        var wakeAt = long.MaxValue;
        (partition ?? _partition).TryTake(long.MaxValue, int.MaxValue, out var batch, ref wakeAt);
        return batch;
    }
}
