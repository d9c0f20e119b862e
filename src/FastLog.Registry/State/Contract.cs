using System.Text.Json.Nodes;

namespace FastLog.Registry.State;

/// <summary>The metadata and the rules of a schema, as Confluent's registry understands their JSON.</summary>
internal static class Contract
{
    /// <summary>The property that numbers a version, and so makes an old schema a new one.</summary>
    public const string VersionProperty = "confluent:version";

    public const string MigrationRules = "migrationRules";

    public static readonly string[] RuleLists = [MigrationRules, "domainRules", "encodingRules"];

    private static readonly string[] MetadataKeys = ["tags", "properties", "sensitive"];

    private static readonly string[] RuleKeys =
        ["name", "doc", "kind", "mode", "type", "tags", "params", "expr", "onSuccess", "onFailure"];

    /// <summary>Whether two say the same. Clients differ in the empty and default values that they send.</summary>
    public static bool AreSame(SchemaContent one, SchemaContent other) =>
        (one.Metadata, one.RuleSet) == (other.Metadata, other.RuleSet)
        || JsonNode.DeepEquals(Essence(one), Essence(other));

    public static string Numbered(string? metadata, int version) =>
        Json.Merge(metadata, $$$"""{"properties":{"{{{VersionProperty}}}":"{{{version}}}"}}""")!;

    /// <summary>Gives each rule its kind and mode. Clients skip a rule without a mode.</summary>
    public static string? Completed(string? ruleSet)
    {
        var json = Json.ParseObject(ruleSet);
        foreach (var rule in RulesOf(json))
        {
            rule["kind"] ??= "TRANSFORM";
            rule["mode"] ??= "WRITEREAD";
        }

        return ruleSet is null ? null : Json.SortedText(json);
    }

    /// <summary>What Confluent's GUID covers of them.</summary>
    public static string HashedText(SchemaContent content)
    {
        var (metadata, ruleSet) = (Json.ParseObject(content.Metadata), Json.ParseObject(Completed(content.RuleSet)));
        var rules = RulesOf(ruleSet).Select(rule => Words(rule, RuleKeys) + Mark(Words(rule["disabled"]) == "true"));
        return Mark(content.Metadata is not null) + Words(metadata, MetadataKeys)
            + Mark(content.RuleSet is not null) + string.Concat(rules) + Words(ruleSet["enableAt"]);

        static string Mark(bool isSet) => isSet ? "\u0001" : "";
    }

    private static IEnumerable<JsonObject> RulesOf(JsonObject ruleSet) =>
        RuleLists.SelectMany(list => ruleSet[list] as JsonArray ?? []).OfType<JsonObject>();

    private static IEnumerable<string> SetOf(JsonArray items) =>
        items.Select(item => Words(item)).Distinct().Order(StringComparer.Ordinal);

    private static string Words(JsonObject json, string[] keys) => string.Concat(keys.Select(key => Words(json[key])));

    private static string Words(JsonNode? node) => node switch
    {
        JsonObject sorted => string.Concat(sorted.Select(field => field.Key + Words(field.Value))),
        JsonArray items => string.Concat(SetOf(items)),
        _ => node?.ToString() ?? "",
    };

    private static JsonArray Essence(SchemaContent content)
    {
        var (metadata, ruleSet) = (Json.ParseObject(content.Metadata), Json.ParseObject(Completed(content.RuleSet)));
        (metadata["properties"] as JsonObject)?.Remove(VersionProperty);
        foreach (var rule in RulesOf(ruleSet))
        {
            rule["disabled"] ??= false;
        }

        return [Essence(metadata), Essence(ruleSet)];
    }

    private static JsonNode? Essence(JsonNode? node) => node switch
    {
        JsonObject fields => new JsonObject(fields
            .Select(field => KeyValuePair.Create(field.Key, Essence(field.Value)))
            .Where(field => field.Value is not (JsonObject { Count: 0 } or JsonArray { Count: 0 }))),
        JsonArray items when items.All(item => item is JsonValue) => Json.ArrayOf(SetOf(items), item => item),
        JsonArray rules => Json.ArrayOf(rules, Essence),
        _ => node?.ToString(),
    };
}
