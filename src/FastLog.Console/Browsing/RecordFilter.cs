using System.Text;
using System.Text.Json;
using FastLog.Records;

namespace FastLog.WebConsole.Browsing;

/// <summary>Decides whether a record is one that a query searches for.</summary>
internal sealed class RecordFilter(RecordQuery query)
{
    private readonly string _text = query.Search ?? "";
    private readonly string _field = query.Field ?? "";
    private readonly string? _unquoted = Unquote(query.Search);

    private StringComparison Comparison =>
        query.IgnoreCase ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal;

    private TextSearch Search => field ??= new(_text, Comparison);

    /// <summary>Key and value are given as people read them: as JSON where a schema has decoded them.</summary>
    public bool Matches(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, RecordHeaderEnumerator headers)
    {
        if (!query.Searches()
            || (query.In is "any" or "value" && Matches(value)) || (query.In is "any" or "key" && Matches(key)))
        {
            return true;
        }

        while (query.In is "any" or "header" && headers.MoveNext())
        {
            var header = headers.Current;
            if (_field.Length == 0
                ? Search.IsIn(header.Key) || Search.IsIn(header.Value)
                : header.KeyText.Equals(_field, Comparison) && IsWantedHeader(header.Value))
            {
                return true;
            }
        }

        return false;
    }

    // The page shows a field's text as JSON has it: in quotes, with escapes, and often before a comma.
    private static string? Unquote(string? text)
    {
        try
        {
            return text?.TrimEnd(',') is ['"', .., '"'] quoted ? JsonElement.Parse(quoted).GetString() : null;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or ArgumentException)
        {
            return null;
        }
    }

    private bool Matches(ReadOnlySpan<byte> bytes) => _field.Length == 0 ? Search.IsIn(bytes) : HasField(bytes);

    private bool IsWanted(string value) =>
        _text.Length == 0 || value.Equals(_text, Comparison) || value.Equals(_unquoted, Comparison);

    private bool IsWantedHeader(ReadOnlySpan<byte> value) => IsWanted(Encoding.UTF8.GetString(value))
        || (!ShownBytes.IsText(value) && ShownBytes.ReadBinary(value) is { } readable && IsWanted(readable));

    private bool HasField(ReadOnlySpan<byte> bytes)
    {
        // An exception for each record of a topic without JSON would make the search crawl.
        if (bytes.TrimStart(" \t\r\n"u8) is not [(byte)'{' or (byte)'[', ..])
        {
            return false;
        }

        try
        {
            var reader = new Utf8JsonReader(bytes);
            return reader.Read() && HasField(ref reader, _field);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return false;
        }
    }

    // Any item of an array will do. Unless the field is found, the reader is left at the end of its value.
    private bool HasField(ref Utf8JsonReader reader, ReadOnlySpan<char> path)
    {
        if (path.IsEmpty && _text.Length == 0)
        {
            return true;
        }

        switch (reader.TokenType)
        {
            case JsonTokenType.StartArray:
                while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
                {
                    if (HasField(ref reader, path))
                    {
                        return true;
                    }
                }

                return false;
            case JsonTokenType.StartObject:
                while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
                {
                    // A name may have dots of its own.
                    var name = reader.GetString()!;
                    var isOnPath = path.StartsWith(name, Comparison) && path[name.Length..] is [] or ['.', ..];
                    reader.Read();
                    if (!isOnPath)
                    {
                        reader.Skip();
                    }
                    else if (HasField(ref reader, path[name.Length..].TrimStart('.')))
                    {
                        return true;
                    }
                }

                return false;
            case JsonTokenType.String:
                return path.IsEmpty && IsWanted(reader.GetString()!);
            default:
                return path.IsEmpty && IsWanted(Encoding.UTF8.GetString(reader.ValueSpan));
        }
    }
}
