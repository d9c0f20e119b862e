using System.Collections.Concurrent;
using FastLog.Broker.Delayed;
using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.Delayed;

public sealed class DiskReadersTests
{
    private const short Version = 12;

    [Fact]
    public async Task A_fetch_of_old_records_waits_for_the_disk_on_a_thread_of_its_own()
    {
        var files = new FaultyFileSystem();
        await using var broker = await TestBroker.StartAsync(files, _ => []);
        var batch = TestBatch.Of("v");
        using (var before = broker.Connect())
        {
            before.CreateTopic("old", 1);
            before.Produce("old", batch);
        }

        await broker.RestartAsync();
        using var reader = broker.Connect();
        using var other = broker.Connect();
        other.CreateTopic("new", 1);
        other.Produce("new", batch);
        var threads = new ConcurrentQueue<string?>();
        var (waiting, disk) = (NewSignal(), NewSignal());
        files.OnRead = path =>
        {
            if (path.Contains("old-0", StringComparison.Ordinal))
            {
                threads.Enqueue(Thread.CurrentThread.Name);
                waiting.TrySetResult();
                disk.Task.Wait();
            }
        };

        try
        {
            reader.SendOnly(reader.Frame(RecordRequests.Fetch().From("new", 0).From("old", 0), Version));
            await waiting.Task.WaitAsync(TimeSpan.FromMinutes(2));
            Assert.Equal(batch.Length, other.FetchOne("new", 0).Records.SizeInBytes);
            Assert.False(reader.HasResponse);
        }
        finally
        {
            disk.SetResult();
        }

        var response = reader.Receive<FetchResponse>(ApiKey.Fetch, Version);
        Assert.Equal([batch.Length, batch.Length], response.Responses.Select(t => t.Partitions[0].Records.SizeInBytes));
        Assert.Contains("fastlog-reads", threads);
    }

    [Fact]
    public async Task More_reads_than_threads_are_all_done()
    {
        var reads = Enumerable.Range(0, 1000).Select(_ => NewSignal()).ToList();

        reads.ForEach(read => DiskReaders.Queue(read.SetResult));

        await Task.WhenAll(reads.Select(read => read.Task)).WaitAsync(TimeSpan.FromMinutes(2));
        Assert.All(reads, read => Assert.True(read.Task.IsCompletedSuccessfully));
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
