using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Text;
using FastLog.Broker.Authorization;
using FastLog.Client;
using FastLog.Metadata.Images;
using FastLog.Proxy.Bodies;
using FastLog.Proxy.Brokers;
using FastLog.Proxy.Memory;
using FastLog.Schemas;

namespace FastLog.Proxy.Writing;

/// <summary>Records of one caller for one topic on their way in, and the schemas that were found for them.</summary>
/// <param name="User">The caller.</param>
/// <param name="Topic">Where to.</param>
/// <param name="Memory">What they count.</param>
internal sealed record Submission(HttpUser User, string Topic, HeldBytes.Lease Memory)
{
    public Dictionary<(SchemaChoice Choice, bool IsKey), FoundSchema> Schemas => field ??= [];

    /// <summary>By how much schemas have made the records longer.</summary>
    public long GrownBytes { get; set; }

    public FoundSchema? SchemaOf(SchemaChoice? choice, bool isKey) => choice is null ? null : Schemas[(choice, isKey)];
}

/// <summary>Takes records from their parsed form to the writer: schemas, the topic, partitions and times.</summary>
internal sealed class RecordIntake(
    TopicFinder topics, RecordSchemas schemas, RecordWriter writer, int bodyBytesMax, TimeProvider time)
{
    // The objects of a record or a header, and its part of the answer.
    private const int BytesPerObject = 400;

    /// <summary>How many records one request may have. Those of a log shipper have some 64 bytes each.</summary>
    public int RecordsMax => bodyBytesMax / 64;

    /// <summary>What a body counts until it is answered: its buffer, its batches, and its objects.</summary>
    public long CostOf(ReadOnlySpan<byte> body, int bufferBytes) =>
        bufferBytes + (2L * body.Length) + (BytesPerObject * (1L + Math.Min(body.Count((byte)'{'), RecordsMax)));

    /// <summary>Makes records ready for the writer, all or none. It has no effect on the cluster unless all fit their
    /// schemas.</summary>
    /// <exception cref="ProxyException">One of them cannot be written.</exception>
    public async ValueTask<TopicImage> PrepareAsync(Submission submission, IReadOnlyList<SentRecord> records)
    {
        var hasSchemas = records.Any(record => (record.Key.Schema ?? record.Value.Schema) is not null);
        if (hasSchemas)
        {
            await EncodeAsync(submission, records);
        }

        var topic = await topics.FindAsync(submission.User, submission.Topic, creates: true);
        var (count, nowMs) = (topic.PartitionsCount, time.GetUtcNow().ToUnixTimeMilliseconds());
        foreach (var record in records)
        {
            record.TimestampMs ??= nowMs;
            if (record.Partition < 0 || record.Partition >= count)
            {
                throw ProxyException.NoPartition(topic.Name, record.Partition, count);
            }
        }

        if (hasSchemas)
        {
            await RegisterAsync(submission, records);
        }

        // Only now, because the id of its schema is a part of a key.
        foreach (var record in records)
        {
            record.Partition ??= record.Key.Bytes is { } key ? KeyPartitioner.PartitionFor(key.Span, count) : null;
        }

        return topic;
    }

    /// <inheritdoc cref="RecordWriter.WriteAsync"/>
    public Task WriteAsync(HttpUser user, TopicImage topic, List<SentRecord> records) =>
        writer.WriteAsync(user.Who, topic, records);

    private static void WriteId(SentData data, FoundSchema? schema)
    {
        if (schema is not null && data.Bytes is { } bytes)
        {
            BinaryPrimitives.WriteInt32BigEndian(MemoryMarshal.AsMemory(bytes).Span[1..], schema.Id);
        }
    }

    private async Task EncodeAsync(Submission submission, IReadOnlyList<SentRecord> records)
    {
        var before = submission.GrownBytes;
        foreach (var (index, record) in records.Index())
        {
            var place = records.Count > 1 ? $" of records[{index}]" : "";
            record.Key = await EncodeAsync(submission, record.Key, isKey: true, $"The key{place}");
            record.Value = await EncodeAsync(submission, record.Value, isKey: false, $"The value{place}");
        }

        if (submission.GrownBytes > before)
        {
            submission.Memory.Grow(2 * (submission.GrownBytes - before));
        }
    }

    private async ValueTask<SentData> EncodeAsync(Submission submission, SentData data, bool isKey, string what)
    {
        if (data.Schema is not { } choice)
        {
            return data;
        }

        if (!submission.Schemas.TryGetValue((choice, isKey), out var schema))
        {
            schema = await schemas.FindAsync(submission.User, submission.Topic, isKey, choice);
            submission.Schemas[(choice, isKey)] = schema;
        }

        if (data.Bytes is not { } json)
        {
            return data with { Format = schema.Format };
        }

        try
        {
            // Defaults can make a record far longer than its JSON.
            var framed = WireFormat.Frame(schema.Id, schema.Parsed.FromJson(Encoding.UTF8.GetString(json.Span)));
            submission.GrownBytes += Math.Max(0, framed.Length - (2L * json.Length) - WireFormat.HeaderSize);
            return submission.GrownBytes <= bodyBytesMax
                ? new(framed, schema.Format, choice)
                : throw new ProxyException(
                    ProxyError.TooLarge, $"With their schemas the records would have over {bodyBytesMax} bytes.");
        }
        catch (SchemaException e)
        {
            throw new ProxyException(ProxyError.NotOfSchema, $"{what} does not fit its schema: {e.Message}");
        }
    }

    private async Task RegisterAsync(Submission submission, IReadOnlyList<SentRecord> records)
    {
        foreach (var record in records)
        {
            WriteId(record.Key, await RegisterAsync(submission, record.Key.Schema, isKey: true));
            WriteId(record.Value, await RegisterAsync(submission, record.Value.Schema, isKey: false));
        }
    }

    private async ValueTask<FoundSchema?> RegisterAsync(Submission submission, SchemaChoice? choice, bool isKey) =>
        submission.SchemaOf(choice, isKey) is var schema && schema is { Source: not null }
            ? submission.Schemas[(choice!, isKey)] = await schemas.RegisterAsync(submission.User, schema)
            : schema;
}
