using System.Text;
using System.Text.Json;

namespace FastLog.Schemas.AvroSchemas;

/// <summary>
/// Carries an edit of a record's JSON over to its bytes. The JSON does not name the branch of a union, so encoding all
/// of it again would turn the long 5 of <c>[int, long]</c> into an int. Only what differs is encoded.
/// </summary>
/// <param name="jsonChars">The length of the edited JSON.</param>
internal sealed class AvroEditor(int jsonChars)
{
    /// <summary>The bytes of a value after its edit.</summary>
    /// <param name="type">The type of the value.</param>
    /// <param name="stored">Its bytes before, and no more.</param>
    /// <param name="json">What it is to be.</param>
    /// <param name="path">Where it is in the record, for messages.</param>
    public byte[] Edit(AvroType type, ReadOnlyMemory<byte> stored, JsonElement json, string path) =>
        TextOf(type, stored) == JsonText.Compact(json) ? stored.ToArray() : (type.Kind, json.ValueKind) switch
        {
            ("union", _) => EditUnion(type, stored, json, path),
            ("record", JsonValueKind.Object) => EditRecord(type, stored, json, path),
            ("array", JsonValueKind.Array) => EditArray(type, stored, json, path),
            ("map", JsonValueKind.Object) => EditMap(type, stored, json, path),
            _ => Encode(type, json, path),
        };

    private static JsonElement JsonOf(AvroType type, ReadOnlyMemory<byte> bytes) =>
        JsonText.Parse(new AvroDecoder(bytes.Span).Decode(type), depthMax: JsonText.BracketsMax);

    private static string TextOf(AvroType type, ReadOnlyMemory<byte> bytes) => JsonText.Compact(JsonOf(type, bytes));

    private static ReadOnlyMemory<byte> TakeValue(AvroType type, ref ReadOnlyMemory<byte> bytes)
    {
        var decoder = new AvroDecoder(bytes.Span);
        decoder.DecodeNext(type);
        return Take(decoder.Position, ref bytes);
    }

    private static long TakeNumber(ref ReadOnlyMemory<byte> bytes)
    {
        var reader = new WireReader(bytes.Span);
        var number = reader.Zigzag();
        Take(reader.Position, ref bytes);
        return number;
    }

    private static ReadOnlyMemory<byte> Take(int count, ref ReadOnlyMemory<byte> bytes)
    {
        var taken = bytes[..count];
        bytes = bytes[count..];
        return taken;
    }

    private static List<(string Key, ReadOnlyMemory<byte> Value)> ItemsOf(AvroType type, ReadOnlyMemory<byte> bytes)
    {
        List<(string, ReadOnlyMemory<byte>)> items = [];
        for (var count = TakeNumber(ref bytes); count != 0; count = TakeNumber(ref bytes))
        {
            if (count < 0)
            {
                // The block's size in bytes follows, for readers that skip it.
                TakeNumber(ref bytes);
            }

            for (; count != 0; count -= Math.Sign(count))
            {
                var key = type.Kind == "map" ? WireReader.Text(Take((int)TakeNumber(ref bytes), ref bytes).Span) : "";
                items.Add((key, TakeValue(type.Element!, ref bytes)));
            }
        }

        return items;
    }

    private static byte[] BlockOf(List<byte[]> items)
    {
        List<byte> bytes = [];
        bytes.AddZigzag(items.Count);
        items.ForEach(bytes.AddRange);
        return items.Count == 0 ? [0] : [.. bytes, 0];
    }

    private byte[] Encode(AvroType type, JsonElement json, string path) =>
        new AvroEncoder(jsonChars, isInput: true).Encode(type, json, path);

    /// <summary>A value stays in its branch if it still fits there. A float must also keep all its digits.</summary>
    private byte[] EditUnion(AvroType union, ReadOnlyMemory<byte> stored, JsonElement json, string path)
    {
        var rest = stored;
        var branch = union.Branches[(int)TakeNumber(ref rest)];
        var named = json.ValueKind == JsonValueKind.Object && json.GetPropertyCount() == 1
            ? json.Find(branch.Name) ?? json.Find(branch.ShortName ?? branch.Name)
            : null;
        var edited = TryEdit(json) ?? (named is { } value ? TryEdit(value) : null);
        return edited is null ? Encode(union, json, path) : [.. stored.Span[..^rest.Length], .. edited];

        byte[]? TryEdit(JsonElement wanted)
        {
            try
            {
                var bytes = Edit(branch, rest, wanted, path);
                return branch.Kind is not ("float" or "double") || JsonElement.DeepEquals(JsonOf(branch, bytes), wanted)
                    ? bytes
                    : null;
            }
            catch (SchemaException e) when (e is not SchemaTooLargeException)
            {
                return null;
            }
        }
    }

    private byte[] EditRecord(AvroType record, ReadOnlyMemory<byte> stored, JsonElement json, string path)
    {
        var given = json.EnumerateObject().ToDictionary(property => property.Name, property => property.Value);
        if (given.Keys.FirstOrDefault(name => !record.Fields.ContainsKey(name)) is { } unknown)
        {
            throw new SchemaException($"{path}.{unknown}: {record} has no such field");
        }

        List<byte> bytes = [];
        foreach (var (name, field) in record.Fields)
        {
            var before = TakeValue(field.Type, ref stored);
            bytes.AddRange(given.TryGetValue(name, out var value) ? Edit(field.Type, before, value, $"{path}.{name}")
                : field.Default is { } fallback ? new AvroEncoder(jsonChars).Encode(field.Type, fallback)
                : throw new SchemaException($"{path}.{name}: the field is missing, and has no default"));
        }

        return [.. bytes];
    }

    private byte[] EditArray(AvroType array, ReadOnlyMemory<byte> stored, JsonElement json, string path)
    {
        var (element, before, after) = (array.Element!, ItemsOf(array, stored), json.EnumerateArray().ToList());
        var pairs = ItemPairs.Of(
            before.ConvertAll(item => TextOf(element, item.Value)), after.ConvertAll(item => JsonText.Compact(item)));
        return BlockOf([.. after.Select((item, at) => pairs[at] is { } was
            ? Edit(element, before[was].Value, item, $"{path}[{at}]")
            : Encode(element, item, $"{path}[{at}]"))]);
    }

    private byte[] EditMap(AvroType map, ReadOnlyMemory<byte> stored, JsonElement json, string path)
    {
        var (before, after) = (ItemsOf(map, stored), json.EnumerateObject().ToList());
        var pairs = ItemPairs.Of(before.ConvertAll(item => item.Key), after.ConvertAll(entry => entry.Name));
        return BlockOf([.. after.Select(EntryOf)]);

        byte[] EntryOf(JsonProperty entry, int at) =>
        [
            .. ByteWriter.Sized(Encoding.UTF8.GetBytes(entry.Name)),
            .. pairs[at] is { } was
                ? Edit(map.Element!, before[was].Value, entry.Value, $"{path}.{entry.Name}")
                : Encode(map.Element!, entry.Value, $"{path}.{entry.Name}"),
        ];
    }
}
