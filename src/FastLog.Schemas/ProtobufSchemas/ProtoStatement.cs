namespace FastLog.Schemas.ProtobufSchemas;

/// <summary>
/// A statement of a .proto file as it was written, without comments. The stored text is printed from these, because a
/// descriptor does not keep all options.
/// </summary>
/// <param name="Tokens">What stands before its semicolon or its block.</param>
/// <param name="Body">The statements of its block, or null.</param>
internal sealed record ProtoStatement(List<string> Tokens, List<ProtoStatement>? Body)
{
    private int KeywordAt => Tokens is ["export" or "local", "message" or "enum", ..] ? 1 : 0;

    public string Keyword => Tokens[KeywordAt];

    /// <summary>The name of a message, an enum or a service.</summary>
    public string Name => Tokens.ElementAtOrDefault(KeywordAt + 1) ?? "";

    public static List<ProtoStatement> Parse(string text)
    {
        using var tokens = Tokenize(text).GetEnumerator();
        var count = 0;
        return ReadBlock(tokens, [], 0, ref count);
    }

    public static bool IsWord(char c) => char.IsAsciiLetterOrDigit(c) || c is '_' or '.' or '-' or '+';

    public static List<List<string>> SplitAtCommas(List<string> tokens)
    {
        List<List<string>> parts = [[]];
        var open = 0;
        foreach (var token in tokens)
        {
            open += token switch { "{" or "[" => 1, "}" or "]" => -1, _ => 0 };
            if (open == 0 && token == ",")
            {
                parts.Add([]);
            }
            else
            {
                parts[^1].Add(token);
            }
        }

        return parts;
    }

    /// <summary>Changes the options in the brackets at the end of a statement, if it has any.</summary>
    public static List<string> WithOptions(
        List<string> tokens, Func<List<List<string>>, IEnumerable<List<string>>> change)
    {
        var start = tokens.IndexOf("[") + 1;
        if (start == 0 || tokens[^1] != "]")
        {
            return tokens;
        }

        var options = change(SplitAtCommas(tokens[start..^1]));
        return [.. tokens[..start], .. options.SelectMany(option => option.Prepend(",")).Skip(1), "]"];
    }

    private static string Quote(List<string> words) => $"\"{string.Join(' ', words.TakeLast(10))}\"";

    private static List<ProtoStatement> ReadBlock(
        IEnumerator<string> tokens, List<string> head, int depth, ref int count)
    {
        List<ProtoStatement> block = [];
        List<string> words = [];
        var open = 0;
        while (tokens.MoveNext())
        {
            var token = tokens.Current;
            SchemaLimits.CheckDepth(depth + open, "the schema");
            if (token is ";" or "{" or "," && ++count > SchemaLimits.PartsMax)
            {
                throw new SchemaTooLargeException($"the schema has more than {SchemaLimits.PartsMax} statements");
            }

            if (open == 0 && token == "}" && depth > 0 && words.Count == 0)
            {
                return block;
            }

            if (open == 0 && (token == ";" || (token == "{" && words is [not "option", ..])))
            {
                if (words.Count > 0)
                {
                    block.Add(new(words, token == ";" ? null : ReadBlock(tokens, words, depth + 1, ref count)));
                    words = [];
                }

                continue;
            }

            open += token switch { "{" or "[" or "(" => 1, "}" or "]" or ")" => -1, _ => 0 };
            if (open < 0)
            {
                throw new SchemaException((words, block) switch
                {
                    ([_, ..], _) => $"unexpected {token} after {Quote(words)}",
                    (_, [.., var last]) => $"unexpected {token} after the end of {Quote(last.Tokens)}",
                    _ => $"unexpected {token} at the start of {(depth == 0 ? "the schema" : Quote(head))}",
                });
            }

            words.Add(token);
        }

        return words.Count > 0 ? throw new SchemaException($"the schema ends too early, after {Quote(words)}")
            : depth > 0 ? throw new SchemaException($"the schema ends too early: {Quote(head)} has no closing }}")
            : block;
    }

    private static IEnumerable<string> Tokenize(string text)
    {
        for (int at = 0, end; at < text.Length; at = end)
        {
            end = EndOfToken(text, at);
            if (text[at] is '"' or '\'')
            {
                yield return text[at..end];
            }
            else if (!char.IsWhiteSpace(text[at]) && text[at] != '\uFEFF' && (text[at] != '/' || end == at + 1))
            {
                yield return SchemaLimits.CheckName(text[at..end]);
            }
        }
    }

    private static int EndOfToken(string text, int at)
    {
        var end = at + 1;
        switch (text.AsSpan(at))
        {
            case ['/', '/', .. var rest]:
                return rest.IndexOfAny('\n', '\r') is >= 0 and var length ? at + 2 + length : text.Length;
            case ['/', '*', .. var rest]:
                return rest.IndexOf("*/") is >= 0 and var inside
                    ? at + inside + 4
                    : throw new SchemaException("a comment has no end");
            case ['"' or '\'', ..]:
                for (var isEscaped = false; end < text.Length && text[end] is not ('\n' or '\r'); end++)
                {
                    if (text[end] == text[at] && !isEscaped)
                    {
                        return end + 1;
                    }

                    isEscaped = !isEscaped && text[end] == '\\';
                }

                throw new SchemaException($"the string {text[at..Math.Min(end, at + 40)]} has no end");
            default:
                while (end < text.Length && IsWord(text[at]) && IsWord(text[end]))
                {
                    end++;
                }

                return end;
        }
    }
}
