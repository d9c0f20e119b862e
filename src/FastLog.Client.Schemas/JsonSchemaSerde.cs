using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using System.Text.Json.Serialization.Metadata;
using FastLog.Schemas;
using FastLog.Schemas.Rest;

namespace FastLog.Client.Schemas;

/// <summary>Writes and reads JSON with System.Text.Json. A value that breaks the schema is not written.</summary>
/// <typeparam name="T">The type of the keys or values.</typeparam>
public sealed class JsonSchemaSerde<T> : SchemaSerde<T>
{
    private readonly JsonTypeInfo<T> _typeInfo;
    private readonly LocalSchema _local;

    /// <summary>Creates a serializer that is also a deserializer.</summary>
    /// <param name="registry">The schema registry.</param>
    /// <param name="typeInfo">How the type becomes JSON. Default: by reflection, with its own property names.</param>
    /// <param name="schema">The schema. Default: made from the type, and closed so that it can gain properties.</param>
    /// <param name="options">How to find the schema's id.</param>
    public JsonSchemaSerde(
        SchemaRegistryClient registry,
        JsonTypeInfo<T>? typeInfo = null,
        SchemaSource? schema = null,
        SchemaSerdeOptions? options = null)
        : base(SchemaType.Json, registry, options)
    {
        _typeInfo = typeInfo ?? JsonSerializerOptions.Default.GetTypeInfo<T>();
        schema ??= new(SchemaType.Json, Describe(_typeInfo));
        _local = new(JsonNode.Parse(schema.Text) is JsonObject json ? (string?)json["title"] : null, schema);
    }

    private protected override LocalSchema SchemaOf(T value) => _local;

    private protected override byte[] Write(T value, LocalSchema local, ParsedSchema? registered) =>
        registered!.FromJson(JsonSerializer.Serialize(value, _typeInfo));

    private protected override T Read(ParsedSchema writer, ReadOnlyMemory<byte> body)
    {
        try
        {
            return JsonSerializer.Deserialize(body.Span, _typeInfo)!;
        }
        catch (JsonException e)
        {
            throw new SchemaException($"the record cannot be read as {typeof(T).Name}: {e.Message}", e);
        }
    }

    private static string Describe(JsonTypeInfo<T> typeInfo)
    {
        var schema = typeInfo.GetJsonSchemaAsNode(new() { TransformSchemaNode = Close });
        if (schema is JsonObject json)
        {
            json["title"] = typeof(T).Name;
        }

        return schema.ToJsonString();
    }

    /// <summary>A registry refuses a new property where the old version allowed any.</summary>
    private static JsonNode Close(JsonSchemaExporterContext context, JsonNode schema)
    {
        if (schema is JsonObject json && json.ContainsKey("properties") && !json.ContainsKey("additionalProperties")
            && context.BaseTypeInfo is null && !context.TypeInfo.Properties.Any(property => property.IsExtensionData))
        {
            json["additionalProperties"] = false;
        }

        return schema;
    }
}
