using System.Globalization;
using System.Text.RegularExpressions;

namespace FastLog.Operations;

/// <summary>
/// Reads the times that commands and the console's API are given. A misread time deletes or copies the wrong records,
/// so a form with two meanings is refused: 01/02/2026, a time of day alone, or a number that may be seconds.
/// </summary>
public static partial class TimeText
{
    /// <summary>The forms, for help texts and messages.</summary>
    public const string Forms = "ISO 8601 such as 2026-01-31T12:00:00Z, s@MILLISECONDS since 1970, or a time ago such "
        + "as -1h or -2d12h (units ms, s, m, h, d, w)";

    // Not a bare @: the command line would take that for the name of a file with arguments.
    private const string MillisecondsPrefix = "s@";

    private static readonly long LastMs = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    /// <summary>The time in ms since 1970. A bare number is that already.</summary>
    /// <param name="text">What was given.</param>
    /// <param name="name">The option or parameter, for messages.</param>
    /// <param name="now">What a time ago counts back from.</param>
    /// <param name="userZone">The user's time zone, or null where it is unknown. A time may lack its zone only where
    /// local time is UTC, because it then means the same either way.</param>
    /// <exception cref="FormatException">The text is no time, or has more than one meaning.</exception>
    public static long Parse(string text, string name, DateTimeOffset now, TimeZoneInfo? userZone) =>
        ParseIfTime(text, name, now, userZone) ?? throw new FormatException($"{name} {text}: a time must be {Forms}");

    /// <summary>The same, but null for a text in none of the forms.</summary>
    /// <exception cref="FormatException">The text has more than one meaning, or is out of range.</exception>
    public static long? ParseIfTime(string text, string name, DateTimeOffset now, TimeZoneInfo? userZone)
    {
        var number = text.StartsWith(MillisecondsPrefix, StringComparison.Ordinal)
            ? text[MillisecondsPrefix.Length..]
            : text;
        if (number.Length > 0 && number.All(char.IsAsciiDigit))
        {
            return long.TryParse(number, CultureInfo.InvariantCulture, out var timestampMs)
                && timestampMs <= LastMs && !SecondsOrDate().IsMatch(number)
                ? timestampMs
                : throw Refusal("this does not look like milliseconds since 1970, which have 13 digits today; give "
                    + "those, or ISO 8601 such as 2026-01-31T12:00:00Z");
        }

        if (MsAgo(text) is { } agoMs)
        {
            // No record is older than 1970, so every earlier time means the same.
            return (long)Math.Max(0, now.ToUnixTimeMilliseconds() - agoMs);
        }

        if (Iso().Match(text) is not { Success: true } iso)
        {
            return null;
        }

        if (!DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            || time < DateTimeOffset.UnixEpoch)
        {
            throw Refusal("there is no such time since 1970");
        }

        return iso.Groups["zone"].Success || userZone?.GetUtcOffset(time) == TimeSpan.Zero
            ? time.ToUnixTimeMilliseconds()
            : throw Refusal($"this may be UTC or local time; write {Show(time.ToUnixTimeMilliseconds())} for UTC, or "
                + "your zone such as +01:00 in place of the Z");

        FormatException Refusal(string reason) => new($"{name} {text}: {reason}");
    }

    /// <summary>A length of time such as 7d or 1h30m, in ms.</summary>
    /// <exception cref="FormatException">The text is no such length, or it is 0.</exception>
    public static long ParseDuration(string text, string name) =>
        Amounts.MsOf(text) is >= 1 and var ms && ms <= LastMs
            ? (long)ms
            : throw new FormatException(
                $"{name} {text}: give a time above 0, such as 7d or 1h30m (units ms, s, m, h, d, w)");

    /// <summary>A time as ISO 8601 in UTC, which <see cref="Parse"/> reads back.</summary>
    public static string Show(long timestampMs) => DateTimeOffset
        .FromUnixTimeMilliseconds(Math.Min(timestampMs, LastMs))
        .ToString("yyyy-MM-dd'T'HH:mm:ss.FFF'Z'", CultureInfo.InvariantCulture);

    private static decimal? MsAgo(string text) => text is ['-', .. var length] ? Amounts.MsOf(length) : null;

    [GeneratedRegex(@"\A[0-9]{4}-[0-9]{2}-[0-9]{2}"
        + @"(?:[T ][0-9]{2}:[0-9]{2}(?::[0-9]{2}(?:[.,][0-9]+)?)?(?<zone>Z|[+-][0-9]{2}(?::?[0-9]{2})?)?)?\z")]
    private static partial Regex Iso();

    // Seconds since 1970 have ten digits. 20260131, 202601311200 and 20260131120000 are dates.
    [GeneratedRegex(@"\A(?:[0-9]{10}|20(?:[0-9]{6}|[0-9]{10}|[0-9]{12}))\z")]
    private static partial Regex SecondsOrDate();
}
