using System.Text;
using FastLog.Client;
using FastLog.Operations;
using FastLog.Schemas;
using FastLog.WebConsole.Sessions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace FastLog.WebConsole.Api;

/// <summary>How an edit becomes bytes: as UTF-8, from hex, or from JSON by the original's schema.</summary>
internal enum EditEncoding
{
    Text,
    Hex,
    Schema,
}

/// <summary>A new key or value. A null text makes it null.</summary>
internal sealed record PartEdit(string? Text, EditEncoding Encoding = EditEncoding.Text);

/// <summary>What differs from the original. Parts that are left out are copied byte for byte.</summary>
internal sealed record ResendRequest(
    int? Partition = null,
    PartEdit? Key = null,
    PartEdit? Value = null,
    Dictionary<string, string?>? Headers = null,
    List<HeaderRequest>? HeaderList = null);

/// <summary>Sending a stored record again.</summary>
internal static class ResendApi
{
    public static void Map(IEndpointRouteBuilder api) => api
        .MapPost("/topics/{topic}/records/{partition}/{offset}/resend", ResendAsync)
        .AddEndpointFilter(RecordApi.BoundAsync);

    /// <summary>Writes a record again with the current time, to its own topic or to the topic 'to'. By default it
    /// keeps its partition if topic and key stay the same, and is otherwise partitioned by its key. An internal
    /// topic needs 'force'. With 'timestampMs', the record is sent only if it has that time.</summary>
    public static async Task<DeliveryResult> ResendAsync(
        Session session,
        string topic,
        int partition,
        long offset,
        ResendRequest edits,
        string? to = null,
        bool force = false,
        long? timestampMs = null)
    {
        to ??= topic;
        RecordApi.ProtectInternal(to, force);
        ApiException.Require(edits.Partition is not < 0, "'partition' cannot be below 0.");
        var original = await RecordApi.FindAsync(session, topic, partition, offset, timestampMs, session.Ended);
        // The original's producer may have another partitioner, and a key's records must stay in order.
        var target = edits.Partition ?? (to == topic && edits.Key is null ? partition : (int?)null);
        // A producer would create a topic that is not there.
        await PartitionLookup.FindAsync(session.Admin, [(to, target is { } only ? [only] : [])], session.Ended);
        var record = new ProducerRecord
        {
            Key = await EditAsync(session, topic, original, edits.Key, isKey: true),
            Value = await EditAsync(session, topic, original, edits.Value, isKey: false),
            Headers = [.. RecordApi.HeadersOf(edits.Headers, edits.HeaderList) ?? original.Headers],
            Partition = target ?? TopicProducer.AnyPartition,
        };
        await using var producer = session.NewProducer();
        return await producer.ProduceAsync(to, record, session.Ended);
    }

    /// <summary>A topic that is created again has the same offsets, so the time says which record was shown.</summary>
    public static void RequireShown(long? shownMs, long timestampMs, string topic)
    {
        if (shownMs is not null && shownMs != timestampMs)
        {
            throw ApiException.PreviewChanged(
                $"{topic} now has another record at that offset than the one that was shown. Load its records again.");
        }
    }

    private static async Task<byte[]?> EditAsync(
        Session session, string topic, ProducerRecord original, PartEdit? edit, bool isKey)
    {
        var data = (isKey ? original.Key : original.Value)?.ToArray();
        return edit switch
        {
            null => data,
            { Text: null } => null,
            { Encoding: EditEncoding.Text } => Encoding.UTF8.GetBytes(edit.Text),
            { Encoding: EditEncoding.Hex } => Convert.FromHexString(string.Concat(edit.Text.Split())),
            _ => await EncodeAsync(session, topic, original, data ?? [], edit.Text, isKey),
        };
    }

    private static async Task<byte[]> EncodeAsync(
        Session session, string topic, ProducerRecord original, byte[] data, string json, bool isKey)
    {
        var name = Encoding.UTF8.GetBytes(isKey ? WireFormat.KeyHeader : WireFormat.ValueHeader);
        var header = original.Headers.LastOrDefault(one => one.Key.Span.SequenceEqual(name)).Value;
        ApiException.Require(session.Registry is not null, "This broker has no schema registry.");
        var subject = WireFormat.Subject(topic, isKey);
        var (id, schema, stored) = await session.Registry.OpenInAsync(subject, data, header, session.Ended)
            ?? throw new ApiException(StatusCodes.Status400BadRequest, "The original record names no schema.");
        var body = schema.FromEditedJson(stored, json);
        // Where a header names the schema, it also holds Protobuf's message indexes.
        return id is { } framed ? WireFormat.Frame(framed, body) : body[(stored.Length - data.Length)..];
    }
}
