using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using FastLog.Schemas;

namespace FastLog.Registry.State;

/// <summary>What a schema id stands for. Requests, answers and records have the same fields for it.</summary>
/// <param name="Source">Type, text and references.</param>
/// <param name="Metadata">The tags and properties of a data contract, as JSON.</param>
/// <param name="RuleSet">Its rules, which clients run, as JSON.</param>
internal sealed record SchemaContent(SchemaSource Source, string? Metadata = null, string? RuleSet = null)
{
    public long SizeBytes => sizeof(char) * (Source.Text.Length + (Metadata?.Length ?? 0L) + (RuleSet?.Length ?? 0)
        + Source.References.Sum(reference => reference.Name.Length + reference.Subject.Length));

    /// <exception cref="JsonException">A field is missing or of the wrong type.</exception>
    public static SchemaContent Read(JsonObject json)
    {
        var text = json.Text("schema") ?? throw new JsonException("The field schema is missing.");
        if (!SchemaTypes.TryParse(json.Text("schemaType"), out var type))
        {
            throw new JsonException("The field schemaType must be AVRO, PROTOBUF or JSON.");
        }

        List<SchemaReference> references = json["references"] switch
        {
            null => [],
            JsonArray items => [.. items.Select(ReadReference)],
            _ => throw new JsonException("The field references must be an array."),
        };
        return new SchemaContent(new(type, text, references), json.Nested("metadata"), json.Nested("ruleSet"));
    }

    public JsonObject AddTo(JsonObject json) => json
        .With("schemaType", Source.Type == SchemaType.Avro ? null : Source.Type.Name())
        .With("references", Source.References.Count == 0 ? null : Json.ArrayOf(Source.References, Show))
        .With("metadata", Metadata is null ? null : JsonNode.Parse(Metadata))
        .With("ruleSet", RuleSet is null ? null : JsonNode.Parse(RuleSet))
        .With("schema", Source.Text);

    public string? Property(string name) =>
        (Json.ParseObject(Metadata)["properties"] as JsonObject)?[name]?.ToString();

    /// <summary>The GUID that a record's header may name in place of an id.</summary>
    public Guid Digest() => Digest(Contract.HashedText(this));

    /// <summary>The GUID that earlier releases gave it. It is another one only with metadata or rules.</summary>
    public Guid FormerDigest() => Digest(Metadata + RuleSet);

    [SuppressMessage("Security", "CA5351", Justification = "Confluent's format. Equality is decided by content.")]
    private Guid Digest(string contract)
    {
        using var md5 = IncrementalHash.CreateHash(HashAlgorithmName.MD5);
        md5.AppendData(Encoding.UTF8.GetBytes(Source.Text));
        var version = new byte[sizeof(int)];
        foreach (var reference in Source.References)
        {
            md5.AppendData(Encoding.UTF8.GetBytes(reference.Name + reference.Subject));
            BinaryPrimitives.WriteInt32BigEndian(version, reference.Version);
            md5.AppendData(version);
        }

        md5.AppendData(Encoding.UTF8.GetBytes(contract));
        return new Guid(md5.GetHashAndReset(), bigEndian: true);
    }

    private static SchemaReference ReadReference(JsonNode? node) =>
        node is JsonObject json && (json.Text("name"), json.Text("subject"), json.Number("version"))
            is ({ } name, { } subject, { } version)
            ? new SchemaReference(name, subject, version)
            : throw new JsonException("Each reference needs a name, a subject and a version.");

    private static JsonObject Show(SchemaReference reference) =>
        new() { ["name"] = reference.Name, ["subject"] = reference.Subject, ["version"] = reference.Version };
}
