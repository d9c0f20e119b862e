using System.Diagnostics;
using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;
using FastLog.Storage;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Stores;

namespace FastLog.Broker.Tests.Tiering;

[Trait("Speed", "Slow")]
public sealed class HistoryReadTests : TieredTests
{
    private const int LargeChunkBytes = 64 * 1024;

    private static readonly string Large = new('x', 20_000);

    // KAFKA-15511, KAFKA-18787
    [Theory]
    [InlineData(ObjectNames.Indexes)]
    [InlineData(ObjectNames.Log)]
    public async Task A_damaged_download_is_neither_served_nor_kept(string suffix)
    {
        Create([1]);
        await WriteHistoryAsync(3);
        var bytes = Store.Objects[Store.Names.Single(name => name.EndsWith(suffix, StringComparison.Ordinal))];

        // Of a batch this is the offset, which its own checksum does not cover.
        bytes[7] ^= 1;
        Assert.Equal(ErrorCode.KafkaStorageError, Client.FetchHistory(0).ErrorCode);
        bytes[7] ^= 1;
        await Wait.UntilAsync(() => Client.FetchHistory(0).ErrorCode == ErrorCode.None);
        Assert.Equal(Values(0, 3), Client.Consume());
    }

    // KAFKA-15481, KAFKA-17184
    [Fact]
    public async Task Readers_that_push_each_other_out_of_the_cache_all_get_their_records()
    {
        Config = Config with { CacheBytes = 1 };
        Create([1]);
        await WriteHistoryAsync(7, 7, 7, 7);

        await Task.WhenAll(Enumerable.Range(0, 4).Select(reader => Task.Factory.StartNew(
            () =>
            {
                using var client = Broker(1).Connect();
                Assert.Equal(Values(5 * reader, 28), client.Consume(5 * reader, bytesMax: 1 + (50 * reader)));
            },
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default)));
    }

    // KAFKA-17801, KAFKA-16780
    [Fact]
    public async Task A_segment_names_the_aborted_transactions_that_reach_into_it_and_no_others()
    {
        Create([1], ("retention.ms", "-1"), ("segment.ms", "1000000000000000"));
        Append(TestBatches.Make(producerId: 7, producerEpoch: 0, baseSequence: 0, isTransactional: true));
        Write(1);
        Roll();
        Write(1);
        Append(TestBatches.Make(producerId: 8, producerEpoch: 0, baseSequence: 0, isTransactional: true));
        Append(TestBatches.MakeMarker(8, 0, committed: false, coordinatorEpoch: 0));
        Roll();
        Write(1);
        Assert.Empty(Store.Asked(StoreRequest.Put));
        Append(TestBatches.MakeMarker(7, 0, committed: false, coordinatorEpoch: 0));
        await WriteHistoryAsync(1);

        // Each is read while the store gives nothing of any other segment.
        Assert.Equal([(7, 0)], AbortedAt(0, bytesMax: 1000));
        Assert.Equal([(7, 0)], AbortedAt(2, bytesMax: 1));
        Assert.Equal([(7, 0), (8, 3)], AbortedAt(2, bytesMax: 1000));
        Assert.Equal([(7, 0)], AbortedAt(5, bytesMax: 1000));
        Assert.Empty(AbortedAt(7, bytesMax: 1000));

        void Append(byte[] batch) => Assert.Equal(
            AppendError.None, ReplicaOn(1).Leading!.AppendAsLeader(new(batch), AppendOrigin.Coordinator).Error);

        List<(int, int)> AbortedAt(long offset, int bytesMax)
        {
            var id = Remote.Segments[Remote.IndexOf(offset)].Id;
            Store.Fault = (_, name, _) =>
                ObjectNames.Parse(name)?.SegmentId == id ? Task.CompletedTask : throw new IOException("503 SlowDown");
            var answer = Client.FetchHistory(offset, bytesMax, isCommitted: true);
            Assert.NotEmpty(FetchedRecord.BytesOf(answer.Records));
            var aborted = answer.AbortedTransactions ?? [];
            return [.. aborted.Select(one => ((int)one.ProducerId, (int)one.FirstOffset)).Order()];
        }
    }

    // KAFKA-19462, KAFKA-19763, KAFKA-14915
    [Fact]
    public async Task One_fetch_reads_many_partitions_within_its_limits_and_those_of_the_cache()
    {
        const int PartitionsCount = 12;
        const int CacheBytes = 6 * LargeChunkBytes;
        Config = Config with { CacheBytes = CacheBytes };
        await WriteLargeAsync(PartitionsCount, recordsCount: 7);

        var offsets = new long[PartitionsCount];
        await Wait.UntilAsync(() =>
        {
            var request = RecordRequests.Fetch(HistoryRequests.WaitMs, maxBytes: 110_000);
            for (var index = 0; index < PartitionsCount; index++)
            {
                request.From("t", offsets[index], index, maxBytes: 50_000);
            }

            var answers = Client.Send(request, 12).Responses.SelectMany(topic => topic.Partitions).ToList();
            Assert.InRange(answers.Sum(answer => answer.Records.Bytes.Length), 1, 110_000);
            foreach (var answer in answers)
            {
                Assert.InRange(answer.Records.Bytes.Length, 0, 50_000);
                Assert.All(FetchedRecord.AllOf(answer.Records), record => Assert.Equal(
                    (offsets[answer.PartitionIndex]++, answer.PartitionIndex + Large), (record.Offset, record.Value)));
            }

            // Indexes are let in beyond the bound, and count for a quarter of a chunk each.
            var cachedBytes = Broker(1).Tiering!.Reader.CachedBytes;
            Assert.InRange(cachedBytes, 0, CacheBytes + (PartitionsCount * LargeChunkBytes / 4));
            return offsets.All(offset => offset == 7);
        });
    }

    [Fact]
    public async Task One_request_searches_more_partitions_by_time_than_the_cache_has_room_for()
    {
        Config = Config with { CacheBytes = 1 };
        await WriteLargeAsync(partitionsCount: 12, recordsCount: 3);

        var answers = Client.Send(HistoryRequests.Search(0, partitionsCount: 12), 11).Topics[0].Partitions;

        Assert.All(answers, answer => Assert.Equal((ErrorCode.None, 0), (answer.ErrorCode, answer.Offset)));
    }

    [Fact]
    public async Task A_reader_of_a_lost_object_does_not_keep_others_out_of_the_cache()
    {
        Config = Config with { CacheBytes = 1 };
        await WriteLargeAsync(partitionsCount: 2, recordsCount: 3);
        Store.Objects.TryRemove(Store.Names.Find(name => name.EndsWith(".log", StringComparison.Ordinal))!, out _);
        Assert.Equal(ErrorCode.KafkaStorageError, Client.FetchHistory(0).ErrorCode);

        await Wait.UntilAsync(() =>
        {
            Assert.Equal(ErrorCode.KafkaStorageError, Client.FetchWithoutWait("t", 0).ErrorCode);
            return Client.FetchWithoutWait("t", 0, partition: 1).Records.Bytes.Length > 0;
        });
    }

    [Theory]
    [InlineData(ErrorCode.KafkaStorageError)]
    [InlineData(ErrorCode.None)]
    public async Task A_reader_of_an_archived_or_failing_object_does_not_keep_others_out(ErrorCode expected)
    {
        Config = Config with { CacheBytes = 1 };
        await WriteLargeAsync(partitionsCount: 2, recordsCount: 3);
        var cold = new ObjectNames(Remote.Folder, 0).Of(Remote.Segments[0], ObjectNames.Log);
        var failure = expected == ErrorCode.None ? new IOException("500") : new UnreadableObjectException("archived");
        Store.Fault = (_, name, _) => name == cold ? throw failure : Task.CompletedTask;
        await Wait.UntilAsync(() =>
            Client.FetchWithoutWait("t", 0).ErrorCode == expected && Store.Asked(StoreRequest.Get).Contains(cold));

        await Wait.UntilAsync(() =>
        {
            Assert.Equal(expected, Client.FetchWithoutWait("t", 0).ErrorCode);
            return Client.FetchWithoutWait("t", 0, partition: 1).Records.Bytes.Length > 0;
        });
    }

    // KAFKA-15388
    [Fact]
    public async Task A_read_in_a_gap_that_compaction_left_goes_on_with_the_next_record()
    {
        int[] kept = [0, 3, 4, 10, 11, 20, 25, 26];
        CreateUntiered([1], ("segment.bytes", "240"));
        ReplicaOn(1).Log.NoteLeaderCompacted();
        foreach (var offset in kept)
        {
            var batch = TestBatches.Stored(TestBatch.Of($"v{offset:D3}"), offset, leaderEpoch: 0);
            Assert.Equal(AppendError.None, ReplicaOn(1).Log.Append(new(batch), AppendOrigin.Replication, -1).Error);
        }

        SwitchOn();
        await WriteHistoryAsync();

        Assert.Equal(3, Remote.Segments.Count);
        Assert.All(Enumerable.Range(0, 27), offset => Assert.Equal(
            kept.Where(one => one >= offset).Select(one => $"v{one:D3}"), Client.Consume(offset)));
    }

    // KAFKA-15859
    [Fact]
    public async Task A_search_by_time_that_waits_for_the_store_holds_up_no_other_request()
    {
        Create([1]);
        await WriteHistoryAsync(3);
        var held = Store.Hold(StoreRequest.Get);
        using var searcher = Broker(1).Connect();
        const int SearchesCount = 50;
        for (var i = 0; i < SearchesCount; i++)
        {
            searcher.SendOnly(searcher.Frame(HistoryRequests.Search(0), 11));
        }

        await Wait.UntilAsync(() => Store.Asked(StoreRequest.Get, ObjectNames.Indexes).Count > 0);
        Write(1);
        Assert.Equal(Values(3, 4), Client.Consume(3));
        var impatient = Client.Send(HistoryRequests.Search(0, timeoutMs: 1), 11);
        Assert.Equal(ErrorCode.RequestTimedOut, impatient.Topics[0].Partitions[0].ErrorCode);
        Assert.False(searcher.HasResponse);

        held.SetResult();
        Assert.All(Enumerable.Range(0, SearchesCount), _ => Assert.Equal(
            0, searcher.Receive<ListOffsetsResponse>(ApiKey.ListOffsets, 11).Topics[0].Partitions[0].Offset));
    }

    [Fact]
    public async Task The_largest_timestamp_is_found_on_the_disk_when_a_larger_one_was_deleted()
    {
        Create([1]);
        Client.Produce("t", TestBatch.At(TestBatch.NowMs + 600_000, "early"));
        await WriteHistoryAsync(2);
        Write(1);
        Assert.Equal((0, 0), Client.Find(OffsetQueries.MaxTimestamp));

        Client.DeleteBefore(1);
        Assert.Equal((3, 0), Client.Find(OffsetQueries.MaxTimestamp));
    }

    // Aiven's tiered storage plugin, 404 and 483
    [Fact]
    public async Task A_download_goes_on_when_its_fetch_has_timed_out_and_its_client_has_left()
    {
        Create([1]);
        await WriteHistoryAsync(3);
        var held = Store.Hold(StoreRequest.Get, ObjectNames.Log);
        await Wait.UntilAsync(() => TimesOut() && Store.Asked(StoreRequest.Get, ObjectNames.Log).Count > 0);
        Assert.True(TimesOut());
        held.SetResult();

        Assert.Equal(Values(0, 3), Client.Consume());
        Assert.Single(Store.Asked(StoreRequest.Get, ObjectNames.Log));

        bool TimesOut()
        {
            using var client = Broker(1).Connect();
            return client.Send(RecordRequests.Fetch(maxWaitMs: 1).From("t", 0), 12).Only()
                is { ErrorCode: ErrorCode.None, Records.Bytes.Length: 0 };
        }
    }

    // Aiven's tiered storage plugin, 538
    [Fact]
    public async Task Requests_to_the_store_grow_with_the_chunks_and_not_with_the_fetches()
    {
        Create([1]);
        await WriteHistoryAsync(9, 9);
        for (var reader = 0; reader < 5; reader++)
        {
            Assert.Equal(Values(0, 18), Client.Consume(bytesMax: 1));
        }

        Assert.Equal(2 * 3, Store.Asked(StoreRequest.Put).Count);
        Assert.Equal(2, Store.Asked(StoreRequest.Get, ObjectNames.Indexes).Count);
        Assert.Equal(2 * 3, Store.Asked(StoreRequest.Get, ObjectNames.Log).Count);
    }

    // Aiven's tiered storage plugin, 538
    [Fact]
    public async Task A_store_that_throttles_is_not_asked_again_for_each_fetch()
    {
        // With the pauses of a real broker.
        Options = new() { ChunkBytes = Options.ChunkBytes };
        Create([1]);
        await WriteHistoryAsync(3);
        Store.Refuse(StoreRequest.Get);
        var watch = Stopwatch.StartNew();
        for (var i = 0; i < 300; i++)
        {
            Assert.Equal(ErrorCode.None, Client.FetchWithoutWait("t", 0).ErrorCode);
        }

        var askedCount = Store.Asked(StoreRequest.Get, ObjectNames.Indexes).Count;
        Assert.InRange(askedCount, 0, 2 + (watch.ElapsedMilliseconds / 100));
        Store.Fault = null;
        Assert.Equal(Values(0, 3), Client.Consume());
    }

    // Redpanda 11121 and 16732
    [Fact]
    public async Task Every_offset_reads_the_same_on_replicas_whose_segments_do_not_line_up()
    {
        Create([1, 2]);
        for (var round = 0; round < 4; round++)
        {
            Write(2);
            ReplicaOn(3 - LeaderId).Log.Roll();
            Write(2 + round);
            await UploadAsync();
            Write(1);
            await ElectAsync(3 - LeaderId);
        }

        await Wait.UntilAsync(() => Enumerable.Range(1, 2).Select(id => ReplicaOn(id)).All(replica =>
        {
            replica.Log.DeleteOldSegments(replica.HighWatermark);
            return replica is { HighWatermark: 26, Log.LogStartOffset: > 15 };
        }));
        Assert.All(Enumerable.Range(0, 26), offset =>
        {
            Assert.Equal(Values(offset, 26), ClientOf(1).Consume(offset));
            Assert.Equal(Values(offset, 26), ClientOf(2).Consume(offset));
        });
    }

    // Each partition gets one segment, with three records in a chunk.
    private async Task WriteLargeAsync(int partitionsCount, int recordsCount)
    {
        Options = Options with { ChunkBytes = LargeChunkBytes };
        Create([1]);
        Controller.Decide(image => Enumerable.Range(1, partitionsCount - 1).Select(index => new PartitionRecord
        {
            TopicId = image.FindTopic("t")!.Id,
            PartitionId = index,
            Leader = 1,
            LeaderEpoch = 0,
            PartitionEpoch = 0,
            Replicas = { 1 },
            Isr = { 1 },
        }));
        for (var index = 0; index < partitionsCount; index++)
        {
            AwaitWritable(index);
            for (var i = 0; i < recordsCount; i++)
            {
                Client.Produce("t", TestBatch.Of(index + Large), index);
            }

            ReplicaOn(1, index).Log.Roll();
        }

        await Wait.UntilAsync(() => Broker(1).Replicas.Replicas.All(replica => replica.Remote!.EndOffset > 0));
        await Task.WhenAll(Enumerable.Range(0, partitionsCount).Select(index => FreeDiskAsync(1, index)));
    }
}
