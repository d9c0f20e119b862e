using System.Globalization;
using FastLog.Client;

namespace FastLog.Operations;

/// <summary>Compares the values of configs. Brokers show them in their own spelling, such as 0.5 for 0.50.</summary>
internal static class ConfigValues
{
    /// <summary>Whether two values of a key mean the same. Only in a list are commas separators: in a text such as a
    /// pattern, a space after a comma counts.</summary>
    public static bool AreSame(string key, ConfigValueType type, string? one, string? other) => type switch
    {
        _ when one is null || other is null => one == other,

        // The order of other lists may be one of preference.
        _ when key.EndsWith("cleanup.policy", StringComparison.Ordinal) =>
            ItemsOf(one).ToHashSet().SetEquals(ItemsOf(other)),
        ConfigValueType.List => ItemsOf(one).SequenceEqual(ItemsOf(other)),
        ConfigValueType.String => one.Trim() == other.Trim(),
        _ => MeaningOf(one).Equals(MeaningOf(other)),
    };

    public static decimal? NumberOf(string text) =>
        decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static object MeaningOf(string text) =>
        bool.TryParse(text, out var flag) ? flag : (object?)NumberOf(text) ?? text.Trim();

    private static IEnumerable<string> ItemsOf(string text) =>
        text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries).Distinct();
}
