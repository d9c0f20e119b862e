using System.Text.Json;
using System.Text.Json.Nodes;

namespace FastLog.Iceberg.Format;

/// <summary>Members of JSON objects. A missing or mistyped one is an <see cref="InvalidDataException"/>.</summary>
public static class JsonMembers
{
    /// <summary>Each nested struct of a schema takes three levels, so the usual limit of 64 is too low.</summary>
    public const int DepthMax = 512;

    public static JsonNode Parse(ReadOnlySpan<byte> utf8)
    {
        try
        {
            var options = new JsonDocumentOptions { MaxDepth = DepthMax, AllowDuplicateProperties = false };
            return JsonNode.Parse(utf8, documentOptions: options) ?? throw new JsonException("It is null.");
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            throw new InvalidDataException($"The table's metadata is not valid JSON: {e.Message}", e);
        }
    }

    public static bool Has(this JsonNode json, string name) => json is JsonObject && json[name] is not null;

    public static JsonNode Member(this JsonNode json, string name) =>
        (json as JsonObject)?[name] ?? throw Invalid(name);

    public static T Required<T>(this JsonNode json, string name) =>
        json.Member(name) is JsonValue member && member.TryGetValue(out T? value) ? value : throw Invalid(name);

    public static T? Optional<T>(this JsonNode json, string name)
        where T : struct => json.Has(name) ? json.Required<T>(name) : null;

    public static string? OptionalText(this JsonNode json, string name) =>
        json.Has(name) ? json.Required<string>(name) : null;

    /// <summary>The items of an array, or none if it is missing.</summary>
    public static JsonNode[] Items(this JsonNode json, string name) => (json as JsonObject)?[name] switch
    {
        null => [],
        JsonArray items => [.. items.Select(item => item ?? throw Invalid(name))],
        _ => throw Invalid(name),
    };

    /// <summary>The members of an object of strings, or none if it is missing.</summary>
    public static Dictionary<string, string> Texts(this JsonNode json, string name) =>
        (json as JsonObject)?[name] switch
        {
            null => [],
            JsonObject texts => texts.ToDictionary(text => text.Key, text => texts.Required<string>(text.Key)),
            _ => throw Invalid(name),
        };

    public static JsonArray ToJsonArray<T>(this IEnumerable<T> items, Func<T, JsonNode?> convert) =>
        new(items.Select(convert).ToArray());

    public static JsonObject ToJsonObject(this IReadOnlyDictionary<string, string> texts) =>
        new(texts.Select(text => KeyValuePair.Create(text.Key, (JsonNode?)text.Value)));

    /// <summary>Some readers accept that an optional member is missing, but not that it is null.</summary>
    public static JsonObject WithoutNulls(this JsonObject json)
    {
        foreach (var (name, _) in json.Where(member => member.Value is null).ToList())
        {
            json.Remove(name);
        }

        return json;
    }

    public static InvalidDataException Invalid(string name) => new($"The table's metadata has no valid '{name}'.");
}
