using System.Text;
using System.Text.Json;

namespace FastLog.Schemas.AvroSchemas;

/// <summary>An Avro schema.</summary>
public sealed class AvroSchema : ParsedSchema
{
    private const int LibraryNestingMax = 64;

    private readonly AvroType _type;
    private readonly AvroType[] _referenced;
    private readonly AvroType[] _own;
    private readonly bool _hasLogicalTypes;

    public AvroSchema(SchemaSource source, List<ReferencedSchema> referenced, bool isNew)
        : base(source)
    {
        var reader = new AvroTypeReader();
        foreach (var text in referenced.Select(schema => schema.Text).Distinct())
        {
            reader.Read(text);
        }

        _referenced = [.. reader.Named.Values];
        _type = reader.Read(source.Text);
        _own = [.. reader.Named.Values.Except(_referenced)];
        Canonical = new AvroPrinter(_referenced, sorted: false).Print(_type);
        _hasLogicalTypes = referenced.Select(schema => schema.Text).Append(source.Text)
            .Any(text => text.Contains("logicalType", StringComparison.Ordinal));
        if (isNew)
        {
            if (FindBadDefaults(new(SchemaLimits.TextCharsMax)).FirstOrDefault() is { } fault)
            {
                throw new SchemaException(fault);
            }

            CheckWithLibrary(Resolved);
        }
    }

    public AvroType Root => _type;

    public override string? Name => _type.ShortName is null ? null : _type.Name;

    public override string Canonical { get; }

    public override string Normalized => field ??= new AvroPrinter(_referenced, sorted: true).Print(_type);

    private string Resolved => new AvroPrinter([], sorted: false).Print(_type);

    public override void CheckNames()
    {
        var names = _own.SelectMany(type => type.Name.Split('.').Concat(type.Fields.Keys).Concat(type.Symbols.Keys));
        if (names.FirstOrDefault(name => !IsIdentifier(name)) is { } bad)
        {
            throw new SchemaException($"\"{bad}\" is not a name: use letters, digits and _, and no digit first");
        }
    }

    public override bool HasField(string name) => _type.Fields.ContainsKey(name);

    public override string? ToReadableJson(ReadOnlyMemory<byte> body) => _hasLogicalTypes
        ? Guarded(() => new AvroDecoder(DatumOf(body).Span) { IsForPeople = true }.Decode(_type))
        : null;

    /// <summary>Describes the first default that Avro's specification does not allow; null if there is none.</summary>
    internal string? FindBadDefault() => Guarded(() =>
        FindBadDefaults(new(SchemaLimits.TextCharsMax) { IsBySpecification = true })
            .Concat(
                from type in _own
                where type.Kind == "enum" && type.Json.Find("default") is { ValueKind: not JsonValueKind.String }
                select $"the default of {type} must be one of its symbols")
            .FirstOrDefault());

    private protected override SchemaFingerprint TakeFingerprint() =>
        SchemaFingerprint.Of(new AvroPrinter([], sorted: true, evensNumbers: true).Print(_type));

    private protected override string? FormatAs(string? format) => format == "resolved" ? Resolved : null;

    private protected override IEnumerable<Incompatibility> Compare(ParsedSchema writer, bool lenient) =>
        new AvroComparison().Run(_type, ((AvroSchema)writer)._type);

    private protected override string Decode(ReadOnlyMemory<byte> body) =>
        new AvroDecoder(DatumOf(body).Span).Decode(_type);

    private protected override byte[] Rewrite(ParsedSchema writer, ReadOnlyMemory<byte> body, string? message)
    {
        writer.Validate(body);
        var from = (AvroSchema)writer;
        return BodyOf(new AvroRewriter(from.DatumOf(body).Span).Rewrite(from._type, _type));
    }

    private protected override byte[] Encode(string json, string? message) =>
        BodyOf(new AvroEncoder(json.Length, isInput: true).Encode(_type, JsonText.ParseRecord(json)));

    private protected override byte[] Edit(ReadOnlyMemory<byte> body, string json) => BodyOf(
        new AvroEditor(json.Length)
            .Edit(_type, DatumOf(body), JsonText.ParseRecord(json), _type.ShortName ?? "the value"));

    /// <summary>Where the whole schema is "bytes", the wire format leaves their length out.</summary>
    private byte[] BodyOf(byte[] datum) => _type.Kind == "bytes" ? WireFormat.WithoutLength(datum).ToArray() : datum;

    private ReadOnlyMemory<byte> DatumOf(ReadOnlyMemory<byte> body)
    {
        // Earlier releases wrote the length. That shows in a decimal which has too many digits with it.
        var mayHaveLength = _type.Decimal is { } digits && !AvroDecimal.Fits(body.Span, digits.Precision);
        return _type.Kind == "bytes"
            ? ByteWriter.Sized((mayHaveLength ? WireFormat.WithoutLength(body) : body).Span)
            : body;
    }

    private static bool IsIdentifier(string name) =>
        name.Length > 0 && !char.IsDigit(name[0]) && name.All(c => c == '_' || char.IsLetterOrDigit(c));

    private IEnumerable<string> FindBadDefaults(AvroEncoder encoder) =>
        from type in _own
        from one in type.Fields.Values
        where one.Default is { } value && !encoder.Fits(one.Type, value)
        select $"the default of {type.Name}.{one.Name} is {one.Default!.Value.Shown()}, which is no {one.Type}";

    /// <summary>Apache.Avro has the last word, unless the schema is deeper than its JSON parser goes.</summary>
    private static void CheckWithLibrary(string text)
    {
        var json = new Utf8JsonReader(Encoding.UTF8.GetBytes(text), new JsonReaderOptions { MaxDepth = int.MaxValue });
        while (json.Read())
        {
            if (json.CurrentDepth >= LibraryNestingMax)
            {
                return;
            }
        }

        // The specification also has a UUID in a fixed, which the library refuses.
        Avro.Schema.Parse(text.Replace(",\"logicalType\":\"uuid\"", ""));
    }
}
