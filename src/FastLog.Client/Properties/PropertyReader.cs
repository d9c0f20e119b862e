using System.Globalization;
using System.Numerics;
using FastLog.Security.Properties;

namespace FastLog.Client.Properties;

/// <summary>Reads the values of properties, and remembers which were asked for: the rest would have no effect.
/// </summary>
internal sealed class PropertyReader(IReadOnlyDictionary<string, string> properties)
{
    private readonly HashSet<string> _asked = new(StringComparer.Ordinal);

    /// <summary>The keys that are set and that nobody has asked for.</summary>
    public IEnumerable<string> Unread => properties.Keys.Except(_asked).Order(StringComparer.Ordinal);

    /// <summary>The value as it is written; null when it is not set.</summary>
    public string? Find(string key)
    {
        _asked.Add(key);
        return properties.GetValueOrDefault(key);
    }

    /// <summary>A value that is more than white space, or null.</summary>
    public string? Text(string key) => Find(key)?.Trim() is { Length: > 0 } text ? text : null;

    /// <exception cref="FormatException">It is no whole number, or too small.</exception>
    public T Number<T>(string key, T otherwise, int least = 0)
        where T : struct, IBinaryInteger<T> =>
        Text(key) is not { } text ? otherwise
        : T.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            && number >= T.CreateChecked(least) ? number
        : throw Unusable(key, text, $"a whole number from {least} on");

    /// <exception cref="FormatException">It is neither true nor false.</exception>
    public bool Flag(string key, bool otherwise) => Choice(key, otherwise, ("true", true), ("false", false));

    /// <exception cref="FormatException">It is none of the choices.</exception>
    public T Choice<T>(string key, T otherwise, params (string Name, T Value)[] choices) =>
        Text(key) is { } text ? Choose(key, text, choices) : otherwise;

    /// <summary>Choices that commas separate.</summary>
    /// <exception cref="FormatException">One is none of the choices.</exception>
    public IReadOnlyList<T> Choices<T>(
        string key, IReadOnlyList<T> otherwise, params (string Name, T Value)[] choices) =>
        Text(key) is { } text
            ? [.. text.Split(',', StringSplitOptions.TrimEntries).Select(word => Choose(key, word, choices))]
            : otherwise;

    /// <summary>The duration in a value that begins with <paramref name="prefix"/>; null for any other value.</summary>
    /// <exception cref="FormatException">No duration follows the prefix.</exception>
    public TimeSpan? DurationAfter(string key, string prefix) =>
        Text(key) is not { } text || !text.StartsWith(prefix, StringComparison.OrdinalIgnoreCase) ? null
        : IsoDuration.Parse(text[prefix.Length..])
            ?? throw Unusable(key, text, $"{prefix}PnDTnHnMn.nS that is not negative, such as {prefix}PT1H");

    private static T Choose<T>(string key, string text, (string Name, T Value)[] choices) =>
        Array.FindIndex(choices, one => one.Name.Equals(text, StringComparison.OrdinalIgnoreCase)) is >= 0 and var index
            ? choices[index].Value
            : throw Unusable(key, text, string.Join(" or ", choices.Select(choice => choice.Name)));

    private static FormatException Unusable(string key, string text, string expected) =>
        new($"{key}: {Quoted.Value(text)} cannot be used (expected {expected})");
}
