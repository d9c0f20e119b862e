using System.Text.Json;
using System.Text.RegularExpressions;

namespace FastLog.Server.Commands.Output;

/// <summary>Writes a JSON document as YAML that readers of versions 1.1 and 1.2 take for the same data.</summary>
internal static partial class YamlText
{
    /// <summary>The document in block style, without the end of its last line.</summary>
    public static string Of(JsonElement document) => string.Join('\n', Lines(document));

    private static IEnumerable<string> Lines(JsonElement value) =>
        Inline(value) is { } text ? [text]
        : value.ValueKind == JsonValueKind.Array ? value.EnumerateArray().SelectMany(ItemLines)
        : value.EnumerateObject().SelectMany(PropertyLines);

    private static IEnumerable<string> ItemLines(JsonElement item) =>
        Lines(item).Select((line, index) => (index == 0 ? "- " : "  ") + line);

    private static IEnumerable<string> PropertyLines(JsonProperty property) => Inline(property.Value) is { } text
        ? [$"{Scalar(property.Name)}: {text}"]
        : Lines(property.Value).Select(line => $"  {line}").Prepend($"{Scalar(property.Name)}:");

    // Null for what needs lines of its own.
    private static string? Inline(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => value.GetPropertyCount() == 0 ? "{}" : null,
        JsonValueKind.Array => value.EnumerateArray().All(item => item.ValueKind == JsonValueKind.Number)
            ? $"[{string.Join(", ", value.EnumerateArray())}]"
            : null,
        JsonValueKind.String => Scalar(value.GetString()!),
        _ => value.GetRawText(),
    };

    private static string Scalar(string text) =>
        PlainWord().IsMatch(text) ? text : $"\"{string.Concat(text.Select(Escape))}\"";

    private static string Escape(char c) =>
        char.IsControl(c) || c is '\u2028' or '\u2029' or '\ufeff' or >= '\ufffe' ? $"\\u{(int)c:x4}"
        : c is '"' or '\\' ? $"\\{c}"
        : $"{c}";

    // A topic may be called "no" or "1e3", and has to stay a string.
    [GeneratedRegex(@"\A(?!(y|n|yes|no|on|off|true|false|null)\z)[a-z_/][a-z0-9_./-]*\z", RegexOptions.IgnoreCase)]
    private static partial Regex PlainWord();
}
