using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using FastLog.Schemas;

namespace FastLog.Iceberg.Values;

/// <summary>Says why a value is not JSON. The parser's own words would show parts of the record.</summary>
internal static class JsonFaults
{
    private static readonly JsonReaderOptions AnyDepth = new() { MaxDepth = int.MaxValue };
    private static readonly SearchValues<byte> WordEnds = SearchValues.Create(" \t\r\n,]}"u8);

    /// <summary>For a value that is not UTF-8, or that a reader has refused.</summary>
    public static InvalidDataException Of(ReadOnlySpan<byte> json) => new(
        json.TrimStart(" \t\r\n"u8).IsEmpty ? "the value is not JSON: it is empty"
        : WireFormat.TryReadId(json, out var id) && id >= 0
            ? $"the value is not JSON: it begins with the schema id {id}, so its table needs 'schema' instead of 'json'"
        : !Utf8.IsValid(json) ? "the value is not JSON: it is not text in UTF-8"
        : Reread(json));

    private static string Reread(ReadOnlySpan<byte> json)
    {
        // This reader waits for more where the value is cut off, and throws only at a wrong byte.
        var reader = new Utf8JsonReader(json, isFinalBlock: false, new JsonReaderState(AnyDepth));
        var (end, isComplete) = (0, false);
        try
        {
            while (reader.Read())
            {
                var isOpening = reader.TokenType is JsonTokenType.StartObject or JsonTokenType.StartArray;
                if (isOpening && reader.CurrentDepth >= SchemaLimits.NestingMax)
                {
                    return $"the value is nested more than {SchemaLimits.NestingMax} levels deep";
                }

                (end, isComplete) = ((int)reader.BytesConsumed, !isOpening && reader.CurrentDepth == 0);
            }

            return "the value is not JSON: it ends too early";
        }
        catch (JsonException e)
        {
            var rest = json[end..].TrimStart(" \t\r\n,"u8);
            var cause = isComplete && BeginsWithJson(rest) ? "it has several documents; "
                : !isComplete && IsNotFinite(rest.TrimStart("+-"u8)) ? "it has NaN or Infinity, which JSON forbids; "
                : "";
            return $"the value is not JSON: {cause}see line {e.LineNumber + 1}, byte {e.BytePositionInLine + 1}";
        }
    }

    private static bool IsNotFinite(ReadOnlySpan<byte> text)
    {
        var word = text.IndexOfAny(WordEnds) is >= 0 and var end ? text[..end] : text;
        return Ascii.EqualsIgnoreCase(word, "nan"u8) || Ascii.EqualsIgnoreCase(word, "inf"u8)
            || Ascii.EqualsIgnoreCase(word, "infinity"u8);
    }

    private static bool BeginsWithJson(ReadOnlySpan<byte> text)
    {
        try
        {
            return new Utf8JsonReader(text).Read();
        }
        catch (JsonException)
        {
            return false;
        }
    }
}
