using System.Globalization;
using System.Numerics;
using System.Text;
using System.Text.Json;

namespace FastLog.Schemas;

/// <summary>
/// Reads JSON within the limits, and prints it as Confluent's registry does. Utf8JsonWriter escapes more characters,
/// so a schema that it printed would not equal the one that Confluent stored.
/// </summary>
internal static class JsonText
{
    private const int ShownCharsMax = 60;

    public static JsonElement Parse(string text, bool allowsComments = false) => JsonElement.Parse(
        text,
        new JsonDocumentOptions
        {
            MaxDepth = SchemaLimits.NestingMax,
            CommentHandling = allowsComments ? JsonCommentHandling.Skip : JsonCommentHandling.Disallow,
        });

    /// <summary>A property of an object, or null.</summary>
    public static JsonElement? Find(this JsonElement json, string name) =>
        json.ValueKind == JsonValueKind.Object && json.TryGetProperty(name, out var value) ? value : null;

    /// <summary>A property that is a string, or null.</summary>
    public static string? FindText(this JsonElement json, string name) =>
        json.Find(name) is { ValueKind: JsonValueKind.String } value ? value.GetString() : null;

    /// <summary>A value, cut to fit a message.</summary>
    public static string Shown(this JsonElement json)
    {
        var text = json.GetRawText();
        return text.Length <= ShownCharsMax ? text : text[..ShownCharsMax] + "...";
    }

    /// <summary>A number, or one of the strings that stand for what JSON's numbers cannot say.</summary>
    public static double? AsFloating(this JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.Number when json.TryGetDouble(out var number) && double.IsFinite(number) => number,
        JsonValueKind.String when json.ValueEquals("NaN") => double.NaN,
        JsonValueKind.String when json.ValueEquals("Infinity") => double.PositiveInfinity,
        JsonValueKind.String when json.ValueEquals("-Infinity") => double.NegativeInfinity,
        _ => null,
    };

    public static string Compact(JsonElement json, bool sorted = false) =>
        new StringBuilder().AppendJson(json, sorted).ToString();

    public static StringBuilder AppendJson(this StringBuilder text, JsonElement json, bool sorted = false)
    {
        switch (json.ValueKind)
        {
            case JsonValueKind.Object:
                text.Append('{');
                IEnumerable<JsonProperty> properties = json.EnumerateObject();
                foreach (var property in sorted ? properties.OrderBy(p => p.Name, StringComparer.Ordinal) : properties)
                {
                    text.AppendKey(property.Name).AppendJson(property.Value, sorted);
                }

                return text.Append('}');
            case JsonValueKind.Array:
                text.Append('[');
                foreach (var item in json.EnumerateArray())
                {
                    text.AppendComma().AppendJson(item, sorted);
                }

                return text.Append(']');
            case JsonValueKind.String:
                return text.AppendQuoted(json.GetString()!);
            default:
                return text.Append(json.GetRawText());
        }
    }

    /// <summary>Adds a comma, unless an object or an array has just begun.</summary>
    public static StringBuilder AppendComma(this StringBuilder text) =>
        text[^1] is '{' or '[' ? text : text.Append(',');

    public static StringBuilder AppendKey(this StringBuilder text, string name) =>
        text.AppendComma().AppendQuoted(name).Append(':');

    public static StringBuilder AppendQuoted(this StringBuilder text, string value, char plainMax = char.MaxValue)
    {
        text.Append('"');
        foreach (var c in value)
        {
            if ("\"\\\b\t\n\f\r".IndexOf(c) is >= 0 and var index)
            {
                text.Append('\\').Append("\"\\btnfr"[index]);
            }
            else if (c < ' ' || c > plainMax)
            {
                text.Append(CultureInfo.InvariantCulture, $"\\u{(int)c:X4}");
            }
            else
            {
                text.Append(c);
            }
        }

        return text.Append('"');
    }

    /// <summary>Adds a number; NaN and the infinities become strings.</summary>
    public static StringBuilder AppendNumber<T>(this StringBuilder text, T number)
        where T : INumberBase<T>
    {
        var digits = number.ToString(null, CultureInfo.InvariantCulture);
        return T.IsFinite(number) ? text.Append(digits) : text.AppendQuoted(digits);
    }
}
