using System.Text.Json;

namespace FastLog.Schemas.AvroSchemas;

/// <summary>
/// Reads Avro's JSON into types. Apache.Avro's own types hide the aliases and the order of properties, which comparing
/// and printing need.
/// </summary>
internal sealed class AvroTypeReader
{
    private static readonly string[] Primitives =
        ["null", "boolean", "int", "long", "float", "double", "bytes", "string"];

    // A long namespace is written once, and is part of every name in it.
    private readonly Budget _names = new(SchemaLimits.TotalCharsMax, "spelling out the schema's full names");
    private int _depth;

    /// <summary>All named types so far, by their full names.</summary>
    public Dictionary<string, AvroType> Named { get; } = [];

    public AvroType Read(string text) => Read(JsonText.ParseSchema(text, allowsComments: true), "");

    private static string Required(JsonElement json, string key) =>
        json.FindText(key) ?? throw new SchemaException($"\"{key}\" must be a string in {json.Shown()}");

    private static JsonElement.ArrayEnumerator Items(JsonElement json, string key) =>
        json.Find(key) is { ValueKind: JsonValueKind.Array } array
            ? array.EnumerateArray()
            : throw new SchemaException($"\"{key}\" must be an array in {json.Shown()}");

    private static List<string> Texts(JsonElement json, string key) =>
    [
        .. Items(json, key).Select(item => item.ValueKind == JsonValueKind.String
            ? item.GetString()!
            : throw new SchemaException($"\"{key}\" must hold strings, not {item.Shown()}")),
    ];

    private static List<string> Aliases(JsonElement json) => json.Find("aliases") is null ? [] : Texts(json, "aliases");

    private static void ReadSymbols(AvroType type)
    {
        foreach (var symbol in Texts(type.Json, "symbols"))
        {
            if (!type.Symbols.TryAdd(SchemaLimits.CheckName(symbol), type.Symbols.Count))
            {
                throw new SchemaException($"{type} has the symbol {symbol} twice");
            }
        }

        if (type.Json.FindText("default") is { } fallback && !type.Symbols.ContainsKey(fallback))
        {
            throw new SchemaException($"the default {fallback} is not a symbol of {type}");
        }
    }

    private AvroType Read(JsonElement json, string space)
    {
        if (json.ValueKind == JsonValueKind.Array)
        {
            return ReadUnion(json, space);
        }

        var isName = json.ValueKind == JsonValueKind.String;
        var kind = isName ? json.GetString()! : Required(json, "type");
        return kind switch
        {
            "record" or "error" or "enum" or "fixed" when !isName => ReadNamed(kind, json, space),
            "array" when !isName => new(kind, json) { Element = ReadPart(json, "items", space) },
            "map" when !isName => new(kind, json) { Element = ReadPart(json, "values", space) },
            _ when Primitives.Contains(kind) => new(kind, json),
            _ => Named.GetValueOrDefault(AvroType.Qualify(kind, space))
                ?? Named.GetValueOrDefault(kind)
                ?? throw new SchemaException($"the type {kind} is not defined, here or in a reference"),
        };
    }

    private AvroType ReadPart(JsonElement json, string key, string space)
    {
        SchemaLimits.CheckDepth(++_depth, "the schema");
        var part = Read(json.Find(key) ?? throw new SchemaException($"\"{key}\" is missing in {json.Shown()}"), space);
        _depth--;
        return part;
    }

    private AvroType ReadUnion(JsonElement json, string space)
    {
        var union = new AvroType("union", json);
        HashSet<string> names = [];
        foreach (var branch in json.EnumerateArray().Select(item => Read(item, space)))
        {
            if (branch.Kind == "union" || !names.Add(branch.Name))
            {
                throw new SchemaException($"a union cannot hold a union, or one type twice: {json.Shown()}");
            }

            union.Branches.Add(branch);
        }

        return union;
    }

    private string Qualify(string name, string space)
    {
        var full = AvroType.Qualify(name, space);
        _names.Spend(full.Length);
        return full;
    }

    private AvroType ReadNamed(string kind, JsonElement json, string space)
    {
        var name = SchemaLimits.CheckName(Qualify(Required(json, "name"), json.FindText("namespace") ?? space));
        var dot = name.LastIndexOf('.');
        space = name[..Math.Max(dot, 0)];
        var type = new AvroType(kind == "error" ? "record" : kind, json)
        {
            ShortName = name[(dot + 1)..],
            Namespace = space,
            Aliases = [.. Aliases(json).Select(alias => Qualify(alias, space))],
        };
        if (Primitives.Contains(name) || !Named.TryAdd(name, type))
        {
            throw new SchemaException($"the type {name} is defined twice");
        }

        if (kind == "enum")
        {
            ReadSymbols(type);
        }
        else if (kind == "fixed")
        {
            type.Size = json.Find("size") is { ValueKind: JsonValueKind.Number } size
                && size.TryGetInt32(out var bytes) && bytes >= 0
                    ? bytes
                    : throw new SchemaException($"the size of {type} must be a whole number, 0 or more");
        }
        else
        {
            ReadFields(type);
        }

        return type;
    }

    private void ReadFields(AvroType record)
    {
        foreach (var json in Items(record.Json, "fields"))
        {
            var name = SchemaLimits.CheckName(Required(json, "name"));
            if (!record.Fields.TryAdd(name, new(name, ReadPart(json, "type", record.Namespace), Aliases(json), json)))
            {
                throw new SchemaException($"{record} has the field {name} twice");
            }
        }
    }
}
