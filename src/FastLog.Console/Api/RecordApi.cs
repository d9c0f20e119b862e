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

/// <summary>A header to write.</summary>
internal sealed record HeaderRequest(string Name, string? Value);

/// <summary>A record to write. With 'hex', key and value are bytes in hex. A null value is a tombstone.
/// With 'valueSubject' or 'keySubject', that part is JSON, which the subject's latest schema encodes.
/// 'headerList' is for headers whose names repeat or whose order matters; they follow those of 'headers'.</summary>
internal sealed record RecordRequest(
    string? Value,
    string? Key = null,
    Dictionary<string, string?>? Headers = null,
    int? Partition = null,
    bool Hex = false,
    string? KeySubject = null,
    string? ValueSubject = null,
    List<HeaderRequest>? HeaderList = null);

/// <summary>Reading and writing records.</summary>
internal static class RecordApi
{
    private const int ReadersMax = 16;
    private const int ExportRecordsMax = 100_000;
    private const string JsonLines = RecordExport.JsonLines;
    private const string Bytes = "application/octet-stream";

    private static readonly SemaphoreSlim Readers = new(ReadersMax);

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapPost("/topics/{topic}/records", ProduceAsync);
        var reading = api.MapGroup("/topics/{topic}/records").AddEndpointFilter(BoundAsync);
        reading.MapGet("", ReadAsync).Produces<ScanStep>(contentType: JsonLines);
        reading.MapGet("/export", ExportAsync).Produces<ShownRecord>(contentType: JsonLines);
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
            await new RecordScan(session, query, query.ReadTimes(DateTimeOffset.UtcNow), SendAsync)
                .RunAsync(stop.Token);
        }
        catch (KafkaException e) when (response.HasStarted)
        {
            await SendAsync(new([], Error: e.Message));
        }

        async Task SendAsync(ScanStep step)
        {
            await JsonSerializer.SerializeAsync(response.Body, step, RecordJson.Default.ScanStep, stop.Token);
            await response.WriteAsync("\n", stop.Token);
        }
    }

    /// <summary>Gives all records that a query finds, uncut, as 'jsonl' or 'csv': each partition from its oldest on,
    /// and at most 'limit' or 100,000. If records are missing, the last lines say why.</summary>
    public static async Task ExportAsync(
        Session session, [AsParameters] RecordQuery query, HttpContext context, string format = "jsonl")
    {
        query.Check();
        ApiException.Require(query.From != "tail", "A tail has no end, so it cannot be downloaded.");
        var (export, response) = (RecordExport.Of(format), context.Response);
        var isLimited = context.Request.Query.ContainsKey("limit");
        var all = query with
        {
            From = query.GoesBack() ? "oldest" : query.From ?? "oldest",
            Limit = isLimited ? query.Limit : ExportRecordsMax,
        };
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, session.Ended);
        var last = new ScanStep([]);
        try
        {
            await new RecordScan(session, all, all.ReadTimes(DateTimeOffset.UtcNow), WriteAsync, isDownload: true)
                .RunAsync(stop.Token);
        }
        catch (KafkaException e) when (response.HasStarted)
        {
            last = last with { Error = e.Message };
        }

        var ending = last.Error
            ?? (last.Next is null || isLimited ? null : $"a download has at most {ExportRecordsMax} records");
        foreach (var note in (last.Missing ?? []).Append(ending).OfType<string>())
        {
            await response.WriteAsync(export.Note(note), stop.Token);
        }

        async Task WriteAsync(ScanStep step)
        {
            if (!response.HasStarted)
            {
                // The topic exists by now, so its name has only letters, digits, dots, dashes and underscores.
                response.Headers.ContentDisposition = $"attachment; filename=\"{query.Topic}.{format}\"";
                response.ContentType = export.ContentType;
                await response.WriteAsync(export.Head, stop.Token);
            }

            last = step;
            foreach (var record in step.Records)
            {
                await response.WriteAsync(export.Line(record), stop.Token);
            }
        }
    }

    /// <summary>Gives all bytes of a record's 'key' or 'value'.</summary>
    public static async Task<IResult> DownloadAsync(
        Session session, string topic, int partition, long offset, string part, CancellationToken cancellationToken)
    {
        ApiException.Require(part is "key" or "value", "A record's 'key' or 'value' can be downloaded.");
        var record = await FindAsync(session, topic, partition, offset, shownMs: null, cancellationToken);
        var bytes = (part == "key" ? record.Key : record.Value)?.ToArray() ?? [];
        return Results.File(bytes, Bytes, $"{topic}-{partition}-{offset}.{part}");
    }

    /// <summary>Writes one record, and answers when all in-sync replicas have it. An internal topic needs 'force'.
    /// </summary>
    public static async Task<DeliveryResult> ProduceAsync(
        Session session, string topic, RecordRequest record, bool force = false)
    {
        ProtectInternal(topic, force);
        ApiException.Require(record.Partition is not < 0, "'partition' cannot be below 0.");
        // A producer would create a topic that is not there.
        await PartitionLookup.FindAsync(
            session.Admin, [(topic, record.Partition is { } only ? [only] : [])], session.Ended);
        await using var producer = session.NewProducer();
        return await producer.ProduceAsync(
            topic,
            new ProducerRecord
            {
                Key = await BytesOfAsync(record.Key, record.KeySubject),
                Value = await BytesOfAsync(record.Value, record.ValueSubject),
                Headers = [.. HeadersOf(record.Headers, record.HeaderList) ?? []],
                Partition = record.Partition ?? TopicProducer.AnyPartition,
            },
            session.Ended);

        async Task<byte[]?> BytesOfAsync(string? text, string? subject) => text is null ? null
            : subject is not null ? await SchemaApi.EncodeAsync(session, subject, text)
            : record.Hex ? Convert.FromHexString(string.Concat(text.Split()))
            : Encoding.UTF8.GetBytes(text);
    }

    /// <summary>One record's key, value and headers, byte for byte and ready to be written again.</summary>
    public static async Task<ProducerRecord> FindAsync(
        Session session, string topic, int partition, long offset, long? shownMs, CancellationToken cancellationToken)
    {
        var query = new RecordQuery(topic, "offset", $"{offset}", Partition: partition);
        query.Check();
        // The offset may come from a page that shows open and aborted transactions.
        var options = session.Options with { IsolationLevel = IsolationLevel.ReadUncommitted };
        var (ranges, survey) = await RecordRanges.FindAsync(
            session.Admin, query, times: default, options.IsolationLevel, goesBack: false, cancellationToken);
        survey.RequireAll();
        await using var reader = new RangeReader(options, ranges);
        ProducerRecord? found = null;
        while (!reader.IsDone)
        {
            await reader.ReadAsync(
                (_, record) =>
                {
                    found = record.Offset == offset ? CopyOf(record) : null;
                    ResendApi.RequireShown(found is null ? null : shownMs, record.TimestampMs, topic);
                    return false;
                },
                decoder: null,
                cancellationToken);
        }

        return found
            ?? throw new ApiException(StatusCodes.Status404NotFound, $"{topic}-{partition} has no record at {offset}.");
    }

    public static async ValueTask<object?> BoundAsync(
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

    public static void ProtectInternal(string topic, bool force) => ApiException.Require(
        force || !InternalTopics.Contains(topic),
        $"Topic {topic} is internal, and a record from elsewhere could corrupt it. Choose another topic.");

    /// <summary>The headers of a request; null if it says nothing about them.</summary>
    public static IEnumerable<RecordHeader>? HeadersOf(Dictionary<string, string?>? named, List<HeaderRequest>? listed)
    {
        ApiException.Require(listed?.Contains(null!) != true, "Each item of 'headerList' needs a name and a value.");
        return named is null && listed is null ? null : (named ?? []).Select(one => HeaderOf(one.Key, one.Value))
            .Concat((listed ?? []).Select(one => HeaderOf(one.Name, one.Value)));
    }

    // A ConsumedRecord has the names of headers as text, which changes those that are not UTF-8.
    private static ProducerRecord CopyOf(in RecordView record)
    {
        List<RecordHeader> headers = [];
        foreach (var header in record.Headers)
        {
            headers.Add(new(header.Key.ToArray(), header.ValueIsNull ? null : header.Value.ToArray()));
        }

        return new()
        {
            Key = record.KeyIsNull ? null : record.Key.ToArray(),
            Value = record.ValueIsNull ? null : record.Value.ToArray(),
            Headers = headers,
        };
    }

    private static RecordHeader HeaderOf(string key, string? value) =>
        new(Encoding.UTF8.GetBytes(key), value is null ? null : Encoding.UTF8.GetBytes(value));
}
