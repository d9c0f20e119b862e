using FastLog.Broker.Delayed;
using FastLog.Broker.FetchSessions;
using FastLog.Broker.Tests.Harness;
using FastLog.Platform;

namespace FastLog.Broker.Tests.Delayed;

/// <summary>Fetches without a session from five partitions, of which every batch has to come from the disk.</summary>
public sealed class ColdFetchTests : IAsyncLifetime
{
    private const int PartitionsCount = 5;
    private const int Consumer = -1;
    private const int Follower = 2;

    // A read checks whole blocks, which must not bring the next batch into memory.
    private readonly byte[] _batch = TestBatch.Of(new string('v', 300_000));
    private readonly long[] _offsets = new long[PartitionsCount];
    private readonly ManualClock _clock = new();
    private readonly TimerWheel _wheel;
    private readonly ColdReads _cold;
    private TestBroker _broker = null!;

    public ColdFetchTests()
    {
        _wheel = new TimerWheel(_clock);
        _cold = new ColdReads(_wheel, () => false) { SendsFromFiles = true };
    }

    public async ValueTask InitializeAsync()
    {
        var files = new FaultyFileSystem();
        _broker = await TestBroker.StartAsync(files, _ => []);
        using (var client = _broker.Connect())
        {
            client.CreateTopic("t", PartitionsCount);
            for (var i = 0; i < 4 * PartitionsCount; i++)
            {
                client.Produce("t", _batch, i % PartitionsCount);
            }
        }

        await _broker.RestartAsync();
        var disk = _broker.Server.Replicas.Find("t", 0)!.Disk;
        files.OnRead = path => DiskAccess.BeforeWait(disk, "pread", path);
    }

    public async ValueTask DisposeAsync()
    {
        _wheel.Dispose();
        await _broker.DisposeAsync();
    }

    // Some clients always name their partitions in the same order, and librdkafka shifts them by one.
    [Theory]
    [InlineData(Consumer, 300, 0)]
    [InlineData(Consumer, 300, 1)]
    [InlineData(Follower, 60, 0)]
    public void A_fetch_ends_when_it_has_waited_enough_and_the_next_goes_on_there(int replicaId, int readMs, int shift)
    {
        Assert.Equal([0, 1], Fetch(replicaId, readMs));
        Assert.Equal([2, 3], Fetch(replicaId, readMs, first: shift));
        Assert.Equal([4, 0], Fetch(replicaId, readMs, first: 2 * shift));
        Assert.Equal([2, 1, 1, 1, 1], _offsets);
    }

    [Fact]
    public void A_full_answer_asks_the_disk_no_more_and_leaves_the_order_to_the_client()
    {
        Assert.Equal([0], Fetch(Consumer, readMs: 0, maxBytes: _batch.Length + 100));
        Assert.Equal([3, 4, 0, 1, 2], Fetch(Consumer, readMs: 0, first: 3));
    }

    /// <returns>The partitions for which the disk was asked, in that order.</returns>
    private List<int> Fetch(int replicaId, int readMs, int first = 0, int maxBytes = int.MaxValue)
    {
        var limits = new FetchLimits(1, maxBytes, 0, ReadCommitted: false, MayHaveZstd: true, replicaId);
        var reads = new FetchReads();
        foreach (var index in Enumerable.Range(first, PartitionsCount).Select(at => at % PartitionsCount))
        {
            reads.Add(new FetchTarget("t", Guid.Empty, index, _offsets[index], _batch.Length + 1000, -1, -1), null);
        }

        List<int> asked = [];
        while (!reads.ReadAll(_broker.Server.Replicas, limits, _cold))
        {
            asked.Add(reads.All.ToArray().Single(read => read.State == ReadState.Awaited).Target.PartitionIndex);
            Wait.Until(() => !_cold.TryWait(() => { }, isWithinPass: true));
            _clock.Advance(readMs);
        }

        foreach (var read in reads.All)
        {
            _offsets[read.Target.PartitionIndex] += read.Records.SizeInBytes / _batch.Length;
        }

        reads.ReleaseLeases();
        return asked;
    }
}
