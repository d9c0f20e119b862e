namespace FastLog.Schemas.ProtobufSchemas;

/// <summary>Sorts imports, options and fields, and gives each type its full name.</summary>
internal sealed class ProtoNormalizer(ProtoTypes types)
{
    public List<ProtoStatement> Normalize(List<ProtoStatement> block, string scope, bool isEnum = false)
    {
        var keepsMaps = ProtoLayout.HasMessageBeforeMap(block);
        return
        [
            .. block.SelectMany(SplitRanges)
                .Select(statement => Normalize(statement, scope, isEnum))
                .OrderBy(Place)
                .ThenBy(SortedName, StringComparer.Ordinal),
        ];

        // Records name a message by its position among messages and maps, so no message may pass a map.
        int Place(ProtoStatement statement) => statement.Keyword switch
        {
            _ when isEnum => 0,
            "message" => int.MaxValue,
            "map" when keepsMaps => int.MaxValue,
            _ => Number(statement),
        };
    }

    /// <summary>The number of a field; anything else keeps its place.</summary>
    private static int Number(ProtoStatement statement) =>
        statement is { Body: null, Keyword: not "option" }
        && int.TryParse(statement.Tokens.ElementAtOrDefault(statement.Tokens.IndexOf("=") + 1), out var number)
            ? number
            : 0;

    private static string SortedName(ProtoStatement statement) =>
        statement.Keyword is "import" or "option" ? OptionName(statement.Tokens) : "";

    private static string OptionName(List<string> tokens) => string.Concat(tokens.TakeWhile(token => token != "="));

    private static IEnumerable<ProtoStatement> SplitRanges(ProtoStatement statement) => statement.Keyword == "reserved"
        ? ProtoStatement.SplitAtCommas(statement.Tokens[1..])
            .Select(range => new ProtoStatement(["reserved", .. range], null))
        : [statement];

    /// <summary>Where the names of types stand in a statement.</summary>
    private static IEnumerable<int> TypePositions(ProtoStatement statement) => statement.Tokens switch
    {
        ["extend", _] => [1],
        ["map", "<", _, ",", _, ..] => [4],
        ["optional" or "repeated" or "required", _, _, "=", ..] => [1],
        [_, _, "=", ..] => [0],
        ["rpc", ..] => statement.Tokens.Index().Where(token => token.Item == ")").Select(token => token.Index - 1),
        _ => [],
    };

    private ProtoStatement Normalize(ProtoStatement statement, string scope, bool isEnum)
    {
        if (statement.Keyword == "option")
        {
            return statement;
        }

        List<string> tokens = [.. statement.Tokens];
        foreach (var at in TypePositions(statement))
        {
            if (!isEnum && types.Resolve(tokens[at], scope) is { } type)
            {
                tokens[at] = "." + type.FullName;
            }
        }

        var name = statement.Keyword == "message" ? statement.Name
            : tokens.IndexOf("=") is >= 2 and var sign && tokens[sign - 2] == "group" ? tokens[sign - 1] : null;
        var inner = name is null ? scope : ProtoTypes.Qualify(scope, name);
        return new(
            ProtoStatement.WithOptions(tokens, options => options.OrderBy(OptionName, StringComparer.Ordinal)),
            statement.Body is null ? null : Normalize(statement.Body, inner, statement.Keyword == "enum"));
    }
}
