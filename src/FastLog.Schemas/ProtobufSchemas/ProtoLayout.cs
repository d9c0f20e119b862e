using System.Text;

namespace FastLog.Schemas.ProtobufSchemas;

/// <summary>Prints statements in the layout of Confluent's registry: one a line, grouped by their kind.</summary>
internal static class ProtoLayout
{
    private const int FieldsRank = 50;
    private const int MessagesRank = 80;

    public static string Print(List<ProtoStatement> file)
    {
        var text = new StringBuilder();
        Print(text, file, 0, isEnum: false);
        return text.ToString();
    }

    /// <summary>
    /// A record names a nested message by its position, and each map takes one position. So where a message comes
    /// before a map, the two must keep their order.
    /// </summary>
    public static bool HasMessageBeforeMap(List<ProtoStatement> block) =>
        block.SkipWhile(statement => statement.Keyword != "message").Any(statement => statement.Keyword == "map");

    /// <summary>An empty line stands between the tens.</summary>
    private static int Rank(ProtoStatement statement, bool keepsMaps) => statement.Keyword switch
    {
        "syntax" or "edition" when statement.Tokens is [_, "=", _] => 10,
        "package" when statement.Tokens.Count == 2 => 11,
        "import" => 20,
        "reserved" => 30,
        "option" => 40,
        "oneof" => 60,
        "extensions" => 70,
        "message" => MessagesRank,
        "map" when keepsMaps => MessagesRank,
        "enum" => MessagesRank + 1,
        "extend" => 90,
        "service" when statement.Body is not null => 100,
        _ => FieldsRank,
    };

    private static void Print(StringBuilder text, List<ProtoStatement> block, int depth, bool isEnum)
    {
        var keepsMaps = HasMessageBeforeMap(block);
        int RankOf(ProtoStatement statement) =>
            isEnum && statement.Keyword is not ("option" or "reserved") ? FieldsRank : Rank(statement, keepsMaps);

        int? group = null;
        foreach (var statement in block.OrderBy(RankOf))
        {
            text.Append('\n', (group ?? RankOf(statement) / 10) == RankOf(statement) / 10 ? 0 : 1);
            group = RankOf(statement) / 10;
            text.Append(' ', 2 * depth);
            PrintTokens(text, statement.Tokens);
            if (statement.Body is { Count: > 0 } body)
            {
                text.Append(" {\n");
                Print(text, body, depth + 1, statement.Keyword == "enum");
                text.Append(' ', 2 * depth).Append("}\n");
            }
            else
            {
                text.Append(statement.Body is null || statement.Keyword == "rpc" ? ";\n" : " {}\n");
            }
        }
    }

    private static void PrintTokens(StringBuilder text, List<string> tokens)
    {
        var previous = "(";
        foreach (var token in tokens)
        {
            var touches = previous is "(" or "[" or "<"
                || token is "," or ";" or ":" or ")" or "]" or "<" or ">"
                || (previous == ")" && token[0] == '.');
            text.Append(' ', touches ? 0 : 1).Append(token);
            previous = token;
        }
    }
}
