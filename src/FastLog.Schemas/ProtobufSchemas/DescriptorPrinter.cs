using System.Text;
using System.Text.Json;
using FieldType = Google.Protobuf.Reflection.FieldDescriptorProto.Type;

namespace FastLog.Schemas.ProtobufSchemas;

/// <summary>
/// Turns a FileDescriptorProto, which most serializers send, into a .proto file. The descriptor is itself a record, so
/// it is decoded like one. <see cref="ProtoLayout"/> arranges the text afterwards.
/// </summary>
internal sealed class DescriptorPrinter(ProtoTypes types, byte[] descriptor)
{
    private const int FieldNumberMax = 536_870_911;

    private readonly StringBuilder _text = new();
    private string _syntax = "";

    public string Print()
    {
        var file = JsonText.ParseSchema(Decode());
        _syntax = file.FindText("syntax") is { Length: > 0 } syntax ? syntax : "proto2";
        _text.Clear();
        Line(_syntax == "editions"
            ? $"edition = {Quoted(file.FindText("edition")?.Replace("EDITION_", "") ?? "")};"
            : $"syntax = {Quoted(_syntax)};");
        Line(file.FindText("package") is { Length: > 0 } package ? $"package {package};" : "");
        var exported = Items(file, "public_dependency").Select(index => index.GetInt32()).ToHashSet();
        var weak = Items(file, "weak_dependency").Select(index => index.GetInt32()).ToHashSet();
        foreach (var (index, path) in Items(file, "dependency").Index())
        {
            var kind = exported.Contains(index) ? "public" : weak.Contains(index) ? "weak" : "";
            Line($"import {kind} {Quoted(path.GetString()!)};");
        }

        Items(file, "option_dependency").ForEach(path => Line($"import option {Quoted(path.GetString()!)};"));
        PrintOptions(file, "FileOptions");
        PrintTypes(file, ByName(Items(file, "message_type")));
        Items(file, "service").ForEach(PrintService);
        return _text.ToString();
    }

    private static List<JsonElement> Items(JsonElement json, string key) =>
        json.Find(key) is { } array ? [.. array.EnumerateArray()] : [];

    private static string Name(JsonElement json) => json.FindText("name") ?? "";

    private static OrderedDictionary<string, JsonElement> ByName(List<JsonElement> messages) =>
        new(messages.Select(type => KeyValuePair.Create(Name(type), type)));

    private static string Visibility(JsonElement type) =>
        type.FindText("visibility") switch { "VISIBILITY_LOCAL" => "local", "VISIBILITY_EXPORT" => "export", _ => "" };

    private static int Number(JsonElement json, string key) => json.Find(key)?.GetInt32() ?? 0;

    private static bool IsSet(JsonElement json, string key) => json.Find(key)?.GetBoolean() == true;

    private static string Quoted(string text, char plainMax = char.MaxValue) => '"' + string.Concat(text.Select(c =>
        c is '"' or '\\' ? "\\" + c
        : c < ' ' || c > plainMax ? "\\" + Convert.ToString(c, 8).PadLeft(3, '0')
        : c.ToString())) + '"';

    private static string TypeOf(JsonElement field) => field.FindText("type_name") is { Length: > 0 } name
        ? name
        : (field.FindText("type") ?? "").Replace("TYPE_", "").ToLowerInvariant();

    private static string JsonNameOf(string name) => string.Concat(name.Split('_').Select(
        (word, index) => index == 0 || word == "" ? word : char.ToUpperInvariant(word[0]) + word[1..]));

    private static IEnumerable<(ProtoField Field, JsonElement Value)> Values(ProtoMessage type, JsonElement json) =>
        from property in json.EnumerateObject()
        let member = type.Named[property.Name]
        from value in member.IsRepeated ? Items(json, property.Name) : [property.Value]
        select (member, value);

    private static string Literal(ProtoField field, JsonElement value) => field.Kind switch
    {
        FieldType.TypeString => Quoted(value.GetString()!),
        FieldType.TypeBytes => Quoted(Encoding.Latin1.GetString(value.GetBytesFromBase64()), '~'),
        FieldType.TypeMessage or FieldType.TypeGroup => "{ " + string.Join(", ", Values(field.Message!, value)
            .Select(inner => $"{inner.Field.Name}: {Literal(inner.Field, inner.Value)}")) + " }",
        FieldType.TypeFloat or FieldType.TypeDouble => value.GetRawText().Trim('"').Replace("inity", "")
            .ToLowerInvariant(),
        _ => value.GetRawText().Trim('"'),
    };

    private string Decode()
    {
        try
        {
            return new ProtobufDecoder(descriptor.Length, isPlain: true)
                .Decode(Type("FileDescriptorProto"), descriptor);
        }
        catch (SchemaException e) when (e is not SchemaTooLargeException)
        {
            throw new SchemaException("the schema is neither a .proto file nor a FileDescriptorProto in base64", e);
        }
    }

    private ProtoMessage Type(string name) => (ProtoMessage)types.Resolve(name, "google.protobuf")!;

    private void Line(string line)
    {
        if (_text.Append(line).Append('\n').Length > SchemaLimits.TotalCharsMax)
        {
            throw new SchemaTooLargeException($"the schema has more than {SchemaLimits.TotalCharsMax} characters");
        }
    }

    private IEnumerable<string> Options(JsonElement owner, string type) => owner.Find("options") is { } options
        ? Values(Type(type), options).SelectMany(option => option.Field.Name switch
        {
            "uninterpreted_option" => [],
            "features" => Values(option.Field.Message!, option.Value).Select(feature => "features." + Option(feature)),
            _ => [Option(option)],
        })
        : [];

    private static string Option((ProtoField Field, JsonElement Value) option) =>
        $"{option.Field.Name.Replace('[', '(').Replace(']', ')')} = {Literal(option.Field, option.Value)}";

    private static string Bracketed(IEnumerable<string> options) =>
        string.Join(", ", options) is { Length: > 0 } text ? $" [{text}]" : "";

    private void PrintOptions(JsonElement owner, string type) =>
        Line(string.Concat(Options(owner, type).Select(option => $"option {option};")));

    private void PrintRanges(JsonElement owner, string key, string keyword, int beyond)
    {
        foreach (var range in Items(owner, key))
        {
            var (start, end) = (Number(range, "start"), Number(range, "end") - beyond);
            var isMax = end == int.MaxValue || (beyond == 1 && end >= FieldNumberMax);
            var options = Bracketed(Options(range, "ExtensionRangeOptions"));
            Line($"{keyword} {start}{(start == end ? "" : isMax ? " to max" : $" to {end}")}{options};");
        }
    }

    private void PrintReserved(JsonElement owner, int beyond)
    {
        PrintRanges(owner, "reserved_range", "reserved", beyond);
        foreach (var name in Items(owner, "reserved_name").Select(item => item.GetString()!))
        {
            Line($"reserved {(_syntax == "editions" ? name : Quoted(name))};");
        }
    }

    private void PrintMessage(string head, JsonElement message)
    {
        Line(head + " {");
        PrintOptions(message, "MessageOptions");
        PrintReserved(message, beyond: 1);
        PrintRanges(message, "extension_range", "extensions", beyond: 1);
        var nested = ByName(Items(message, "nested_type"));
        var fields = Items(message, "field")
            .ToLookup(field => IsSet(field, "proto3_optional") ? null : field.Find("oneof_index")?.GetInt32());
        foreach (var field in fields[null])
        {
            PrintField(field, nested, isInOneof: false);
        }

        foreach (var (index, oneof) in Items(message, "oneof_decl").Index().Where(item => fields.Contains(item.Index)))
        {
            Line($"oneof {Name(oneof)} {{");
            PrintOptions(oneof, "OneofOptions");
            fields[index].ToList().ForEach(field => PrintField(field, nested, isInOneof: true));
            Line("}");
        }

        PrintTypes(message, nested);
        Line("}");
    }

    private void PrintFirst(OrderedDictionary<string, JsonElement> nested, int count)
    {
        for (; count > 0; count--)
        {
            var (name, message) = nested.GetAt(0);
            nested.RemoveAt(0);
            PrintMessage($"{Visibility(message)} message {name}", message);
        }
    }

    /// <summary>A map or a group takes its own type out of the nested ones.</summary>
    private void PrintField(JsonElement field, OrderedDictionary<string, JsonElement> nested, bool isInOneof)
    {
        var type = TypeOf(field);
        var label = (field.FindText("label") ?? "LABEL_OPTIONAL").Replace("LABEL_", "").ToLowerInvariant();
        var isShown = label == "repeated" || IsSet(field, "proto3_optional") || (_syntax == "proto2" && !isInOneof);
        label = isShown ? label : "";
        var ownName = type[(type.LastIndexOf('.') + 1)..];
        if (nested.TryGetValue(ownName, out var own))
        {
            if (field.FindText("type") == "TYPE_GROUP" && _syntax == "proto2")
            {
                nested.Remove(ownName);
                PrintMessage(
                    $"{label} group {ownName} = {Number(field, "number")}{Bracketed(FieldOptions(field))}", own);
                return;
            }

            if (own.Find("options") is { } options && IsSet(options, "map_entry"))
            {
                PrintFirst(nested, nested.IndexOf(ownName));
                nested.Remove(ownName);
                (label, type) = ("", $"map<{string.Join(", ", Items(own, "field").Select(TypeOf))}>");
            }
        }

        Line($"{label} {type} {Name(field)} = {Number(field, "number")}{Bracketed(FieldOptions(field))};");
    }

    private IEnumerable<string> FieldOptions(JsonElement field)
    {
        if (field.FindText("default_value") is { } value)
        {
            // The default of bytes is stored with its escapes.
            yield return "default = "
                + TypeOf(field) switch { "string" => Quoted(value), "bytes" => $"\"{value}\"", _ => value };
        }

        if (field.FindText("json_name") is { Length: > 0 } name && name != JsonNameOf(Name(field)))
        {
            yield return "json_name = " + Quoted(name);
        }

        foreach (var option in Options(field, "FieldOptions"))
        {
            yield return option;
        }
    }

    private void PrintTypes(JsonElement owner, OrderedDictionary<string, JsonElement> nested)
    {
        foreach (var type in Items(owner, "enum_type"))
        {
            Line($"{Visibility(type)} enum {Name(type)} {{");
            PrintOptions(type, "EnumOptions");
            PrintReserved(type, beyond: 0);
            foreach (var value in Items(type, "value"))
            {
                Line($"{Name(value)} = {Number(value, "number")}{Bracketed(Options(value, "EnumValueOptions"))};");
            }

            Line("}");
        }

        foreach (var extensions in Items(owner, "extension").GroupBy(field => field.FindText("extendee")))
        {
            Line($"extend {extensions.Key} {{");
            extensions.ToList().ForEach(field => PrintField(field, nested, isInOneof: false));
            Line("}");
        }

        PrintFirst(nested, nested.Count);
    }

    private void PrintService(JsonElement service)
    {
        Line($"service {Name(service)} {{");
        PrintOptions(service, "ServiceOptions");
        foreach (var method in Items(service, "method"))
        {
            var input = (IsSet(method, "client_streaming") ? "stream " : "") + method.FindText("input_type");
            var output = (IsSet(method, "server_streaming") ? "stream " : "") + method.FindText("output_type");
            Line($"rpc {Name(method)} ({input}) returns ({output}) {{");
            PrintOptions(method, "MethodOptions");
            Line("}");
        }

        Line("}");
    }
}
