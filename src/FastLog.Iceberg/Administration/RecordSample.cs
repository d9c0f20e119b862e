using FastLog.Client;
using FastLog.Records;

namespace FastLog.Iceberg.Administration;

/// <summary>A copy of a record, on which a table's options are tried.</summary>
internal sealed class RecordSample(in RecordView record)
{
    private const int PartitionsMax = 4;
    private const int RecordsPerPlace = 25;
    private const int ReadBytesMax = 256 << 10;
    private const int UnpackedBytesMax = 64 << 20;

    private readonly byte[]? _key = record.KeyIsNull ? null : record.Key.ToArray();
    private readonly byte[]? _value = record.ValueIsNull ? null : record.Value.ToArray();
    private readonly byte[] _headers = record.HeaderBytes.ToArray();
    private readonly int _headerCount = record.HeaderCount;
    private readonly long _timestampMs = record.TimestampMs;

    public RecordView View => new()
    {
        TimestampMs = _timestampMs,
        Key = _key,
        KeyIsNull = _key is null,
        Value = _value,
        ValueIsNull = _value is null,
        HeaderBytes = _headers,
        HeaderCount = _headerCount,
    };

    /// <summary>The first and the last committed records of a few partitions that have any.</summary>
    public static async Task<List<RecordSample>> ReadAsync(
        AdminClient admin, TopicMetadata topic, CancellationToken cancellation)
    {
        var (starts, ends) = (await ListAsync(StartPosition.Earliest), await ListAsync(StartPosition.Latest));
        List<RecordSample> samples = [];
        foreach (var (name, start) in starts.Where(one => one.Value < ends.GetValueOrDefault(one.Key))
            .Take(PartitionsMax))
        {
            long[] places = [start, Math.Max(start + RecordsPerPlace, ends[name] - RecordsPerPlace)];
            foreach (var offset in places.Where(offset => offset < ends[name]))
            {
                var batches = await admin.ReadBatchesAsync(name, offset, ReadBytesMax, cancellation);
                samples.AddRange(batches.Where(batch => batch is { IsAborted: false, Header.IsControl: false })
                    .SelectMany(batch => Copy(batch, offset)).Take(RecordsPerPlace));
            }
        }

        return samples;

        async Task<Dictionary<TopicAndPartition, long>> ListAsync(StartPosition place)
        {
            var names = topic.Partitions.Select(partition => new TopicAndPartition(topic.Name, partition.Index));
            var listing = await admin.ListAvailableOffsetsAsync(
                [.. names.Select(name => KeyValuePair.Create(name, place))],
                IsolationLevel.ReadCommitted,
                cancellation);
            return listing.Found.ToDictionary(found => found.Key, found => found.Value.Offset);
        }
    }

    private static List<RecordSample> Copy(StoredBatch batch, long firstOffset)
    {
        using var scratch = new PooledBufferWriter();
        List<RecordSample> samples = [];
        foreach (var one in new RecordBatchView(batch.Bytes.Span).Records(scratch, UnpackedBytesMax))
        {
            if (one.Offset >= firstOffset && samples.Count < RecordsPerPlace)
            {
                samples.Add(new RecordSample(one));
            }
        }

        return samples;
    }
}
