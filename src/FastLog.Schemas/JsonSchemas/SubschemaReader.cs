using System.Runtime.InteropServices;
using System.Text.Json;

namespace FastLog.Schemas.JsonSchemas;

/// <summary>
/// Reads a JSON Schema of draft 4 to 2020-12. A <c>$ref</c> may point only into it and its references.
/// </summary>
internal sealed class SubschemaReader
{
    private static readonly Uri DefaultBase = new("registry://schemas/");

    private static readonly string[] Drafts = ["draft-04", "draft-06", "draft-07", "2019-09", "2020-12"];

    private readonly Dictionary<(Document, int Position), Subschema> _read = [];
    private readonly Dictionary<(Document, int Position), Contents> _contents = [];
    private readonly Dictionary<string, Place> _resources = [];
    private readonly Dictionary<string, Place> _anchors = [];
    private readonly Queue<(Subschema From, string Target, Place Place)> _links = [];

    public List<Subschema> All { get; } = [];

    public Subschema Read(JsonElement json, List<ReferencedSchema> referenced)
    {
        var root = Open(json, "", DefaultBase);
        var schema = Read(root, null, "#");
        foreach (var (name, text) in referenced)
        {
            var address = Uri.TryCreate(Rebased(root).Base, name, out var uri) ? uri : DefaultBase;
            Read(Open(JsonText.ParseSchema(text), name, address), null, name + "#");
        }

        while (_links.TryDequeue(out var link))
        {
            var target = Resolve(link.Target, link.Place);
            target.IsReferenced = true;
            link.From.Lists["allOf"] = [.. link.From.AllOf, target];
        }

        return schema;
    }

    private static string Address(Uri uri) => uri.GetLeftPart(UriPartial.Query);

    private static (Document, int Position) KeyOf(Place place)
    {
        JsonMarshal.GetRawUtf8Value(place.Document.Json).Overlaps(JsonMarshal.GetRawUtf8Value(place.Json), out var at);
        return (place.Document, at);
    }

    private static string? IdOf(Place place) =>
        place.Json.FindText("$id") ?? (place.Document.Draft == 0 ? place.Json.FindText("id") : null);

    private static Place Rebased(Place place) =>
        IdOf(place) is [not '#', ..] id && Uri.TryCreate(place.Base, id, out var uri)
            ? place with { Base = new(SchemaLimits.CheckName(Address(uri))) }
            : place;

    private static JsonElement Expect(JsonProperty keyword, JsonValueKind kind, Subschema schema) =>
        keyword.Value.ValueKind == kind
            ? keyword.Value
            : throw new SchemaException($"{schema.Path}/{keyword.Name}: expected a JSON "
                + $"{kind.ToString().ToLowerInvariant()}, found {keyword.Value.Shown()}");

    private static JsonTypes TypeNamed(JsonElement name) => name.ToString() switch
    {
        "null" => JsonTypes.Null,
        "boolean" => JsonTypes.Boolean,
        "integer" => JsonTypes.Integer,
        "number" => JsonTypes.Number,
        "string" => JsonTypes.String,
        "array" => JsonTypes.Array,
        "object" => JsonTypes.Object,
        _ => throw new SchemaException($"{name.Shown()} is not a type of JSON Schema"),
    };

    private static JsonTypes TypeOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Null => JsonTypes.Null,
        JsonValueKind.Number => double.IsInteger(value.GetDouble()) ? JsonTypes.Integer : JsonTypes.Fraction,
        JsonValueKind.String => JsonTypes.String,
        JsonValueKind.Array => JsonTypes.Array,
        JsonValueKind.Object => JsonTypes.Object,
        _ => JsonTypes.Boolean,
    };

    private static void ReadValue(Subschema schema, JsonProperty keyword, JsonElement json)
    {
        var (name, value) = (keyword.Name, keyword.Value);
        switch (name)
        {
            case "type":
                schema.Types &= value.ValueKind == JsonValueKind.Array
                    ? value.EnumerateArray().Aggregate(JsonTypes.None, (types, type) => types | TypeNamed(type))
                    : TypeNamed(value);
                schema.Values[name] = value;
                break;
            case "enum" or "const":
                var values = name == "enum"
                    ? Expect(keyword, JsonValueKind.Array, schema)
                    : JsonText.Parse($"[{value.GetRawText()}]");
                schema.Types &= values.EnumerateArray().Aggregate(JsonTypes.None, (types, one) => types | TypeOf(one));
                schema.Values["enum"] = name == "const" ? values : schema.Value("enum") ?? values;
                break;
            case "pattern":
                var pattern = Expect(keyword, JsonValueKind.String, schema).GetString()!;
                (schema.Values[name], schema.Patterns[pattern]) = (value, JsonPattern.Compile(pattern));
                break;
            case "exclusiveMinimum" or "exclusiveMaximum" when value.ValueKind != JsonValueKind.Number:
                // Draft 4 has them as flags on the other bound.
                if (value.GetBoolean() && json.Find(name["exclusive".Length..].ToLowerInvariant()) is { } bound)
                {
                    schema.Values[name] = bound;
                }

                break;
            case "minimum" or "maximum" or "exclusiveMinimum" or "exclusiveMaximum" or "multipleOf" or "minLength"
                or "maxLength" or "minItems" or "maxItems" or "minContains" or "maxContains" or "minProperties"
                or "maxProperties":
                schema.Values[name] = Expect(keyword, JsonValueKind.Number, schema);
                break;
            case "required":
                schema.Values[name] = Expect(keyword, JsonValueKind.Array, schema);
                break;
            case "dependentRequired":
                schema.Values[name] = Expect(keyword, JsonValueKind.Object, schema);
                break;
            case "uniqueItems" when value.GetBoolean():
                schema.Values[name] = value;
                break;
            default:
                schema.HasDefault |= name == "default";
                break;
        }
    }

    private Place Open(JsonElement json, string name, Uri address)
    {
        var declared = json.FindText("$schema") ?? "";
        var draft = Array.FindIndex(Drafts, declared.Contains) is >= 0 and var index ? index : 2;
        var place = new Place(new Document(json, draft), json, address);
        _resources.TryAdd(name, place);
        _resources.TryAdd(Address(address), place);
        return place;
    }

    private Subschema Read(Place given, Subschema? parent, string step)
    {
        var json = given.Json;
        var key = KeyOf(given);
        if (_read.TryGetValue(key, out var known))
        {
            return known;
        }

        var schema = _read[key] = new Subschema(parent, step) { Number = All.Count };
        All.Add(schema);
        SchemaLimits.CheckDepth(schema.Depth, "the schema");
        if (All.Count > SchemaLimits.PartsMax)
        {
            throw new SchemaTooLargeException($"the schema has more than {SchemaLimits.PartsMax} subschemas");
        }

        if (json.ValueKind != JsonValueKind.Object)
        {
            schema.Types = json.ValueKind switch
            {
                JsonValueKind.True => JsonTypes.All,
                JsonValueKind.False => JsonTypes.None,
                _ => throw new SchemaException($"{schema.Path}: expected a schema, found {json.Shown()}"),
            };
            return schema;
        }

        var place = Register(given);

        // Before draft 2019-09, a $ref overrides all that stands beside it.
        var isOnlyRef = place.Document.Draft < 3 && json.FindText("$ref") is not null;
        foreach (var keyword in json.EnumerateObject())
        {
            if (!isOnlyRef || keyword.Name is "$ref" or "definitions" or "$defs" or "default")
            {
                ReadKeyword(schema, keyword, place);
            }
        }

        return schema;
    }

    private Place Register(Place given)
    {
        var place = Rebased(given);
        if (IdOf(given) is [not '#', ..])
        {
            _resources.TryAdd(Address(place.Base), given);
        }

        var anchor = given.Json.FindText("$anchor") ?? given.Json.FindText("$dynamicAnchor")
            ?? (IdOf(given) is ['#', .. var name] ? name : null);
        if (anchor is not null)
        {
            _anchors.TryAdd($"{Address(place.Base)}#{anchor}", given);
        }

        return place;
    }

    private void ReadKeyword(Subschema schema, JsonProperty keyword, Place place)
    {
        var name = keyword.Name;
        Subschema Child(JsonElement json, string step) => Read(place with { Json = json }, schema, step);
        var hasPrefix = name is "items" && place.Json.Find("prefixItems") is not null;
        switch (name)
        {
            case "$ref" or "$recursiveRef" or "$dynamicRef":
                _links.Enqueue((schema, Expect(keyword, JsonValueKind.String, schema).GetString()!, place));
                break;
            case "allOf" or "anyOf" or "oneOf" or "prefixItems":
            case "items" when keyword.Value.ValueKind == JsonValueKind.Array:
                var items = Expect(keyword, JsonValueKind.Array, schema).EnumerateArray();
                schema.Lists[name == "prefixItems" ? "items" : name] =
                    [.. items.Select((item, index) => Child(item, $"{name}/{index}"))];
                break;
            case "items" or "additionalItems" or "additionalProperties" or "contains" or "propertyNames" or "not"
                or "if" or "then" or "else" or "unevaluatedItems" or "unevaluatedProperties":
                schema.Singles[hasPrefix ? "additionalItems" : name] = Child(keyword.Value, name);
                break;
            case "properties" or "patternProperties" or "dependentSchemas" or "dependencies"
                or "definitions" or "$defs":
                Dictionary<string, Subschema> map = [];
                List<string> required = [];
                foreach (var entry in Expect(keyword, JsonValueKind.Object, schema).EnumerateObject())
                {
                    if (name == "dependencies" && entry.Value.ValueKind == JsonValueKind.Array)
                    {
                        required.Add(entry.ToString());
                    }
                    else
                    {
                        map[entry.Name] = Child(entry.Value, $"{name}/{entry.Name}");
                    }
                }

                AddMap(schema, name, map, required);
                break;
            default:
                ReadValue(schema, keyword, place.Json);
                break;
        }
    }

    private static void AddMap(Subschema schema, string name, Dictionary<string, Subschema> map, List<string> required)
    {
        if (map.Count > 0 && name is not ("definitions" or "$defs"))
        {
            schema.Maps[name == "dependencies" ? "dependentSchemas" : name] = map;
        }

        if (required.Count > 0)
        {
            schema.Values["dependentRequired"] = JsonText.Parse($"{{{string.Join(',', required)}}}");
        }

        foreach (var pattern in map.Keys.Where(_ => name == "patternProperties"))
        {
            schema.Patterns[pattern] = JsonPattern.Compile(pattern);
        }
    }

    private Subschema Resolve(string target, Place from)
    {
        var parts = target.Split('#', 2);
        var uri = Uri.TryCreate(from.Base, parts[0], out var absolute) ? absolute : null;
        if (!(uri is not null && _resources.TryGetValue(Address(uri), out var place))
            && !_resources.TryGetValue(parts[0], out place))
        {
            // A property that holds a schema points to the meta-schema, which takes any object that matters here.
            return uri?.Host == "json-schema.org"
                ? Read(Open(JsonText.Parse("true"), target, uri), null, target)
                : throw new SchemaException($"the $ref {target} is not among the schema's references");
        }

        var fragment = Uri.UnescapeDataString(parts.ElementAtOrDefault(1) ?? "");
        if (fragment is [not '/', ..])
        {
            return _anchors.TryGetValue($"{Address(ContentsOf(place).Base)}#{fragment}", out var anchored)
                ? Read(anchored, null, target)
                : throw new SchemaException($"the $ref {target} points to nothing");
        }

        foreach (var step in fragment.Split('/').Skip(1).Select(step => step.Replace("~1", "/").Replace("~0", "~")))
        {
            var contents = ContentsOf(place);
            place = contents.Parts.TryGetValue(step, out var next)
                ? new Place(place.Document, next, contents.Base)
                : throw new SchemaException($"the $ref {target} points to nothing");
        }

        return Read(place, null, target);
    }

    /// <summary>A JsonElement finds a part by going through all, and each of thousands of links would do so.</summary>
    private Contents ContentsOf(Place place)
    {
        if (_contents.TryGetValue(KeyOf(place), out var known))
        {
            return known;
        }

        var parts = place.Json.ValueKind switch
        {
            JsonValueKind.Object => place.Json.EnumerateObject().Select(part => (part.Name, part.Value)),
            JsonValueKind.Array => place.Json.EnumerateArray().Select((part, index) => ($"{index}", part)),
            _ => [],
        };
        var contents = new Contents(Rebased(place).Base, []);
        foreach (var (step, part) in parts)
        {
            contents.Parts[step] = part;
        }

        return _contents[KeyOf(place)] = contents;
    }

    /// <summary>The schema or one of its references, with its position in <see cref="Drafts"/>.</summary>
    private sealed class Document(JsonElement json, int draft)
    {
        public JsonElement Json => json;

        public int Draft => draft;
    }

    /// <summary>A part of a document, with the address that its relative addresses start from.</summary>
    private sealed record Place(Document Document, JsonElement Json, Uri Base);

    /// <summary>The parts of a place by the steps that lead to them, with the address that they start from.</summary>
    private sealed record Contents(Uri Base, Dictionary<string, JsonElement> Parts);
}
