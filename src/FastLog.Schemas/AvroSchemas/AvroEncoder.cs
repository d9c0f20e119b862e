using System.Text;
using System.Text.Json;

namespace FastLog.Schemas.AvroSchemas;

/// <summary>
/// Turns JSON into an Avro record. A union takes a plain value, or <c>{"branch": value}</c> as in Avro's own JSON.
/// Trying a branch is routine, so a value that does not fit is a result and no exception.
/// </summary>
/// <param name="jsonChars">The length of the JSON.</param>
/// <param name="isInput">
/// Whether a user wrote it, who means the logical type: "12" for a decimal is twelve. In a default it is two bytes.
/// </param>
internal sealed class AvroEncoder(int jsonChars, bool isInput = false)
{
    private readonly List<byte> _bytes = [];
    private readonly int _bytesMax = SchemaLimits.ConvertedSizeOf(jsonChars);
    private readonly Budget _budget = new(1_000_000 + (20L * jsonChars), "fitting the value to its type");
    private bool _isInput = isInput;

    /// <summary>Whether it reads a default as Avro's specification has it: a union's value does not name its branch,
    /// and a decimal is no number. A record may have further fields, as in Avro's own library.</summary>
    public bool IsBySpecification { get; init; }

    public byte[] Encode(AvroType type, JsonElement json, string? path = null) => Write(type, json, 0) is { } misfit
        ? throw new SchemaException($"{path ?? type.ShortName ?? "the value"}{misfit.Path}: {misfit.Reason()}")
        : [.. _bytes];

    public bool Fits(AvroType type, JsonElement json)
    {
        _bytes.Clear();
        return Write(type, json, 0) is null;
    }

    private static Misfit Expected(AvroType type, JsonElement json) => new("", () =>
        type.Decimal is var (precision, scale)
            ? $"{json.Shown()} is no decimal with {precision} digits, {scale} of them after the point"
            : $"expected {type}{(type.Logical is null ? "" : $" ({type.Logical})")}, found {json.Shown()}");

    /// <summary>Where several branches take a value, the one that changes it least gets it.</summary>
    private static int Rank(AvroType branch, JsonElement json) => branch.Kind switch
    {
        "int" or "long" => 0,
        _ when branch.IsDecimal && json.ValueKind == JsonValueKind.Number => 1,
        "double" => 3,
        "float" or "bytes" or "fixed" => 4,
        _ => 2,
    };

    /// <summary>Readers throw on a value that its logical type does not have, or read another.</summary>
    private static bool FitsLogical(AvroType type, JsonElement json) => (type.Logical, type.Kind) switch
    {
        ("time-millis", "int") => json.GetInt64() is >= 0 and < TimeSpan.MillisecondsPerDay,
        ("time-micros", "long") => json.GetInt64() is >= 0 and < TimeSpan.MicrosecondsPerDay,
        ("uuid", "string") => json.TryGetGuid(out _),

        // Without a valid precision it is plain bytes, which whoever writes a number does not mean.
        ("decimal", "bytes" or "fixed") => type.IsDecimal || !AvroDecimal.Numeral().IsMatch(json.ToString()),

        // Twelve printable bytes would be millions of years: they are a text such as P1Y2M3DT4H5S.
        ("duration", "fixed") => json.GetString()!.Any(c => c is < ' ' or > '~'),
        _ => true,
    };

    private Misfit? Write(AvroType type, JsonElement json, int depth)
    {
        SchemaLimits.CheckDepth(depth, "the record");
        SchemaLimits.CheckConverted(_bytes.Count, _bytesMax);
        _budget.Spend();
        return (type.Kind, json.ValueKind) switch
        {
            ("union", _) => WriteUnion(type, json, depth),
            ("record", JsonValueKind.Object) => WriteRecord(type, json, depth + 1),
            ("array", JsonValueKind.Array) => WriteArray(type.Element!, json, depth + 1),
            ("map", JsonValueKind.Object) => WriteMap(type.Element!, json, depth + 1),
            _ => TryWriteSimple(type, json) && (!_isInput || FitsLogical(type, json)) ? null : Expected(type, json),
        };
    }

    private bool TryWriteSimple(AvroType type, JsonElement json)
    {
        switch (type.Kind, json.ValueKind)
        {
            case ("null", JsonValueKind.Null):
                return true;
            case ("boolean", JsonValueKind.True or JsonValueKind.False):
                _bytes.Add((byte)(json.GetBoolean() ? 1 : 0));
                return true;
            case ("int" or "long", JsonValueKind.Number)
                when json.TryGetInt64(out var whole) && (type.Kind == "long" || whole == (int)whole):
                _bytes.AddZigzag(whole);
                return true;
            case ("float", _)
                when json.AsFloating() is { } real && float.IsFinite((float)real) == double.IsFinite(real):
                _bytes.AddLittleEndian(BitConverter.SingleToUInt32Bits((float)real), 4);
                return true;
            case ("double", _) when json.AsFloating() is { } real:
                _bytes.AddLittleEndian(BitConverter.DoubleToUInt64Bits(real), 8);
                return true;
            case ("enum", JsonValueKind.String) when type.Symbols.TryGetValue(json.GetString()!, out var index):
                _bytes.AddZigzag(index);
                return true;
            case ("string", JsonValueKind.String):
                WriteSized(Encoding.UTF8.GetBytes(json.GetString()!));
                return true;
            case (_, JsonValueKind.Number) when type.IsDecimal && !IsBySpecification:
            case (_, JsonValueKind.String) when type.IsDecimal && _isInput:
                return AvroDecimal.ToBytes(json.ToString(), type) is { } bytes && TryWriteBytes(type, bytes);
            case ("fixed", JsonValueKind.String)
                when type is { Logical: "uuid", Size: 16 } && _isInput && json.TryGetGuid(out var uuid):
                return TryWriteBytes(type, uuid.ToByteArray(bigEndian: true));
            case ("bytes" or "fixed", JsonValueKind.String) when json.GetString() is { } text:
                return text.All(c => c <= byte.MaxValue) && TryWriteBytes(type, Encoding.Latin1.GetBytes(text));
            default:
                return false;
        }
    }

    private bool TryWriteBytes(AvroType type, byte[] bytes)
    {
        if (type.Kind == "bytes")
        {
            WriteSized(bytes);
            return true;
        }

        _budget.Spend(bytes.Length / 16);
        _bytes.AddRange(bytes);
        return bytes.Length == type.Size;
    }

    private void WriteSized(byte[] bytes)
    {
        _budget.Spend(bytes.Length / 16);
        _bytes.AddZigzag(bytes.Length);
        _bytes.AddRange(bytes);
    }

    private Misfit? WriteUnion(AvroType union, JsonElement json, int depth)
    {
        _budget.Spend(union.Branches.Count / 4);
        var tries = union.Branches.Index()
            .OrderBy(branch => Rank(branch.Item, json))
            .Select(branch => (branch, json, IsNamed: false));
        if (json.ValueKind == JsonValueKind.Object && json.GetPropertyCount() == 1 && !IsBySpecification)
        {
            var only = json.EnumerateObject().First();
            tries = tries.Concat(union.Branches.Index()
                .Where(branch => only.NameEquals(branch.Item.Name) || only.Name == branch.Item.ShortName)
                .Select(branch => (branch, only.Value, IsNamed: true)));
        }

        var start = _bytes.Count;
        var reported = Expected(union.Branches is [{ Kind: "null" }, { Logical: not null } one] ? one : union, json);
        foreach (var ((index, branch), value, isNamed) in tries)
        {
            _bytes.AddZigzag(index);
            if (Write(branch, value, depth) is not { } misfit)
            {
                return _isInput && !isNamed && branch.Kind == "record" ? FindRival(union, index, json, depth) : null;
            }

            _bytes.RemoveRange(start, _bytes.Count - start);
            reported = misfit.Path == "" ? reported : misfit;
        }

        return reported;
    }

    /// <summary>Refuses a record that a later branch takes with no more defaults: Deleted is not Created.</summary>
    private Misfit? FindRival(AvroType union, int index, JsonElement json, int depth)
    {
        var (chosen, end) = (union.Branches[index], _bytes.Count);
        var rival = union.Branches.Skip(index + 1).FirstOrDefault(other =>
            other.Kind == "record" && other.Fields.Count <= chosen.Fields.Count && Write(other, json, depth) is null);
        _bytes.RemoveRange(end, _bytes.Count - end);
        return rival is null
            ? null
            : new("", () => $"it fits both {chosen} and {rival}; choose one, as in {{\"{rival.Name}\": {{...}}}}");
    }

    private Misfit? WriteRecord(AvroType record, JsonElement json, int depth)
    {
        Dictionary<string, JsonElement> given = [];
        foreach (var property in json.EnumerateObject())
        {
            _budget.Spend();
            if (!record.Fields.ContainsKey(property.Name) && !IsBySpecification)
            {
                return new("." + property.Name, () => $"{record} has no such field");
            }

            given[property.Name] = property.Value;
        }

        foreach (var (name, field) in record.Fields)
        {
            var misfit = given.TryGetValue(name, out var value) ? Write(field.Type, value, depth)
                : field.Default is { } fallback ? WriteDefault(field.Type, fallback, depth)
                : new("", () => "the field is missing, and has no default");
            if (misfit is not null)
            {
                return misfit.Under("." + name);
            }
        }

        return null;
    }

    private Misfit? WriteDefault(AvroType type, JsonElement json, int depth)
    {
        (var wasInput, _isInput) = (_isInput, false);
        var misfit = Write(type, json, depth);
        _isInput = wasInput;
        return misfit;
    }

    private Misfit? WriteArray(AvroType element, JsonElement json, int depth)
    {
        BeginBlock(json.GetArrayLength());
        foreach (var (index, item) in json.EnumerateArray().Index())
        {
            if (Write(element, item, depth) is { } misfit)
            {
                return misfit.Under($"[{index}]");
            }
        }

        _bytes.Add(0);
        return null;
    }

    private Misfit? WriteMap(AvroType element, JsonElement json, int depth)
    {
        BeginBlock(json.GetPropertyCount());
        foreach (var entry in json.EnumerateObject())
        {
            WriteSized(Encoding.UTF8.GetBytes(entry.Name));
            if (Write(element, entry.Value, depth) is { } misfit)
            {
                return misfit.Under("." + entry.Name);
            }
        }

        _bytes.Add(0);
        return null;
    }

    private void BeginBlock(int count)
    {
        if (count > 0)
        {
            _bytes.AddZigzag(count);
        }
    }

    /// <summary>
    /// Most misfits are only a branch that was tried, so the reason is put in words when it is shown.
    /// </summary>
    private sealed record Misfit(string Path, Func<string> Reason)
    {
        public Misfit Under(string step) => this with { Path = step + Path };
    }
}
