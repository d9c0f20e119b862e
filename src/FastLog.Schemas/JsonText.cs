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

    /// <summary>An optional record in a record takes four brackets. Those who read the types count them.</summary>
    public const int BracketsMax = 5 * SchemaLimits.NestingMax;

    public static JsonElement Parse(string text, bool allowsComments = false, int depthMax = SchemaLimits.NestingMax)
    {
        var comments = allowsComments ? JsonCommentHandling.Skip : JsonCommentHandling.Disallow;
        try
        {
            return JsonElement.Parse(text, new() { MaxDepth = depthMax, CommentHandling = comments });
        }
        catch (JsonException e)
        {
            throw Explain(e, text);
        }
    }

    public static JsonElement ParseSchema(string text, bool allowsComments = false) =>
        Parse(text, allowsComments, BracketsMax);

    /// <summary>Reads a record that is to be stored, and refuses JSON that has no single meaning.</summary>
    public static JsonElement ParseRecord(string text, int depthMax = BracketsMax)
    {
        var json = Parse(text, depthMax: depthMax);
        CheckMeaning(json, "the value");
        return json;
    }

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

        // Other languages write NaN without the sign bit, and equal keys must have equal bytes.
        JsonValueKind.String when json.ValueEquals("NaN") => double.CopySign(double.NaN, 1),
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

    /// <summary>The library's messages count from 0 and advise on its own options.</summary>
    private static SchemaException Explain(JsonException failure, string text)
    {
        if (failure.Message.Contains("maximum configured depth"))
        {
            return new SchemaTooLargeException($"the JSON is nested more than {SchemaLimits.NestingMax} levels deep");
        }

        var lines = text.Split('\n');
        var number = (int)Math.Min(failure.LineNumber ?? 0, lines.Length - 1);
        var bytes = Encoding.UTF8.GetBytes(lines[number]);
        var at = Encoding.UTF8.GetCharCount(bytes, 0, (int)Math.Min(failure.BytePositionInLine ?? 0, bytes.Length));
        var place = (lines.Length > 1 ? $"line {number + 1}, " : "") + $"column {at + 1}";
        var what = at < lines[number].Length ? $"unexpected {lines[number][at]}" : "it ends too early";
        var before = string.Concat(lines[number].Take(at).TakeLast(ShownCharsMax / 2)).Trim();
        return new($"it is not JSON: {what} at {place}{(before == "" ? "" : ", after " + before)}", failure);
    }

    private static void CheckMeaning(JsonElement json, string name)
    {
        try
        {
            switch (json.ValueKind)
            {
                case JsonValueKind.Object:
                    HashSet<string> names = [];
                    foreach (var property in json.EnumerateObject())
                    {
                        var key = property.Name;
                        CheckMeaning(
                            names.Add(key) ? property.Value : throw new SchemaException($"{key}: it is given twice"),
                            key);
                    }

                    break;
                case JsonValueKind.Array:
                    json.EnumerateArray().ToList().ForEach(item => CheckMeaning(item, name));
                    break;
                case JsonValueKind.String:
                    _ = json.GetString();
                    break;
            }
        }
        catch (InvalidOperationException e)
        {
            throw new SchemaException($"{name}: {json.Shown()} has half of a surrogate pair", e);
        }
    }
}
