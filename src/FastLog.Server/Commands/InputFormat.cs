using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace FastLog.Server.Commands;

/// <summary>Whether <c>produce</c> reads its lines as records or as text, and what the user must know of it.</summary>
/// <remarks>Text is allowed with --json, because scripts pass that flag for the summary alone. But nothing that is
/// meant as a record is then stored as text: it is imported or refused.</remarks>
internal readonly partial record struct InputFormat(bool HasRecords, string? Warning = null)
{
    private const string RawAdvice = "add --raw to store the lines as text";

    /// <summary>Decides by the lines that were read so far, and leaves them to be taken. Returns null if it needs
    /// more.</summary>
    /// <exception cref="InvalidDataException">The input has records, but cannot be imported.</exception>
    public static InputFormat? Of(LineReader lines, bool isJson, bool hasTextOptions)
    {
        InputFormat? format = null;
        while (format is null && lines.TryTake(out var line))
        {
            format = !isJson ? OfText(line)
                : JsonRecord.Trim(line) is { IsEmpty: false } first ? OfFirst(first, lines.LineNumber, hasTextOptions)
                : null;
        }

        // A title above the records is found before it is stored.
        while (isJson && format is { HasRecords: false } && lines.TryTake(out var later))
        {
            RequireText(later, lines.LineNumber);
        }

        lines.Rewind();
        return format is null && lines.IsAtEnd ? new InputFormat(false) : format;
    }

    /// <summary>Checks a later line of an input that began as text although --json was given.</summary>
    /// <exception cref="InvalidDataException">It is a record.</exception>
    public static void RequireText(ReadOnlySpan<byte> line, long lineNumber)
    {
        if ((line.IndexOf("\"value"u8) >= 0 || line.IndexOf("\"offset\""u8) >= 0)
            && FieldsOf(JsonRecord.Trim(line)) is { } fields
            && (IsExported(fields) || (fields.Exists(IsValue) && fields.TrueForAll(IsOfRecord))))
        {
            throw new InvalidDataException(
                $"line {lineNumber} is a record, but the lines before it are not; remove them, or {RawAdvice}");
        }
    }

    private static InputFormat OfText(ReadOnlySpan<byte> first) => new(
        false,
        FieldsOf(first) is { } fields && IsExported(fields) && fields.Contains("timestampms")
            ? "storing exported records as text; add --json to import them"
            : null);

    private static InputFormat OfFirst(ReadOnlySpan<byte> line, long number, bool hasTextOptions)
    {
        try
        {
            JsonRecord.Parse(line);
            return new(true, hasTextOptions ? $"-K and -Z do not apply to records in JSON; {RawAdvice}" : null);
        }
        catch (JsonException e)
        {
            var reason = JsonRecord.Reason(e);
            return FaultOf(line, reason, hasTextOptions) is { } fault
                ? throw new InvalidDataException($"line {number}: {fault} (or {RawAdvice})", e)
                : new InputFormat(
                    false,
                    $"the first line is not a record of fastlog consume --json ({reason}): storing all lines as text; "
                    + "add --raw if that is what you mean");
        }
    }

    /// <summary>Says what is wrong with a first line that is no record. Returns null if it is not meant as one.
    /// </summary>
    private static string? FaultOf(ReadOnlySpan<byte> line, string reason, bool hasTextOptions)
    {
        if (FieldsOf(line) is [_, ..] fields)
        {
            var hasValue = fields.Exists(IsValue) && !IsMeasurement(line, fields);
            return hasValue || fields.TrueForAll(IsOfRecord) || IsExported(fields) ? reason : null;
        }

        // With -K, a key and a value in JSON make one line that is no JSON.
        var text = Encoding.UTF8.GetString(line);
        var isMalformed = !hasTextOptions && MalformedRecord().IsMatch(text);
        return line switch
        {
            [0x1F, 0x8B, ..] or [0x28, 0xB5, 0x2F, 0xFD, ..] or [(byte)'P', (byte)'K', 3, 4, ..] =>
                "the input is compressed; unpack it first",
            [(byte)'{', 0, ..] or [0, (byte)'{', ..] => "the input is UTF-16; convert it to UTF-8 first",
            _ when OtherLayout().IsMatch(text) || (isMalformed && text[0] == '[') =>
                "--json reads one object per line, not indented JSON, an array or CSV; use JSON lines",
            _ => isMalformed ? reason : null,
        };
    }

    /// <summary>The names of an object's own fields, in lower case. Null unless the line is one object.</summary>
    private static List<string>? FieldsOf(ReadOnlySpan<byte> line)
    {
        if (line is not [(byte)'{', ..])
        {
            return null;
        }

        try
        {
            List<string> fields = [];
            var reader = new Utf8JsonReader(line);
            reader.Read();
            while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
            {
                fields.Add(Encoding.UTF8.GetString(reader.ValueSpan).ToLowerInvariant());
                reader.Skip();
            }

            return reader.BytesConsumed == line.Length ? fields : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static bool IsValue(string field) => field is "value" or "valuebase64" or "valuejson";

    private static bool IsOfRecord(string field) => IsValue(field) || field is "key" or "keybase64" or "keyjson"
        or "topic" or "partition" or "offset" or "timestampms" or "headers" or "headerscount" or "error";

    // An application's {"sensor":"a","value":21.5} shares nothing with a record but that one name.
    private static bool IsMeasurement(ReadOnlySpan<byte> line, List<string> fields) => fields.Count(IsOfRecord) == 1
        && JsonElement.Parse(line).TryGetProperty("value", out var value)
        && value.ValueKind is JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False;

    // kcat calls the value a payload.
    private static bool IsExported(List<string> fields) => fields.Contains("partition") && fields.Contains("offset")
        && (fields.Exists(IsValue) || fields.Contains("payload"));

    // An object with a field of a record, whatever a shell, a spreadsheet or an editor has made of its quotes.
    [GeneratedRegex("""\A\W{0,8}\{(?:.*,)?[^\w,{]*(?:key|value)(?:Base64|Json)?[^\w,:]*:""", RegexOptions.IgnoreCase)]
    private static partial Regex MalformedRecord();

    [GeneratedRegex(@"\A(?:[\[{\s]+\z|\W?partition\W+offset\W+timestampMs\W+key\W)")]
    private static partial Regex OtherLayout();
}
