using System.Text;
using System.Text.Json;
using FastLog.Client;
using FastLog.Records;

namespace FastLog.Server.Commands;

/// <summary>A record as <c>fastlog consume --json</c> prints it (<see cref="RecordJson"/>) or the console
/// downloads it. Topic and offset are left to where it is stored; all else may be missing, but for the value.
/// An optional or unknown field that is null counts as missing, since tables fill every column.</summary>
internal sealed class JsonRecord
{
    private Part _key;
    private Part _value;

    /// <summary>The partition, or <see cref="TopicProducer.AnyPartition"/>.</summary>
    public int Partition { get; private set; } = TopicProducer.AnyPartition;

    /// <summary>The timestamp, or <see cref="TopicProducer.Now"/>.</summary>
    public long TimestampMs { get; private set; } = TopicProducer.Now;

    public byte[]? Key => _key.Bytes;

    public byte[]? Value => _value.Bytes;

    public RecordHeader[] Headers { get; private set; } = [];

    /// <summary>The key as a schema has decoded it. Only a download has the stored bytes too.</summary>
    public byte[]? KeyJson => _key.Json;

    /// <summary>The same for the value.</summary>
    public byte[]? ValueJson => _value.Json;

    /// <summary>A line without white space around it, and without the byte-order mark that joined files have inside.
    /// </summary>
    public static ReadOnlySpan<byte> Trim(ReadOnlySpan<byte> line) =>
        (line.StartsWith(Encoding.UTF8.Preamble) ? line[Encoding.UTF8.Preamble.Length..] : line).Trim(" \t\r"u8);

    /// <summary>Reads one line.</summary>
    /// <exception cref="JsonException">It is no such record; the message says why.</exception>
    public static JsonRecord Parse(ReadOnlySpan<byte> line)
    {
        var record = new JsonRecord();
        var reader = new Utf8JsonReader(line);
        var headersCount = 0L;
        Expect(reader.Read() && reader.TokenType == JsonTokenType.StartObject, "an object is expected");
        while (Next(ref reader, JsonTokenType.EndObject))
        {
            var name = NameOf(ref reader);
            switch (name)
            {
                case "topic" or "offset":
                case "partition" or "timestampMs" or "headers" or "headersCount" or "error"
                    when reader.TokenType == JsonTokenType.Null:
                    reader.Skip();
                    break;
                case "partition":
                    record.Partition = (int)Number(ref reader, name, int.MaxValue);
                    break;
                case "timestampMs":
                    record.TimestampMs = Number(ref reader, name, long.MaxValue);
                    break;
                case "headersCount":
                    headersCount = Number(ref reader, name, int.MaxValue);
                    break;
                case "error":
                    var note = Encoding.UTF8.GetString(Raw(ref reader, line));
                    throw new JsonException($"the file reports an error, so records may be missing: {note}");
                case "key" or "keyBase64" or "keyJson":
                    record._key = record._key.Or(PartOf(ref reader, name, line));
                    break;
                case "value" or "valueBase64" or "valueJson":
                    record._value = record._value.Or(PartOf(ref reader, name, line));
                    break;
                case "headers":
                    record.Headers = HeadersIn(ref reader, line);
                    break;
                default:
                    Expect(reader.TokenType == JsonTokenType.Null, $"{name} is not a field of a record");
                    break;
            }
        }

        Expect(record._value.Field is not null, "value is missing; use null for a record without one");
        Expect(headersCount <= record.Headers.Length, "there are fewer headers than headersCount says");
        Expect(!reader.Read(), "there is more than one object");
        return record;
    }

    /// <summary>Why a line is no record, without the reader's advice and its place, which counts from 0 on.</summary>
    public static string Reason(JsonException e) =>
        e.Message.Split(" LineNumber:")[0].Split(" which is not supported in this mode")[0].TrimEnd('.');

    private static RecordHeader[] HeadersIn(ref Utf8JsonReader reader, ReadOnlySpan<byte> line)
    {
        List<RecordHeader> headers = [];
        Expect(reader.TokenType == JsonTokenType.StartArray, "headers must be an array");
        while (Next(ref reader, JsonTokenType.EndArray))
        {
            Expect(reader.TokenType == JsonTokenType.StartObject, "a header must be an object");
            byte[]? key = null;
            Part value = default;
            var isKeyExact = false;
            while (Next(ref reader, JsonTokenType.EndObject))
            {
                var name = NameOf(ref reader);
                switch (name)
                {
                    case "key" or "keyBase64":
                        // The text of a key that is no UTF-8 is there for people; the other form is exact.
                        var bytes = Bytes(ref reader, name);
                        key = isKeyExact ? key : bytes ?? key;
                        isKeyExact |= name == "keyBase64" && bytes is not null;
                        break;
                    case "value" or "valueBase64":
                        value = value.Or(PartOf(ref reader, name, line));
                        break;
                    default:
                        Expect(reader.TokenType == JsonTokenType.Null, $"{name} is not a field of a header");
                        break;
                }
            }

            headers.Add(key is null ? throw new JsonException("a header needs a key")
                : value.Bytes is null ? new RecordHeader(key)
                : new RecordHeader(key, value.Bytes));
        }

        return [.. headers];
    }

    /// <summary>Goes to the next item; false at the end.</summary>
    private static bool Next(ref Utf8JsonReader reader, JsonTokenType end) => reader.Read() && reader.TokenType != end;

    /// <summary>Reads the name of a field, and goes to its value.</summary>
    private static string NameOf(ref Utf8JsonReader reader)
    {
        try
        {
            var name = reader.GetString()!;
            reader.Read();
            return name;
        }
        catch (InvalidOperationException e)
        {
            throw new JsonException("the name of a field is not valid Unicode text", e);
        }
    }

    private static Part PartOf(ref Utf8JsonReader reader, string name, ReadOnlySpan<byte> line)
    {
        var isNull = reader.TokenType == JsonTokenType.Null;
        if (name.EndsWith("Json", StringComparison.Ordinal))
        {
            var json = Raw(ref reader, line);
            return new(name, isNull, json, json);
        }

        if (reader.TokenType == JsonTokenType.StartObject)
        {
            var downloaded = DownloadedPart.Read(ref reader, name);
            return new(name, isNull, downloaded.Bytes, downloaded.Json);
        }

        return new(name, isNull, Bytes(ref reader, name), null);
    }

    // A column of integers with a null in it often comes back as 3.0.
    private static long Number(ref Utf8JsonReader reader, string name, long max)
    {
        var isNumber = reader.TokenType == JsonTokenType.Number;
        return isNumber && reader.TryGetDecimal(out var number) && decimal.IsInteger(number)
            && number >= -1 && number <= max
            ? (long)number
            : throw new JsonException($"{name} must be an integer, 0 or more");
    }

    private static byte[] Raw(ref Utf8JsonReader reader, ReadOnlySpan<byte> line)
    {
        var start = (int)reader.TokenStartIndex;
        reader.Skip();
        return line[start..(int)reader.BytesConsumed].ToArray();
    }

    private static byte[]? Bytes(ref Utf8JsonReader reader, string name)
    {
        if (reader.TokenType == JsonTokenType.Null)
        {
            return null;
        }

        if (reader.TokenType == JsonTokenType.StartObject)
        {
            return DownloadedPart.Read(ref reader, name).Bytes;
        }

        Expect(reader.TokenType == JsonTokenType.String, $"{name} must be a string or null");
        if (name.EndsWith("Base64", StringComparison.Ordinal))
        {
            return reader.TryGetBytesFromBase64(out var decoded)
                ? decoded : throw new JsonException($"{name} is not valid base64");
        }

        var text = new byte[reader.ValueSpan.Length];
        try
        {
            return text[..reader.CopyString(text)];
        }
        catch (InvalidOperationException e)
        {
            // Half of a surrogate pair, or bytes that are no UTF-8.
            throw new JsonException($"{name} is not valid Unicode text; put bytes into {name}Base64", e);
        }
    }

    private static void Expect(bool holds, string otherwise)
    {
        if (!holds)
        {
            throw new JsonException(otherwise);
        }
    }

    /// <summary>A key or a value, and the field that gave it.</summary>
    private readonly record struct Part(string? Field, bool IsNull, byte[]? Bytes, byte[]? Json)
    {
        /// <summary>Of two fields for one part, the one that is not null counts. A null in <c>valueJson</c> is decoded
        /// data only where it stands alone.</summary>
        public Part Or(Part other) => Field is null ? other : (IsNull, other.IsNull) switch
        {
            (false, false) => throw new JsonException($"{Field} and {other.Field} are both given; keep one"),
            (false, true) => this,
            (true, false) => other,
            (true, true) => this with { Bytes = null, Json = null },
        };
    }
}
