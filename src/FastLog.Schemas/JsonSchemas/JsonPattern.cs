using System.Globalization;
using System.Text.RegularExpressions;

namespace FastLog.Schemas.JsonSchemas;

/// <summary>The regular expressions of a JSON Schema.</summary>
internal static partial class JsonPattern
{
    private const int CharsMax = 10_000;
    private const int RepeatsMax = 5000;

    public static Regex Compile(string pattern)
    {
        if (pattern.Length > CharsMax)
        {
            throw new SchemaTooLargeException($"a pattern has more than {CharsMax} characters");
        }

        var compiled = new Regex(pattern, RegexOptions.ECMAScript, Budget.MatchTimeMax);
        CheckRepeats(pattern);
        return compiled;
    }

    /// <summary>
    /// A group that matches nothing is still repeated as often as its count demands. Each round takes memory, and
    /// gigabytes are gone before a timeout helps.
    /// </summary>
    private static void CheckRepeats(string pattern)
    {
        Stack<double> outer = [];
        double rounds = 0, last = 0;
        foreach (Match token in Token().Matches(pattern))
        {
            if (token.Groups["foreign"].Success)
            {
                throw new SchemaException($"a pattern has {token.Value}, which JSON Schema does not know");
            }

            if (token.Groups["least"] is { Success: true } least)
            {
                rounds += last * Math.Max(double.Parse(least.Value, CultureInfo.InvariantCulture) - 1, 0);
            }
            else if (token.Value == "(")
            {
                outer.Push(rounds);
                rounds = 0;
            }
            else
            {
                last = token.Value == ")" ? rounds + 1 : token.Groups["empty"].Success ? 1 : 0;
                rounds = last + (token.Value != ")" ? rounds : outer.TryPop(out var before) ? before : 0);
            }

            if (rounds > RepeatsMax)
            {
                throw new SchemaTooLargeException($"a pattern repeats its groups more than {RepeatsMax} times");
            }
        }
    }

    // Comments and free spacing would hide what a count belongs to.
    [GeneratedRegex(
        """
        (?<foreign>\(\?(?:\#|[a-zA-Z+-]*[xX]))
        | \{(?<least>[0-9]+)(?:,[0-9]*)?\}
        | (?<empty>[$^] | \\[AbBGzZ] | \\[0-9]+ | \\k?[<']\w+[>'])
        | \[[\]^]?(?:\\c?.|[^\]\\])*\]
        | \\c?. | .
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.Singleline)]
    private static partial Regex Token();
}
