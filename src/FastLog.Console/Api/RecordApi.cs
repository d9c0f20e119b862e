using System.Text;
using System.Text.Json;
using FastLog.Client;
using FastLog.Operations;
using FastLog.Records;
using FastLog.WebConsole.Browsing;
using FastLog.WebConsole.Sessions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace FastLog.WebConsole.Api;

/// <summary>A record to write. With 'hex', key and value are bytes in hex. A null value is a tombstone.</summary>
internal sealed record RecordRequest(
    string? Value,
    string? Key = null,
    Dictionary<string, string?>? Headers = null,
    int? Partition = null,
    bool Hex = false);

/// <summary>Reading and writing records.</summary>
internal static class RecordApi
{
    private const int ReadersMax = 16;
    private const string JsonLines = "application/x-ndjson";
    private const string Bytes = "application/octet-stream";

    private static readonly SemaphoreSlim Readers = new(ReadersMax);

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapPost("/topics/{topic}/records", ProduceAsync);
        var reading = api.MapGroup("/topics/{topic}/records").AddEndpointFilter(BoundAsync);
        reading.MapGet("", ReadAsync).Produces<ScanStep>(contentType: JsonLines);
        reading.MapGet("/{partition}/{offset}/{part}", DownloadAsync).Produces<Stream>(contentType: Bytes);
    }

    /// <summary>Browses, searches or tails a topic. Each line of the answer is one step; hang up to stop.</summary>
    public static async Task ReadAsync(Session session, [AsParameters] RecordQuery query, HttpContext context)
    {
        query.Check();
        var response = context.Response;
        response.ContentType = JsonLines;
        response.Headers["X-Accel-Buffering"] = "no";
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, session.Ended);
        try
        {
            await new RecordScan(session, query, SendAsync).RunAsync(stop.Token);
        }
        catch (KafkaException e) when (response.HasStarted)
        {
            await SendAsync(new([], Error: e.Message));
        }

        async Task SendAsync(ScanStep step)
        {
            await JsonSerializer.SerializeAsync(response.Body, step, JsonSerializerOptions.Web, stop.Token);
            await response.WriteAsync("\n", stop.Token);
        }
    }

    /// <summary>Gives all bytes of a record's 'key' or 'value'.</summary>
    public static async Task<IResult> DownloadAsync(
        Session session, string topic, int partition, long offset, string part, CancellationToken cancellationToken)
    {
        ApiException.Require(part is "key" or "value", "A record's 'key' or 'value' can be downloaded.");
        var query = new RecordQuery(topic, "offset", offset, Partition: partition);
        query.Check();
        var (ranges, survey) = await RecordRanges.FindAsync(
            session.Admin, query, IsolationLevel.ReadUncommitted, goesBack: false, cancellationToken);
        survey.RequireAll();
        await using var reader = new RangeReader(session.Options, ranges);
        byte[]? bytes = null;
        while (!reader.IsDone)
        {
            await reader.ReadAsync(
                (_, record) =>
                {
                    bytes = record.Offset == offset ? (part == "key" ? record.Key : record.Value).ToArray() : null;
                    return false;
                },
                cancellationToken);
        }

        return bytes is null
            ? throw new ApiException(StatusCodes.Status404NotFound, $"{topic}-{partition} has no record at {offset}.")
            : Results.File(bytes, Bytes, $"{topic}-{partition}-{offset}.{part}");
    }

    /// <summary>Writes one record, and answers when all in-sync replicas have it.</summary>
    public static async Task<DeliveryResult> ProduceAsync(Session session, string topic, RecordRequest record)
    {
        ApiException.Require(record.Partition is not < 0, "'partition' cannot be below 0.");
        // A producer would create a topic that is not there.
        await PartitionLookup.FindAsync(
            session.Admin, [(topic, record.Partition is { } only ? [only] : [])], session.Ended);
        var options = session.Options;
        await using var producer = new Producer(new ProducerOptions
        {
            BootstrapServers = options.BootstrapServers,
            ClientId = options.ClientId,
            Security = options.Security,
            LingerMs = 0,
            RequestTimeoutMs = options.RequestTimeoutMs,
            DeliveryTimeoutMs = options.RequestTimeoutMs,
            MaxBlockMs = options.RequestTimeoutMs,
        });
        return await producer.ProduceAsync(
            topic,
            new ProducerRecord
            {
                Key = BytesOf(record.Key, record.Hex),
                Value = BytesOf(record.Value, record.Hex),
                Headers = [.. (record.Headers ?? []).Select(header => HeaderOf(header.Key, header.Value))],
                Partition = record.Partition ?? TopicProducer.AnyPartition,
            },
            session.Ended);
    }

    private static ReadOnlyMemory<byte>? BytesOf(string? text, bool isHex) => text is null
        ? default(ReadOnlyMemory<byte>?)
        : isHex ? Convert.FromHexString(string.Concat(text.Split())) : Encoding.UTF8.GetBytes(text);

    private static RecordHeader HeaderOf(string key, string? value) =>
        new(Encoding.UTF8.GetBytes(key), value is null ? null : Encoding.UTF8.GetBytes(value));

    private static async ValueTask<object?> BoundAsync(
        EndpointFilterInvocationContext call, EndpointFilterDelegate next)
    {
        if (!await Readers.WaitAsync(0))
        {
            throw new ApiException(
                StatusCodes.Status429TooManyRequests, $"{ReadersMax} searches and tails are running. Stop one first.");
        }

        try
        {
            return await next(call);
        }
        finally
        {
            Readers.Release();
        }
    }
}
