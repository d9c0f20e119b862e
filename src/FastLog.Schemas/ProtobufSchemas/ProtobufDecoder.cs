using System.Text;
using FieldType = Google.Protobuf.Reflection.FieldDescriptorProto.Type;

namespace FastLog.Schemas.ProtobufSchemas;

/// <summary>Turns one message into Protobuf's JSON, with the field names of the .proto file.</summary>
/// <param name="size">The size of the record.</param>
/// <param name="isPlain">Whether maps and well-known types are printed like any other message.</param>
/// <param name="types">The messages that an Any is unpacked to. Any other shows its URL and its bytes.</param>
internal sealed class ProtobufDecoder(int size, bool isPlain = false, ProtoTypes? types = null)
{
    private readonly StringBuilder _json = new();
    private readonly int _charsMax = SchemaLimits.ConvertedSizeOf(size);

    public string Decode(ProtoMessage message, ReadOnlyMemory<byte> bytes) =>
        AppendMessage(message, [new(WireType.Sized, 0, bytes)], 0).ToString();

    private StringBuilder AppendMessage(ProtoMessage message, List<WireValue> parts, int depth)
    {
        SchemaLimits.CheckDepth(depth, "the record");
        var fields = WireFields.Read(message, parts, mayBePartial: isPlain);
        if (!isPlain && message.WellKnown is not null && TryAppendWellKnown(message, fields, depth))
        {
            return _json;
        }

        _json.Append('{');
        return AppendFields(message, fields, depth).Append('}');
    }

    private StringBuilder AppendFields(ProtoMessage message, Dictionary<int, List<WireValue>> fields, int depth)
    {
        foreach (var (number, values) in fields.OrderBy(pair => pair.Key))
        {
            _json.AppendKey(message.Fields[number].Name);
            AppendField(message.Fields[number], values, depth + 1);
        }

        return _json;
    }

    private bool TryAppendAny(Dictionary<int, List<WireValue>> fields, int depth)
    {
        var url = WireReader.Text(fields.GetValueOrDefault(1, []).LastOrDefault().Bytes.Span);
        if (types?.OfUrl(url) is not { } packed)
        {
            return false;
        }

        var start = _json.Length;
        List<WireValue> value = [fields.GetValueOrDefault(2, []).LastOrDefault()];
        try
        {
            _json.Append('{').AppendKey("@type").AppendQuoted(url).Append(packed.HasOwnJson ? ",\"value\":" : "");
            (packed.HasOwnJson
                ? AppendMessage(packed, value, depth)
                : AppendFields(packed, WireFields.Read(packed, value), depth)).Append('}');
            return true;
        }
        catch (SchemaException e) when (e is not SchemaTooLargeException)
        {
            // The record is valid whatever its Any holds.
            _json.Length = start;
            return false;
        }
    }

    private bool TryAppendWellKnown(ProtoMessage message, Dictionary<int, List<WireValue>> fields, int depth)
    {
        if (message.IsAny)
        {
            return TryAppendAny(fields, depth + 1);
        }

        if (message.IsWrapper || (message.WellKnown == "Value" && fields.Count == 1))
        {
            var number = message.IsWrapper ? 1 : fields.Keys.First();
            AppendField(message.Fields[number], fields.GetValueOrDefault(number, []), depth + 1);
            return true;
        }

        var text = WellKnownText.Print(message.WellKnown!, fields);
        if (text is not null)
        {
            _json.AppendQuoted(text);
        }

        return text is not null;
    }

    private StringBuilder AppendField(ProtoField field, List<WireValue> values, int depth)
    {
        if (!field.IsRepeated)
        {
            return AppendValue(field, values, depth);
        }

        if (!isPlain && field.Message is { IsMapEntry: true } entry)
        {
            return AppendMap(entry, values, depth);
        }

        _json.Append('[');
        foreach (var item in WireFields.Items(field, values))
        {
            _json.AppendComma();
            AppendValue(field, [item], depth);
        }

        return _json.Append(']');
    }

    private StringBuilder AppendMap(ProtoMessage entry, List<WireValue> entries, int depth)
    {
        _json.Append('{');
        foreach (var fields in entries.Select(bytes => WireFields.Read(entry, [bytes])))
        {
            var quotes = entry.Fields[1].Kind is FieldType.TypeInt32 or FieldType.TypeUint32 or FieldType.TypeSint32
                or FieldType.TypeFixed32 or FieldType.TypeSfixed32 or FieldType.TypeBool ? 1 : 0;
            _json.AppendComma().Append('"', quotes);
            AppendValue(entry.Fields[1], fields.GetValueOrDefault(1, []), depth).Append('"', quotes).Append(':');
            AppendValue(entry.Fields[2], fields.GetValueOrDefault(2, []), depth);
        }

        return _json.Append('}');
    }

    /// <summary>The last of the values counts, and none means zero.</summary>
    private StringBuilder AppendValue(ProtoField field, List<WireValue> values, int depth)
    {
        SchemaLimits.CheckConverted(_json.Length, _charsMax);
        var (_, number, bytes) = values.LastOrDefault();
        return field.Kind switch
        {
            FieldType.TypeMessage or FieldType.TypeGroup => AppendMessage(field.Message!, values, depth),
            FieldType.TypeString => _json.AppendQuoted(WireReader.Text(bytes.Span)),
            FieldType.TypeBytes => _json.AppendQuoted(Convert.ToBase64String(bytes.Span)),
            FieldType.TypeBool => _json.Append(number == 0 ? "false" : "true"),
            FieldType.TypeDouble => _json.AppendNumber(BitConverter.UInt64BitsToDouble(number)),
            FieldType.TypeFloat => _json.AppendNumber(BitConverter.UInt32BitsToSingle((uint)number)),
            FieldType.TypeUint32 or FieldType.TypeFixed32 => _json.AppendNumber((uint)number),
            FieldType.TypeSint32 => _json.AppendNumber(WireReader.Unzigzag((uint)number)),
            FieldType.TypeInt64 or FieldType.TypeSfixed64 => _json.Append('"').AppendNumber((long)number).Append('"'),
            FieldType.TypeUint64 or FieldType.TypeFixed64 => _json.Append('"').AppendNumber(number).Append('"'),
            FieldType.TypeSint64 => _json.Append('"').AppendNumber(WireReader.Unzigzag(number)).Append('"'),
            FieldType.TypeEnum when !isPlain && field.TypeName == WellKnownText.NullValue => _json.Append("null"),
            FieldType.TypeEnum when ((ProtoEnum)field.Type!).Names.TryGetValue((int)number, out var name)
                => _json.AppendQuoted(name),
            _ => _json.AppendNumber((int)number),
        };
    }
}
