using System.Text.Encodings.Web;
using System.Text.Json;
using FastLog.Broker.Authorization;
using FastLog.Proxy.Bodies;
using FastLog.Proxy.Memory;
using FastLog.Records;
using Microsoft.AspNetCore.Http;

namespace FastLog.Proxy.Api;

/// <summary>One request, as its route sees it.</summary>
/// <param name="Http">The request and its answer.</param>
/// <param name="User">Who sends it.</param>
/// <param name="IdentifyAsync">Checks the login again, for a request that lasts.</param>
internal sealed record Call(HttpContext Http, HttpUser User, Func<HttpContext, Task<HttpUser>> IdentifyAsync)
{
    public const string OfVersion2 = "application/vnd.kafka.v2+json";
    public const string OfVersion3 = "application/json";

    /// <summary>No answer is a page, so only what JSON demands is escaped.</summary>
    public static readonly JsonWriterOptions JsonOptions =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, SkipValidation = true };

    /// <summary>The format of records that a media type names, in either of the two versions of the types.</summary>
    public static DataFormat? FormatOf(string? mediaType) =>
        mediaType?.Split(';')[0].Trim().ToLowerInvariant().Replace(".v1+", ".v2+", StringComparison.Ordinal) switch
        {
            "application/vnd.kafka.json.v2+json" => DataFormat.Json,
            "application/vnd.kafka.avro.v2+json" => DataFormat.Avro,
            "application/vnd.kafka.protobuf.v2+json" => DataFormat.Protobuf,
            "application/vnd.kafka.jsonschema.v2+json" => DataFormat.JsonSchema,
            "application/vnd.kafka.binary.v2+json" or OfVersion2 or "application/vnd.kafka+json" or OfVersion3
                or "application/octet-stream" => DataFormat.Binary,
            _ => null,
        };

    /// <summary>
    /// The status for the results of a write. The reference says 200 even if no record was stored, but many callers
    /// look at nothing else, and would lose their records unawares.
    /// </summary>
    public static int StatusOf(List<SentRecord> records) =>
        records.TrueForAll(record => record.Refusal is null) ? StatusCodes.Status200OK
        : records.Exists(record => record.Refusal is null) ? StatusCodes.Status207MultiStatus
        : records[0].Refusal!.Status;

    public static void WriteError(Utf8JsonWriter json, ProxyException refusal)
    {
        json.WriteNumber("error_code"u8, (int)refusal.Error);
        json.WriteString("message"u8, refusal.Message);
    }

    /// <summary>Sends a whole answer. If memory is held for it, a caller that does not read it is closed.</summary>
    public static async Task AnswerAsync(
        HttpResponse response, string contentType, Action<Utf8JsonWriter> write, HeldBytes? held = null)
    {
        using var bytes = new PooledBufferWriter();
        using (var json = new Utf8JsonWriter(bytes, JsonOptions))
        {
            write(json);
        }

        await AnswerAsync(response, contentType, bytes.WrittenMemory, held);
    }

    /// <summary>The same with bytes that are JSON already.</summary>
    public static async Task AnswerAsync(
        HttpResponse response, string contentType, ReadOnlyMemory<byte> bytes, HeldBytes? held = null)
    {
        // Kestrel copies what it is given, so a slow reader gets it in pieces.
        const int PieceBytes = 64 * 1024;
        (response.ContentType, response.ContentLength) = (contentType, bytes.Length);
        for (; !bytes.IsEmpty; bytes = bytes[Math.Min(bytes.Length, PieceBytes)..])
        {
            var piece = bytes[..Math.Min(bytes.Length, PieceBytes)];
            if (held is null)
            {
                await response.BodyWriter.WriteAsync(piece);
            }
            else
            {
                await held.WaitForReaderAsync(response.BodyWriter.WriteAsync(piece), response.HttpContext.Abort);
            }
        }
    }
}
