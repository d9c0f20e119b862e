using FastLog.Client;
using FastLog.Hosting;
using FastLog.Load.Loads;
using FastLog.Load.Payloads;
using FastLog.Load.Replay;
using FastLog.Load.Results;
using FastLog.Load.Tests.Groups;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;

namespace FastLog.Load.Tests;

[Trait("Speed", "Slow")]
public sealed class ReplayLoadTests
{
    [Theory]
    [InlineData(5, 2, 10, CompressionType.None)]
    [InlineData(2, 1, 200, CompressionType.Zstd)]
    [InlineData(4, 4, 9_000, CompressionType.None)] // A request does not fit into the socket.
    [InlineData(600, 600, 1, CompressionType.None)] // A response does not fit into the first buffer.
    public async Task What_is_counted_is_in_the_logs(
        int partitionsCount, int requestPartitionsMax, int batchRecords, CompressionType compression)
    {
        await using var broker = await LoadedBroker.StartAsync();
        var target = broker.Target(partitionsCount);
        var settings = new ReplaySettings
        {
            ConnectionsCount = 2,
            RequestPartitionsMax = requestPartitionsMax,
            BatchRecords = batchRecords,
            Compression = compression,
            Payload = PayloadKind.Json,
        };
        var roundRecords = partitionsCount * batchRecords;

        var result = await RunAsync(target, settings, 4 * roundRecords, warmupRecordsCount: roundRecords);

        Assert.Equal((4 * roundRecords, roundRecords), (result.RecordsCount, result.WarmupRecordsCount));
        Assert.Equal(4 * (int)Math.Ceiling((double)partitionsCount / requestPartitionsMax), result.RequestsCount);
        Assert.Equal(result.RequestsCount, result.AcknowledgementLatency!.Count);
        Assert.Equal(compression == CompressionType.None, result.BytesCount > 100 * result.RecordsCount);
        Assert.Equal(Enumerable.Repeat(5L * batchRecords, partitionsCount), await EndOffsetsAsync(target));
    }

    [Fact]
    public async Task Idempotent_producers_store_every_batch_and_each_group_reads_it()
    {
        await using var broker = await LoadedBroker.StartAsync();
        var target = broker.Target(5);
        var settings = new ReplaySettings
        {
            ConnectionsCount = 2,
            RequestPartitionsMax = 2,
            BatchRecords = 10,
            IsIdempotent = true,
            GroupsCount = 3,
        };

        var result = await RunAsync(target, settings, recordsCount: 2_000, warmupRecordsCount: 500);

        Assert.Equal((2_000, 6_000), (result.RecordsCount, result.Consumed!.RecordsCount));
        Assert.Equal(3 * result.BytesCount, result.Consumed.BytesCount);
        Assert.Equal(Enumerable.Repeat(500L, 5), await EndOffsetsAsync(target));
        await using var admin = new AdminClient(target.Client);
        Assert.Equal(2, (await admin.DescribeProducersAsync([new(target.Topic, 0)])).Count);
    }

    [Fact]
    public async Task Each_partition_is_written_and_read_at_its_leader()
    {
        using var scratch = new ScratchDirectory(isInMemory: true);
        using var cluster = new LoopbackCluster("cmVwbGF5LWxvYWQtdGVzdA", 3);
        var nodes = await Task.WhenAll(Enumerable.Range(1, 3)
            .Select(id => NodeHost.StartAsync(Path.Combine(scratch.Path, $"{id}"), cluster.PropertiesOf(id))));
        try
        {
            var target =
                new LoadTarget { BootstrapServers = cluster.BootstrapServers, Topic = "t", PartitionsCount = 3 };
            await using var admin = new AdminClient(target.Client);
            await admin.CreateTopicAsync(new NewTopic("t") { Replicas = [[1], [2], [3]] });
            var settings = new ReplaySettings { ConnectionsCount = 1, InFlightMax = 1, BatchRecords = 10 };

            var produced = await RunAsync(target, settings, recordsCount: 300);
            var fetched = await RunAsync(target, settings with { FetchBytesMax = 1 }, recordsCount: 300);

            var ends = await EndOffsetsAsync(target);
            Assert.Equal(produced.RecordsCount, ends.Sum());
            Assert.DoesNotContain(0, ends);
            Assert.Equal((3, 3), (produced.Produced!.ClientsCount, fetched.Consumed!.ClientsCount));
        }
        finally
        {
            await Task.WhenAll(nodes.Select(node => node.DisposeAsync().AsTask()));
        }
    }

    [Theory]
    [InlineData(1)] // Several responses come in one read.
    [InlineData(5_000)] // Most of a response is dropped unread.
    public async Task A_fetch_that_has_room_for_one_batch_counts_one(int batchRecords)
    {
        await using var broker = await LoadedBroker.StartAsync();
        var settings = new ReplaySettings { BatchRecords = batchRecords };
        var produced = await RunAsync(broker.Target(2), settings, 6 * batchRecords);

        var fetched = await RunAsync(broker.Target(0), settings with { FetchBytesMax = 1 }, 50 * batchRecords);

        var requestsCount = fetched.RequestsCount!.Value;
        Assert.InRange(requestsCount, 50, 50 + (settings.ConnectionsCount * settings.InFlightMax));
        Assert.Equal(requestsCount * batchRecords, fetched.RecordsCount);
        Assert.Equal(requestsCount * (produced.BytesCount / 6), fetched.BytesCount);
    }

    [Fact]
    public async Task A_produce_that_is_refused_fails_the_load()
    {
        await using var broker = await LoadedBroker.StartAsync();

        var failure = await Assert.ThrowsAsync<LoadFailedException>(
            () => RunAsync(broker.Target(1), new ReplaySettings { BatchRecords = 11_000 }, recordsCount: 1));

        Assert.Contains("loaded-0 failed with MESSAGE_TOO_LARGE", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_topic_without_records_cannot_be_fetched()
    {
        await using var broker = await LoadedBroker.StartAsync();

        var failure = await Assert.ThrowsAsync<LoadFailedException>(
            () => RunAsync(broker.Target(1), new ReplaySettings { FetchBytesMax = 100 }, recordsCount: 1));

        Assert.Contains("no records to fetch", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(ErrorCode.FetchSessionIdNotFound, ErrorCode.None, "t failed with FETCH_SESSION_ID_NOT_FOUND")]
    [InlineData(ErrorCode.None, ErrorCode.OffsetOutOfRange, "t-7 failed with OFFSET_OUT_OF_RANGE")]
    [InlineData(ErrorCode.None, ErrorCode.None, "t-7 returned no batch")]
    public void A_fetch_that_brings_no_records_fails_the_load(ErrorCode ofRequest, ErrorCode ofPartition, string reason)
    {
        var api = new ReplayedFetch("t", bytesMax: 100);
        var request = api.Encode([new PartitionExtent(7, 0, 10)])[0];
        var response = new FetchResponse { ErrorCode = ofRequest };
        var topic = response.Responses.Add();
        topic.Topic = "t";
        var partition = topic.Partitions.Add();
        (partition.PartitionIndex, partition.ErrorCode) = (7, ofPartition);

        var failure = Assert.Throws<LoadFailedException>(() =>
        {
            var reader = new MessageReader(response.ToArray(version: 11));
            api.Check(request, ref reader);
        });

        Assert.Contains(reason, failure.Message, StringComparison.Ordinal);
    }

    private static Task<LoadResult> RunAsync(
        LoadTarget target, ReplaySettings settings, long recordsCount, long warmupRecordsCount = 0) =>
        new ReplayLoad(target, settings, new() { RecordsCount = recordsCount, WarmupRecordsCount = warmupRecordsCount })
            .RunAsync(CancellationToken.None);

    private static async Task<long[]> EndOffsetsAsync(LoadTarget target)
    {
        await using var admin = new AdminClient(target.Client);
        var ends = await admin.ListOffsetsAsync(Enumerable.Range(0, target.PartitionsCount)
            .ToDictionary(index => new TopicAndPartition(target.Topic, index), _ => StartPosition.Latest));
        return [.. ends.Values.Select(end => end.Offset)];
    }
}
