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

        if (PartsOf(stored, edited) is not { } parts)
        {
            return Encoding.UTF8.GetBytes(text);
        }

        List<byte> bytes = [];
        var copiedCount = 0;
        foreach (var (before, after) in parts)
        {
            var part = JsonMarshal.GetRawUtf8Value(before);
            _ = raw.Overlaps(part, out var start);
            bytes.AddRange(raw[copiedCount..start]);
            bytes.AddRange(Edit(before, after));
            copiedCount = start + part.Length;
        }

        return [.. bytes, .. raw[copiedCount..]];
    }

    /// <summary>Each field or item before and after; null unless both values have the same ones.</summary>
    private static IEnumerable<(JsonElement, JsonElement)>? PartsOf(JsonElement stored, JsonElement edited) =>
        (stored.ValueKind, edited.ValueKind) switch
        {
            (JsonValueKind.Array, JsonValueKind.Array) when stored.GetArrayLength() == edited.GetArrayLength() =>
                stored.EnumerateArray().Zip(edited.EnumerateArray()),
            (JsonValueKind.Object, JsonValueKind.Object) when NamesOf(stored).SequenceEqual(NamesOf(edited)) =>
                stored.EnumerateObject().Zip(edited.EnumerateObject(), (before, after) => (before.Value, after.Value)),
            _ => null,
        };

    private static IEnumerable<string> NamesOf(JsonElement json) => json.EnumerateObject().Select(one => one.Name);
}
