using System.Text;
using System.Text.Json;

namespace FastLog.Schemas.JsonSchemas;

/// <summary>A JSON Schema. Its records are JSON already.</summary>
internal sealed class JsonSchema : ParsedSchema
{
    private readonly JsonElement _json;
    private readonly Subschema _root;
    private readonly JsonValidator _validator;

    public JsonSchema(SchemaSource source, List<ReferencedSchema> referenced)
        : base(source)
    {
        _json = JsonText.Parse(source.Text);
        var reader = new SubschemaReader();
        _root = reader.Read(_json, referenced);
        _validator = new JsonValidator(_root, reader.All);
        Canonical = JsonText.Compact(_json);
        Name = _json.FindText("title");
    }

    public override string? Name { get; }

    public override string Canonical { get; }

    public override string Normalized => field ??= JsonText.Compact(_json, sorted: true);

    private protected override IEnumerable<Incompatibility> Compare(ParsedSchema writer, bool lenient) =>
        new JsonComparison(lenient).Compare(_root, ((JsonSchema)writer)._root);

    /// <summary>
    /// A record that breaks its schema is still shown, as other serializers do not validate by default.
    /// </summary>
    private protected override string Decode(ReadOnlyMemory<byte> body) =>
        JsonText.Compact(JsonText.Parse(ByteReader.Text(body)));

    private protected override byte[] Encode(string json, string? message) =>
        Encoding.UTF8.GetBytes(JsonText.Compact(Validated(json)));

    private protected override object Check(ReadOnlyMemory<byte> body) => Validated(ByteReader.Text(body));

    private JsonElement Validated(string text)
    {
        var record = JsonText.Parse(text);
        _validator.Validate(record, text.Length);
        return record;
    }
}
