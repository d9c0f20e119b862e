using System.Buffers;
using System.Buffers.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace FastLog.Proxy.Bodies;

/// <summary>Turns the JSON of a key or a value into the bytes that are stored. They are never longer, so this happens
/// in place.</summary>
internal static class DataText
{
    private static readonly SearchValues<byte> QuoteOrSpace = SearchValues.Create("\" \t\r\n"u8);

    public static JsonException HalfOfPair(Exception cause) =>
        new("A string has an escape that is only half of a surrogate pair, such as \\ud83d alone.", cause);

    /// <param name="json">A valid JSON value; null for null.</param>
    /// <param name="format">What it stands for. One with a schema stays as it is.</param>
    /// <param name="field">Its name, for messages.</param>
    /// <exception cref="JsonException">It is not of that format.</exception>
    public static ReadOnlyMemory<byte>? Convert(Memory<byte>? json, DataFormat? format, string field)
    {
        if (json is not { } text)
        {
            return null;
        }

        try
        {
            return format switch
            {
                DataFormat.Binary => FromBase64(FromString(text, field, "a string in base64"), field),
                DataFormat.String => FromString(text, field, "a string"),
                DataFormat.Json when field == "key" && !IsPlain(text.Span) => WithPlainEscapes(text),
                DataFormat.Json => WithoutSpaces(text),
                _ => text,
            };
        }
        catch (InvalidOperationException e)
        {
            throw HalfOfPair(e);
        }
    }

    private static bool IsPlain(ReadOnlySpan<byte> json) =>
        !json.Contains((byte)'\\') && !json.ContainsAnyExceptInRange((byte)0, (byte)'~');

    private static Memory<byte> FromString(Memory<byte> json, string field, string wanted)
    {
        if (json.Span[0] != '"')
        {
            throw new JsonException($"The {field} must be {wanted}.");
        }

        if (!json.Span.Contains((byte)'\\'))
        {
            return json[1..^1];
        }

        var reader = new Utf8JsonReader(json.Span);
        reader.Read();
        var text = new byte[json.Length];
        return text.AsMemory(0, reader.CopyString(text));
    }

    private static Memory<byte> FromBase64(Memory<byte> text, string field)
    {
        // The reference takes base64 without its padding too.
        if (text.Length % 4 > 1 && text.Span[^1] != '=' && !Base64.IsValid(text.Span))
        {
            text = (byte[])[.. text.Span, .. "=="u8[..(4 - (text.Length % 4))]];
        }

        return Base64.DecodeFromUtf8InPlace(text.Span, out var length) == OperationStatus.Done
            ? text[..length]
            : throw new JsonException($"The {field} is a string, but not base64.");
    }

    // One key must have one partition, whether its caller's library writes é or \u00e9.
    private static Memory<byte> WithPlainEscapes(Memory<byte> json)
    {
        var output = new ArrayBufferWriter<byte>(json.Length);
        using var document = JsonDocument.Parse(json);
        using (var writer = new Utf8JsonWriter(output, new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping }))
        {
            document.WriteTo(writer);
        }

        return output.WrittenSpan.ToArray();
    }

    // No library call does this without touching strings and numbers.
    private static Memory<byte> WithoutSpaces(Memory<byte> json)
    {
        var bytes = json.Span;
        var (read, written) = (0, 0);
        while (read < bytes.Length)
        {
            var rest = bytes[read..];
            var kept = rest.IndexOfAny(QuoteOrSpace) is >= 0 and var found ? found : rest.Length;
            var isSpace = kept < rest.Length && rest[kept] != '"';
            kept = kept == rest.Length || isSpace ? kept : EndOfString(rest, kept);
            if (written < read)
            {
                rest[..kept].CopyTo(bytes[written..]);
            }

            (read, written) = (read + kept + (isSpace ? 1 : 0), written + kept);
        }

        return json[..written];
    }

    private static int EndOfString(ReadOnlySpan<byte> json, int start)
    {
        for (var at = start + 1; ; at += 2)
        {
            at += json[at..].IndexOfAny((byte)'"', (byte)'\\');
            if (json[at] == '"')
            {
                return at + 1;
            }
        }
    }
}
