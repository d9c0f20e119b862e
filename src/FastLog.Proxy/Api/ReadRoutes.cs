using System.Globalization;
using System.Text.Json;
using System.Text.Unicode;
using FastLog.Protocol;
using FastLog.Proxy.Bodies;
using FastLog.Proxy.Brokers;
using FastLog.Proxy.Memory;
using FastLog.Records;
using Microsoft.AspNetCore.Http;

namespace FastLog.Proxy.Api;

/// <summary>Reading one partition without state: committed records from an offset, and its first and last offset.
/// </summary>
internal sealed class ReadRoutes(
    TopicFinder topics, PartitionReader reader, HeldBytes held, TimeProvider time, CancellationToken stopping)
{
    private const int BytesMax = 1024 * 1024;

    // What a record counts beside its key and value, so that empty ones are bounded too.
    private const int RecordBytes = 64;

    public async Task ShowOffsetsAsync(Call call, string topic, string partition)
    {
        var place = await FindAsync(call, topic, partition);
        var first = await reader.FindOffsetAsync(place, PartitionReader.Earliest);
        var end = await reader.FindOffsetAsync(place, PartitionReader.Latest);
        await Call.AnswerAsync(call.Http.Response, Call.OfVersion2, json =>
        {
            json.WriteStartObject();
            json.WriteNumber("beginning_offset"u8, first);
            json.WriteNumber("end_offset"u8, end);
            json.WriteEndObject();
        });
    }

    public async Task ReadAsync(Call call, string topic, string partition)
    {
        var request = call.Http.Request;
        var format = AcceptedFormat(request);
        var offset = Number(request, "offset") ?? throw new ProxyException(
            ProxyError.BadRequest, "The parameter offset is needed, for example records?offset=0.");
        var bytesMax = (int)Math.Clamp(Number(request, "max_bytes") ?? BytesMax, 1, BytesMax);
        var wait = TimeSpan.FromMilliseconds(
            Math.Min(Number(request, "timeout") ?? 0, (long)BrokerCalls.Patience.TotalMilliseconds));
        var place = await FindAsync(call, topic, partition);
        using var page = new Page(place, format, bytesMax);
        for (var began = time.GetTimestamp(); ;)
        {
            // Markers and aborted records are passed over at once, or the caller would ask for them for ever.
            var from = offset;
            offset = await FetchAsync(place, from, wait - time.GetElapsedTime(began), page);
            var isOver = time.GetElapsedTime(began) >= wait || stopping.IsCancellationRequested;
            call.Http.RequestAborted.ThrowIfCancellationRequested();
            if (page.IsEmpty && (offset > from || !isOver))
            {
                continue;
            }

            // The user may have been deleted while the request waited.
            _ = wait > TimeSpan.Zero ? await call.IdentifyAsync(call.Http) : null;
            using var memory = page.IsEmpty ? null : held.TryTake(call.User.Principal, page.HeldBytes);
            if (page.IsEmpty || memory is not null)
            {
                var type = $"application/vnd.kafka.{(format == DataFormat.Json ? "json" : "binary")}.v2+json";
                await Call.AnswerAsync(call.Http.Response, type, page.Finish(), held);
                return;
            }

            // Waiting with the records in hand would take the very memory that is short.
            offset = from;
            page.Clear();
            await held.WhenRoomAsync(call.User.Principal, began, BrokerCalls.Patience);
        }
    }

    private static DataFormat AcceptedFormat(HttpRequest request)
    {
        var accepted = request.GetTypedHeaders().Accept;
        var formats = accepted.OrderByDescending(type => type.Quality ?? 1)
            .Select(type => type.MatchesAllSubTypes ? DataFormat.Binary : Call.FormatOf(type.MediaType.Value));
        return accepted.Count == 0 ? DataFormat.Binary
            : formats.FirstOrDefault(format => format <= DataFormat.Json) ?? throw new ProxyException(
                ProxyError.NotAcceptable,
                "Accept must be application/vnd.kafka.binary.v2+json or application/vnd.kafka.json.v2+json.");
    }

    private static long? Number(HttpRequest request, string name) =>
        request.Query[name] is not [var text, ..] ? null
        : long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number
        : throw new ProxyException(ProxyError.BadRequest, $"The parameter {name} must be a whole number from 0 on.");

    private async Task<PartitionReader.Place> FindAsync(Call call, string name, string partition)
    {
        var topic = await topics.FindAsync(call.User, name, creates: false);
        return new(call.User.Who, name, ListRoutes.PartitionOf(topic, partition), call.Http.RequestAborted);
    }

    /// <returns>The offset after what was fetched.</returns>
    private async Task<long> FetchAsync(PartitionReader.Place place, long offset, TimeSpan wait, Page page)
    {
        try
        {
            var next = offset;
            await reader.FetchAsync(
                place, offset, page.BytesMax, wait, data => next = CommittedRecords.Walk(data, offset, page.TryAdd));
            return next;
        }
        catch (ProxyException e) when (e.Code == ErrorCode.OffsetOutOfRange)
        {
            var first = await reader.FindOffsetAsync(place, PartitionReader.Earliest);
            var end = await reader.FindOffsetAsync(place, PartitionReader.Latest);
            throw ProxyException.Of(ErrorCode.OffsetOutOfRange, $"The offset must be from {first} to {end} now.");
        }
    }

    /// <summary>The records of one answer, as JSON.</summary>
    private sealed class Page : IDisposable
    {
        private readonly PooledBufferWriter _bytes = new();
        private readonly Utf8JsonWriter _json;
        private readonly PartitionReader.Place _place;
        private readonly DataFormat _format;
        private long _recordsBytes;

        public Page(PartitionReader.Place place, DataFormat format, int bytesMax)
        {
            (_place, _format, BytesMax, _json) = (place, format, bytesMax, new(_bytes, Call.JsonOptions));
            _json.WriteStartArray();
        }

        public int BytesMax { get; }

        public bool IsEmpty => _recordsBytes == 0;

        public long HeldBytes => _bytes.Capacity;

        /// <summary>The first record is taken whatever its size, so that a caller always gets on.</summary>
        public bool TryAdd(in RecordView record)
        {
            var bytes = RecordBytes + record.Key.Length + record.Value.Length;
            var fits = _format == DataFormat.Binary
                || ((record.KeyIsNull || IsJson(record.Key)) && (record.ValueIsNull || IsJson(record.Value)));
            if (!IsEmpty && (!fits || _recordsBytes + bytes > BytesMax))
            {
                return false;
            }

            _recordsBytes = fits ? _recordsBytes + bytes : throw new ProxyException(
                ProxyError.InvalidPayload,
                $"The key or the value at offset {record.Offset} is not JSON. Read it with "
                + "Accept: application/vnd.kafka.binary.v2+json.");
            _json.WriteStartObject();
            _json.WriteString("topic"u8, _place.Topic);
            Write("key"u8, record.Key, record.KeyIsNull);
            Write("value"u8, record.Value, record.ValueIsNull);
            _json.WriteNumber("partition"u8, _place.Partition);
            _json.WriteNumber("offset"u8, record.Offset);
            _json.WriteEndObject();
            return true;
        }

        public ReadOnlyMemory<byte> Finish()
        {
            _json.WriteEndArray();
            _json.Flush();
            return _bytes.WrittenMemory;
        }

        public void Clear()
        {
            _json.Reset();
            _bytes.Release();
            _json.WriteStartArray();
            _recordsBytes = 0;
        }

        public void Dispose()
        {
            _json.Dispose();
            _bytes.Dispose();
        }

        private static bool IsJson(ReadOnlySpan<byte> bytes)
        {
            try
            {
                var json = new Utf8JsonReader(bytes);
                return Utf8.IsValid(bytes) && json.Read() && json.TrySkip() && !json.Read();
            }
            catch (JsonException)
            {
                return false;
            }
        }

        private void Write(ReadOnlySpan<byte> name, ReadOnlySpan<byte> bytes, bool isNull)
        {
            _json.WritePropertyName(name);
            if (isNull)
            {
                _json.WriteNullValue();
            }
            else if (_format == DataFormat.Json)
            {
                _json.WriteRawValue(bytes, skipInputValidation: true);
            }
            else
            {
                _json.WriteBase64StringValue(bytes);
            }
        }
    }
}
