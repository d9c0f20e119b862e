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
        _options = new() { BootstrapServers = _brokers.BootstrapServers, BatchRecordsMax = 1, LingerMs = 0 };
        _cluster = new ClusterClient(_options);
        var resources = new ProducerResources(
            _options,
            new BufferMemory(_options.BufferMemoryBytes),
            _batches,
            new ProducerIdSource(_cluster, _options, _ => { }));
        _partition = new PartitionQueue("t", 0, resources) { LeaderId = 1 };
        for (var record = 0; record < 3; record++)
        {
            _partition.TryAppend(
                100, new RecordingHandler(), 0, [], keyIsNull: true, [1], valueIsNull: false, [], record);
        }
    }

    [Fact]
    public async Task What_a_restarted_broker_refuses_is_stored_when_a_later_batch_is()
    {
        var (second, third) = await SendAsync();

        // It has both, and knows the last one only.
        Assert.Equal(Verdict.Retry, Return(second, ErrorCode.OutOfOrderSequenceNumber));
        Assert.Equal(Verdict.Delivered, Return(third, ErrorCode.None));

        Assert.Same(second, Take());
        Assert.Equal(Verdict.Delivered, Return(second, ErrorCode.OutOfOrderSequenceNumber));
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

    // The first is stored; the second and the third are on their way.
    private async Task<(ProducerBatch Second, ProducerBatch Third)> SendAsync()
    {
        ProducerBatch? first = null;
        await Wait.UntilAsync(() => (first = Take()) is not null);
        Assert.Equal(Verdict.Delivered, Return(first!, ErrorCode.None));
        return (Take()!, Take()!);
    }

    private Verdict Return(ProducerBatch batch, ErrorCode error) => _partition.OnReturned(batch, error, 0, out _);

    // Long after any pause.
    private ProducerBatch? Take()
    {
        var wakeAt = long.MaxValue;
        _partition.TryTake(long.MaxValue, int.MaxValue, out var batch, ref wakeAt);
        return batch;
    }
}
