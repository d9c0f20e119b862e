using System.Globalization;
using System.Numerics;
using System.Text;
using System.Text.Json;
using FieldType = Google.Protobuf.Reflection.FieldDescriptorProto.Type;

namespace FastLog.Schemas.ProtobufSchemas;

/// <summary>Turns Protobuf's JSON into a message.</summary>
internal sealed class ProtobufEncoder(ProtoTypes types)
{
    private const string TypeKey = "@type";

    private int _depth;

    /// <summary>Writes a string, bytes, a message or a group, with its tag.</summary>
    public static void WriteBytes(List<byte> bytes, ProtoField field, IReadOnlyCollection<byte> content)
    {
        if (field.Wire == WireType.GroupStart)
        {
            WriteTag(bytes, field, WireType.GroupStart);
            bytes.AddRange(content);
            WriteTag(bytes, field, WireType.GroupEnd);
        }
        else if (content.Count > 0 || !field.OmitsZero)
        {
            WriteTag(bytes, field, WireType.Sized);
            bytes.AddVarint((ulong)content.Count);
            bytes.AddRange(content);
        }
    }

    /// <summary>Writes a number, a bool or an enum, with its tag.</summary>
    public static bool TryWriteNumber(List<byte> bytes, ProtoField field, JsonElement json)
    {
        var bits = Bits(field, json);
        if (bits > 0 || (bits == 0 && !field.OmitsZero))
        {
            WriteTag(bytes, field, field.Wire);
            WriteBits(bytes, field, bits.Value);
        }

        return bits is not null;
    }

    public List<byte> Encode(ProtoMessage message, JsonElement json) =>
        TryEncode(message, json) ?? throw new SchemaException($"expected {message.FullName}, found {json.Shown()}");

    private List<byte>? TryEncode(ProtoMessage message, JsonElement json)
    {
        SchemaLimits.CheckDepth(_depth++, "the record");
        var bytes = message.IsAny && json.FindText(TypeKey) is { } url ? Pack(message, url, json)
            : FieldsOf(message, json) is { } fields ? Write(message, fields)
            : null;
        _depth--;
        return bytes;
    }

    private List<byte> Write(ProtoMessage message, List<(ProtoField Field, JsonElement Value)> fields)
    {
        List<byte> bytes = [];
        foreach (var (field, value) in fields.OrderBy(given => given.Field.Number))
        {
            WriteField(bytes, message, field, value);
        }

        return bytes;
    }

    private List<byte> Pack(ProtoMessage any, string url, JsonElement json)
    {
        var packed = types.OfUrl(url)
            ?? throw new SchemaException($"{TypeKey}: {url} is not the URL of a message in the schema or its imports");
        var rest = json.EnumerateObject().Where(property => property.Name != TypeKey).ToList();
        var value = !packed.HasOwnJson ? Write(packed, NamedFields(packed, rest))
            : rest is [{ Name: "value" } only] ? Encode(packed, only.Value)
            : throw new SchemaException($"an Any of {packed.FullName} has the keys {TypeKey} and value");
        List<byte> bytes = [];
        WriteBytes(bytes, any.Fields[1], Encoding.UTF8.GetBytes(url));
        WriteBytes(bytes, any.Fields[2], value);
        return bytes;
    }

    private static List<(ProtoField Field, JsonElement Value)>? FieldsOf(ProtoMessage message, JsonElement json)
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
            ? NamedFields(message, properties.EnumerateObject())
            : null;
    }

    private static List<(ProtoField Field, JsonElement Value)> NamedFields(
        ProtoMessage message, IEnumerable<JsonProperty> properties)
    {
        List<(ProtoField, JsonElement)> given = [];
        HashSet<string> taken = [];
        foreach (var property in properties)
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

    private void WriteField(List<byte> bytes, ProtoMessage owner, ProtoField field, JsonElement json)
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
                WriteBytes(bytes, field, inner);
            }
        }
        else if (Expect(json, JsonValueKind.Array, owner, field).EnumerateArray().ToList() is [_, ..] items)
        {
            if (field is { IsPacked: true, IsNumeric: true })
            {
                List<byte> packed = [];
                items.ForEach(item => WriteBits(packed, field, Bits(field, item) ?? throw Misfit(item, owner, field)));
                WriteBytes(bytes, field, packed);
            }
            else
            {
                items.ForEach(item => WriteTagged(bytes, owner, field, item));
            }
        }
    }

    private void WriteTagged(List<byte> bytes, ProtoMessage owner, ProtoField field, JsonElement json)
    {
        if (field.IsNumeric && TryWriteNumber(bytes, field, json))
        {
            return;
        }

        IReadOnlyCollection<byte>? content = (field.Kind, json.ValueKind) switch
        {
            (FieldType.TypeMessage or FieldType.TypeGroup, _) => TryEncode(field.Message!, json),
            (FieldType.TypeString, JsonValueKind.String) => Encoding.UTF8.GetBytes(json.GetString()!),
            (FieldType.TypeBytes, JsonValueKind.String) => FromBase64(json.GetString()!),
            _ => null,
        };
        WriteBytes(bytes, field, content ?? throw Misfit(json, owner, field));
    }

    private static void WriteTag(List<byte> bytes, ProtoField field, WireType wire) =>
        bytes.AddVarint(((ulong)field.Number << 3) | (uint)wire);

    private static void WriteBits(List<byte> bytes, ProtoField field, ulong bits)
    {
        if (field.Wire == WireType.Varint)
        {
            bytes.AddVarint(bits);
        }
        else
        {
            bytes.AddLittleEndian(bits, field.Wire == WireType.Fixed32 ? 4 : 8);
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
        (FieldType.TypeEnum, _)
            when field.IsClosed && !((ProtoEnum)field.Type!).Names.ContainsKey(Number<int>(json) ?? 0) => null,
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
        return !text.Contains(' ') && Convert.TryFromBase64String(standard, bytes, out var length)
            ? bytes[..length]
            : null;
    }

    private static JsonElement Expect(JsonElement json, JsonValueKind kind, ProtoMessage owner, ProtoField field) =>
        json.ValueKind == kind ? json : throw Misfit(json, owner, field);

    private static SchemaException Misfit(JsonElement json, ProtoMessage owner, ProtoField field) => new(
        $"{owner.FullName}.{field.Name}: expected {(field.IsRepeated ? "repeated " : "")}{field.TypeName}, "
        + $"found {json.Shown()}");
}
