using System.Globalization;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using FieldType = Google.Protobuf.Reflection.FieldDescriptorProto.Type;

namespace FastLog.Schemas.ProtobufSchemas;

/// <summary>Turns Protobuf's JSON into a message.</summary>
internal static class ProtobufEncoder
{
    public static List<byte> Encode(ProtoMessage message, JsonElement json)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        List<byte> bytes = [];
        foreach (var (field, value) in FieldsOf(message, json).OrderBy(given => given.Field.Number))
        {
            WriteField(bytes, message, field, value);
        }

        return bytes;
    }

    private static List<(ProtoField Field, JsonElement Value)> FieldsOf(ProtoMessage message, JsonElement json)
    {
        if (message.IsWrapper)
        {
            return [(message.Fields[1], json)];
        }

        if (message.WellKnown == "Value")
        {
            var kind = json.ValueKind switch
            {
                JsonValueKind.Null => "null",
                JsonValueKind.Number => "number",
                JsonValueKind.String => "string",
                JsonValueKind.Object => "struct",
                JsonValueKind.Array => "list",
                _ => "bool",
            };
            return [(message.Named[kind + "_value"], json)];
        }

        var fields = json.ValueKind == JsonValueKind.String
            ? WellKnownText.Parse(message.WellKnown, json.GetString()!)
            : json;
        return fields is { ValueKind: JsonValueKind.Object } properties
            ? NamedFields(message, properties)
            : throw new SchemaException($"expected {message.FullName}, found {json.Shown()}");
    }

    private static List<(ProtoField Field, JsonElement Value)> NamedFields(ProtoMessage message, JsonElement json)
    {
        List<(ProtoField, JsonElement)> given = [];
        HashSet<string> taken = [];
        foreach (var property in json.EnumerateObject())
        {
            var field = message.Named.GetValueOrDefault(property.Name)
                ?? throw new SchemaException($"{message.FullName} has no field {property.Name}");
            if (property.Value.ValueKind == JsonValueKind.Null
                && (field.IsRepeated
                    || field.Type?.FullName is not ("google.protobuf.Value" or WellKnownText.NullValue)))
            {
                continue;
            }

            if (!taken.Add(field.Oneof ?? field.Name))
            {
                throw new SchemaException($"{message.FullName}.{field.Oneof ?? field.Name} takes only one value");
            }

            given.Add((field, property.Value));
        }

        return message.Required.Find(field => !taken.Contains(field.Name)) is { } missing
            ? throw new SchemaException($"{message.FullName}.{missing.Name} is required, but missing")
            : given;
    }

    private static void WriteField(List<byte> bytes, ProtoMessage owner, ProtoField field, JsonElement json)
    {
        if (!field.IsRepeated)
        {
            WriteTagged(bytes, owner, field, json);
        }
        else if (field.Message is { IsMapEntry: true } entry)
        {
            foreach (var pair in Expect(json, JsonValueKind.Object, owner, field).EnumerateObject())
            {
                List<byte> inner = [];
                var key = entry.Fields[1].Kind == FieldType.TypeBool && pair.Name is "true" or "false"
                    ? pair.Name
                    : new StringBuilder().AppendQuoted(pair.Name).ToString();
                WriteTagged(inner, entry, entry.Fields[1], JsonText.Parse(key));
                WriteTagged(inner, entry, entry.Fields[2], pair.Value);
                WriteTag(bytes, field, WireType.Sized);
                WriteSized(bytes, inner);
            }
        }
        else if (Expect(json, JsonValueKind.Array, owner, field).EnumerateArray().ToList() is [_, ..] items)
        {
            if (field is { IsPacked: true, IsNumeric: true })
            {
                List<byte> packed = [];
                items.ForEach(item => WriteValue(packed, owner, field, item));
                WriteTag(bytes, field, WireType.Sized);
                WriteSized(bytes, packed);
            }
            else
            {
                items.ForEach(item => WriteTagged(bytes, owner, field, item));
            }
        }
    }

    private static void WriteTagged(List<byte> bytes, ProtoMessage owner, ProtoField field, JsonElement json)
    {
        var start = bytes.Count;
        WriteTag(bytes, field, field.Wire);
        var valueStart = bytes.Count;
        WriteValue(bytes, owner, field, json);
        if (field.OmitsZero && bytes.FindIndex(valueStart, next => next != 0) < 0)
        {
            bytes.RemoveRange(start, bytes.Count - start);
        }
    }

    private static void WriteTag(List<byte> bytes, ProtoField field, WireType wire) =>
        bytes.AddVarint(((ulong)field.Number << 3) | (uint)wire);

    private static void WriteSized(List<byte> bytes, IReadOnlyCollection<byte> content)
    {
        bytes.AddVarint((ulong)content.Count);
        bytes.AddRange(content);
    }

    private static void WriteValue(List<byte> bytes, ProtoMessage owner, ProtoField field, JsonElement json)
    {
        switch (field.Kind)
        {
            case FieldType.TypeMessage:
                WriteSized(bytes, Encode(field.Message!, json));
                break;
            case FieldType.TypeGroup:
                bytes.AddRange(Encode(field.Message!, json));
                WriteTag(bytes, field, WireType.GroupEnd);
                break;
            case FieldType.TypeString:
                WriteSized(
                    bytes, Encoding.UTF8.GetBytes(Expect(json, JsonValueKind.String, owner, field).GetString()!));
                break;
            case FieldType.TypeBytes:
                var base64 = Expect(json, JsonValueKind.String, owner, field).GetString()!;
                WriteSized(bytes, FromBase64(base64) ?? throw Misfit(json, owner, field));
                break;
            case var _ when field.Wire == WireType.Varint:
                bytes.AddVarint(Bits(field, json) ?? throw Misfit(json, owner, field));
                break;
            default:
                var size = field.Wire == WireType.Fixed32 ? 4 : 8;
                bytes.AddLittleEndian(Bits(field, json) ?? throw Misfit(json, owner, field), size);
                break;
        }
    }

    private static ulong? Bits(ProtoField field, JsonElement json) => (field.Kind, json.ValueKind) switch
    {
        (FieldType.TypeBool, _) =>
            json.ValueKind switch { JsonValueKind.True => 1UL, JsonValueKind.False => 0, _ => null },
        (FieldType.TypeDouble, _) => Real(json) is { } real ? BitConverter.DoubleToUInt64Bits(real) : null,
        (FieldType.TypeFloat, _) => Real(json) is { } real && float.IsFinite((float)real) == double.IsFinite(real)
            ? BitConverter.SingleToUInt32Bits((float)real)
            : null,
        (FieldType.TypeEnum, JsonValueKind.Null) when field.TypeName == WellKnownText.NullValue => 0,
        (FieldType.TypeEnum, JsonValueKind.String) =>
            ((ProtoEnum)field.Type!).Numbers.TryGetValue(json.GetString()!, out var number) ? (ulong)number : null,
        (FieldType.TypeUint32 or FieldType.TypeFixed32, _) => Number<uint>(json),
        (FieldType.TypeUint64 or FieldType.TypeFixed64, _) => Number<ulong>(json),
        (FieldType.TypeInt64 or FieldType.TypeSfixed64, _) => (ulong?)Number<long>(json),
        (FieldType.TypeSint32, _) => Zigzag(Number<int>(json)),
        (FieldType.TypeSint64, _) => Zigzag(Number<long>(json)),
        _ => (ulong?)Number<int>(json),
    };

    private static ulong? Zigzag(long? value) => (ulong?)((value << 1) ^ (value >> 63));

    private static double? Real(JsonElement json) =>
        json.AsFloating() ?? (Number<double>(json) is { } real && double.IsFinite(real) ? real : null);

    /// <summary>Any number may also stand in a string.</summary>
    private static T? Number<T>(JsonElement json)
        where T : struct, INumberBase<T> =>
        T.TryParse(json.GetRawText().Trim('"'), NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
            ? number
            : null;

    /// <summary>Both alphabets are allowed, with or without padding.</summary>
    private static byte[]? FromBase64(string text)
    {
        var standard = text.Replace('-', '+').Replace('_', '/').PadRight((text.Length + 3) / 4 * 4, '=');
        var bytes = new byte[standard.Length];
        return Convert.TryFromBase64String(standard, bytes, out var length) ? bytes[..length] : null;
    }

    private static JsonElement Expect(JsonElement json, JsonValueKind kind, ProtoMessage owner, ProtoField field) =>
        json.ValueKind == kind ? json : throw Misfit(json, owner, field);

    private static SchemaException Misfit(JsonElement json, ProtoMessage owner, ProtoField field) => new(
        $"{owner.FullName}.{field.Name}: expected {(field.IsRepeated ? "repeated " : "")}{field.TypeName}, "
        + $"found {json.Shown()}");
}
