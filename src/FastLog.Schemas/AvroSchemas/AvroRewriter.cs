namespace FastLog.Schemas.AvroSchemas;

/// <summary>
/// Writes a valid record in another version of its schema. JSON cannot carry it there as a whole, because it does not
/// tell apart two records of a union that have the same fields.
/// </summary>
internal ref struct AvroRewriter(ReadOnlySpan<byte> record)
{
    private WireReader _reader = new(record);

    public byte[] Rewrite(AvroType from, AvroType to) => Rewrite(from, to, from.ShortName ?? "the value");

    private static int BranchOf(AvroType union, AvroType type) =>
        union.Branches.FindIndex(branch => branch.Kind == type.Kind && branch.Name == type.Name) is >= 0 and var same
            ? same
            : union.Branches.FindIndex(branch => branch.Kind == type.Kind
                && (branch.ShortName == type.ShortName || branch.Aliases.Contains(type.Name)));

    private static byte[] Encode(AvroType type, string json, string path) =>
        new AvroEncoder(json.Length).Encode(type, JsonText.Parse(json, allowsComments: true), path);

    private byte[] Rewrite(AvroType from, AvroType to, string path)
    {
        List<byte> bytes = [];
        switch (from.Kind, to.Kind)
        {
            case ("union", _):
                return Rewrite(from.Branches[(int)_reader.Zigzag()], to, path);
            case (_, "union") when BranchOf(to, from) is >= 0 and var index:
                bytes.AddZigzag(index);
                return [.. bytes, .. Rewrite(from, to.Branches[index], path)];
            case (_, "union") when from.ShortName is not null:
                throw new SchemaException($"{path}: the union {to} has no branch for {from}");
            case ("record", "record"):
                return RewriteFields(from, to, path);
            case ("array", "array") or ("map", "map"):
                return RewriteBlocks(from, to, path);
            case ("int" or "long", _) when from.Logical is not null && (to.Logical ?? from.Logical) != from.Logical:
                throw new SchemaException(
                    $"{path}: a {from.Logical} value would mean another time if it were read as a {to.Logical}");
            default:
                var decoder = new AvroDecoder(_reader.Rest);
                var json = decoder.DecodeNext(from);
                _reader.Take(decoder.Position);
                return Encode(to, json, path);
        }
    }

    private byte[] RewriteFields(AvroType from, AvroType to, string path)
    {
        Dictionary<string, byte[]> given = [];
        foreach (var (name, field) in from.Fields)
        {
            given[name] = to.Fields.TryGetValue(name, out var target)
                ? Rewrite(field.Type, target.Type, $"{path}.{name}")
                : throw new SchemaException($"{path}.{name}: {to} has no such field");
        }

        List<byte> bytes = [];
        foreach (var (name, field) in to.Fields)
        {
            bytes.AddRange(given.GetValueOrDefault(name) ?? (field.Default is { } value
                ? Encode(field.Type, value.GetRawText(), $"{path}.{name}")
                : throw new SchemaException($"{path}.{name}: the field is missing, and has no default")));
        }

        return [.. bytes];
    }

    private byte[] RewriteBlocks(AvroType from, AvroType to, string path)
    {
        List<byte> bytes = [];
        for (var count = _reader.Zigzag(); count != 0; count = _reader.Zigzag())
        {
            if (count < 0)
            {
                // The block's size in bytes follows, and will not hold.
                _reader.Zigzag();
            }

            bytes.AddZigzag(Math.Abs(count));
            for (; count != 0; count -= Math.Sign(count))
            {
                if (from.Kind == "map")
                {
                    var key = _reader.Take(_reader.Zigzag());
                    bytes.AddZigzag(key.Length);
                    bytes.AddRange(key);
                }

                bytes.AddRange(Rewrite(from.Element!, to.Element!, path));
            }
        }

        return [.. bytes, 0];
    }
}
