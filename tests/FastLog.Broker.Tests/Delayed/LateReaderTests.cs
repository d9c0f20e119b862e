using FastLog.Broker.Delayed;
using FastLog.Broker.Tests.Harness;
using FastLog.Platform;
using FastLog.Platform.Sharing;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Storage;
using FastLog.Storage.Segments;
using FastLog.Testing.Programs;

namespace FastLog.Broker.Tests.Delayed;

/// <summary>
/// Reads of old records on a real disk, while another late consumer has its turn. The broker's clock stands still, so
/// the disk always counts as having commits.
/// </summary>
[Trait("Speed", "Slow")]
public sealed class LateReaderTests : IAsyncLifetime
{
    private const short Version = 12;
    private const int BatchesCount = 9;

    private readonly ScratchDirectory _data = new();
    private readonly byte[] _batch = TestBatch.Of(new string('x', 50_000), new string('y', 50_000));
    private TestBroker _broker = null!;

    public async ValueTask InitializeAsync()
    {
        string[] properties = [$"log.dirs={_data.Path}"];
        var clock = new ManualClock { NowMs = TestBatch.NowMs };
        _broker = await TestBroker.StartAsync(new PosixFileSystem(), _ => properties, clock);
        using (var before = _broker.Connect())
        {
            foreach (var topic in (string[])["cold", "cached"])
            {
                before.CreateTopic(topic, 1);
                Enumerable.Range(0, BatchesCount).ToList().ForEach(_ => before.Produce(topic, _batch, 0));
            }
        }

        await _broker.RestartAsync(properties);
    }

    public async ValueTask DisposeAsync()
    {
        await _broker.DisposeAsync();
        _data.Dispose();
    }

    [Fact]
    public async Task Only_reads_that_need_the_disk_wait_for_their_turn()
    {
        using var client = _broker.Connect();
        client.CreateTopic("new", 1);
        client.Produce("new", _batch, 0);
        var (cold, cached) = (LogOf("cold"), LogOf("cached"));
        await DropFromPageCacheAsync(cold);
        await File.ReadAllBytesAsync(SegmentOf(cached));
        var turn = await cold.Disk.Device.TakeTurnAsync(BacklogKind.Consumers, int.MaxValue);
        var late = Enumerable.Range(0, 2 * DiskExecutor.ClassThreadsMax).Select(_ => _broker.Connect()).ToList();
        late.ForEach(one => one.SendOnly(one.Frame(Fetch("cold"), Version)));
        Wait.Until(() => cold.Late.BacklogBytesOf(BacklogKind.Consumers) > 0);

        var byTime = new ListOffsetsRequest { ReplicaId = -1 };
        byTime.Topics.Add(new() { Name = "cached", Partitions = { new() } });
        Assert.Equal(0, client.Send(byTime, 7).Topics[0].Partitions[0].Offset);
        Assert.Equal(cached.SizeInBytes, client.Send(Fetch("cached"), Version).Only().Records.SizeInBytes);
        Assert.Equal(cold.SizeInBytes, cold.Late.BacklogBytesOf(BacklogKind.Consumers));
        Assert.Equal(0, cached.Late.BacklogBytesOf(BacklogKind.Consumers));

        turn.Dispose();
        foreach (var one in late)
        {
            var answer = one.Receive<FetchResponse>(ApiKey.Fetch, Version);
            Assert.Equal(cold.SizeInBytes, answer.Only().Records.SizeInBytes);
            one.Dispose();
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Only_a_replica_outside_of_the_ISR_takes_turns(bool isInSync)
    {
        using var client = _broker.Connect();
        client.CreateTopic("new", 1);
        client.Produce("new", _batch, 0);
        var partition = _broker.Server.Replicas.Find("cold", 0)!;
        await DropFromPageCacheAsync(partition.Log);
        var query = new ReadQuery(partition, 0, Offset: 0, int.MaxValue, Isolation: default, AtLeastOneBatch: true)
        {
            FollowerId = isInSync ? 1 : 2,
        };

        var load = await partition.Disk.RunAsync(DiskClass.Replica, () => query.FindLoad(BacklogKind.Followers));
        await (load?.RunAsync(DiskClass.Replica, isWanted: () => false) ?? Task.CompletedTask);

        Assert.Equal(isInSync, load is null);
    }

    [Fact]
    public async Task A_read_fetches_nothing_beyond_what_its_turns_have_loaded()
    {
        using var client = _broker.Connect();
        client.CreateTopic("new", 1);
        client.Produce("new", _batch, 0);
        var partition = _broker.Server.Replicas.Find("cold", 0)!;
        await DropFromPageCacheAsync(partition.Log);
        var query = new ReadQuery(partition, 0, Offset: 4, 2 * _batch.Length, default, AtLeastOneBatch: true);

        var readBytes = await PageLoad.RunBeforeAsync(
            partition.Disk, DiskClass.Consumer, () => query.FindLoad(BacklogKind.Consumers), () =>
            {
                var before = ThreadReads.Bytes;
                var read = query.ReadFromDisk(sendsFromFiles: true);
                Assert.Equal(2 * _batch.Length, read.SizeInBytes);
                read.Release();
                return ThreadReads.Bytes - before;
            });

        Assert.Equal(0, readBytes);
    }

    private static FetchRequest Fetch(string topic) => RecordRequests.Fetch(maxWaitMs: 3_600_000).From(topic, 0);

    private static string SegmentOf(PartitionLog log) => Directory.GetFiles(log.DirectoryPath, "*.log").Single();

    private static async Task DropFromPageCacheAsync(PartitionLog log)
    {
        // The kernel keeps pages that it is still reading ahead or writing, so one request may not be enough.
        var late = Wait.Timeout();
        while (!await TryDropAsync())
        {
            Needs.That(!late.IsCancellationRequested, "the file system keeps its pages in the cache");
            await Task.Delay(25);
        }

        async Task<bool> TryDropAsync() => await log.Disk.RunAsync(DiskClass.Consumer, () =>
        {
            // Opening the segment reads parts of it, so that comes first.
            var segment = log.Set.Segments[0];
            using var held = segment.Log.Acquire();
            log.Set.MakeReady(segment);
            using var file = new PosixFileSystem().Open(SegmentOf(log), FileOpenMode.ReadWrite);
            file.Uncache(0, 0);
            return PageCache.FindMissing(held, 0, log.SizeInBytes) < log.SizeInBytes;
        });
    }

    private PartitionLog LogOf(string topic) => _broker.Server.Replicas.Find(topic, 0)!.Log;
}
