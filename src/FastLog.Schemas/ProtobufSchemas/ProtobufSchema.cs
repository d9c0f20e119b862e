using Google.Protobuf.Reflection;

namespace FastLog.Schemas.ProtobufSchemas;

/// <summary>A Protobuf schema: one .proto file.</summary>
internal sealed class ProtobufSchema : ParsedSchema
{
    private readonly ProtoTypes _types;
    private readonly ProtoFile _file;

    public ProtobufSchema(SchemaSource source, List<ReferencedSchema> referenced)
        : base(source)
    {
        var files = new ProtoFiles(referenced);
        _file = files.Load(source.Text);
        _types = files.Types;
        DropCustomOptions(_file.Descriptor);
        if (Canonical.Length > SchemaLimits.TextCharsMax)
        {
            throw new SchemaTooLargeException($"the schema has more than {SchemaLimits.TextCharsMax} characters");
        }
    }

    public override string? Name => _file.Messages.FirstOrDefault()?.FullName;

    public override string Canonical => _file.Canonical;

    public override string Normalized =>
        field ??= ProtoLayout.Print(new ProtoNormalizer(_types).Normalize(_file.Statements, _file.Descriptor.Package));

    private protected override string? FormatAs(string? format)
    {
        if (format != "serialized")
        {
            return null;
        }

        using var bytes = new MemoryStream();
        ProtoBuf.Serializer.Serialize(bytes, _file.Descriptor);
        return Convert.ToBase64String(bytes.ToArray());
    }

    private protected override IEnumerable<Incompatibility> Compare(ParsedSchema writer, bool lenient) =>
        new ProtobufComparison().Run(_file, ((ProtobufSchema)writer)._file);

    private protected override string Decode(ReadOnlyMemory<byte> body)
    {
        var (indexes, bytes) = WireFormat.SplitMessageIndexes(body);

        // Java's serializer does not count the entries of maps, the others do.
        var message = At(indexes, countsMaps: true) ?? At(indexes, countsMaps: false)
            ?? throw new SchemaException($"the schema has no message at the indexes {string.Join(", ", indexes)}");
        return new ProtobufDecoder(body.Length).Decode(message, bytes);
    }

    private protected override byte[] Encode(string json, string? message)
    {
        var type = (message is null
            ? _file.Messages.FirstOrDefault()
            : _types.Resolve(message, _file.Descriptor.Package))
            as ProtoMessage;
        var indexes = IndexesOf(type, _file.Messages)
            ?? throw new SchemaException($"the schema has no message {message}".TrimEnd());
        return [.. WireFormat.MessageIndexes(indexes), .. ProtobufEncoder.Encode(type!, JsonText.Parse(json))];
    }

    private static int[]? IndexesOf(ProtoMessage? wanted, List<ProtoMessage> messages) => messages
        .Select((message, index) => message == wanted
            ? new[] { index }
            : IndexesOf(wanted, message.Nested)?.Prepend(index).ToArray())
        .FirstOrDefault(indexes => indexes is not null);

    /// <summary>The descriptor has them only as unresolved text, which other libraries refuse.</summary>
    private static void DropCustomOptions(FileDescriptorProto file)
    {
        file.Options?.UninterpretedOptions.Clear();
        DropCustomOptions(file.MessageTypes, file.EnumTypes, file.Extensions);
        foreach (var service in file.Services)
        {
            service.Options?.UninterpretedOptions.Clear();
            service.Methods.ForEach(method => method.Options?.UninterpretedOptions.Clear());
        }
    }

    private static void DropCustomOptions(
        List<DescriptorProto> messages, List<EnumDescriptorProto> enums, List<FieldDescriptorProto> fields)
    {
        fields.ForEach(field => field.Options?.UninterpretedOptions.Clear());
        foreach (var type in enums)
        {
            type.Options?.UninterpretedOptions.Clear();
            type.Values.ForEach(value => value.Options?.UninterpretedOptions.Clear());
        }

        foreach (var message in messages)
        {
            message.Options?.UninterpretedOptions.Clear();
            message.OneofDecls.ForEach(oneof => oneof.Options?.UninterpretedOptions.Clear());
            message.ExtensionRanges.ForEach(range => range.Options?.UninterpretedOptions.Clear());
            DropCustomOptions(message.NestedTypes, message.EnumTypes, [.. message.Fields, .. message.Extensions]);
        }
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
