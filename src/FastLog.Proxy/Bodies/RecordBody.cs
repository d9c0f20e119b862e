using System.Text;
using System.Text.Json;
using FastLog.Records;

namespace FastLog.Proxy.Bodies;

/// <summary>One record of version 3: <c>{"key": {"type": "STRING", "data": "a"}, "value": ..., "headers": ...}</c>.
/// </summary>
internal static class RecordBody
{
    private const int HeadersMax = 1000;

    private static readonly string[] Fields = ["value", "key", "partition_id", "headers", "timestamp"];
    private static readonly string[] HeaderFields = ["name", "value"];

    private static readonly string[] DataFields =
        ["type", "data", "schema_id", "schema_version", "schema", "subject", "subject_name_strategy"];

    /// <summary>Reads a record, and changes its bytes. A malformed one has a refusal.</summary>
    public static SentRecord Read(ReadOnlyMemory<byte> bytes)
    {
        var record = new SentRecord();
        try
        {
            var json = new BodyJson(bytes);
            json.ExpectObject("A record");
            for (var seen = 0; json.NextField(Fields, ref seen) is { } field;)
            {
                switch (field)
                {
                    case "value":
                        record.Value = ReadData(ref json, field);
                        break;
                    case "key":
                        record.Key = ReadData(ref json, field);
                        break;
                    case "partition_id":
                        record.Partition = json.ReadNumber(field);
                        break;
                    case "headers":
                        record.Headers = json.IsNull ? [] : ReadHeaders(ref json);
                        break;
                    default:
                        record.TimestampMs = json.ReadTime(field);
                        break;
                }
            }

            json.ExpectEnd();
            return record;
        }
        catch (JsonException e)
        {
            return new() { Refusal = new(ProxyError.BadRequest, $"The record cannot be read. {e.Message}") };
        }
    }

    private static RecordHeader[] ReadHeaders(ref BodyJson json)
    {
        json.ExpectArray("\"headers\"");
        List<RecordHeader> headers = [];
        while (json.NextItem())
        {
            if (headers.Count == HeadersMax)
            {
                throw new JsonException($"A record may have {HeadersMax} headers at most.");
            }

            json.ExpectObject("A header");
            string? name = null;
            ReadOnlyMemory<byte>? value = null;
            for (var seen = 0; json.NextField(HeaderFields, ref seen) is { } field;)
            {
                (name, value) = field == "name"
                    ? (json.ReadText(field), value)
                    : (name, DataText.Convert(json.ReadRaw(), DataFormat.Binary, "value of a header"));
            }

            var key = Encoding.UTF8.GetBytes(name ?? throw new JsonException("A header must have a \"name\"."));
            headers.Add(value is { } given ? new(key, given) : new(key));
        }

        return [.. headers];
    }

    private static SentData ReadData(ref BodyJson json, string what)
    {
        if (json.IsNull)
        {
            return default;
        }

        json.ExpectObject($"The {what}");
        var (format, rule) = (default(DataFormat?), default(SubjectRule?));
        var (id, version, text, subject) = (default(int?), default(int?), default(string), default(string));
        Memory<byte>? data = null;
        for (var seen = 0; json.NextField(DataFields, ref seen) is { } field;)
        {
            switch (field)
            {
                case "type":
                    format = json.ReadChoice<DataFormat>(field, "BINARY, JSON, STRING, AVRO, PROTOBUF and JSONSCHEMA");
                    break;
                case "data":
                    data = json.ReadRaw();
                    break;
                case "schema_id":
                    id = json.ReadNumber(field);
                    break;
                case "schema_version":
                    version = json.ReadNumber(field);
                    break;
                case "schema":
                    text = json.ReadText(field);
                    break;
                case "subject":
                    subject = json.ReadText(field);
                    break;
                default:
                    rule = json.ReadChoice<SubjectRule>(field, "TOPIC_NAME, RECORD_NAME and TOPIC_RECORD_NAME");
                    break;
            }
        }

        var namesSchema = (id ?? version) is not null || (text ?? subject) is not null || rule is not null;
        var problem =
            format < DataFormat.Avro && namesSchema ? "has a type without schemas, but names a schema"
            : (id is null ? 0 : 1) + (version is null ? 0 : 1) + (text is null ? 0 : 1) > 1
                ? "may have only one of schema_id, schema_version and schema"
            : subject is not null && rule is not null ? "may have only one of subject and subject_name_strategy"
            : text is not null && format is null ? "has a schema, so it needs a type, such as AVRO"
            : rule > SubjectRule.TopicName && id is null && text is null
                ? "needs a schema or a schema_id for that subject_name_strategy"
            : null;
        var hasSchema = namesSchema || (data is not null && format is null or >= DataFormat.Avro);
        return problem is not null ? throw new JsonException($"The {what} {problem}.") : new(
            DataText.Convert(data, format, what),
            format,
            hasSchema ? new(format, id, version, text, subject, rule ?? SubjectRule.TopicName) : null);
    }
}
