using System.Text;
using System.Text.RegularExpressions;

namespace FastLog.Security.Authentication;

/// <summary>A word of a login, or one of the signs = and ;.</summary>
internal readonly record struct JaasWord(string Text, bool IsSign);

/// <summary>Cuts a login into words as Java's StreamTokenizer does for Kafka. A value that Java takes only in quotation
/// marks, such as a number or a path, is taken without them too.</summary>
internal static partial class JaasWords
{
    private const string EscapeLetters = "abfnrtv";
    private const string EscapedCharacters = "\a\b\f\n\r\t\v";

    // A slash begins a comment until the end of the line. In the last line that would hide the semicolon, so there it
    // belongs to a word.
    private const string Comment = @"/\*(?s:.*?)\*/|/(?!\*)[^\r\n]*(?=[\r\n]\s*\S)";

    /// <summary>The words of a text, without comments.</summary>
    public static List<JaasWord> Of(string text)
    {
        List<JaasWord> words = [];
        foreach (Match match in Token().Matches(text))
        {
            if (match.Value is ['/', ..] && words is [.., { IsSign: true, Text: ";" }] && match.Groups["bare"].Success)
            {
                // Behind the semicolon a comment may end with the text.
                break;
            }

            if (match.Groups["quoted"] is { Success: true } quoted)
            {
                words.Add(new JaasWord(Escape().Replace(quoted.Value, Unescape), IsSign: false));
            }
            else if (!match.Groups["comment"].Success)
            {
                words.Add(new JaasWord(match.Value, IsSign: !match.Groups["bare"].Success));
            }
        }

        return words;
    }

    /// <summary>A value in quotation marks, which reads as that value whatever is in it.</summary>
    public static string Quote(string value) => new StringBuilder(value)
        .Replace(@"\", @"\\").Replace("\"", "\\\"").Replace("\n", @"\n").Replace("\r", @"\r")
        .Insert(0, '"').Append('"').ToString();

    private static string Unescape(Match escape) =>
        escape.Groups["octal"] is { Success: true } octal ? $"{(char)Convert.ToInt32(octal.Value, 8)}"
        : EscapeLetters.IndexOf(escape.Value[1], StringComparison.Ordinal) is >= 0 and var known
            ? $"{EscapedCharacters[known]}"
        : escape.Value[1..];

    // A quotation ends with its line at the latest.
    [GeneratedRegex(
        $"(?<comment>{Comment})|[=;]"
        + """|(?<mark>["'])(?<quoted>(?:\\(?s:.)|(?!\k<mark>)[^\\\r\n])*)\k<mark>?"""
        + $"""|(?<bare>(?:(?!{Comment})[^\s\0-\x20=;"'])+)""")]
    private static partial Regex Token();

    [GeneratedRegex(@"\\(?:(?<octal>[0-3][0-7]{2}|[0-7]{1,2})|.)", RegexOptions.Singleline)]
    private static partial Regex Escape();
}
