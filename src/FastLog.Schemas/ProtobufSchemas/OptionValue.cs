using System.Text;
using System.Text.RegularExpressions;

namespace FastLog.Schemas.ProtobufSchemas;

/// <summary>The value of an option, in Protobuf's text format: a word, a string, or a message.</summary>
/// <param name="Word">A number or a name.</param>
/// <param name="Bytes">A string, with its escapes resolved.</param>
/// <param name="Fields">A message. A list is its field several times, and an extension's name is in brackets.</param>
internal sealed partial record OptionValue(
    string? Word = null, byte[]? Bytes = null, List<(string Name, OptionValue Value)>? Fields = null)
{
    /// <summary>One value, or the items of a list. Null if the tokens are neither.</summary>
    public static List<OptionValue>? Parse(IEnumerable<string> tokens)
    {
        Queue<string> rest = new(tokens);
        return ReadList(rest, 0) is { } values && rest.Count == 0 ? values : null;
    }

    public override string ToString() => Fields is null
        ? Word ?? $"'{Convert.ToHexString(Bytes!)}'"
        : $"{{{string.Join(' ', Fields.OrderBy(one => one.Name, StringComparer.Ordinal))}}}";

    private static bool Take(Queue<string> rest, string token) =>
        rest.TryPeek(out var next) && next == token && rest.TryDequeue(out _);

    private static List<OptionValue>? ReadList(Queue<string> rest, int depth)
    {
        if (!Take(rest, "["))
        {
            return Read(rest, depth) is { } only ? [only] : null;
        }

        List<OptionValue> items = [];
        for (; !Take(rest, "]"); Take(rest, ","))
        {
            if (Read(rest, depth) is not { } item)
            {
                return null;
            }

            items.Add(item);
        }

        return items;
    }

    private static OptionValue? Read(Queue<string> rest, int depth)
    {
        List<byte>? text = null;
        while (rest.TryPeek(out var next) && next[0] is '"' or '\'')
        {
            (text ??= []).AddRange(Piece().Matches(rest.Dequeue()[1..^1]).SelectMany(piece => Resolve(piece.Value)));
        }

        return text is not null ? new(Bytes: [.. text])
            : Take(rest, "{") ? ReadMessage(rest, "}", depth + 1)
            : Take(rest, "<") ? ReadMessage(rest, ">", depth + 1)
            : rest.TryDequeue(out var word) && ProtoStatement.IsWord(word[0]) ? new(word)
            : null;
    }

    private static OptionValue? ReadMessage(Queue<string> rest, string end, int depth)
    {
        SchemaLimits.CheckDepth(depth, "an option");
        List<(string, OptionValue)> fields = [];
        for (; rest.TryDequeue(out var name); _ = Take(rest, ",") || Take(rest, ";"))
        {
            if (name == end)
            {
                return new(Fields: fields);
            }

            while (name[0] == '[' && name[^1] != ']' && rest.TryDequeue(out var part))
            {
                name = SchemaLimits.CheckName(name + part);
            }

            Take(rest, ":");
            if (ReadList(rest, depth) is not { } values)
            {
                break;
            }

            fields.AddRange(values.Select(value => (name, value)));
        }

        return null;
    }

    private static byte[] Resolve(string piece) => piece switch
    {
        ['\\', >= '0' and <= '7', ..] => [(byte)Convert.ToInt32(piece[1..], 8)],
        ['\\', 'x' or 'X', _, ..] => [Convert.ToByte(piece[2..], 16)],
        ['\\', 'u', _, ..] => Encoding.UTF8.GetBytes(Regex.Unescape(piece)),
        ['\\', 'U', _, ..] when Rune.TryCreate(Convert.ToInt32(piece[2..], 16), out var rune) =>
            Encoding.UTF8.GetBytes(rune.ToString()),
        ['\\', var letter] when "abfnrtv".IndexOf(letter) is >= 0 and var at => [(byte)"\a\b\f\n\r\t\v"[at]],
        _ => Encoding.UTF8.GetBytes(piece[0] == '\\' ? piece[1..] : piece),
    };

    [GeneratedRegex(@"[^\\]+|(?:\\u[0-9a-fA-F]{4})+|\\(?:[0-7]{1,3}|[xX][0-9a-fA-F]{1,2}|U[0-9a-fA-F]{8}|.)")]
    private static partial Regex Piece();
}
