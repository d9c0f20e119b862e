using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using FastLog.Iceberg.Values;
using FastLog.Schemas;

namespace FastLog.Iceberg.Inference;

/// <summary>
/// One JSON text as a list of tokens, so that it is parsed once and can be walked twice. The first token is the whole
/// value. Those inside an array or object follow it, each property as its name and then its value.
/// </summary>
internal sealed class JsonTokens
{
    private const int KeptTokensMax = 2048;
    private const int KeptBytesMax = 64 << 10;

    private Token[] _tokens = [];
    private byte[] _unescaped = [];

    public ref Token this[int at] => ref _tokens[at];

    /// <exception cref="InvalidDataException">It is not JSON, or too large.</exception>
    public void Read(ReadOnlySpan<byte> json)
    {
        if (!Utf8.IsValid(json))
        {
            throw new InvalidDataException("the value is not JSON in UTF-8");
        }

        try
        {
            ReadFrom(json, json.StartsWith(Encoding.UTF8.Preamble) ? Encoding.UTF8.Preamble.Length : 0);
        }
        catch (JsonException e)
        {
            throw JsonValueDecoder.NotJson(e);
        }
    }

    /// <summary>Frees the memory of a large value.</summary>
    public void Trim()
    {
        _tokens = _tokens.Length > KeptTokensMax ? [] : _tokens;
        _unescaped = _unescaped.Length > KeptBytesMax ? [] : _unescaped;
    }

    public ReadOnlySpan<byte> JsonOf(ReadOnlySpan<byte> json, int at) => json[_tokens[at].Start.._tokens[at].End];

    /// <summary>A string or name, valid until the next call. False if it has half of a surrogate pair.</summary>
    public bool TryGetText(ReadOnlySpan<byte> json, int at, out ReadOnlySpan<byte> text)
    {
        var quoted = JsonOf(json, at);
        text = quoted[1..^1];
        return !_tokens[at].IsEscaped || TryUnescape(quoted, out text);
    }

    private bool TryUnescape(ReadOnlySpan<byte> quoted, out ReadOnlySpan<byte> text)
    {
        if (_unescaped.Length < quoted.Length)
        {
            _unescaped = new byte[2 * quoted.Length];
        }

        try
        {
            var reader = new Utf8JsonReader(quoted);
            reader.Read();
            text = _unescaped.AsSpan(0, reader.CopyString(_unescaped));
            return true;
        }
        catch (InvalidOperationException)
        {
            text = default;
            return false;
        }
    }

    private void ReadFrom(ReadOnlySpan<byte> json, int first)
    {
        var reader = new Utf8JsonReader(json[first..], new JsonReaderOptions { MaxDepth = SchemaLimits.NestingMax });
        Span<int> lastByDepth = stackalloc int[SchemaLimits.NestingMax + 1];
        for (var count = 0; reader.Read();)
        {
            var (type, start) = (reader.TokenType, first + (int)reader.TokenStartIndex);
            if (type is JsonTokenType.EndObject or JsonTokenType.EndArray)
            {
                ref var opening = ref _tokens[lastByDepth[reader.CurrentDepth]];
                (opening.End, opening.Next) = (start + 1, count);
                continue;
            }

            if (count == _tokens.Length)
            {
                Grow();
            }

            var quotes = type is JsonTokenType.String or JsonTokenType.PropertyName ? 2 : 0;
            lastByDepth[reader.CurrentDepth] = count;
            ref var token = ref _tokens[count++];
            (token.Type, token.IsEscaped) = (type, reader.ValueIsEscaped);
            (token.Start, token.End, token.Next) = (start, start + reader.ValueSpan.Length + quotes, count);
        }
    }

    private void Grow()
    {
        if (_tokens.Length == ValueDecoder.ElementsMax)
        {
            throw new InvalidDataException($"the value has more than {ValueDecoder.ElementsMax} elements");
        }

        Array.Resize(ref _tokens, Math.Clamp(2 * _tokens.Length, 64, ValueDecoder.ElementsMax));
    }

    internal struct Token
    {
        public JsonTokenType Type;
        public bool IsEscaped;
        public int Start;
        public int End;

        /// <summary>The token after this value and all that is inside it.</summary>
        public int Next;

        /// <summary>What the first walk leaves for the second: a number's bits, or the position of a name.</summary>
        public long Note;
    }
}
