using System.Globalization;
using System.Text.RegularExpressions;

namespace FastLog.Operations;

/// <summary>
/// Reads lengths of time, sizes and rates as commands and the console show them: 30 d, 1h30m, 1.5 GiB, 200MB/s. A unit
/// with two meanings is none: M may be minutes or months, Mb bits or bytes, and G a power of 1000 or of 1024.
/// </summary>
public static partial class Amounts
{
    private const string Number = @"(?<number>[0-9]{1,15}(?:\.[0-9]{1,9})?)\s?";

    /// <summary>A length of time in milliseconds; null if the text is none.</summary>
    public static decimal? MsOf(string text) => Time().Match(text) is { Success: true } time
        ? time.Groups["number"].Captures
            .Zip(time.Groups["unit"].Captures, (number, unit) => NumberOf(number) * MsIn(unit.Value)).Sum()
        : null;

    /// <summary>A size in bytes, or a rate in bytes per second; null if the text is none.</summary>
    /// <param name="text">A number and its unit.</param>
    /// <param name="isRate">Whether it may end in "/s".</param>
    public static double? BytesOf(string text, bool isRate)
    {
        var parts = Size().Match(text).Groups;
        var power = parts["prefix"].Success ? "KMGTP".IndexOf(char.ToUpperInvariant(parts["prefix"].Value[0])) + 1 : 0;
        return parts[0].Success && (isRate || !parts["rate"].Success)
            ? (double)NumberOf(parts["number"]) * Math.Pow(parts["binary"].Success ? 1024 : 1000, power)
                / (parts["unit"].Value == "bit" ? 8 : 1)
            : null;
    }

    /// <summary>The same in whole bytes, because what is shown, such as 1.1 KiB, is rounded. It is null also for what
    /// is too large, or would be rounded to 0, which often means "no limit".</summary>
    public static long? WholeBytesOf(string text, bool isRate) =>
        BytesOf(text, isRate) is (0 or >= 1) and < long.MaxValue and var bytes ? (long)Math.Round(bytes) : null;

    /// <summary>A time in the largest unit that says it exactly, such as 30 d or 1.5 h.</summary>
    internal static string? ShowMs(decimal ms) =>
        ShowExactly(ms, ((string[])["d", "h", "min", "s"]).Select(unit => (unit, (decimal)MsIn(unit))));

    /// <summary>A size in the largest unit that says it exactly, such as 1.5 GiB or 50 MB.</summary>
    internal static string? ShowBytes(decimal bytes) => ShowExactly(
        bytes,
        [("TiB", 1L << 40), ("TB", 1e12m), ("GiB", 1 << 30), ("GB", 1e9m), ("MiB", 1 << 20), ("MB", 1e6m),
            ("KiB", 1 << 10), ("KB", 1e3m)]);

    private static string? ShowExactly(decimal amount, IEnumerable<(string Name, decimal Size)> units) => units
        .Where(unit => amount >= unit.Size && amount < unit.Size * 100_000 && amount * 10 % unit.Size == 0)
        .Select(unit => string.Create(CultureInfo.InvariantCulture, $"{amount / unit.Size:0.#} {unit.Name}"))
        .FirstOrDefault();

    private static decimal NumberOf(Capture digits) => decimal.Parse(digits.Value, CultureInfo.InvariantCulture);

    private static long MsIn(string unit) => unit switch
    {
        "ms" => 1,
        ['s', ..] => TimeSpan.MillisecondsPerSecond,
        ['m', ..] => TimeSpan.MillisecondsPerMinute,
        ['h', ..] => TimeSpan.MillisecondsPerHour,
        ['d', ..] => TimeSpan.MillisecondsPerDay,
        _ => 7 * TimeSpan.MillisecondsPerDay,
    };

    [GeneratedRegex($@"\A(?:{Number}(?<unit>ms|min|(?:second|minute|hour|day|week)s?|[smhdw])\s?){{1,6}}\z")]
    private static partial Regex Time();

    [GeneratedRegex($@"\A{Number}(?:(?<prefix>[kKMGTP])(?<binary>i)?)?(?<unit>B|bit)(?<rate>/s)?\z")]
    private static partial Regex Size();
}
