using System.Globalization;
using System.Text.RegularExpressions;
using FastLog.Configs;
using FastLog.Security.Properties;

namespace FastLog.Operations;

/// <summary>
/// Translates between the plain numbers that brokers take for configs and quotas, and the times and sizes that people
/// write. The key's name says its unit.
/// </summary>
public static partial class ConfigAmounts
{
    private static readonly ConfigCatalog[] Catalogs =
        [TopicConfigDefinitions.Catalog, GroupConfig.Catalog, ClientMetricsConfig.Catalog];

    /// <summary>The value to send to a broker: 604800000 for a retention.ms of 7d. What does not begin like an amount
    /// stays as it is, and the broker judges it.</summary>
    /// <exception cref="FormatException">The unit is unknown, or does not fit the key.</exception>
    public static string ToNumber(string key, string text)
    {
        var typed = text.Trim();
        if (typed is not [>= '0' and <= '9', ..] || UnitOf(key) is not { } unit
            || double.TryParse(typed, NumberStyles.Float, CultureInfo.InvariantCulture, out _))
        {
            return text;
        }

        var number = unit.Ms > 0 ? Amounts.MsOf(typed) / unit.Ms : Amounts.WholeBytesOf(typed, unit.IsRate);
        var fault = number is null ? $"is not a number of {unit.Name}, or {unit.Examples}"
            : Unclear().IsMatch(typed) ? "has two meanings: write min for minutes, and no point between thousands"
            : number % 1 != 0 ? $"is not a whole number of {unit.Name}"
            : number > MaxOf(key) ? $"is more than the key can hold, which is {MaxOf(key)} {unit.Name}"
            : null;
        return fault is null
            ? number!.Value.ToString("0", CultureInfo.InvariantCulture)
            : throw new FormatException($"{key}: {Quoted.Value(typed)} {fault}");
    }

    /// <summary>The same for several configs.</summary>
    /// <exception cref="FormatException">A unit is unknown, or does not fit its key.</exception>
    public static Dictionary<string, string> ToNumbers(IReadOnlyDictionary<string, string>? configs) =>
        configs?.ToDictionary(one => one.Key, one => one.Value is null ? null! : ToNumber(one.Key, one.Value)) ?? [];

    /// <summary>The limit of a quota, such as 1048576 for a producer_byte_rate of 1 MiB/s.</summary>
    /// <exception cref="FormatException">It is no number.</exception>
    public static double ToLimit(string key, string text) =>
        double.TryParse(ToNumber(key, text), NumberStyles.Float, CultureInfo.InvariantCulture, out var limit)
            ? limit
            : throw new FormatException($"cannot set {key}: '{text}' is not a number");

    /// <summary>Whether a word of a command gives a time or a size to a key, as retention.ms=30 does.</summary>
    public static bool IsAmount(string setting) =>
        setting.Split('=') is [var key, [>= '0' and <= '9', ..]] && UnitOf(key) is not null;

    /// <summary>A value with a unit if that loses nothing, so that it can be typed again; else as it is.</summary>
    public static string Show(string key, string value) =>
        (UnitOf(key) is { } unit && long.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var count)
            ? unit.Ms > 0 ? Amounts.ShowMs((decimal)count * unit.Ms)
            : Amounts.ShowBytes(count) is { } size ? size + (unit.IsRate ? "/s" : "")
            : null
            : null)
        ?? value;

    /// <summary>A detail of the history with units: "retention.ms=1 h (was 30 d, from all brokers)".</summary>
    public static string ShowInDetail(string detail) => Setting().Match(detail) is { Success: true } setting
        ? ValueInDetail().Replace(detail, value => Show(setting.Value, value.Value))
        : detail;

    /// <summary>A text to search the history for, with the amounts in it as they are stored.</summary>
    public static string AsInDetail(string shown) => ShownAmount().Replace(
        shown,
        amount => (Amounts.MsOf(amount.Value) ?? Amounts.WholeBytesOf(amount.Value, isRate: true))
            ?.ToString("0", CultureInfo.InvariantCulture) ?? amount.Value);

    private static ConfigDefinition? Find(string key) =>
        BrokerConfigDefinitions.Find(key) ?? Catalogs.Select(one => one.Find(key)).FirstOrDefault(one => one != null);

    private static long MaxOf(string key) => Find(key)?.Type switch
    {
        ConfigType.Short => short.MaxValue,
        ConfigType.Int => int.MaxValue,
        _ => long.MaxValue,
    };

    // A key that is not known may belong to a plug-in, and have any kind of value.
    private static Unit? UnitOf(string key) => key.Split('.') switch
    {
        ["producer_byte_rate" or "consumer_byte_rate"] => Unit.Rate,
        _ when Find(key) is not { IsNumber: true } => null,
        [.., "ms"] => new("milliseconds", 1),
        [.., "seconds"] => new("seconds", TimeSpan.MillisecondsPerSecond),
        [.., "minutes"] => new("minutes", TimeSpan.MillisecondsPerMinute),
        [.., "hours"] => new("hours", TimeSpan.MillisecondsPerHour),
        [.., "bytes", "per", "second"] or [.., "throttled", "rate"] => Unit.Rate,
        [.., "bytes"] or [.., "bytes", "between", _] or [.., "buffer" or "receive", "size"] => new("bytes"),
        _ => null,
    };

    // 6m and 6m15d may be meant as months, and 3.600 s as an hour. Read the short way, each would delete records.
    [GeneratedRegex(@"\A[0-9.]+\s?m\z|[0-9]\s?m\s?[0-9.]+\s?[hdw]|(?<![0-9])[1-9][0-9]{0,2}\.[0-9]{3}(?![0-9])")]
    private static partial Regex Unclear();

    [GeneratedRegex(@"\A[a-z0-9._]+(?==| deleted \()")]
    private static partial Regex Setting();

    [GeneratedRegex(@"(?<=\A[a-z0-9._]+=|\(was |, or )[0-9]+(?=[ ,)]|\z)")]
    private static partial Regex ValueInDetail();

    [GeneratedRegex(@"\b[0-9]+(?:\.[0-9])? (?:s|min|h|d|[KMGT]i?B(?:/s)?)\b")]
    private static partial Regex ShownAmount();

    /// <summary>What a key counts. Ms is 0 for bytes.</summary>
    private sealed record Unit(string Name, long Ms = 0, bool IsRate = false)
    {
        public static Unit Rate { get; } = new("bytes per second", IsRate: true);

        public string Examples => Ms > 0 ? "a time such as 7d or 1.5 h (units ms, s, min, h, d, w)"
            : IsRate ? "a rate such as 50MB/s or 1.5 GiB/s"
            : "a size such as 500MB or 1.5 GiB";
    }
}
