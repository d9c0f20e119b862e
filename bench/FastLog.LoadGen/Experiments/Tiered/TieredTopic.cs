using FastLog.Client;
using FastLog.Load.Results;
using FastLog.Protocol.Messages;

namespace FastLog.LoadGen.Experiments.Tiered;

/// <summary>A topic of one partition, which begins on node 1.</summary>
internal sealed class TieredTopic(TieredStand stand, CreatedTopic created, long segmentBytes, bool isTiered)
{
    private const long Latest = -1;
    private const long EarliestLocal = -4;
    private const long LatestTiered = -5;
    private const long SegmentBytesMin = 1 << 20;
    private const long SegmentBytesMax = 1 << 30;

    public string Name => created.Name;

    public Guid Id => created.Id;

    public long SegmentBytes => segmentBytes;

    /// <summary>Records that were written.</summary>
    public long RecordsCount { get; private set; }

    /// <summary>Bytes of their batches.</summary>
    public long SizeInBytes { get; private set; }

    /// <summary>Creates one whose segments are an eighth of what it will hold, and at most 1 GiB.</summary>
    /// <param name="stand">Where.</param>
    /// <param name="sizeInBytes">What it will hold.</param>
    /// <param name="isTiered">Whether closed segments are uploaded.</param>
    /// <param name="staysLocal">Whether the broker keeps them all the same.</param>
    public static async Task<TieredTopic> CreateAsync(
        TieredStand stand, long sizeInBytes, bool isTiered = true, bool staysLocal = false)
    {
        var segmentBytes = Math.Clamp(sizeInBytes / 8, SegmentBytesMin, SegmentBytesMax);
        var topic = new NewTopic($"load-{Guid.NewGuid():N}")
        {
            Replicas = [[1]],
            Configs = new Dictionary<string, string>
            {
                ["remote.storage.enable"] = isTiered ? "true" : "false",
                ["segment.bytes"] = $"{segmentBytes}",
                ["retention.ms"] = "-1",
                ["local.retention.bytes"] = staysLocal ? "-2" : "1",
            },
        };
        var created = await stand.Admin.CreateTopicAsync(topic, cancellationToken: stand.Cancellation);
        return new TieredTopic(stand, created, segmentBytes, isTiered);
    }

    /// <summary>Creates one with so many bytes that only the store holds.</summary>
    public static async Task<TieredTopic> OfHistoryAsync(TieredStand stand, long sizeInBytes)
    {
        var topic = await CreateAsync(stand, sizeInBytes);
        await topic.WriteLargeAsync(sizeInBytes);
        await topic.UploadAllAsync();
        await stand.UntilAsync(
            "the history has left the disk", async () => await topic.OffsetAsync(EarliestLocal) >= topic.RecordsCount);
        return topic;
    }

    /// <summary>Replays batches until about so many bytes are written.</summary>
    public async Task WriteAsync(long sizeInBytes, int recordBytes, int batchRecords)
    {
        // A record takes about ten bytes beside its value.
        var recordsCount = Math.Max(1, sizeInBytes / (recordBytes + 10));
        SizeInBytes += (await ReplayAsync(recordsCount, recordBytes, batchRecords)).BytesCount;
        RecordsCount = await OffsetAsync(Latest);
    }

    /// <summary>The same with records and batches that cost their writer and reader little.</summary>
    public Task WriteLargeAsync(long sizeInBytes) => WriteAsync(sizeInBytes, recordBytes: 1000, batchRecords: 128);

    /// <summary>Closes the active segment with one more record. Of a tiered topic, waits for its upload.</summary>
    public async Task UploadAllAsync()
    {
        await stand.SetAsync("segment.ms=1", Name);
        await ReplayAsync(recordsCount: 1, recordBytes: 100, batchRecords: 1);
        if (isTiered)
        {
            await UntilUploadedAsync(RecordsCount);
        }
    }

    /// <summary>Waits until the store holds all below an offset.</summary>
    public Task UntilUploadedAsync(long endOffset) =>
        stand.UntilAsync("the records are uploaded", async () => await UploadedEndAsync() >= endOffset);

    public async Task<long> UploadedEndAsync() => await OffsetAsync(LatestTiered) + 1;

    private Task<LoadResult> ReplayAsync(long recordsCount, int recordBytes, int batchRecords) => stand.RunAsync(
        Name, $"replay --records {recordsCount} --record-size-bytes {recordBytes} --batch-records {batchRecords}");

    private async Task<long> OffsetAsync(long timestamp)
    {
        var request = new ListOffsetsRequest { ReplicaId = -1 };
        request.Topics.Add(new() { Name = Name });
        request.Topics[0].Partitions.Add(new() { Timestamp = timestamp });
        await using var connection = await stand.ConnectAsync(stand.Endpoint);
        return (await connection.RequestAsync(request, stand.Cancellation)).Topics[0].Partitions[0].Offset;
    }
}
