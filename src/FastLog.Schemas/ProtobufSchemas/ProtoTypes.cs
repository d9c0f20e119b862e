using Google.Protobuf.Reflection;
using FieldLabel = Google.Protobuf.Reflection.FieldDescriptorProto.Label;
using FieldType = Google.Protobuf.Reflection.FieldDescriptorProto.Type;

namespace FastLog.Schemas.ProtobufSchemas;

/// <summary>
/// The types of a file and its imports, with their names resolved. protobuf-net can resolve names too, but it ignores
/// their case, and some nestings and cycles of imports keep it busy without end.
/// </summary>
internal sealed class ProtoTypes
{
    private readonly Dictionary<string, ProtoType> _types = [];

    public static string Qualify(string scope, string name) => scope == "" ? name : $"{scope}.{name}";

    /// <summary>The full names that a name may stand for, from the innermost scope outwards.</summary>
    public static IEnumerable<string> Meanings(string name, string scope)
    {
        for (; scope != "" && !name.StartsWith('.'); scope = scope[..Math.Max(scope.LastIndexOf('.'), 0)])
        {
            yield return Qualify(scope, name);
        }

        yield return name.TrimStart('.');
    }

    public ProtoType? Resolve(string name, string scope) =>
        Meanings(name, scope).Select(full => _types.GetValueOrDefault(full)).FirstOrDefault(type => type is not null);

    /// <summary>The message that an Any names.</summary>
    public ProtoMessage? OfUrl(string url) =>
        url.Contains('/') ? Resolve(url[(url.LastIndexOf('/') + 1)..], "") as ProtoMessage : null;

    /// <summary>Adds a file after its imports, and completes its descriptor. Returns its outermost messages.</summary>
    public List<ProtoMessage> Add(FileDescriptorProto file)
    {
        List<(DescriptorProto Descriptor, ProtoMessage Message)> all = [];
        var messages = Declare(file.MessageTypes, file.EnumTypes, file.Package, all);
        foreach (var (descriptor, message) in all)
        {
            message.LocalName = message.FullName[file.Package.Length..].TrimStart('.');
            foreach (var field in descriptor.Fields)
            {
                var oneof = field.ShouldSerializeOneofIndex() && !field.Proto3Optional
                    ? descriptor.OneofDecls[field.OneofIndex].Name
                    : null;
                AddField(message, Link(field, file, message.FullName, oneof), field.JsonName);
            }

            if (message.IsMapEntry && !(message.Fields.ContainsKey(1) && message.Fields.ContainsKey(2)))
            {
                throw new SchemaException($"the map entry {message.FullName} needs the fields 1 and 2");
            }
        }

        all.ForEach(type => Extend(type.Descriptor.Extensions, file, type.Message.FullName));
        Extend(file.Extensions, file, file.Package);
        foreach (var method in file.Services.SelectMany(service => service.Methods))
        {
            method.InputType = "." + Require(method.InputType, file.Package).FullName;
            method.OutputType = "." + Require(method.OutputType, file.Package).FullName;
        }

        return messages;
    }

    private static void AddField(ProtoMessage message, ProtoField field, string jsonName)
    {
        message.Fields.TryAdd(field.Number, field);
        message.Named[field.Name] = field;
        message.Named.TryAdd(jsonName, field);
        if (field.IsRequired)
        {
            message.Required.Add(field);
        }
    }

    private static string? LabelOf(FieldDescriptorProto field, bool isProto2) => field.label switch
    {
        FieldLabel.LabelRepeated => "repeated",
        FieldLabel.LabelRequired => "required",
        _ when field.Options?.Features?.field_presence == FeatureSet.FieldPresence.LegacyRequired => "required",
        _ => field.Proto3Optional || (isProto2 && !field.ShouldSerializeOneofIndex()) ? "optional" : null,
    };

    private ProtoType Require(string name, string scope) => Resolve(name, scope)
        ?? throw new SchemaException($"the type {name} is not defined, here or in an imported file");

    private List<ProtoMessage> Declare(
        List<DescriptorProto> messages,
        List<EnumDescriptorProto> enums,
        string scope,
        List<(DescriptorProto, ProtoMessage)> all)
    {
        foreach (var descriptor in enums)
        {
            var type = new ProtoEnum(SchemaLimits.CheckName(Qualify(scope, descriptor.Name)));
            _types[type.FullName] = type;
            foreach (var value in descriptor.Values)
            {
                type.Names.TryAdd(value.Number, value.Name);
                if (!type.Numbers.TryAdd(value.Name, value.Number))
                {
                    throw new SchemaException($"the enum {type.FullName} has the value {value.Name} twice");
                }
            }
        }

        return messages.ConvertAll(descriptor =>
        {
            var name = SchemaLimits.CheckName(Qualify(scope, descriptor.Name));
            var message = new ProtoMessage(name) { IsMapEntry = descriptor.Options?.MapEntry == true };
            _types[name] = message;
            all.Add((descriptor, message));
            message.Nested.AddRange(Declare(descriptor.NestedTypes, descriptor.EnumTypes, name, all));
            return message;
        });
    }

    private void Extend(List<FieldDescriptorProto> extensions, FileDescriptorProto file, string scope)
    {
        foreach (var extension in extensions)
        {
            var message = Require(extension.Extendee, scope) as ProtoMessage
                ?? throw new SchemaException($"{extension.Extendee} cannot be extended: it is not a message");
            extension.Extendee = "." + message.FullName;
            var name = $"[{Qualify(scope, extension.Name)}]";
            AddField(message, Link(extension, file, scope, null) with { Name = name, OmitsZero = false }, name);
        }
    }

    private ProtoField Link(FieldDescriptorProto field, FileDescriptorProto file, string scope, string? oneof)
    {
        var type = string.IsNullOrEmpty(field.TypeName) ? null : Require(field.TypeName, scope);
        if (type is not null)
        {
            field.TypeName = "." + type.FullName;
            field.type = type is ProtoEnum ? FieldType.TypeEnum
                : field.type == FieldType.TypeGroup ? FieldType.TypeGroup : FieldType.TypeMessage;
        }

        var isProto2 = file.Syntax is not ("proto3" or "editions");
        var label = LabelOf(field, isProto2);
        var encoding = field.Options?.Features is { } own && own.ShouldSerializemessage_encoding()
            ? own.message_encoding
            : file.Options?.Features?.message_encoding;
        var isDelimited = encoding == FeatureSet.MessageEncoding.Delimited
            && type is ProtoMessage { IsMapEntry: false }
            && _types.GetValueOrDefault(scope) is not ProtoMessage { IsMapEntry: true };
        var presence = field.Options?.Features is { } features && features.ShouldSerializefield_presence()
            ? features.field_presence
            : file.Options?.Features?.field_presence;
        return new(field.Name, field.Number, isDelimited ? FieldType.TypeGroup : field.type, type)
        {
            Label = label,
            Oneof = oneof,
            IsClosed = isProto2 && type is ProtoEnum,
            IsSourceOnly = field.Options?.Retention == FieldOptions.OptionRetention.RetentionSource,
            IsPacked = field.Options is { } options && options.ShouldSerializePacked() ? options.Packed : !isProto2,
            OmitsZero = file.Syntax == "proto3" && label is null && oneof is null && type is not ProtoMessage,
            HasImplicitPresence = (file.Syntax == "proto3" || presence == FeatureSet.FieldPresence.Implicit)
                && label is null && oneof is null && type is not ProtoMessage && string.IsNullOrEmpty(field.Extendee),
        };
    }
}
