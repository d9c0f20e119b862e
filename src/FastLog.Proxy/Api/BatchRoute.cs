using System.Globalization;
using System.Text.Json;
using FastLog.Proxy.Bodies;
using FastLog.Proxy.Memory;
using FastLog.Proxy.Writing;

namespace FastLog.Proxy.Api;

/// <summary>Writing in version 2: a batch in one body, and one answer with a result for each record.</summary>
internal sealed class BatchRoute(ArrivingBodies bodies, HeldBytes held, RecordIntake intake)
{
    // Meanwhile the body keeps its place among the arriving ones, which other users may be waiting for.
    private static readonly TimeSpan RoomPatience = TimeSpan.FromSeconds(2);

    public async Task WriteAsync(Call call, string topic, string? partition)
    {
        var format = Call.FormatOf(call.Http.Request.ContentType) ?? throw new ProxyException(
            ProxyError.UnsupportedMediaType,
            "The Content-Type must be application/vnd.kafka.json.v2+json, or the same with binary, avro, protobuf or "
            + "jsonschema in place of the first json.");
        int? usual = partition is null ? null
            : int.TryParse(partition, CultureInfo.InvariantCulture, out var number) ? number
            : throw new ProxyException(ProxyError.PartitionNotFound, "Partition not found: it must be a number.");

        using var reader = new BodyReader(call.Http, bodies);
        await reader.ReadToEndAsync();
        var cost = intake.CostOf(reader.Bytes, reader.Capacity);
        using var memory = await held.TakeAsync(call.User.Principal, cost, RoomPatience);
        using var bytes = reader.Take(reader.Bytes.Length);
        var body = BatchBody.Read(bytes.WrittenMemory, format, intake.RecordsMax);
        body.Records.ForEach(record => record.Partition ??= usual);

        var submission = new Submission(call.User, topic, memory);
        await intake.WriteAsync(call.User, await intake.PrepareAsync(submission, body.Records), body.Records);
        call.Http.Response.StatusCode = Call.StatusOf(body.Records);
        await Call.AnswerAsync(call.Http.Response, Call.OfVersion2, json => WriteAnswer(json, body, submission), held);
    }

    private static void WriteAnswer(Utf8JsonWriter json, BatchBody body, Submission submission)
    {
        json.WriteStartObject();
        if (body.Records.TrueForAll(record => record.Refusal is not null))
        {
            Call.WriteError(json, body.Records[0].Refusal!);
        }

        json.WriteStartArray("offsets"u8);
        foreach (var record in body.Records)
        {
            var refusal = record.Refusal;
            json.WriteStartObject();
            WriteNumber(json, "partition"u8, refusal is null ? record.Partition : null);
            WriteNumber(json, "offset"u8, refusal is null ? record.Offset : null);
            WriteNumber(json, "error_code"u8, (int?)CodeOf(refusal));
            json.WriteString("error"u8, refusal?.Message);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        WriteNumber(json, "key_schema_id"u8, submission.SchemaOf(body.KeySchema, isKey: true)?.Id);
        WriteNumber(json, "value_schema_id"u8, submission.SchemaOf(body.ValueSchema, isKey: false)?.Id);
        json.WriteEndObject();
    }

    // The reference has only these codes for a record, and its clients retry by them.
    private static ProxyError? CodeOf(ProxyException? refusal) => refusal?.Error switch
    {
        null or ProxyError.Forbidden => refusal?.Error,
        ProxyError.RetriableKafkaError or ProxyError.TooManyRequests => ProxyError.RetriableKafkaError,
        _ => ProxyError.KafkaError,
    };

    private static void WriteNumber(Utf8JsonWriter json, ReadOnlySpan<byte> name, long? number)
    {
        if (number is { } known)
        {
            json.WriteNumber(name, known);
        }
        else
        {
            json.WriteNull(name);
        }
    }
}
