using System.Text;
using System.Text.Json;

namespace FastLog.Schemas.JsonSchemas;

/// <summary>A JSON Schema. Its records are JSON already.</summary>
public sealed class JsonSchema : ParsedSchema
{
    private readonly JsonElement _json;
    private readonly Subschema _root;
    private readonly Lazy<JsonValidator> _validator;

    public JsonSchema(SchemaSource source, List<ReferencedSchema> referenced, bool isNew)
        : base(source)
    {
        _json = JsonText.ParseSchema(source.Text);
        var reader = new SubschemaReader();
        _root = reader.Read(_json, referenced);
        var all = reader.All;
        _validator = new(() => new(_root, all), LazyThreadSafetyMode.PublicationOnly);
        Canonical = JsonText.Compact(_json);
        Name = _json.FindText("title");
        if (isNew)
        {
            CheckKeywords();
        }
    }

    public Subschema Root => _root;

    public override string? Name { get; }

    public override string Canonical { get; }

    public override string Normalized => field ??= JsonText.Compact(_json, sorted: true);

    public override void CheckKeywords() => Guarded(() => _validator.Value);

    public override bool HasField(string name) => _root.Map("properties").ContainsKey(name);

    private protected override SchemaFingerprint TakeFingerprint() => SchemaFingerprint.Of(Normalized);

    private protected override IEnumerable<Incompatibility> Compare(ParsedSchema writer, bool lenient) =>
        new JsonComparison(lenient).Compare(_root, ((JsonSchema)writer)._root);

    /// <summary>
    /// A record that breaks its schema is still shown, as other serializers do not validate by default.
    /// </summary>
    private protected override string Decode(ReadOnlyMemory<byte> body) =>
        JsonText.Compact(JsonText.Parse(WireReader.Text(body.Span)));

    private protected override byte[] Encode(string json, string? message) =>
        Encoding.UTF8.GetBytes(JsonText.Compact(Validated(json)));

    private protected override byte[] Edit(ReadOnlyMemory<byte> body, string json) =>
        JsonEditor.Edit(body.Span, Validated(json));

    private protected override object Check(ReadOnlyMemory<byte> body) => Validated(WireReader.Text(body.Span));

    private JsonElement Validated(string text)
    {
        var record = JsonText.ParseRecord(text, SchemaLimits.NestingMax);
        _validator.Value.Validate(record, text.Length);
        return record;
    }
}
