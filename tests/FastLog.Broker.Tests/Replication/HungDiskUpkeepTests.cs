using FastLog.Broker.Tests.Harness;
using FastLog.Cluster;
using FastLog.Configs;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;
using FastLog.Replication.Repair;

namespace FastLog.Broker.Tests.Replication;

/// <summary>Background work hangs on the disk of partition 0, and goes on for the disk of partition 1.</summary>
/// <remarks>The simulation's HungSingleNodeTests has the explicit cases in every run.</remarks>
[Trait("Speed", "Slow")]
public sealed class HungDiskUpkeepTests : IAsyncLifetime
{
    private readonly ScratchDirectory _store = new(isInMemory: true);
    private readonly FaultyFileSystem _files = new();
    private readonly TaskCompletionSource _recovered = new();
    private TestBroker _broker = null!;
    private TestClient _client = null!;
    private int _hungCount;

    private ClusterNode Node => _broker.Server.Node;

    private Partition Hung => Node.Replicas.Find("t", 0)!;

    private Partition Well => Node.Replicas.Find("t", 1)!;

    public async ValueTask InitializeAsync()
    {
        _broker = await TestBroker.StartAsync(_files, directory =>
        [
            $"log.dirs={directory}/a,{directory}/b",
            $"metadata.log.dir={directory}/m",
            $"{TieringConfig.UrlKey}={new Uri(_store.Path)}",
            "remote.log.manager.task.interval.ms=20",
            "remote.log.manager.copier.thread.pool.size=1",
            "replica.high.watermark.checkpoint.interval.ms=20",
            "log.retention.check.interval.ms=20",
            "log.initial.task.delay.ms=0",
            "log.cleaner.backoff.ms=20",
            "log.cleaner.threads=1",
        ]);
        _client = _broker.Connect();
    }

    public async ValueTask DisposeAsync()
    {
        _recovered.TrySetResult();
        _client.Dispose();
        await _broker.DisposeAsync();
        _store.Dispose();
    }

    [Fact]
    public async Task Checkpoints_and_retention_go_on()
    {
        Create(("retention.bytes", "1"));
        _files.Fault = (_, path) => HangIn(path, "replication-offset-checkpoint");
        Write(Hung, count: 1);
        await Wait.UntilAsync(() => _hungCount > 0);

        Write(Well);

        var directory = Node.LogDirectories.Single(one => one.Disk == Well.Disk);
        await Wait.UntilAsync(() => directory.CheckpointedHighWatermark(Well.Log.Partition) == 3);
        await Wait.UntilAsync(() => Well.LogStartOffset > 0);
        Assert.Equal(1, _hungCount);
    }

    [Fact(Explicit = true)]
    public async Task Compaction_goes_on_with_one_cleaner_thread()
    {
        Create(("cleanup.policy", "compact"));
        _files.Fault = (call, path) => call == "pwrite" ? HangIn(path, ".cleaned") : 0;
        Write(Hung, count: 2);
        await Wait.UntilAsync(() => _hungCount > 0);

        Write(Well);

        await Wait.UntilAsync(() => Well.Log.Compaction.CleanedOffset > 0);
        _recovered.SetResult();
        await Wait.UntilAsync(() => Hung.Log.Compaction.CleanedOffset > 0);
    }

    [Fact]
    public async Task Uploads_go_on_with_one_copier_and_the_hung_one_is_named()
    {
        Create(("remote.storage.enable", "true"));
        Write(Hung, count: 1);
        _files.OnRead = path => HangIn(path, ".log");
        await Hung.Disk.RunAsync(DiskClass.Commit, Hung.Log.Roll);
        await Wait.UntilAsync(() => _hungCount > 0);

        Write(Well);

        await Wait.UntilAsync(() => Well.Replica.Remote!.EndOffset == 2);
        Assert.Equal("t-0", Node.Tiering!.Uploads.Oldest.Subject);
        _recovered.SetResult();
        await Wait.UntilAsync(() => Hung.Replica.Remote!.EndOffset == 1);
    }

    [Fact]
    public async Task Repairs_and_scrubbing_go_on_and_other_brokers_get_an_answer()
    {
        Create();
        Write(Hung);
        Write(Well);
        _files.OnRead = path => HangIn(path, ".log");
        Hung.Log.Damage.Note(0);
        await Wait.UntilAsync(() => _hungCount > 0);
        var request = new FetchRequest { IsForCopy = true }.From(Hung.Replica.TopicId, 0);
        var copy = CopyService.AnswerAsync(Node.Replicas, request, ErrorCode.None);

        Well.Log.Damage.Note(0);
        await Wait.UntilAsync(() => Well.Log.Damage.Offset is null);
        Assert.Equal(ErrorCode.KafkaStorageError, (await copy).Only().ErrorCode);
        Node.Scrubber!.Verify([Hung.Log.Partition, Well.Log.Partition], bytesPerSecond: 0, readsStore: false);

        await Wait.UntilAsync(() => Node.Scrubber.Progress is { IsRunning: false });
        var progress = Node.Scrubber.Progress!;
        Assert.Equal((1, Well.Log.SizeInBytes), (progress.UnreadCount, progress.ReadBytes));
    }

    [Fact]
    public void A_scrub_pass_comes_back_to_what_it_has_put_off_also_after_a_restart()
    {
        Create();
        var pass = new ScrubPass(Node.Replicas.Replicas, from: (Hung.Log.Partition, 7));

        pass.PutOff();

        Assert.Equal((Well.Log.Partition, 0), (pass.Partition, pass.Offset));
        Assert.Equal((Hung.Log.Partition, 7), pass.Next);
        pass.NextPartition();
        Assert.Equal((Hung.Log.Partition, 7), (pass.Partition, pass.Offset));
        pass.NextPartition();
        Assert.Null(pass.Next);
    }

    private void Create(params (string Key, string Value)[] configs)
    {
        _client.CreateTopic("t", 2, [("segment.bytes", "160"), .. configs]);
        Wait.Until(() => Node.Replicas.Partitions.Count() == 2);
        Assert.NotSame(Hung.Disk, Well.Disk);
    }

    // Each batch has a segment of its own, and a tombstone, which compaction rewrites.
    private void Write(Partition partition, int count = 3)
    {
        var batch = TestBatch.Build(builder =>
            builder.TryAppend(TestBatch.NowMs, new byte[40], keyIsNull: false, default, valueIsNull: true));
        for (var i = 0; i < count; i++)
        {
            _client.Produce("t", batch, partition.Index);
        }
    }

    private int HangIn(string path, string name)
    {
        if (!_recovered.Task.IsCompleted
            && path.StartsWith(Hung.Disk.Path, StringComparison.Ordinal)
            && path.Contains(name, StringComparison.Ordinal))
        {
            Interlocked.Increment(ref _hungCount);
            _recovered.Task.Wait();
        }

        return 0;
    }
}
