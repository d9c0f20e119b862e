using System.Collections.Concurrent;
using FastLog.Broker.Tests.Harness;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;

namespace FastLog.Broker.Tests.Delayed;

/// <summary>Requests for two partitions of old records, while every read of the first one's disk hangs.</summary>
/// <remarks>The simulation's HungSingleNodeTests has the explicit cases in every run.</remarks>
[Trait("Speed", "Slow")]
public sealed class HungDiskReadTests : IAsyncLifetime
{
    private const short Version = 12;
    private const int Consumer = -1;
    private const int Follower = 2;
    private const int LongWaitMs = 3_600_000;

    private readonly byte[] _batch = TestBatch.Of("v");
    private readonly FaultyFileSystem _files = new();
    private readonly TaskCompletionSource _recovered = new();
    private readonly ConcurrentQueue<bool> _wasOnOwnThread = [];
    private TestBroker _broker = null!;
    private TestClient _client = null!;
    private Partition _hung = null!;

    public async ValueTask InitializeAsync()
    {
        _broker = await TestBroker.StartAsync(_files, DirectoriesIn);
        using (var before = _broker.Connect())
        {
            before.CreateTopic("t", 2);
            before.Produce("t", _batch, 0);
            before.Produce("t", _batch, 1);
        }

        await _broker.RestartAsync(DirectoriesIn(_broker.DirectoryPath));
        _client = _broker.Connect();
        _hung = _broker.Server.Replicas.Find("t", 0)!;
        Assert.NotSame(_hung.Disk, _broker.Server.Replicas.Find("t", 1)!.Disk);
        _files.OnRead = Hang;
    }

    public async ValueTask DisposeAsync()
    {
        _recovered.TrySetResult();
        _client.Dispose();
        await _broker.DisposeAsync();
    }

    [Theory]
    [InlineData(Consumer)]
    [InlineData(Follower)]
    public void Fetches_go_on_with_the_healthy_disk_and_leave_one_read_on_the_other(int replicaId)
    {
        for (var offset = 0; offset < 20; offset++)
        {
            var answer = _client.Send(Fetch(replicaId, LongWaitMs).From("t", offset, 1), Version);
            Assert.Equal([0, _batch.Length], SizesOf(answer));
            _client.Produce("t", _batch, 1);
        }

        Wait.Until(() => !_wasOnOwnThread.IsEmpty);
        Assert.Equal([true], _wasOnOwnThread);
        _client.SendOnly(_client.Frame(Fetch(replicaId, LongWaitMs), Version));
        _recovered.SetResult();
        Assert.Equal([_batch.Length], SizesOf(_client.Receive<FetchResponse>(ApiKey.Fetch, Version)));
    }

    [Theory]
    [InlineData(Consumer)]
    [InlineData(Follower)]
    public void A_read_that_outlasts_its_fetch_answers_a_later_one(int replicaId)
    {
        Assert.Equal([0], SizesOf(_client.Send(Fetch(replicaId, maxWaitMs: 0), Version)));

        // A consumer is answered once the read counts as hanging. After that, only the read's end wakes a fetch.
        Assert.Equal([0], SizesOf(_client.Send(Fetch(Consumer, maxWaitMs: 0), Version)));

        // Records that were read anew would be too few to end this wait.
        var later = Fetch(replicaId, LongWaitMs);
        later.MinBytes = 1_000_000;
        _client.SendOnly(_client.Frame(later, Version));

        // A fetch that came just before the read's end would find the records in memory, and rightly wait for more.
        Wait.Until(() => _hung.ReadWaitersCount == 1);
        _recovered.SetResult();

        Assert.Equal([_batch.Length], SizesOf(_client.Receive<FetchResponse>(ApiKey.Fetch, Version)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Records_that_no_fetch_takes_do_not_keep_their_file_open(bool isDisconnected)
    {
        Assert.Equal([0], SizesOf(_client.Send(Fetch(Follower, maxWaitMs: 0), Version)));
        Wait.Until(() => !_wasOnOwnThread.IsEmpty);
        if (isDisconnected)
        {
            _client.Dispose();
        }

        _recovered.SetResult();
        var read = _hung.Log.Read(0, 1, 1, atLeastOneBatch: true);
        var handle = read.Lease!.File.Handle!;
        read.Lease.Dispose();
        using var admin = _broker.Connect();
        admin.Send(new DeleteTopicsRequest { TopicNames = { "t" }, TimeoutMs = LongWaitMs }, 5);

        Wait.Until(() => handle.IsClosed);
    }

    [Fact]
    public void A_fetch_that_waits_for_the_disk_ends_with_its_partition()
    {
        _client.SendOnly(_client.Frame(Fetch(Follower, LongWaitMs), Version));
        Wait.Until(() => !_wasOnOwnThread.IsEmpty);

        _hung.Fail(ErrorCode.NotLeaderOrFollower);

        var answer = _client.Receive<FetchResponse>(ApiKey.Fetch, Version).Only();
        Assert.Equal(ErrorCode.NotLeaderOrFollower, answer.ErrorCode);
    }

    [Fact]
    public void More_reads_than_the_disk_has_threads_are_all_done_once_it_answers()
    {
        var clients = Enumerable.Range(0, 2 * DiskExecutor.ClassThreadsMax).Select(_ => _broker.Connect()).ToList();
        clients.ForEach(client => client.SendOnly(client.Frame(Fetch(Consumer, LongWaitMs), Version)));
        Wait.Until(() => _hung.Disk.IsHanging(DiskClass.Consumer));
        Assert.Equal([0, _batch.Length], SizesOf(_client.Send(Fetch(Consumer, LongWaitMs).From("t", 0, 1), Version)));

        _recovered.SetResult();

        Assert.Equal([_batch.Length], SizesOf(_client.Send(Fetch(Consumer, LongWaitMs), Version)));
        foreach (var client in clients)
        {
            Assert.Equal([_batch.Length], SizesOf(client.Receive<FetchResponse>(ApiKey.Fetch, Version)));
            client.Dispose();
        }
    }

    [Fact(Explicit = true)]
    public void A_search_by_time_is_answered_for_the_healthy_disk()
    {
        var request = new ListOffsetsRequest { ReplicaId = Consumer };
        request.Topics.Add(new() { Name = "t", Partitions = { new(), new() { PartitionIndex = 1 } } });

        var answers = _client.Send(request, 7).Topics[0].Partitions;

        Assert.Equal(
            [(ErrorCode.KafkaStorageError, -1L), (ErrorCode.None, 0L)],
            answers.Select(answer => (answer.ErrorCode, answer.Offset)));
    }

    [Fact(Explicit = true)]
    public void Records_are_deleted_on_the_healthy_disk()
    {
        HangOtherCalls();
        var request = new DeleteRecordsRequest();
        request.Topics.Add(
            new() { Name = "t", Partitions = { new() { Offset = 1 }, new() { PartitionIndex = 1, Offset = 1 } } });

        var answers = _client.Send(request, 2).Topics[0].Partitions;

        Assert.Equal(
            [(ErrorCode.KafkaStorageError, -1L), (ErrorCode.None, 1L)],
            answers.Select(answer => (answer.ErrorCode, answer.LowWatermark)));
    }

    [Fact]
    public void Both_directories_are_described_however_often_they_are_asked_for()
    {
        HangOtherCalls();
        for (var i = 0; i < 2 * DiskExecutor.ClassThreadsMax; i++)
        {
            var directories = _client.Send(new DescribeLogDirsRequest { Topics = null }, 4).Results;

            Assert.Equal(["t", "t"], directories.Select(directory => Assert.Single(directory.Topics).Name));
            Assert.All(directories, directory => Assert.True(directory.TotalBytes > 0));
        }

        Assert.False(_hung.Disk.IsHanging(DiskClass.Consumer));
    }

    private static string[] DirectoriesIn(string root) =>
        [$"log.dirs={root}/a,{root}/b", $"metadata.log.dir={root}/metadata"];

    private static FetchRequest Fetch(int replicaId, int maxWaitMs)
    {
        var request = RecordRequests.Fetch(maxWaitMs).From("t", 0);
        request.ReplicaId = replicaId;
        return request;
    }

    private static int[] SizesOf(FetchResponse response)
    {
        var partitions = response.Responses.SelectMany(topic => topic.Partitions).ToList();
        Assert.All(partitions, partition => Assert.Equal(ErrorCode.None, partition.ErrorCode));
        return [.. partitions.Select(partition => partition.Records.SizeInBytes)];
    }

    private void HangOtherCalls() => _files.Fault = (_, path) =>
    {
        Hang(path);
        return 0;
    };

    private void Hang(string path)
    {
        if (path.StartsWith(_hung.Disk.Path, StringComparison.Ordinal))
        {
            DiskAccess.BeforeWait(_hung.Disk, "pread", path);
            _wasOnOwnThread.Enqueue(_hung.Disk.IsCurrent);
            _recovered.Task.Wait();
        }
    }
}
