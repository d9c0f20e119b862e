namespace FastLog.Schemas.ProtobufSchemas;

/// <summary>A Protobuf schema: one .proto file.</summary>
public sealed class ProtobufSchema : ParsedSchema
{
    private readonly ProtoTypes _types;
    private readonly ProtoFile _file;
    private readonly Lazy<CompiledFile> _compiled;

    public ProtobufSchema(SchemaSource source, List<ReferencedSchema> referenced)
        : base(source)
    {
        var files = new ProtoFiles(referenced);
        _file = files.Load(source.Text);
        _types = files.Types;
        _compiled = new(() => new(_file.Canonical, referenced), LazyThreadSafetyMode.PublicationOnly);
        if (Canonical.Length > SchemaLimits.TextCharsMax)
        {
            throw new SchemaTooLargeException($"the schema has more than {SchemaLimits.TextCharsMax} characters");
        }
    }

    public override string? Name => _file.Messages.FirstOrDefault()?.FullName;

    public override string Canonical => _file.Canonical;

    public override string Normalized =>
        field ??= ProtoLayout.Print(new ProtoNormalizer(_types).Normalize(_file.Statements, _file.Descriptor.Package));

    public override bool CountsMapEntries => HasMessageBehindEntry(_file.Statements);

    public override bool HasField(string name) =>
        _file.Messages.Exists(message => message.Named.GetValueOrDefault(name)?.Name == name);

    /// <summary>Java's serializer does not count the entries of maps, the others do.</summary>
    public ProtoMessage? FindMessage(int[] indexes) => At(indexes, countsMaps: true) ?? At(indexes, countsMaps: false);

    private protected override SchemaFingerprint TakeFingerprint() => _compiled.Value.Fingerprint;

    private protected override string? FormatAs(string? format) =>
        format == "serialized" ? Convert.ToBase64String(_compiled.Value.Bytes) : null;

    private protected override IEnumerable<Incompatibility> Compare(ParsedSchema writer, bool lenient) =>
        new ProtobufComparison().Run(_file, ((ProtobufSchema)writer)._file);

    private protected override string Decode(ReadOnlyMemory<byte> body) => Decode(body, _types);

    /// <summary>An Any stays packed, since this version may not know its message.</summary>
    private protected override byte[] Rewrite(ParsedSchema writer, ReadOnlyMemory<byte> body, string? message) =>
        Encode(((ProtobufSchema)writer).Decode(body, unpacked: null), message);

    private protected override byte[] Edit(ReadOnlyMemory<byte> body, string json)
    {
        var (message, stored) = Open(body);
        var (shown, edited) = (BytesOf(Decode(body)), BytesOf(json));
        return [.. body.Span[..^stored.Length], .. new ProtobufEditor(_types).Merge(message, stored, shown, edited)];

        byte[] BytesOf(string text) => [.. new ProtobufEncoder(_types).Encode(message, JsonText.ParseRecord(text))];
    }

    private string Decode(ReadOnlyMemory<byte> body, ProtoTypes? unpacked)
    {
        var (message, bytes) = Open(body);
        return new ProtobufDecoder(body.Length, types: unpacked).Decode(message, bytes);
    }

    private (ProtoMessage Message, ReadOnlyMemory<byte> Bytes) Open(ReadOnlyMemory<byte> body)
    {
        var (indexes, bytes) = WireFormat.SplitMessageIndexes(body);
        var message = FindMessage(indexes)
            ?? throw new SchemaException($"the schema has no message at the indexes {string.Join(", ", indexes)}");
        return (message, bytes);
    }

    private protected override byte[] Encode(string json, string? message)
    {
        var type = (message is null
            ? _file.Messages.FirstOrDefault()
            : _types.Resolve(message, _file.Descriptor.Package))
            as ProtoMessage;
        var indexes = IndexesOf(type, _file.Messages)
            ?? throw new SchemaException($"the schema has no message {message}".TrimEnd());
        var bytes = new ProtobufEncoder(_types).Encode(type!, JsonText.ParseRecord(json));
        return [.. WireFormat.MessageIndexes(indexes), .. bytes];
    }

    private static int[]? IndexesOf(ProtoMessage? wanted, List<ProtoMessage> messages) => messages
        .Select((message, index) => message == wanted
            ? new[] { index }
            : IndexesOf(wanted, message.Nested)?.Prepend(index).ToArray())
        .FirstOrDefault(indexes => indexes is not null);

    private static bool HasMessageBehindEntry(List<ProtoStatement> block)
    {
        var bodies = block.Where(one => one.Keyword == "message").Select(one => one.Body ?? []).ToList();
        return !bodies.SkipWhile(body => !IsEntry(body)).All(IsEntry) || bodies.Exists(HasMessageBehindEntry);

        static bool IsEntry(List<ProtoStatement> body) => body.Exists(one => one.Tokens is ["option", "map_entry", ..]);
    }

    private ProtoMessage? At(int[] indexes, bool countsMaps)
    {
        ProtoMessage? message = null;
        foreach (var index in indexes)
        {
            message = (message?.Nested ?? _file.Messages)
                .Where(nested => countsMaps || !nested.IsMapEntry)
                .ElementAtOrDefault(index);
            if (message is null or { IsMapEntry: true })
            {
                return null;
            }
        }

        return message;
    }
}
