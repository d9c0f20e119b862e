using System.Text;
using System.Text.Json;

namespace FastLog.Schemas.AvroSchemas;

/// <summary>Prints a type with the keys in the order of Avro's Java library, which is what registries store.</summary>
/// <param name="known">The types to print only by name.</param>
/// <param name="sorted">Whether to sort aliases and properties.</param>
/// <param name="evensNumbers">Whether a double's default of 1.0 is printed like one of 1. Libraries differ.</param>
internal sealed class AvroPrinter(IEnumerable<AvroType> known, bool sorted, bool evensNumbers = false)
{
    private static readonly string[] NamedKeys = ["type", "name", "namespace", "doc", "aliases"];
    private static readonly string[] FieldKeys = ["name", "type", "doc", "default", "order", "aliases"];

    /// <summary>Java's Avro drops these from a type without a name, where they mean nothing.</summary>
    private static readonly string[] ReservedKeys = [.. NamedKeys, "fields", "symbols", "size", "items", "values"];

    private readonly HashSet<AvroType> _known = [.. known];
    private readonly StringBuilder _text = new();
    private readonly Budget _budget = new(SchemaLimits.TotalCharsMax, "printing the schema");

    public string Print(AvroType type)
    {
        Print(type, "");
        return _text.ToString();
    }

    private void Print(AvroType type, string space)
    {
        _budget.Spend();
        if (type.Kind == "union")
        {
            _text.Append('[');
            foreach (var branch in type.Branches)
            {
                _text.AppendComma();
                Print(branch, space);
            }

            _text.Append(']');
        }
        else if (type.ShortName is null)
        {
            PrintUnnamed(type, space);
        }
        else if (_known.Add(type))
        {
            PrintNamed(type, space);
        }
        else
        {
            _text.AppendQuoted(type.Namespace == space ? type.ShortName : type.Name);
        }
    }

    private void PrintUnnamed(AvroType type, string space)
    {
        if (type.Json.ValueKind == JsonValueKind.String
            || (type.Element is null && type.Json.EnumerateObject().All(one => ReservedKeys.Contains(one.Name))))
        {
            _text.AppendQuoted(type.Kind);
            return;
        }

        _text.Append('{').AppendKey("type").AppendQuoted(type.Kind);
        if (type.Element is { } element)
        {
            _text.AppendKey(type.Kind == "array" ? "items" : "values");
            Print(element, space);
        }

        PrintProperties(type.Json, ReservedKeys);
        _text.Append('}');
    }

    private void PrintNamed(AvroType type, string space)
    {
        _text.Append('{');
        PrintProperty(type.Json, "type");
        _text.AppendKey("name").AppendQuoted(type.ShortName!);
        if (type.Namespace != space)
        {
            _text.AppendKey("namespace").AppendQuoted(type.Namespace);
        }

        PrintDoc(type.Json);
        string[] keys = type.Kind switch { "enum" => ["symbols", "default"], "fixed" => ["size"], _ => ["fields"] };
        if (type.Kind == "record")
        {
            _text.AppendKey("fields").Append('[');
            foreach (var field in type.Fields.Values)
            {
                PrintField(field, type.Namespace);
            }

            _text.Append(']');
        }
        else
        {
            Array.ForEach(keys, key => PrintProperty(type.Json, key));
        }

        PrintProperties(type.Json, [.. NamedKeys, .. keys]);
        PrintAliases(type.Aliases.Select(alias => alias.LastIndexOf('.') switch
        {
            < 0 => type.Namespace == "" ? alias : "." + alias,
            var dot => alias[..dot] == type.Namespace ? alias[(dot + 1)..] : alias,
        }));
        _text.Append('}');
    }

    private void PrintField(AvroField field, string space)
    {
        _text.AppendComma().Append('{').AppendKey("name").AppendQuoted(field.Name).AppendKey("type");
        Print(field.Type, space);
        PrintDoc(field.Json);
        if (evensNumbers && (field.Type.Branches.FirstOrDefault() ?? field.Type).Kind is "float" or "double"
            && field.Default?.AsFloating() is { } number)
        {
            _text.AppendKey("default").AppendNumber(number);
        }
        else
        {
            PrintProperty(field.Json, "default");
        }

        if (field.Json.FindText("order")?.ToLowerInvariant() is { } order and not "ascending")
        {
            _text.AppendKey("order").AppendQuoted(order);
        }

        PrintAliases(field.Aliases);
        PrintProperties(field.Json, FieldKeys);
        _text.Append('}');
    }

    private void PrintDoc(JsonElement json)
    {
        if (json.FindText("doc") is { } doc)
        {
            _text.AppendKey("doc").AppendQuoted(doc);
        }
    }

    private void PrintAliases(IEnumerable<string> aliases)
    {
        List<string> names = [.. sorted ? aliases.Distinct().Order(StringComparer.Ordinal) : aliases.Distinct()];
        if (names.Count > 0)
        {
            _text.AppendKey("aliases").Append('[');
            names.ForEach(name => _text.AppendComma().AppendQuoted(name));
            _text.Append(']');
        }
    }

    private void PrintProperty(JsonElement json, string key)
    {
        if (json.Find(key) is { } value)
        {
            _text.AppendKey(key).AppendJson(value, sorted);
        }
    }

    private void PrintProperties(JsonElement json, string[] printed)
    {
        var properties = json.EnumerateObject().Where(property => !printed.Contains(property.Name));
        foreach (var property in sorted ? properties.OrderBy(p => p.Name, StringComparer.Ordinal) : properties)
        {
            _text.AppendKey(property.Name).AppendJson(property.Value, sorted);
        }
    }
}
