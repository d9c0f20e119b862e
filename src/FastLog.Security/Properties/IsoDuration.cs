using System.Globalization;
using System.Text.RegularExpressions;

namespace FastLog.Security.Properties;

/// <summary>Reads the durations of ISO 8601 that Java reads: days, hours, minutes and seconds, each with a sign of its
/// own, in either case. Months and years have no fixed length.</summary>
public static partial class IsoDuration
{
    /// <summary>The duration, at most <see cref="TimeSpan.MaxValue"/>; null if it is malformed, negative, or more
    /// seconds than Java's long holds.</summary>
    public static TimeSpan? Parse(string text)
    {
        var match = Pattern().Match(text);
        if (!match.Success)
        {
            return null;
        }

        var seconds = (Number("d") * 86_400) + (Number("h") * 3_600) + (Number("m") * 60) + Number("s");
        seconds = text[0] == '-' ? -seconds : seconds;
        return seconds < 0 || decimal.Floor(seconds) > long.MaxValue ? null
            : seconds >= long.MaxValue / TimeSpan.TicksPerSecond ? TimeSpan.MaxValue
            : TimeSpan.FromTicks((long)(seconds * TimeSpan.TicksPerSecond));

        decimal Number(string unit) => match.Groups[unit] is { Success: true } number
            ? decimal.Parse(number.Value.Replace(',', '.'), NumberStyles.Float, CultureInfo.InvariantCulture)
            : 0;
    }

    // Java refuses a T that nothing follows, but not a t.
    [GeneratedRegex(
        @"\A[-+]?P(?=.*[0-9])((?<d>[-+]?[0-9]{1,19})D)?(T((?<h>[-+]?[0-9]{1,19})H)?((?<m>[-+]?[0-9]{1,19})M)?"
        + @"((?<s>[-+]?[0-9]{1,19}([.,][0-9]{0,9})?)S)?)?(?<!(?-i:T))\z",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Pattern();
}
