using System.Buffers;
using System.Text.Json;
using System.Threading.Channels;
using FastLog.Broker.Authorization;
using FastLog.Broker.Proxying;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Proxy.Bodies;
using FastLog.Proxy.Brokers;
using FastLog.Proxy.Memory;
using FastLog.Proxy.Writing;
using FastLog.Records;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace FastLog.Proxy.Api;

/// <summary>
/// Writing in version 3: records one after the other for as long as the body lasts, and a report for each in the same
/// order. The records that have arrived together are a group, and the next groups are read while one is written.
/// </summary>
internal sealed class StreamRoute(
    ProxyAccess broker,
    ArrivingBodies bodies,
    HeldBytes held,
    RecordIntake intake,
    TimeProvider time,
    CancellationToken stopping)
{
    private const int GroupsAheadMax = 32;

    private static readonly string[] TypeNames = ["BINARY", "JSON", "STRING", "AVRO", "PROTOBUF", "JSONSCHEMA"];

    public async Task WriteAsync(Call call, string topic)
    {
        var http = call.Http;
        if (http.Request.GetTypedHeaders().ContentType?.MediaType.Equals(
            Call.OfVersion3, StringComparison.OrdinalIgnoreCase) != true)
        {
            throw new ProxyException(ProxyError.UnsupportedMediaType, "The Content-Type must be application/json.");
        }

        // A stream may be endless, and may rest between two records.
        http.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = null;
        http.Features.GetRequiredFeature<IHttpMinRequestBodyDataRateFeature>().MinDataRate = null;
        using var reader = new BodyReader(http, bodies);
        var groups = Channel.CreateBounded<Group>(GroupsAheadMax);
        var reporting = ReportAsync(http, topic, groups.Reader);
        try
        {
            await ReadAsync(call, topic, reader, groups.Writer);
        }
        catch (ProxyException refusal)
        {
            await groups.Writer.WriteAsync(new([new() { Refusal = refusal }], IsLast: true));
        }
        finally
        {
            groups.Writer.Complete();
            await reporting;
        }
    }

    private static void WriteData(Utf8JsonWriter json, string name, SentData data, FoundSchema? schema)
    {
        if (data.Format is not { } format)
        {
            return;
        }

        json.WriteStartObject(name);
        json.WriteString("type"u8, TypeNames[(int)format]);
        if (schema is not null)
        {
            json.WriteString("subject"u8, schema.Subject);
            json.WriteNumber("schema_id"u8, schema.Id);
            json.WriteNumber("schema_version"u8, schema.Version);
        }

        json.WriteNumber("size"u8, data.Bytes?.Length ?? -1);
        json.WriteEndObject();
    }

    private async Task ReadAsync(Call call, string topic, BodyReader reader, ChannelWriter<Group> groups)
    {
        var (splitter, found, groupsCount) = (new RecordSplitter(), new List<Range>(), 0);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(call.Http.RequestAborted, stopping);
        while (!reader.IsAtEnd && !splitter.IsLost)
        {
            await ReadMoreAsync(reader, end);
            splitter.Split(reader.Bytes, found);
            if (found.Count > 0 && (!reader.IsNearEnd || splitter.IsLost))
            {
                // A user who is deleted meanwhile must not write on.
                var user = groupsCount++ == 0 && reader.IsAtEnd ? call.User : await call.IdentifyAsync(call.Http);
                var isLast = reader.IsAtEnd && splitter is { IsInRecord: false, IsLost: false };
                await groups.WriteAsync(await SubmitAsync(user, topic, reader, splitter.FinishedBytes, found, isLast));
                splitter.DropFinished();
                found.Clear();
            }
            else if (found.Count == 0 && !splitter.IsInRecord)
            {
                reader.Take(splitter.FinishedBytes).Dispose();
                splitter.DropFinished();
            }
        }

        if (splitter.IsLost || splitter.IsInRecord || groupsCount == 0)
        {
            throw new ProxyException(
                ProxyError.BadRequest,
                splitter.IsLost ? "Each record must be a JSON object in UTF-8, with no brackets or commas around it."
                : splitter.IsInRecord ? "The body ends within a record."
                : "The body has no record.");
        }
    }

    private async ValueTask ReadMoreAsync(BodyReader reader, CancellationTokenSource end)
    {
        try
        {
            end.Token.ThrowIfCancellationRequested();
            var reading = reader.ReadAsync(end.Token);
            var idleMs = broker.Config.ConnectionsIdleMsMax;
            await using var idle = reading.IsCompleted || idleMs is <= 0 or > int.MaxValue ? null : time.CreateTimer(
                _ => end.Cancel(), null, TimeSpan.FromMilliseconds(idleMs), Timeout.InfiniteTimeSpan);
            await reading;
        }
        catch (OperationCanceledException)
        {
            throw new ProxyException(
                ProxyError.RetriableKafkaError,
                (stopping.IsCancellationRequested ? "The node is stopping." : "The stream was idle for too long.")
                + " Records without a report were not stored.");
        }
    }

    private async ValueTask<Group> SubmitAsync(
        HttpUser user, string topicName, BodyReader reader, int bytesCount, List<Range> found, bool isLast)
    {
        var cost = intake.CostOf(reader.Bytes[..bytesCount], reader.Capacity);
        var memory = await held.TakeAsync(user.Principal, cost, BrokerCalls.Patience);
        var submission = new Submission(user, topicName, memory);
        var group = new Group([], isLast) { Submission = submission, Bytes = reader.Take(bytesCount) };
        try
        {
            var (topic, ofAll) = (default(TopicImage), default(ProxyException));
            List<SentRecord> ready = [];
            foreach (var range in found)
            {
                var record = RecordBody.Read(group.Bytes.WrittenMemory[range]);
                group.Records.Add(record);
                try
                {
                    if ((record.Refusal ??= ofAll) is null)
                    {
                        topic = await intake.PrepareAsync(submission, [record]);
                        ready.Add(record);
                    }
                }
                catch (ProxyException refusal)
                {
                    // Each further record would ask about the topic again, or wait as long for the cluster.
                    record.Refusal = refusal;
                    ofAll = refusal is { Code: not ErrorCode.None }
                        or { Error: ProxyError.TopicNotFound or ProxyError.RetriableKafkaError } ? refusal : null;
                }
            }

            return topic is null ? group : group with { Written = intake.WriteAsync(user, topic, ready) };
        }
        catch
        {
            group.Dispose();
            throw;
        }
    }

    // Writing to a caller that has left does nothing, so this goes on until all records have their results.
    private async Task ReportAsync(HttpContext http, string topic, ChannelReader<Group> groups)
    {
        var response = http.Response;
        await foreach (var group in groups.ReadAllAsync())
        {
            using (group)
            {
                await group.Written;
                if (!response.HasStarted && !http.RequestAborted.IsCancellationRequested)
                {
                    response.ContentType = Call.OfVersion3;
                    response.StatusCode = group.IsLast ? Call.StatusOf(group.Records) : StatusCodes.Status200OK;
                }

                using var json = new Utf8JsonWriter(response.BodyWriter, Call.JsonOptions);
                foreach (var record in group.Records)
                {
                    WriteReport(json, topic, record, group.Submission);
                    json.Flush();
                    json.Reset();
                    response.BodyWriter.Write("\r\n"u8);
                }

                await held.WaitForReaderAsync(response.BodyWriter.FlushAsync(), http.Abort);
            }
        }
    }

    private void WriteReport(Utf8JsonWriter json, string topic, SentRecord record, Submission? submission)
    {
        json.WriteStartObject();
        if (record.Refusal is { } refusal)
        {
            Call.WriteError(json, refusal);
        }
        else
        {
            json.WriteNumber("error_code"u8, StatusCodes.Status200OK);
            json.WriteString("cluster_id"u8, broker.Image.ClusterId);
            json.WriteString("topic_name"u8, topic);
            json.WriteNumber("partition_id"u8, record.Partition!.Value);
            json.WriteNumber("offset"u8, record.Offset);
            json.WriteString("timestamp"u8, DateTime.UnixEpoch.AddMilliseconds(record.TimestampMs!.Value));
            WriteData(json, "key", record.Key, submission!.SchemaOf(record.Key.Schema, isKey: true));
            WriteData(json, "value", record.Value, submission.SchemaOf(record.Value.Schema, isKey: false));
        }

        json.WriteEndObject();
    }

    /// <param name="Records">In their order, also those that are refused.</param>
    /// <param name="IsLast">Whether the body is known to end with them.</param>
    private sealed record Group(List<SentRecord> Records, bool IsLast) : IDisposable
    {
        public Submission? Submission { get; init; }

        public PooledBufferWriter? Bytes { get; init; }

        public Task Written { get; init; } = Task.CompletedTask;

        public void Dispose()
        {
            Bytes?.Dispose();
            Submission?.Memory.Dispose();
        }
    }
}
