using System.Text;
using System.Text.Json.Nodes;

namespace FastLog.Registry.State;

/// <summary>The key of a record in <c>_schemas</c>.</summary>
/// <param name="Type">Its keytype.</param>
/// <param name="Subject">Null for what is global.</param>
/// <param name="Version">Of a schema; else 0.</param>
internal readonly record struct RecordKey(string Type, string? Subject, int Version = 0)
{
    public const string Schema = "SCHEMA";
    public const string Config = "CONFIG";
    public const string Mode = "MODE";
    public const string DeleteSubject = "DELETE_SUBJECT";
    public const string ClearSubject = "CLEAR_SUBJECT";

    /// <summary>
    /// Keeps the highest id when its schema is deleted for good and compacted away. Other registries skip a NOOP.
    /// </summary>
    public static RecordKey HighestId { get; } = new("NOOP", "fastlog.highest.id");

    public static RecordKey Of(StoredSchema schema) => new(Schema, schema.Subject, schema.Version);

    /// <summary>Confluent's very bytes, which compaction compares.</summary>
    public override string ToString() =>
        new JsonObject { ["keytype"] = Type, ["subject"] = Subject }
            .With("version", Type == Schema ? Version : null)
            .With("magic", Type == Schema ? 1 : 0)
            .ToJsonString(Json.Options);
}

/// <summary>A record of <c>_schemas</c>.</summary>
/// <param name="Key">Its key, as JSON.</param>
/// <param name="Value">Its value, as JSON; null deletes.</param>
internal sealed record SchemaRecord(string Key, string? Value)
{
    public static SchemaRecord Of(RecordKey key, JsonObject value) =>
        new(key.ToString(), value.ToJsonString(Json.Options));

    public static SchemaRecord Of(StoredSchema schema)
    {
        // Confluent's registry reads md5, and earlier releases read guid.
        var md5 = Convert.ToBase64String(schema.Guid.ToByteArray(bigEndian: true));
        var value = new JsonObject { ["subject"] = schema.Subject, ["version"] = schema.Version, ["id"] = schema.Id }
            .With("md5", schema.Guid == schema.Content.Digest() ? null : md5)
            .With("guid", schema.Guid == schema.FormerGuid ? null : schema.Guid.ToString());
        return Of(RecordKey.Of(schema), schema.Content.AddTo(value).With("deleted", schema.IsDeleted));
    }

    public JsonObject ParseKey() => Json.ParseObject(Encoding.UTF8.GetBytes(Key));

    public JsonObject? ParseValue() => Value is null ? null : Json.ParseObject(Encoding.UTF8.GetBytes(Value));
}

/// <summary>What a request does.</summary>
/// <param name="Answer">What is answered once the records are stored.</param>
/// <param name="Records">They are stored together or not at all; none when nothing changes.</param>
internal sealed record Change<T>(T Answer, params IReadOnlyList<SchemaRecord> Records);
