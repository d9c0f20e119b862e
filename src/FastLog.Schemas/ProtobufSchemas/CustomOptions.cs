using System.Globalization;
using System.Text;
using Google.Protobuf.Reflection;
using ProtoBuf;
using FieldType = Google.Protobuf.Reflection.FieldDescriptorProto.Type;

namespace FastLog.Schemas.ProtobufSchemas;

/// <summary>
/// Writes a file's custom options into its descriptor, as protoc does. Serializers find the fields to encrypt by them.
/// </summary>
internal sealed class CustomOptions(ProtoTypes types)
{
    private const string SealMark = "sealed:";

    /// <summary>What no import declares, or does not fit its declaration. A descriptor has no number for it.</summary>
    public List<string> Unresolved { get; } = [];

    /// <summary>
    /// protobuf-net flattens the value of an option, so two messages of a list become one, and it refuses some valid
    /// spellings. So each value passes through it as one string.
    /// </summary>
    public static List<ProtoStatement> Seal(List<ProtoStatement> block) => block.ConvertAll(statement =>
        new ProtoStatement(SealTokens(statement), statement.Body is null ? null : Seal(statement.Body)));

    public void Resolve(FileDescriptorProto file)
    {
        Resolve(file.Options, file.Options?.UninterpretedOptions, file.Package, "");
        Resolve(file.MessageTypes, file.EnumTypes, file.Extensions, file.Package);
        foreach (var service in file.Services)
        {
            var scope = ProtoTypes.Qualify(file.Package, service.Name);
            Resolve(service.Options, service.Options?.UninterpretedOptions, file.Package, service.Name);
            service.Methods.ForEach(one => Resolve(one.Options, one.Options?.UninterpretedOptions, scope, one.Name));
        }
    }

    private static List<string> SealTokens(ProtoStatement statement) => statement.Tokens switch
    {
        ["option", .. var option] => ["option", .. SealOne(option)],

        // protobuf-net reads no options on a group of proto2, so only the text keeps them.
        ["group", ..] or [_, "group", ..] when statement.Body is not null =>
            [.. statement.Tokens.TakeWhile(token => token != "[")],
        var tokens => ProtoStatement.WithOptions(tokens, options => options.Select(SealOne)),
    };

    private static List<string> SealOne(List<string> option)
    {
        if (option is ["default", "=", [not ('"' or '\''), _, ..] number])
        {
            // protoc writes 2e+08, which protobuf-net cannot read.
            return ["default", "=", number[0] + number[1..].Replace("+", "")];
        }

        var start = option.IndexOf("=") + 1;
        if (!option[..start].Exists(token => token == "(" || IsConfluents(token))
            || OptionValue.Parse(option[start..]) is null)
        {
            return option;
        }

        var value = Convert.ToHexString(Encoding.UTF8.GetBytes(string.Join('\n', option[start..])));
        return [.. option[..start], $"\"{SealMark}{value}\""];
    }

    private static List<OptionValue> Unseal(string value) => value.StartsWith(SealMark, StringComparison.Ordinal)
        ? OptionValue.Parse(Encoding.UTF8.GetString(Convert.FromHexString(value[SealMark.Length..])).Split('\n')) ?? []
        : [new(value)];

    /// <summary>Confluent's registry knows its own options also without parentheses.</summary>
    private static bool IsConfluents(string name) => name.StartsWith("confluent.", StringComparison.Ordinal);

    private static ProtoField? FieldOf(ProtoMessage message, string name, string scope) => name is ['[', .. var own, _]
        ? ProtoTypes.Meanings(own, scope).Select(full => message.Named.GetValueOrDefault($"[{full}]"))
            .FirstOrDefault(field => field is not null)
        : message.Named.GetValueOrDefault(name) ?? message.Named.GetValueOrDefault(name.ToLowerInvariant());

    /// <summary>A word of the text format as Protobuf's JSON has it.</summary>
    private static string JsonOf(string word, FieldType kind)
    {
        var sign = word.StartsWith('-') ? "-" : "";
        var number = word.TrimStart('-', '+').ToLowerInvariant() switch
        {
            "true" or "t" or "1" when kind == FieldType.TypeBool => "true",
            "false" or "f" or "0" when kind == FieldType.TypeBool => "false",
            ['0', 'x', .. var hex]
                when ulong.TryParse(hex, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var value) =>
                $"{sign}{value}",
            ['0', ..] octal when octal.All(digit => digit is >= '0' and <= '7') =>
                $"{sign}{octal.Aggregate(UInt128.Zero, (sum, digit) => (8 * sum) + (uint)(digit - '0'))}",
            [not '0', ..] digits when digits.All(char.IsAsciiDigit) => sign + digits,
            _ when kind == FieldType.TypeEnum => null,
            "inf" or "infinity" => $"\"{sign}Infinity\"",
            "nan" => "\"NaN\"",
            _ => null,
        };
        return number
            ?? new StringBuilder().AppendQuoted(kind == FieldType.TypeEnum ? word : word.TrimEnd('f', 'F')).ToString();
    }

    private void Resolve(
        List<DescriptorProto> messages,
        List<EnumDescriptorProto> enums,
        List<FieldDescriptorProto> fields,
        string scope)
    {
        fields.ForEach(one => Resolve(one.Options, one.Options?.UninterpretedOptions, scope, one.Name));
        foreach (var type in enums)
        {
            Resolve(type.Options, type.Options?.UninterpretedOptions, scope, type.Name);
            type.Values.ForEach(one => Resolve(one.Options, one.Options?.UninterpretedOptions, scope, one.Name));
        }

        foreach (var type in messages)
        {
            var inner = ProtoTypes.Qualify(scope, type.Name);
            Resolve(type.Options, type.Options?.UninterpretedOptions, inner, "");
            type.OneofDecls.ForEach(one => Resolve(one.Options, one.Options?.UninterpretedOptions, inner, one.Name));
            type.ExtensionRanges.ForEach(one => Resolve(one.Options, one.Options?.UninterpretedOptions, inner, ""));
            Resolve(type.NestedTypes, type.EnumTypes, [.. type.Fields, .. type.Extensions], inner);
        }
    }

    private void Resolve(IExtensible? options, List<UninterpretedOption>? given, string scope, string owner)
    {
        if (options is null || given is not [_, ..])
        {
            return;
        }

        var type = types.Resolve(options.GetType().Name, "google.protobuf") as ProtoMessage ?? new("");
        var extensions = options.GetExtensionObject(createIfMissing: true);
        var stream = extensions.BeginAppend();
        foreach (var option in given)
        {
            // (a).b = 1 means { [a] { b: 1 } }.
            var path = option.Names.SelectMany(part => part.IsExtension || IsConfluents(part.name_part)
                ? [$"[{part.name_part}]"]
                : part.name_part.Split('.', StringSplitOptions.RemoveEmptyEntries)).ToList();
            SchemaLimits.CheckDepth(path.Count, "an option");
            var whole = Enumerable.Reverse(path).Aggregate(
                Unseal(option.AggregateValue),
                (values, name) => [new(Fields: values.ConvertAll(value => (name, value)))])[0];
            List<byte> bytes = [];
            if (!TryWriteFields(bytes, type, whole, scope))
            {
                Unresolved.Add($"{scope} {owner} {whole}");
            }

            stream.Write([.. bytes]);
        }

        extensions.EndAppend(stream, commit: true);
        given.Clear();
    }

    /// <summary>Writes all fields that fit, so a mistake beside a tag does not take the tag away.</summary>
    private bool TryWriteFields(List<byte> bytes, ProtoMessage message, OptionValue given, string scope)
    {
        var isWhole = given.Fields is not null;
        foreach (var (name, value) in given.Fields ?? [])
        {
            if (message.IsAny && name is ['[', .. var url, _] && types.OfUrl(url) is { } packed)
            {
                ProtobufEncoder.WriteBytes(bytes, message.Fields[1], Encoding.UTF8.GetBytes(url));
                isWhole &= TryWrite(bytes, message.Fields[2] with { Type = packed }, value, scope);
            }
            else
            {
                isWhole &= FieldOf(message, name, scope) is { } field && TryWrite(bytes, field, value, scope);
            }
        }

        return isWhole;
    }

    private bool TryWrite(List<byte> bytes, ProtoField field, OptionValue value, string scope)
    {
        if (field.Message is { } message)
        {
            List<byte> inner = [];
            var isWhole = TryWriteFields(inner, message, value, scope);
            ProtobufEncoder.WriteBytes(bytes, field, inner);
            return isWhole;
        }

        if (value.Fields is not null)
        {
            return false;
        }

        if (field.IsNumeric)
        {
            var word = value.Word ?? Encoding.UTF8.GetString(value.Bytes!);
            return ProtobufEncoder.TryWriteNumber(bytes, field, JsonText.Parse(JsonOf(word, field.Kind)));
        }

        ProtobufEncoder.WriteBytes(bytes, field, value.Bytes ?? Encoding.UTF8.GetBytes(value.Word!));
        return true;
    }
}
