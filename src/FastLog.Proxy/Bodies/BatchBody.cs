using System.Text.Json;

namespace FastLog.Proxy.Bodies;

/// <summary>The body of a write in version 2: <c>{"records": [{"key": ..., "value": ..., "partition": 0}]}</c>.
/// </summary>
/// <param name="Records">At least one.</param>
/// <param name="KeySchema">That of all keys; null for none.</param>
/// <param name="ValueSchema">That of all values; null for none.</param>
internal sealed record BatchBody(List<SentRecord> Records, SchemaChoice? KeySchema, SchemaChoice? ValueSchema)
{
    private static readonly string[] Fields =
        ["records", "key_schema", "key_schema_id", "value_schema", "value_schema_id"];

    private static readonly string[] RecordFields = ["value", "key", "partition"];

    /// <summary>Reads a body, and changes its bytes. The records refer to them.</summary>
    /// <exception cref="ProxyException">It is malformed.</exception>
    public static BatchBody Read(ReadOnlyMemory<byte> bytes, DataFormat format, int recordsMax)
    {
        List<SentRecord> records = [];
        var (key, value) = (new SchemaChoice(format), new SchemaChoice(format));
        var isInRecords = false;
        try
        {
            var json = new BodyJson(bytes);
            json.ExpectObject("The body");
            for (var seen = 0; json.NextField(Fields, ref seen) is { } field; isInRecords = false)
            {
                switch (field)
                {
                    case "key_schema":
                        key = key with { Text = json.ReadText(field) };
                        break;
                    case "key_schema_id":
                        key = key with { Id = json.ReadNumber(field) };
                        break;
                    case "value_schema":
                        value = value with { Text = json.ReadText(field) };
                        break;
                    case "value_schema_id":
                        value = value with { Id = json.ReadNumber(field) };
                        break;
                    default:
                        json.ExpectArray("\"records\"");
                        isInRecords = true;
                        ReadRecords(ref json, format, records, recordsMax);
                        break;
                }
            }

            json.ExpectEnd();
        }
        catch (JsonException e)
        {
            var place = isInRecords ? $"records[{records.Count}]: " : "";
            throw new ProxyException(ProxyError.InvalidRequest, $"The body cannot be read. {place}{e.Message}");
        }

        return records.Count > 0
            ? WithSchemas(records, format, Given(key), Given(value))
            : throw new ProxyException(ProxyError.InvalidRequest, "The body must have \"records\", with at least one.");

        static SchemaChoice? Given(SchemaChoice choice) => choice is { Id: null, Text: null } ? null : choice;
    }

    private static void ReadRecords(ref BodyJson json, DataFormat format, List<SentRecord> records, int recordsMax)
    {
        while (json.NextItem())
        {
            if (records.Count == recordsMax)
            {
                throw new ProxyException(ProxyError.TooLarge, $"A request may have {recordsMax} records here.");
            }

            json.ExpectObject("A record");
            var record = new SentRecord();
            for (var seen = 0; json.NextField(RecordFields, ref seen) is { } field;)
            {
                switch (field)
                {
                    case "value":
                        record.Value = new(DataText.Convert(json.ReadRaw(), format, field), format);
                        break;
                    case "key":
                        record.Key = new(DataText.Convert(json.ReadRaw(), format, field), format);
                        break;
                    default:
                        record.Partition = json.ReadNumber(field);
                        break;
                }
            }

            records.Add(record);
        }
    }

    private static BatchBody WithSchemas(
        List<SentRecord> records, DataFormat format, SchemaChoice? key, SchemaChoice? value)
    {
        if (format < DataFormat.Avro)
        {
            // Storing such records without their schema would break their consumers.
            return (key ?? value) is null ? new(records, null, null) : throw new ProxyException(
                ProxyError.InvalidRequest,
                "A schema needs its own Content-Type, such as application/vnd.kafka.avro.v2+json.");
        }

        foreach (var record in records)
        {
            record.Key = With(record.Key, key, "key", ProxyError.KeySchemaMissing);
            record.Value = With(record.Value, value, "value", ProxyError.ValueSchemaMissing);
        }

        return new(records, key, value);

        static SentData With(SentData data, SchemaChoice? schema, string field, ProxyError missing) =>
            schema is not null || data.Bytes is null
                ? data with { Schema = schema }
                : throw new ProxyException(missing, $"A record has a {field}, so {field}_schema or its id is needed.");
    }
}
