using Google.Protobuf.Reflection;

namespace FastLog.Schemas.ProtobufSchemas;

/// <summary>A file as protoc would compile it. All ways to spell a file meet here.</summary>
internal sealed class CompiledFile
{
    /// <summary>The lists of a descriptor whose order means nothing. Records name messages by their order.</summary>
    private static readonly string[] Unordered =
    [
        "dependency", "option_dependency", "field", "extension", "enum_type", "service", "method", "oneof_decl",
        "extension_range", "reserved_range", "reserved_name",
    ];

    /// <summary>Parses the file once more: resolving and sorting change what other threads may be reading.</summary>
    public CompiledFile(string text, List<ReferencedSchema> referenced)
    {
        var files = new ProtoFiles(referenced);
        var file = files.Load(text).Descriptor;
        files.ImportOptions();
        var options = new CustomOptions(files.Types);
        options.Resolve(file);
        Bytes = Serialize(file);

        Arrange(file);
        var type = (ProtoMessage)files.Types.Resolve(ProtoFiles.FileType, "")!;
        List<WireValue> arranged = [new(WireType.Sized, 0, Serialize(file))];
        Fingerprint = new(
            SchemaFingerprint.Hash(Print(type, arranged, isWhole: true)
                + string.Concat(options.Unresolved.Order(StringComparer.Ordinal))),
            SchemaFingerprint.Hash(Print(type, arranged, isWhole: false)));
    }

    /// <summary>Its FileDescriptorProto.</summary>
    public byte[] Bytes { get; }

    public SchemaFingerprint Fingerprint { get; }

    private static byte[] Serialize(FileDescriptorProto file)
    {
        using var bytes = new MemoryStream();

        // The library's usual serializer makes its code at run time, which a native executable cannot do.
        FileDescriptorSet.Serializer.Serialize(bytes, file);
        return bytes.ToArray();
    }

    /// <summary>Replaces positions in lists by names, so that the lists can be sorted.</summary>
    private static void Arrange(FileDescriptorProto file)
    {
        Array.ForEach(file.PublicDependencies ?? [], index => file.Dependencies[index] += " public");
        Array.ForEach(file.WeakDependencies ?? [], index => file.Dependencies[index] += " weak");
        (file.PublicDependencies, file.WeakDependencies) = ([], []);
        file.Syntax = file.Syntax is "" or null ? "proto2" : file.Syntax;
        Arrange(file.MessageTypes, file.EnumTypes, file.Extensions);
    }

    private static void Arrange(
        List<DescriptorProto> messages, List<EnumDescriptorProto> enums, List<FieldDescriptorProto> fields)
    {
        // The type of a map or a group stands where its field does, and printers move fields.
        var groups = fields.Where(field => field.type == FieldDescriptorProto.Type.TypeGroup)
            .Select(field => field.TypeName.Split('.')[^1]).ToHashSet();
        Replace(messages, messages.OrderBy(
            type => type.Options?.MapEntry == true || groups.Contains(type.Name) ? type.Name : "",
            StringComparer.Ordinal));

        // The first value is the default.
        enums.ForEach(type =>
            Replace(type.Values, type.Values.Take(1).Concat(type.Values.Skip(1).OrderBy(value => value.Number))));
        foreach (var message in messages)
        {
            foreach (var field in message.Fields.Where(field => field.ShouldSerializeOneofIndex()))
            {
                (field.Name, field.OneofIndex) = ($"{message.OneofDecls[field.OneofIndex].Name}.{field.Name}", 0);
            }

            Arrange(message.NestedTypes, message.EnumTypes, [.. message.Fields, .. message.Extensions]);
        }
    }

    private static void Replace<T>(List<T> list, IEnumerable<T> items)
    {
        var copy = items.ToList();
        list.Clear();
        list.AddRange(copy);
    }

    private static string Print(ProtoMessage type, List<WireValue> parts, bool isWhole)
    {
        List<string> lines = [];
        foreach (var (number, values) in WireFields.Read(type, parts, mayBePartial: true).OrderBy(one => one.Key))
        {
            var field = type.Fields[number];
            var items = field.IsRepeated
                ? WireFields.Items(field, values).Select(item => PrintValue(field, [item], isWhole))
                : [PrintValue(field, values, isWhole)];
            var isSet = field.Message?.IsMapEntry == true || (type.WellKnown != null && Unordered.Contains(field.Name));
            var text = string.Join(',', isSet ? items.Order(StringComparer.Ordinal) : items);
            var isEmpty = type.WellKnown is not null && (field.Name, text) is ("options" or "features", "{}");
            if (!isEmpty && (isWhole || !field.IsSourceOnly))
            {
                lines.Add($"{number}:{text}");
            }
        }

        return $"{{{string.Join(' ', lines)}}}";
    }

    private static string PrintValue(ProtoField field, List<WireValue> values, bool isWhole) =>
        field.Message is { } message ? Print(message, values, isWhole)
        : field.IsNumeric ? $"{values[^1].Number}"
        : Convert.ToBase64String(values[^1].Bytes.Span);
}
