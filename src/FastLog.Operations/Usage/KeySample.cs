using System.Security.Cryptography;
using System.Text;
using FastLog.Client;
using FastLog.Records;

namespace FastLog.Operations.Usage;

/// <summary>The records of a sample that have one key.</summary>
/// <param name="Key">The key as text, or as 0x and hexadecimal digits if it is binary. One of over 200 bytes is
/// shortened, and ends in "...". Null stands for the records without a key.</param>
/// <param name="Records">How many they are.</param>
/// <param name="Bytes">Their keys and values, uncompressed.</param>
public sealed record SampledKey(string? Key, long Records, long Bytes)
{
    /// <summary>What a binary key means: JSON, an integer or a UUID. Null if that is not known.</summary>
    public string? Readable { get; init; }

    /// <summary>How that was read: by its 'schema', or as 'int32', 'int64' or 'UUID'.</summary>
    public string? Format { get; init; }
}

/// <summary>Decodes the keys that name a schema.</summary>
/// <param name="JsonOf">The JSON of a record's key; null if it has none.</param>
/// <param name="LoadAsync">Loads the schemas of a fetch beforehand, because its records are only lent.</param>
public sealed record KeyDecoder(
    Func<RecordView, string?> JsonOf, Func<FetchedRecords, CancellationToken, Task>? LoadAsync = null);

/// <summary>The keys of a partition's newest records. A consumer reads them, so this takes Read on the topic, and costs
/// the brokers nothing until somebody asks.</summary>
/// <param name="Records">How many records were read.</param>
/// <param name="Bytes">Their keys and values, uncompressed.</param>
/// <param name="FromMs">Their earliest timestamp; null without records.</param>
/// <param name="ToMs">Their latest timestamp.</param>
/// <param name="Keys">The heaviest first.</param>
public sealed record KeySample(long Records, long Bytes, long? FromMs, long? ToMs, IReadOnlyList<SampledKey> Keys)
{
    private const int OffsetsMax = 10_000;
    private const int FirstOffsetsCount = 10;
    private const int FetchedBytesMax = 16 << 20;
    private const int ShownKeyBytesMax = 200;

    /// <summary>Reads back from the end, until it has 10,000 offsets or 16 MiB.</summary>
    /// <exception cref="KafkaException">The partition is unknown or offline, or the user may not read it.</exception>
    public static async Task<KeySample> ReadAsync(
        AdminClient admin,
        ConsumerOptions options,
        TopicAndPartition partition,
        UsageOrder order,
        KeyDecoder? decoder,
        CancellationToken cancellationToken)
    {
        var first = await OffsetAsync(StartPosition.Earliest).ConfigureAwait(false);
        var end = await OffsetAsync(StartPosition.Latest).ConfigureAwait(false);
        first = Math.Max(first, end - OffsetsMax);

        // Aborted records and open transactions are load too.
        await using var consumer = new Consumer(
            options with { IsolationLevel = IsolationLevel.ReadUncommitted, FollowsRecreatedTopics = false });
        var tally = new Tally(decoder);

        // The size of records is not known before, so the ranges grow: large records end the sample near the end.
        for (var count = FirstOffsetsCount; end > first && tally.FetchedBytes < FetchedBytesMax; count *= 4)
        {
            var start = Math.Max(first, end - count);
            consumer.Assign(partition, StartPosition.AtOffset(start));
            for (var next = start; next < end && tally.FetchedBytes < FetchedBytesMax;)
            {
                using var fetched = await consumer.ReadAsync(cancellationToken).ConfigureAwait(false);
                await (decoder?.LoadAsync?.Invoke(fetched, cancellationToken) ?? Task.CompletedTask)
                    .ConfigureAwait(false);
                tally.Add(fetched, end);
                next = fetched.IsAtEnd ? end : fetched.NextOffset;
            }

            consumer.Unassign(partition);
            end = start;
        }

        return tally.ToSample(order);

        async Task<long> OffsetAsync(StartPosition position) =>
            (await admin.ListOffsetsAsync([new(partition, position)], cancellationToken: cancellationToken)
                .ConfigureAwait(false))[partition].Offset;
    }

    private sealed class Tally(KeyDecoder? decoder)
    {
        // Keys may be huge, so they are told apart by their hashes.
        private readonly Dictionary<string, SampledKey> _keys = [];
        private long? _fromMs;
        private long? _toMs;

        public long FetchedBytes { get; private set; }

        public void Add(FetchedRecords fetched, long end)
        {
            FetchedBytes += fetched.SizeInBytes;
            foreach (var record in fetched)
            {
                if (record.Offset >= end)
                {
                    break;
                }

                var id = record.KeyIsNull ? "" : Convert.ToBase64String(SHA256.HashData(record.Key));
                var before = _keys.GetValueOrDefault(id) ?? (record.KeyIsNull ? new(null, 0, 0) : Describe(record));
                _keys[id] = before with
                {
                    Records = before.Records + 1,
                    Bytes = before.Bytes + record.Key.Length + record.Value.Length,
                };
                _fromMs = Math.Min(_fromMs ?? long.MaxValue, record.TimestampMs);
                _toMs = Math.Max(_toMs ?? long.MinValue, record.TimestampMs);
            }
        }

        public KeySample ToSample(UsageOrder order) => new(
            _keys.Values.Sum(key => key.Records),
            _keys.Values.Sum(key => key.Bytes),
            _fromMs,
            _toMs,
            [
                .. _keys.Values.OrderByDescending(key => order == UsageOrder.Bytes ? key.Bytes : key.Records)
                    .ThenBy(key => key.Key, StringComparer.Ordinal),
            ]);

        private static string Show(ReadOnlySpan<byte> key)
        {
            var shown = key[..Math.Min(key.Length, ShownKeyBytesMax)];
            return (BinaryText.IsText(key) ? Encoding.UTF8.GetString(shown) : $"0x{Convert.ToHexStringLower(shown)}")
                + (shown.Length < key.Length ? "..." : "");
        }

        private SampledKey Describe(in RecordView record)
        {
            var (readable, format) = decoder?.JsonOf(record) is { } json
                ? (Show(Encoding.UTF8.GetBytes(json)), "schema")
                : !BinaryText.IsText(record.Key) && BinaryText.Read(record.Key) is { } plain
                    ? (plain, record.Key.Length == 16 ? "UUID" : $"int{8 * record.Key.Length}")
                    : (null, null);
            return new(Show(record.Key), 0, 0) { Readable = readable, Format = format };
        }
    }
}
