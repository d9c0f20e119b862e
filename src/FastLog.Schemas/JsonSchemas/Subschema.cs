using System.Text.Json;
using System.Text.RegularExpressions;

namespace FastLog.Schemas.JsonSchemas;

[Flags]
public enum JsonTypes
{
    None = 0,
    Null = 1,
    Boolean = 2,
    Integer = 4,
    Fraction = 8,
    Number = Integer | Fraction,
    String = 16,
    Array = 32,
    Object = 64,
    All = 127,
}

/// <summary>
/// A JSON Schema or a part of one, in the keywords of draft 2019-09 whatever draft it was written in. What a
/// <c>$ref</c> points to is one more entry of <c>allOf</c>. Keywords that only describe are left out.
/// </summary>
public sealed class Subschema(Subschema? parent, string step)
{
    public static readonly Subschema Anything = new(null, "#");

    /// <summary>Its position among all subschemas of its schema.</summary>
    public int Number { get; init; } = -1;

    /// <summary>The types that <c>type</c>, <c>enum</c> and <c>const</c> allow; none for <c>false</c>.</summary>
    public JsonTypes Types { get; set; } = JsonTypes.All;

    public bool HasDefault { get; set; }

    public bool IsReferenced { get; set; }

    /// <summary>Keywords that hold plain values, such as <c>maxLength</c>.</summary>
    public Dictionary<string, JsonElement> Values { get; } = [];

    /// <summary>Keywords that hold one subschema, such as <c>not</c>.</summary>
    public Dictionary<string, Subschema> Singles { get; } = [];

    /// <summary>Keywords that hold a list of subschemas, such as <c>anyOf</c>.</summary>
    public Dictionary<string, List<Subschema>> Lists { get; } = [];

    /// <summary>Keywords that hold subschemas by name, such as <c>properties</c>.</summary>
    public Dictionary<string, Dictionary<string, Subschema>> Maps { get; } = [];

    /// <summary>The expressions of <c>pattern</c> and <c>patternProperties</c>, by their text.</summary>
    public Dictionary<string, Regex> Patterns { get; } = [];

    public string Path => parent is null ? step : $"{parent.Path}/{step[..Math.Min(step.Length, 100)]}";

    /// <summary>How many types lie around it. A choice between types is none.</summary>
    public int Depth { get; } =
        parent is null ? 0 : parent.Depth + (step.Split('/')[0] is "allOf" or "anyOf" or "oneOf" ? 0 : 1);

    /// <summary>The subschemas that apply to the same value, and whose properties count as evaluated.</summary>
    public IEnumerable<Subschema> InPlace => AllOf.Concat(Choices.SelectMany(choices => choices))
        .Concat(Singles.Where(one => one.Key is "if" or "then" or "else").Select(one => one.Value))
        .Concat(Map("dependentSchemas").Values);

    /// <summary>Whether nothing else evaluates its value, so that "unevaluated" means "additional".</summary>
    public bool StandsAlone => !InPlace.Any() && !Singles.ContainsKey("contains");

    public bool HasOwnRules =>
        Types != JsonTypes.All || Values.Count + Singles.Count + Maps.Count > 0 || Lists.ContainsKey("items");

    public List<Subschema> AllOf => Lists.GetValueOrDefault("allOf", []);

    /// <summary>The lists of which a value fits one entry.</summary>
    public IEnumerable<List<Subschema>> Choices =>
        Lists.Where(list => list.Key is "anyOf" or "oneOf").Select(list => list.Value);

    public Subschema Single(string keyword) => Singles.GetValueOrDefault(keyword, Anything);

    public Dictionary<string, Subschema> Map(string keyword) => Maps.GetValueOrDefault(keyword, []);

    public JsonElement? Value(string keyword) => Values.TryGetValue(keyword, out var value) ? value : null;
}
