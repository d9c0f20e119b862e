using FastLog.Protocol;
using FastLog.Storage;

namespace FastLog.Replication.Tests;

/// <content>What a fetcher asks of its disk, and what goes on while that hangs.</content>
public sealed partial class ReplicaFetcherTests
{
    [Theory]
    [InlineData("pwrite")]
    [InlineData("fdatasync")]
    public async Task The_partitions_of_another_disk_go_on_while_one_hangs(string call)
    {
        await HangInAnswerAsync(call);

        _fetchers.Add(leaderId: 1, Follow(Create(_busy, 1)));
        var fetch = await _leader.NextFetchAsync();
        for (var round = 0; round < 3; round++)
        {
            fetch = await AnswerAndGoOnAsync(FillAll(fetch));
        }

        Assert.Equal([(1, 30)], fetch.Asked);
        await Wait.UntilAsync(() => _context.FollowerWrites.Oldest.Subject == "/data");
        _maySync.SetResult();
        Assert.Equal([(0, 10)], (await _leader.NextFetchAsync()).Asked);
        await Wait.UntilAsync(() => _context.FollowerWrites.Oldest == default);
    }

    [Fact]
    public async Task A_follower_stops_while_its_append_hangs_and_the_records_stay_out()
    {
        _log.Config = Ungathered;
        var follower = await HangInAnswerAsync("pwrite");

        _log.Fence(Epoch + 1);
        follower.Stop(ErrorCode.NotLeaderOrFollower);

        Assert.False(_log.Writes.IsIdle);
        _maySync.SetResult();
        await Wait.UntilAsync(() => _log.Writes.IsIdle);
        Assert.Equal(0, _log.LogEndOffset);
    }

    [Fact]
    public async Task A_log_tells_no_end_and_takes_no_records_while_its_cut_hangs()
    {
        var (follower, retryAtMs, ask) = (Follow(_log), long.MaxValue, new FetchAsk(Epoch, 10, Epoch, 0));
        _fetchers.Add(leaderId: 1, follower);
        var fetch = await _leader.NextFetchAsync();
        _log.Append(NextRecords().Bytes, AppendOrigin.Replication, -1);
        await Wait.UntilAsync(() => _log.DurableEndOffset == 10);
        fetch = await AnswerAndGoOnAsync(fetch);
        var data = FillAll(fetch).Response.Responses[0].Partitions[0];
        (data.Records, data.DivergingEpoch.Epoch, data.DivergingEpoch.EndOffset) = (default, Epoch, 0);

        await HangAsync("ftruncate", fetch);

        Assert.Null(follower.Next(nowMs: 0, ref retryAtMs, isAhead: true));
        Assert.Null(follower.TryAnswerInMemory(ask, new() { Records = NextRecords() }, out _));
        _maySync.SetResult();
        Assert.Equal([(0, 0)], (await _leader.NextFetchAsync()).Asked);
    }

    [Fact]
    public async Task One_thread_of_the_disk_writes_all_logs_of_an_answer_before_their_commit()
    {
        var logs = Enumerable.Range(1, 20).Select(index => Create(_directory, index)).ToList();
        logs.ForEach(log => log.Config = Ungathered);
        logs.ForEach(log => _fetchers.Add(leaderId: 1, Follow(log)));
        var fetch = await AnswerAndGoOnAsync(await _leader.NextFetchAsync());
        List<(int ThreadId, bool IsOfDisk, long DurableCount)> writes = [];
        _files.OnWritten = (path, _) =>
        {
            if (path.EndsWith(".log", StringComparison.Ordinal))
            {
                writes.Add(
                    (Environment.CurrentManagedThreadId, _log.Disk.IsCurrent, logs.Sum(log => log.DurableEndOffset)));
            }
        };

        await AnswerAndGoOnAsync(FillAll(fetch));

        Assert.Equal(Enumerable.Repeat((writes[0].ThreadId, true, 0L), logs.Count), writes);
    }

    [Fact]
    public async Task A_log_that_has_moved_is_fetched_for_with_those_of_its_new_disk()
    {
        _fetchers.Add(leaderId: 1, Follow(_log));
        var ofOldDisk = await _leader.NextFetchAsync();
        var move = _busy.BeginMove(_log);
        move.Copy(bytesMax: 1024);
        move.Sync();
        move.TakePlace();

        var fetch = await AnswerAndGoOnAsync(FillAll(ofOldDisk));
        _fetchers.Add(leaderId: 1, Follow(Create(_busy, 1)));
        fetch = await AnswerAndGoOnAsync(FillAll(fetch));

        Assert.Equal([(0, 10), (1, 0)], fetch.Asked);
    }

    [Fact]
    public async Task A_partition_that_needs_the_disk_sends_no_other_part_of_its_answer_there()
    {
        var quiet = Create(_directory, 1);
        _log.Config = Ungathered;
        _fetchers.Add(leaderId: 1, Follow(_log));
        _fetchers.Add(leaderId: 1, Follow(quiet));
        var fetch = await _leader.NextFetchAsync();
        while (fetch.Asked.Count(asked => asked.Item2 > 0) < 2)
        {
            fetch = await AnswerAndGoOnAsync(FillAll(fetch));
        }

        var end = quiet.LogEndOffset;
        await HangAsync("pwrite", FillAll(fetch));

        await Wait.UntilAsync(() => quiet.DurableEndOffset == end + 10);
        Assert.False(_log.Writes.IsIdle);
    }

    private static LogConfig Ungathered => new() { MayGather = false };

    private PartitionLog Create(LogDirectory directory, int index) =>
        directory.CreateOrOpen(new TopicPartition("t", index), _log.TopicId, new LogConfig());

    private void WaitForTest() => _maySync.Task.Wait();

    private async Task<FollowerReplica> HangInAnswerAsync(string call)
    {
        var follower = Follow(_log);
        _fetchers.Add(leaderId: 1, follower);
        await HangAsync(call, FillAll(await _leader.NextFetchAsync()));
        return follower;
    }

    private Task HangAsync(string hangingCall, Fetch answered)
    {
        var isHanging = false;
        _files.OnCall = (call, path) =>
        {
            if (call == hangingCall && path.StartsWith("/data/t-0/", StringComparison.Ordinal))
            {
                Volatile.Write(ref isHanging, true);
                WaitForTest();
            }
        };
        answered.Answered.SetResult();
        return Wait.UntilAsync(() => Volatile.Read(ref isHanging));
    }

    private Fetch FillAll(Fetch fetch)
    {
        var topic = fetch.Response.Responses.Add();
        topic.TopicId = _log.TopicId;
        foreach (var (index, offset) in fetch.Asked)
        {
            var data = topic.Partitions.Add();
            (data.PartitionIndex, data.HighWatermark) = (index, 100);
            data.Records = new(TestBatches.Stored(TestBatches.Make(10), offset, Epoch));
        }

        return fetch;
    }
}
