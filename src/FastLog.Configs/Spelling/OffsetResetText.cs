using System.Globalization;
using System.Text.RegularExpressions;

namespace FastLog.Configs.Spelling;

/// <summary>
/// Reads <c>share.auto.offset.reset</c>. Its durations are Java's, not those of XML: letters in either case, a sign on
/// each part, a comma or a point before the fraction, and no months or years.
/// </summary>
internal static partial class OffsetResetText
{
    private const string ByDuration = "by_duration:";

    private static readonly (string Group, int Seconds)[] Units =
        [("days", 86_400), ("hours", 3600), ("minutes", 60), ("seconds", 1)];

    /// <summary>Reads a value.</summary>
    /// <param name="text">The value, trimmed.</param>
    /// <param name="startsBack">Null for latest, and the longest time for earliest.</param>
    public static bool TryParse(string text, out TimeSpan? startsBack)
    {
        startsBack = text == "earliest" ? TimeSpan.MaxValue
            : text.StartsWith(ByDuration, StringComparison.Ordinal) ? ParseDuration(text[ByDuration.Length..])
            : null;
        return startsBack is not null || text == "latest";
    }

    /// <summary>Null for what is no duration, or a negative one.</summary>
    private static TimeSpan? ParseDuration(string text)
    {
        var match = Duration().Match(text);
        var parts = Array.FindAll(Units, unit => match.Groups[unit.Group].Success);
        if (parts.Length == 0 || text.EndsWith('T'))
        {
            return null;
        }

        var seconds = 0m;
        foreach (var (group, unitSeconds) in parts)
        {
            var count = JavaText.ParseWhole(match.Groups[group].Value);
            if (count is null || Math.Abs((decimal)count * unitSeconds) > long.MaxValue)
            {
                return null;
            }

            seconds += (decimal)count * unitSeconds;
        }

        var fraction = decimal.Parse($"0.{match.Groups["fraction"].Value}0", CultureInfo.InvariantCulture);
        seconds += match.Groups["seconds"].Value.StartsWith('-') ? -fraction : fraction;
        seconds = text.StartsWith('-') ? -seconds : seconds;
        return seconds < 0 || decimal.Floor(seconds) > long.MaxValue
            ? null
            : TimeSpan.FromTicks((long)Math.Min(seconds * TimeSpan.TicksPerSecond, long.MaxValue));
    }

    [GeneratedRegex(
        """
        \A [-+]? [Pp] ((?<days>[-+]?[0-9]+) [Dd])?
        ([Tt] ((?<hours>[-+]?[0-9]+) [Hh])? ((?<minutes>[-+]?[0-9]+) [Mm])?
              ((?<seconds>[-+]?[0-9]+) ([.,] (?<fraction>[0-9]{0,9}))? [Ss])?)? \z
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Duration();
}
