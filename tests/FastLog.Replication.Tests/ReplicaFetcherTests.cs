using System.Collections.Concurrent;
using System.Threading.Channels;
using FastLog.Configs;
using FastLog.Metadata.Configs;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using FastLog.Replication.Context;
using FastLog.Replication.Partitions;
using FastLog.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Replication.Tests;

/// <summary>Broker 2 gets ten records from a leader that has more. Its syncs and its clock wait for the test.</summary>
public sealed partial class ReplicaFetcherTests : IAsyncLifetime
{
    private const int Epoch = 5;

    private readonly SimulatedFileSystem _files = new(seed: 1);
    private readonly TaskCompletionSource _maySync = new();
    private readonly ManualClock _clock = new();
    private readonly Leader _leader = new();
    private readonly LogDirectory _directory;
    private readonly LogDirectory _busy;
    private readonly PartitionLog _log;
    private readonly ReplicationContext _context;
    private readonly ReplicaFetchers _fetchers;
    private readonly IReadOnlyList<ReplicaFetcher> _lanes;
    private readonly ReplicationConfig _options = new();

    public ReplicaFetcherTests()
    {
        var options = new LogDirectoryOptions { ClusterId = "cluster", NodeId = 2, CommitJournalBytes = 0 };
        _busy = LogDirectory.Open("/busy", options, _files, _clock, NullLogger.Instance);
        _directory = LogDirectory.Open("/data", options, _files, new ManualClock(), NullLogger.Instance);
        _log = _directory.CreateOrOpen(new TopicPartition("t", 0), Guid.NewGuid(), new LogConfig());
        _context = new ReplicationContext(
            nodeId: 2, () => 1, () => _options, _ => default, isrChanges: null!, _clock);
        _fetchers = new(_context, _leader, NullLogger.Instance);
        _lanes = ReplicaFetcher.Start(_fetchers, leaderId: 1, _log.Disk);
    }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        _maySync.TrySetResult();
        await _leader.DisposeAsync();
        foreach (var lane in _lanes)
        {
            await lane.DisposeAsync();
        }

        await _fetchers.DisposeAsync();
        await _busy.DisposeAsync();
        await _directory.DisposeAsync();
    }

    [Fact]
    public async Task A_leader_that_streams_is_asked_during_the_sync_and_then_told_of_it()
    {
        await GetRecordsAsync(highWatermark: 100);

        var next = await _leader.NextFetchAsync();
        Assert.Equal((10, 0, 1), (next.Offset, next.DurableOffset, next.StreamNumber));
        Assert.False(_leader.Reported.Task.IsCompleted);

        _maySync.SetResult();
        Assert.Equal((10, -1), await _leader.Reported.Task.WaitAsync(TimeSpan.FromMinutes(1)));
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(false, false)]
    public async Task The_fetch_follows_the_sync_on_a_slow_disk_or_without_a_stream(bool hasFault, bool streams)
    {
        _context.Ailments = hasFault ? new Ailments([new(2, AilmentKind.SlowDisk)]) : Ailments.None;
        await GetRecordsAsync(highWatermark: 100, streams);

        _maySync.SetResult();
        var next = await _leader.NextFetchAsync();

        Assert.Equal((10, -1), (next.Offset, next.DurableOffset));
    }

    [Theory]
    [InlineData(2, 10, 1)]
    [InlineData(1, 15, 2)]
    public async Task An_answer_of_another_stream_or_offset_is_not_appended(int number, long start, int nextNumber)
    {
        _maySync.SetResult();
        await GetRecordsAsync(highWatermark: 100);
        var fetch = await _leader.NextFetchAsync();
        await Wait.UntilAsync(() => _log.DurableEndOffset == 10);
        _clock.Advance(100);

        Fill(fetch, highWatermark: 100, streams: true);
        var data = fetch.Response.Responses[0].Partitions[0];
        (data.StreamNumber, data.StreamStartOffset, data.StreamEndOffset) = (number, start, start + 10);
        data.Records = new(TestBatches.Stored(TestBatches.Make(10), start, Epoch));
        await AnswerAndGoOnAsync(fetch);

        Assert.Equal((10, nextNumber), (_log.LogEndOffset, _leader.StreamNumber));
    }

    [Fact]
    public async Task A_partition_that_changes_its_lane_is_fetched_for_only_when_it_is_synced()
    {
        await GetRecordsAsync(highWatermark: 10);

        _maySync.SetResult();
        var fetching = _leader.NextFetchAsync();
        await Wait.UntilAsync(() =>
        {
            _clock.Advance(1);
            return fetching.IsCompleted;
        });

        var next = await fetching;
        Assert.Equal((10, -1), (next.Offset, next.DurableOffset));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_partition_that_rolls_is_left_out_while_the_others_go_on(bool isStopped)
    {
        var oneBatch = new LogConfig { SegmentBytes = TestBatches.Make(10).Length + 1 };
        var rolling = _busy.CreateOrOpen(new TopicPartition("t", 1), _log.TopicId, oneBatch);
        var follower = Follow(rolling);
        follower.OnAnswer(new FetchAsk(Epoch, 0, -1, 0), new() { HighWatermark = 100, Records = NextRecords() });
        await Wait.UntilAsync(() => rolling.DurableEndOffset == 10);
        _fetchers.Add(leaderId: 1, Follow(Create(_busy, 0)));
        var fetch = await _leader.NextFetchAsync();
        _fetchers.Add(leaderId: 1, follower);
        fetch = await AnswerAndGoOnAsync(fetch);
        Assert.Equal([(0, 0), (1, 10)], fetch.Asked);

        _ = rolling.Writes.RunAsync(DiskClass.Replica, WaitForTest);
        Fill(fetch, highWatermark: 100);
        var data = fetch.Response.Responses[0].Partitions.Add();
        (data.PartitionIndex, data.HighWatermark) = (1, 100);
        data.Records = new(TestBatches.Stored(TestBatches.Make(10), 10, Epoch));
        fetch = await AnswerAndGoOnAsync(fetch);
        Assert.Equal([(0, 10)], fetch.Asked);
        Assert.Equal((1, 10), (fetch.WaitMsMax, rolling.LogEndOffset));

        if (isStopped)
        {
            follower.Stop(ErrorCode.NotLeaderOrFollower);
        }

        _maySync.SetResult();
        await Wait.UntilAsync(() => rolling.Writes.IsIdle && rolling.DurableEndOffset == rolling.LogEndOffset);
        Assert.Equal(isStopped ? (1, 10) : (2, 20), (rolling.SegmentCount, rolling.LogEndOffset));
        while (!isStopped && !fetch.Asked.Contains((1, 20)))
        {
            fetch = await AnswerAndGoOnAsync(fetch);
        }
    }

    [Theory]
    [InlineData(100)]
    [InlineData(10_000)]
    [Trait("Speed", "Slow")]
    public async Task A_round_looks_only_at_the_partitions_that_have_changed(int partitionsCount)
    {
        var tail = _lanes[(int)FetchLane.Tail];
        var followers = Enumerable.Range(1, partitionsCount - 1).Select(index => Create(_directory, index))
            .Prepend(_log).Select(log => Follow(log)).ToList();
        followers.ForEach(follower => follower.OnAnswer(new FetchAsk(Epoch, 0, -1, 0), new() { HighWatermark = 0 }));
        followers.ForEach(tail.Add);
        var fetch = await _leader.NextFetchAsync();
        await GoOnAsync();
        await GoOnAsync();

        var looksCount = tail.LooksCount;
        Fill(fetch, highWatermark: 0);
        await GoOnAsync();
        Assert.Equal([(0, 10)], fetch.Asked);
        Assert.Equal(1, tail.LooksCount - looksCount);

        followers[7].Stop(ErrorCode.NotLeaderOrFollower);
        await GoOnAsync();
        Assert.Equal([7], fetch.Forgotten);

        looksCount = tail.LooksCount;
        _clock.Advance(100);
        await GoOnAsync();
        Assert.Equal(16, tail.LooksCount - looksCount);

        async Task GoOnAsync()
        {
            fetch.Response.SessionId = 7;
            fetch = await AnswerAndGoOnAsync(fetch);
        }
    }

    [Fact]
    public async Task A_sweep_tells_the_leader_what_retention_has_done_to_a_partition_at_rest()
    {
        var follower = Follow(_log);
        follower.OnAnswer(new FetchAsk(Epoch, 0, -1, 0), new() { HighWatermark = 0, Records = NextRecords() });
        await Wait.UntilAsync(() => _log.DurableEndOffset == 10);
        _lanes[(int)FetchLane.Tail].Add(follower);
        var fetch = await _leader.NextFetchAsync();
        await GoOnAsync();

        _log.AdvanceLogStart(5);
        _clock.Advance(100);
        await GoOnAsync();

        Assert.Equal([(0, 10)], fetch.Asked);

        async Task GoOnAsync()
        {
            fetch.Response.SessionId = 7;
            fetch = await AnswerAndGoOnAsync(fetch);
        }
    }

    [Fact]
    public async Task With_more_fetchers_a_partition_does_not_wait_for_the_answer_to_another()
    {
        await using var fetchers = new ReplicaFetchers(_context, _leader, NullLogger.Instance)
        {
            SharesCount = () => 3,
        };

        foreach (var index in (int[])[3, 6, 9])
        {
            var log = _directory.CreateOrOpen(new TopicPartition("t", index), _log.TopicId, new LogConfig());
            fetchers.Add(leaderId: 1, Follow(log));

            Assert.Equal(0, (await _leader.NextFetchAsync()).Offset);
        }
    }

    [Fact]
    public async Task A_busy_log_does_not_roll_on_the_thread_that_reads_the_socket()
    {
        var follower = Follow(_log);
        while (_directory.AppendBufferUsedBytes == 0)
        {
            Assert.Equal(AppendError.None, _log.Append(NextRecords().Bytes, AppendOrigin.Replication, -1).Error);
        }

        await Wait.UntilAsync(() => _log.DurableEndOffset == _log.LogEndOffset);
        _log.Config = new LogConfig { SegmentBytes = (int)_log.SizeInBytes };
        _lanes[(int)FetchLane.CatchUp].Add(follower);
        var fetch = await _leader.NextFetchAsync();
        Fill(fetch, highWatermark: 0);
        var socket = new Thread(fetch.Answered.SetResult);
        var syncers = new ConcurrentBag<Thread>();
        _files.OnSyncing = _ => syncers.Add(Thread.CurrentThread);

        socket.Start();
        await Wait.UntilAsync(() => _log.SegmentCount == 2);

        Assert.NotEmpty(syncers);
        Assert.DoesNotContain(socket, syncers);
    }

    [Fact]
    public async Task A_follower_fetches_and_appends_while_the_leaders_start_is_written_to_its_disk()
    {
        var follower = Follow(_log, isInSync: true);
        follower.OnAnswer(new FetchAsk(Epoch, 0, -1, 0), new() { LogStartOffset = 5, Records = NextRecords() });
        await Wait.UntilAsync(() => _log.DurableEndOffset == 10);
        var isWriting = false;
        _files.OnSyncing = path =>
        {
            if (path.Contains("log-start-offset", StringComparison.Ordinal))
            {
                Volatile.Write(ref isWriting, true);
                _maySync.Task.Wait();
            }
        };

        _lanes[(int)follower.LaneAt(nowMs: 0)].Add(follower);
        var fetch = await _leader.NextFetchAsync();
        await Wait.UntilAsync(() => Volatile.Read(ref isWriting));
        Fill(fetch, highWatermark: 100);
        _ = Task.Run(fetch.Answered.SetResult);
        await Wait.UntilAsync(() => _log.DurableEndOffset == 20);

        Assert.Equal(0, _log.LogStartOffset);
        _maySync.SetResult();
        await Wait.UntilAsync(() => _log.LogStartOffset == 5);
    }

    [Fact]
    public async Task A_follower_outside_the_isr_deletes_before_it_fetches()
    {
        var (follower, retryAtMs) = (Follow(_log), long.MaxValue);
        follower.OnAnswer(new FetchAsk(Epoch, 0, -1, 0), new() { LogStartOffset = 5, Records = NextRecords() });
        await Wait.UntilAsync(() => _log.DurableEndOffset == 10);

        Assert.Null(follower.Next(nowMs: 0, ref retryAtMs));
        await Wait.UntilAsync(() => _log.LogStartOffset == 5);

        Assert.Equal(5, follower.Next(nowMs: 0, ref retryAtMs)?.LogStartOffset);
    }

    [Fact]
    public void A_leaders_start_does_not_lower_the_one_that_retention_has_just_written()
    {
        _log.Append(NextRecords().Bytes, AppendOrigin.Replication, -1);
        Assert.True(_directory.Checkpoints.TryWriteLogStarts([(_log.Set, 8)]));

        _log.AdvanceLogStart(5);

        Assert.Equal(8, _directory.Checkpoints.LogStarts[_log.Partition]);
    }

    [Fact]
    public void A_start_that_was_put_off_deletes_no_records_that_came_after_a_cut()
    {
        _log.Append(NextRecords().Bytes, AppendOrigin.Replication, -1);
        var advance = _log.DeferLogStart(5);
        _log.TruncateTo(0);
        _log.Append(NextRecords().Bytes, AppendOrigin.Replication, -1);

        advance();

        Assert.Equal((0, 10), (_log.LogStartOffset, _log.LogEndOffset));
    }

    private RecordsField NextRecords() => new(TestBatches.Stored(TestBatches.Make(10), _log.LogEndOffset, Epoch));

    private FollowerReplica Follow(PartitionLog log, bool isInSync = false)
    {
        var image = new PartitionImage
        {
            Replicas = [1, 2],
            Isr = isInSync ? [1, 2] : [1],
            Leader = 1,
            LeaderEpoch = Epoch,
            PartitionEpoch = 0,
        };
        var settings = LiveBrokerConfig.Defaults.In(MetadataImage.Empty("cluster")).TopicDefaults;
        var replica = new Replica("t", log.TopicId, log.Partition.Partition, log, image, settings, 0);
        return new FollowerReplica(replica, _context, NullLogger.Instance);
    }

    private async Task GetRecordsAsync(long highWatermark, bool streams = true)
    {
        _lanes[(int)FetchLane.CatchUp].Add(Follow(_log));
        var fetch = await _leader.NextFetchAsync();
        fetch.Response.HasMore = true;
        _files.OnSyncing = path =>
        {
            if (path.EndsWith(".log", StringComparison.Ordinal))
            {
                _maySync.Task.Wait();
            }
        };
        Fill(fetch, highWatermark, streams);

        // The thread that has written the answer plans the next step at once.
        var end = _log.LogEndOffset;
        fetch.Answered.SetResult();
        await Wait.UntilAsync(() => _log.LogEndOffset > end && _log.Writes.IsIdle);
    }

    private Task<Fetch> AnswerAndGoOnAsync(Fetch answered)
    {
        answered.Answered.SetResult();
        return _leader.NextFetchAsync();
    }

    private void Fill(Fetch fetch, long highWatermark, bool streams = false)
    {
        var topic = fetch.Response.Responses.Add();
        topic.TopicId = _log.TopicId;
        var partition = topic.Partitions.Add();
        partition.HighWatermark = highWatermark;
        partition.Records = NextRecords();
        if (streams)
        {
            (fetch.Response.SessionId, fetch.Response.Streams, partition.StreamNumber) = (7, true, 1);
            (partition.StreamStartOffset, partition.StreamEndOffset) = (_log.LogEndOffset, _log.LogEndOffset + 10);
        }
    }

    private sealed record Fetch(
        long Offset, long DurableOffset, int StreamNumber, int WaitMsMax, FetchResponse Response)
    {
        public TaskCompletionSource Answered { get; } = new();

        public required (int Partition, long Offset)[] Asked { get; init; }

        public required int[] Forgotten { get; init; }
    }

    private sealed class Leader : ILeaderConnector, ILeaderConnection, IDisposable
    {
        private readonly Channel<Fetch> _fetches = Channel.CreateUnbounded<Fetch>();
        private readonly TaskCompletionSource _closed = new();

        public short FetchVersion => 17;

        public bool IsOpen => true;

        /// <summary>The newest that any request has named.</summary>
        public int StreamNumber { get; private set; }

        public TaskCompletionSource<(long Offset, long DurableOffset)> Reported { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<Fetch> NextFetchAsync() => _fetches.Reader.ReadAsync().AsTask().WaitAsync(TimeSpan.FromMinutes(1));

        public Task<ILeaderConnection> ConnectAsync(int brokerId, CancellationToken cancellation) =>
            Task.FromResult<ILeaderConnection>(this);

        public async ValueTask<IDisposable> FetchAsync(FetchRequest request, FetchResponse response)
        {
            var partitions = request.Topics.SelectMany(topic => topic.Partitions).ToList();
            var asked = partitions.FirstOrDefault() ?? new();
            StreamNumber = Math.Max(StreamNumber, asked.StreamNumber);
            var fetch = new Fetch(asked.FetchOffset, asked.DurableOffset, StreamNumber, request.MaxWaitMs, response)
            {
                Asked = [.. partitions.Select(one => (one.Partition, one.FetchOffset)).Order()],
                Forgotten = [.. request.ForgottenTopicsData.SelectMany(topic => topic.Partitions)],
            };
            response.Responses.Clear();
            _fetches.Writer.TryWrite(fetch);
            var ending = await Task.WhenAny(fetch.Answered.Task, _closed.Task).ConfigureAwait(false);
            return ending == _closed.Task ? throw new IOException("The connection is closed.") : this;
        }

        public void Report(FetchRequest report)
        {
            foreach (var told in report.Topics.SelectMany(topic => topic.Partitions))
            {
                StreamNumber = Math.Max(StreamNumber, told.StreamNumber);
                Reported.TrySetResult((told.FetchOffset, told.DurableOffset));
            }
        }

        public Task<TResponse> RequestAsync<TResponse>(IRequest<TResponse> request, CancellationToken cancellation)
            where TResponse : class, IResponse, new() => Task.FromResult(new TResponse());

        public ValueTask DisposeAsync()
        {
            _closed.TrySetResult();
            return ValueTask.CompletedTask;
        }

        public void Dispose()
        {
        }
    }
}
