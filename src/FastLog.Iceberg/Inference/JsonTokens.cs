using System.Globalization;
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
    /// <summary>Iceberg's longest decimal.</summary>
    public const int HugeDigitsMax = 38;

    private const long SmallMax = 1L << 53;
    private const int KeptTokensMax = 2048;
    private const int KeptBytesMax = 64 << 10;

    private Token[] _tokens = [];
    private byte[] _unescaped = [];

    public ref Token this[int at] => ref _tokens[at];

    /// <exception cref="InvalidDataException">It is not JSON, or too large.</exception>
    public void Read(ReadOnlySpan<byte> json)
    {
        var first = json.StartsWith(Encoding.UTF8.Preamble) ? Encoding.UTF8.Preamble.Length : 0;
        if (!Utf8.IsValid(json))
        {
            throw JsonFaults.Of(json);
        }

        try
        {
            ReadFrom(json, first);
        }
        catch (JsonException)
        {
            throw JsonFaults.Of(json[first..]);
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

    /// <summary>Whether the value is an object or array with nothing in it.</summary>
    public bool IsEmpty(int at) =>
        _tokens[at].Type is JsonTokenType.StartObject or JsonTokenType.StartArray && _tokens[at].Next == at + 1;

    /// <summary>Leaves a number's bits in its note. It may overwrite what <see cref="TryGetText"/> gave.</summary>
    public JsonKinds KindOf(ReadOnlySpan<byte> json, int at)
    {
        ref var token = ref _tokens[at];
        return token.Kind != JsonKinds.None ? token.Kind : token.Kind = token.Type switch
        {
            JsonTokenType.True or JsonTokenType.False => JsonKinds.Boolean,
            JsonTokenType.Number => KindOfNumber(JsonOf(json, at), out token.Note),

            // Only an escape by number can be invalid.
            JsonTokenType.String =>
                !token.IsEscaped || JsonOf(json, at).IndexOf("\\u"u8) < 0 || TryGetText(json, at, out _)
                    ? JsonKinds.String
                    : JsonKinds.Unfit,
            JsonTokenType.StartObject => JsonKinds.Object,
            JsonTokenType.StartArray => JsonKinds.Array,
            _ => JsonKinds.Null,
        };
    }

    /// <summary>The kinds of a value and of all values inside it.</summary>
    public JsonKinds KindsIn(ReadOnlySpan<byte> json, int at)
    {
        var kinds = JsonKinds.None;
        for (var inner = at; inner < _tokens[at].Next; inner++)
        {
            kinds |= KindOf(json, inner);
        }

        return kinds & ~JsonKinds.Null;
    }

    private static JsonKinds KindOfNumber(ReadOnlySpan<byte> numeral, out long bits)
    {
        if (long.TryParse(numeral, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out bits))
        {
            return bits is >= -SmallMax and <= SmallMax ? JsonKinds.Small : JsonKinds.Large;
        }

        if (!numeral.ContainsAny(".eE"u8) && numeral.TrimStart((byte)'-').Length <= HugeDigitsMax)
        {
            return JsonKinds.Huge;
        }

        if (JsonNumbers.ToDouble(numeral) is not { } real)
        {
            return JsonKinds.Unfit;
        }

        bits = BitConverter.DoubleToInt64Bits(real);
        return double.IsInteger(real) && JsonNumbers.ToLong(numeral) is not null
            ? JsonKinds.WholeFraction
            : JsonKinds.Fraction;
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
            (token.Type, token.IsEscaped, token.Kind) = (type, reader.ValueIsEscaped, JsonKinds.None);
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

        /// <summary>None until <see cref="KindOf"/> is asked.</summary>
        public JsonKinds Kind;
        public int Start;
        public int End;

        /// <summary>The token after this value and all that is inside it.</summary>
        public int Next;

        /// <summary>What the first walk leaves for the second: a number's bits, or the position of a name.</summary>
        public long Note;
    }
}
