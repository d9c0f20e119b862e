using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace FastLog.Registry.State;

/// <summary>
/// Reads and writes the JSON of requests and records. A field of the wrong type is a <see cref="JsonException"/>.
/// </summary>
internal static class Json
{
    // A list puts what a request has nested to the reader's limit of 64 one level deeper.
    public static JsonSerializerOptions Options { get; } =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, MaxDepth = 128 };

    public static JsonObject ParseObject(ReadOnlySpan<byte> utf8)
    {
        try
        {
            // Nodes are read when they are used. Bad UTF-8 and a name that comes twice are to show here.
            return (JsonNode.Parse(utf8) is JsonObject parsed ? Copy(parsed) as JsonObject : null)
                ?? throw new JsonException("It is not a JSON object.");
        }
        catch (Exception e) when (e is ArgumentException or InvalidOperationException)
        {
            throw new JsonException(e.Message, e);
        }
    }

    public static JsonObject ParseObject(string? text) => text is null ? [] : JsonNode.Parse(text)!.AsObject();

    public static string? Text(this JsonObject json, string name) => json.Field<string>(name, "a string");

    public static int? Number(this JsonObject json, string name) => json.Field<int?>(name, "an integer");

    public static bool? Flag(this JsonObject json, string name) => json.Field<bool?>(name, "true or false");

    /// <summary>An object as text that is the same for the same content; null when there is none.</summary>
    public static string? Nested(this JsonObject json, string name) => json[name] switch
    {
        null => null,
        JsonObject nested => SortedText(nested),
        _ => throw new JsonException($"The field {name} must be an object."),
    };

    public static string SortedText(JsonNode json) => Sorted(json)!.ToJsonString(Options);

    /// <summary>Sets a field unless the value is null.</summary>
    public static JsonObject With(this JsonObject json, string name, JsonNode? value)
    {
        if (value is not null)
        {
            json[name] = value;
        }

        return json;
    }

    public static JsonArray ArrayOf<T>(IEnumerable<T> items, Func<T, JsonNode?> show) => new([.. items.Select(show)]);

    /// <summary>
    /// Lays one object over another, field by field. Its own lists are joined, and rules replaced by name. A deeper
    /// list, such as the tags of one path, is replaced.
    /// </summary>
    public static string? Merge(string? below, string? above) => below is null || above is null
        ? below ?? above
        : SortedText(Merge(JsonNode.Parse(below), JsonNode.Parse(above), 0)!);

    private static JsonNode? Merge(JsonNode? below, JsonNode? above, int depth)
    {
        return (below, above) switch
        {
            (JsonObject lower, JsonObject upper) => new JsonObject(
                lower.Concat(upper).Select(field => field.Key).Distinct()
                    .Select(name => KeyValuePair.Create(name, Merge(lower[name], upper[name], depth + 1)))),
            (JsonArray lower, JsonArray upper) when depth == 1 =>
                ArrayOf(lower.ExceptBy(upper.Select(NameOf), NameOf).Concat(upper), Copy),
            _ => Copy(above ?? below),
        };

        static string? NameOf(JsonNode? item) => ((item as JsonObject)?["name"] ?? item)?.ToJsonString();
    }

    private static T? Field<T>(this JsonObject json, string name, string expected) => json[name] switch
    {
        null => default,
        JsonValue value when value.TryGetValue<T>(out var typed) => typed,
        _ => throw new JsonException($"The field {name} must be {expected}."),
    };

    private static JsonNode? Copy(JsonNode? node) => node switch
    {
        JsonObject fields => new JsonObject(fields.Select(field => KeyValuePair.Create(field.Key, Copy(field.Value)))),
        JsonArray items => ArrayOf(items, Copy),
        JsonValue value when value.GetValueKind() == JsonValueKind.String => value.GetValue<string>(),
        _ => node?.DeepClone(),
    };

    // Clients differ in the order of fields, and in whether they send those that are null.
    private static JsonNode? Sorted(JsonNode? node) => node switch
    {
        JsonObject fields => new JsonObject(fields
            .Where(field => field.Value is not null)
            .OrderBy(field => field.Key, StringComparer.Ordinal)
            .Select(field => KeyValuePair.Create(field.Key, Sorted(field.Value)))),
        JsonArray items => ArrayOf(items, Sorted),
        _ => node?.DeepClone(),
    };
}
