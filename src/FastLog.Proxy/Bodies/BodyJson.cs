using System.Buffers.Text;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;

namespace FastLog.Proxy.Bodies;

/// <summary>
/// Walks the JSON of a body strictly. A field that is misspelt or comes twice is refused, because a record whose value
/// was passed over would be a tombstone. Every method throws <see cref="JsonException"/> with a message for the caller.
/// </summary>
internal ref struct BodyJson
{
    private const int DepthMax = 64;
    private const int ShownCharsMax = 40;

    private readonly Memory<byte> _bytes;
    private Utf8JsonReader _reader;

    /// <param name="bytes">One JSON value. <see cref="DataText"/> later changes its keys and values in place.</param>
    public BodyJson(ReadOnlyMemory<byte> bytes)
    {
        _bytes = MemoryMarshal.AsMemory(bytes.Span.StartsWith(Encoding.UTF8.Preamble) ? bytes[3..] : bytes);
        if (!Utf8.IsValid(_bytes.Span))
        {
            throw new JsonException("The body must be text in UTF-8.");
        }

        _reader = new(_bytes.Span, new JsonReaderOptions { MaxDepth = DepthMax });
        _reader.Read();
    }

    public readonly bool IsNull => _reader.TokenType == JsonTokenType.Null;

    public readonly void ExpectObject(string what)
    {
        if (_reader.TokenType != JsonTokenType.StartObject)
        {
            throw new JsonException($"{what} must be an object, in {{ and }}.");
        }
    }

    public readonly void ExpectArray(string what)
    {
        if (_reader.TokenType != JsonTokenType.StartArray)
        {
            throw new JsonException($"{what} must be an array, in [ and ].");
        }
    }

    /// <summary>The reader refuses anything but white space after the value.</summary>
    public void ExpectEnd() => _reader.Read();

    /// <summary>Moves to the next item of an array; false at its end.</summary>
    public bool NextItem() => _reader.Read() && _reader.TokenType != JsonTokenType.EndArray;

    /// <summary>Moves to the value of an object's next field, and returns its name; null at the object's end.</summary>
    /// <param name="fields">The names that the object may have.</param>
    /// <param name="seen">One bit for each that it has had; 0 at its start.</param>
    public string? NextField(string[] fields, ref int seen)
    {
        if (!_reader.Read() || _reader.TokenType == JsonTokenType.EndObject)
        {
            return null;
        }

        for (var index = 0; index < fields.Length; index++)
        {
            if (_reader.ValueIsEscaped ? Text() == fields[index] : Ascii.Equals(_reader.ValueSpan, fields[index]))
            {
                seen = (seen & (1 << index)) == 0
                    ? seen | (1 << index)
                    : throw new JsonException($"The field \"{fields[index]}\" comes twice.");
                _reader.Read();
                return fields[index];
            }
        }

        var name = Text();
        throw new JsonException(
            $"The field \"{name[..Math.Min(name.Length, ShownCharsMax)]}\" is not known. Here the fields are: "
            + $"{string.Join(", ", fields)}.");
    }

    /// <summary>A whole number, also in quotes, as the reference takes it.</summary>
    public readonly int? ReadNumber(string field) =>
        IsNull ? null
        : _reader.TokenType is JsonTokenType.Number or JsonTokenType.String
            && Utf8Parser.TryParse(_reader.ValueSpan, out int number, out var length)
            && length == _reader.ValueSpan.Length ? number
        : throw new JsonException($"\"{field}\" must be a whole number.");

    public readonly string? ReadText(string field) =>
        IsNull ? null
        : _reader.TokenType == JsonTokenType.String ? Text()
        : throw new JsonException($"\"{field}\" must be a string.");

    /// <summary>One of an enum's values by its name in any case, with or without underscores.</summary>
    public readonly T? ReadChoice<T>(string field, string choices)
        where T : struct, Enum =>
        ReadText(field)?.Replace("_", "", StringComparison.Ordinal) is not { } text ? null
        : text.All(char.IsAsciiLetter) && Enum.TryParse<T>(text, ignoreCase: true, out var choice) ? choice
        : throw new JsonException($"\"{field}\" must be one of {choices}.");

    /// <summary>A time with its zone, as milliseconds since 1970.</summary>
    public readonly long? ReadTime(string field) =>
        IsNull ? null
        : _reader.TokenType == JsonTokenType.String && _reader.TryGetDateTimeOffset(out var time)
            && _reader.TryGetDateTime(out var local) && local.Kind != DateTimeKind.Unspecified
            && time >= DateTimeOffset.UnixEpoch ? time.ToUnixTimeMilliseconds()
        : throw new JsonException($"\"{field}\" must be a time since 1970 with its zone, like 2030-01-31T12:00:00Z.");

    /// <summary>Any value as it is written; null for null.</summary>
    public Memory<byte>? ReadRaw()
    {
        if (IsNull)
        {
            return null;
        }

        var start = (int)_reader.TokenStartIndex;
        _reader.Skip();
        return _bytes[start..(int)_reader.BytesConsumed];
    }

    private readonly string Text()
    {
        try
        {
            return _reader.GetString()!;
        }
        catch (InvalidOperationException e)
        {
            throw DataText.HalfOfPair(e);
        }
    }
}
