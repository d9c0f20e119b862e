using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;

namespace FastLog.Schemas.JsonSchemas;

/// <summary>Puts edited values into stored JSON, whose other values keep their spaces and escapes.</summary>
internal static class JsonEditor
{
    private static ReadOnlySpan<byte> Spaces => " \t\r\n"u8;

    public static byte[] Edit(ReadOnlySpan<byte> stored, JsonElement edited) =>
    [
        .. stored[..stored.IndexOfAnyExcept(Spaces)],
        .. Edit(JsonText.Parse(WireReader.Text(stored)), edited),
        .. stored[(stored.LastIndexOfAnyExcept(Spaces) + 1)..],
    ];

    private static byte[] Edit(JsonElement stored, JsonElement edited)
    {
        var text = JsonText.Compact(edited);
        var raw = JsonMarshal.GetRawUtf8Value(stored);
        if (text == JsonText.Compact(stored))
        {
            return raw.ToArray();
        }

        var (before, after) = (MembersOf(stored), MembersOf(edited));
        if (stored.ValueKind != edited.ValueKind || before.Count == 0 || after.Count == 0)
        {
            return Encoding.UTF8.GetBytes(text);
        }

        // A gap is the bracket or comma before a member, with its spaces. A label is its name, up to the value.
        List<byte[]> gaps = [], labels = [];
        var end = 0;
        foreach (var member in before)
        {
            var value = JsonMarshal.GetRawUtf8Value(member.Value);
            _ = raw.Overlaps(value, out var valueStart);
            var afterMark = end + raw[end..].IndexOfAnyExcept(Spaces) + 1;
            var start = afterMark + raw[afterMark..].IndexOfAnyExcept(Spaces);
            gaps.Add(raw[end..start].ToArray());
            labels.Add(raw[start..valueStart].ToArray());
            end = valueStart + value.Length;
        }

        var pairs = ItemPairs.Of(before.ConvertAll(IdentityOf), after.ConvertAll(IdentityOf));
        var addedGap = gaps.Count > 1 ? gaps[^1] : [(byte)',', .. gaps[0][1..]];
        List<byte> bytes = [];
        foreach (var (at, (name, value)) in after.Index())
        {
            bytes.AddRange(at < gaps.Count ? gaps[at] : addedGap);
            bytes.AddRange(pairs[at] is { } same && before[same].Name == name ? labels[same] : LabelOf(name));
            bytes.AddRange(pairs[at] is { } was
                ? Edit(before[was].Value, value)
                : Encoding.UTF8.GetBytes(JsonText.Compact(value)));
        }

        return [.. bytes, .. raw[end..]];
    }

    /// <summary>The fields of an object, or the items of an array, which have no names.</summary>
    private static List<(string? Name, JsonElement Value)> MembersOf(JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.Object => [.. json.EnumerateObject().Select(one => ((string?)one.Name, one.Value))],
        JsonValueKind.Array => [.. json.EnumerateArray().Select(one => ((string?)null, one))],
        _ => [],
    };

    private static string IdentityOf((string? Name, JsonElement Value) member) =>
        member.Name ?? JsonText.Compact(member.Value);

    private static byte[] LabelOf(string? name) =>
        name is null ? [] : Encoding.UTF8.GetBytes($"{new StringBuilder().AppendQuoted(name)}:");
}
