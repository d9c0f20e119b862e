using FastLog.Client.Tests.Fakes;
using FastLog.Protocol;
using FastLog.Records;

namespace FastLog.Client.Tests.Connections;

/// <summary>Reading a log of three batches, which have one record each, from a broker that sends nothing at first.
/// </summary>
public sealed class StoredBatchTests : IAsyncLifetime
{
    private static readonly TopicAndPartition First = new("t", 0);

    private readonly FakeCluster _cluster = new();
    private readonly FakePartition _partition;
    private readonly AdminClient _admin;

    public StoredBatchTests()
    {
        _partition = _cluster.Create("t")[0];
        _admin = new(new() { BootstrapServers = _cluster.BootstrapServers, RetryBackoffMs = 1, RetryBackoffMsMax = 1 });
        for (var count = 0; count < 3; count++)
        {
            _partition.AppendUnchecked(TestBatches.Make());
        }
    }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _admin.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Theory]
    [InlineData(8_000, int.MaxValue)]
    [InlineData(0, 1_000)]
    public async Task The_fetch_adapts_to_a_slow_object_store_and_to_a_quota(int storeMs, int windowBytes)
    {
        _cluster.ChangeFetch = (request, answer) =>
        {
            answer.ThrottleTimeMs = request.MaxBytes > windowBytes ? 1 : 0;
            if (request.MaxWaitMs < storeMs || request.MaxBytes > windowBytes)
            {
                answer.Responses[0].Partitions[0].Records = RecordsField.Empty;
            }
        };

        Assert.Equal(3, (await _admin.ReadBatchesAsync(First, 0, 1 << 20, Wait.Timeout())).Count);
    }

    [Theory]
    [InlineData("compact", 3, 0)]
    [InlineData("compact", 2, 1)]
    [InlineData("delete", 3, 1)]
    [InlineData("compact", 3, 1, true)]
    [InlineData("compact", 3, 1, false, 2)]
    public async Task Only_offsets_that_compaction_may_have_removed_up_to_the_end_become_an_empty_batch(
        string policy, long servedFrom, int recordsCount, bool isTiered = false, int preferredReplica = -1)
    {
        var fetchesCount = 0;
        (_cluster.CleanupPolicy, _cluster.IsTiered) = (policy, isTiered);
        _cluster.ChangeFetch = (request, answer) =>
        {
            if (request.Topics[0].Partitions[0].FetchOffset < servedFrom && ++fetchesCount < 10)
            {
                answer.Responses[0].Partitions[0].PreferredReadReplica = preferredReplica;
                answer.Responses[0].Partitions[0].Records = RecordsField.Empty;
            }
        };

        var batches = await _admin.ReadBatchesAsync(First, 1, 1 << 20, Wait.Timeout());

        Assert.Equal((1, recordsCount), (batches[0].Header.BaseOffset, batches[0].Header.RecordsCount));
        Assert.Equal(3, batches[^1].Header.NextOffset);
    }

    [Fact]
    public async Task A_control_batch_whose_record_cannot_be_read_is_returned_as_it_is()
    {
        var marker = TestBatches.MakeMarker(7, 0, committed: true, 0);
        marker[RecordBatchHeader.SizeInBytes] = 0x7E;
        RecordBatchHeader.RecomputeCrc(marker);
        _partition.AppendUnchecked(marker);

        var batch = Assert.Single(await _admin.ReadBatchesAsync(First, 3, 1 << 20, Wait.Timeout()));

        Assert.Equal(marker, batch.Bytes.ToArray());
    }
}
