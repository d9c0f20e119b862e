using FastLog.Operations;

namespace FastLog.Server.Commands;

/// <summary>Reads arguments of the form <c>key=value</c>.</summary>
internal static class KeyValueText
{
    /// <summary>Splits at the first <c>=</c>.</summary>
    /// <exception cref="FormatException">There is none, or nothing before it.</exception>
    public static KeyValuePair<string, string> Parse(string text, string option)
    {
        var equals = text.IndexOf('=', StringComparison.Ordinal);
        return equals > 0
            ? new(text[..equals], text[(equals + 1)..])
            : throw new FormatException($"{option} {text}: not of the form key=value");
    }

    /// <summary>Reads a config, whose value may be a time or a size with its unit.</summary>
    /// <exception cref="FormatException">It is not of that form, or the unit does not fit the key.</exception>
    public static KeyValuePair<string, string> ParseConfig(string text, string option)
    {
        var (key, value) = Parse(text, option);
        return new(key, ConfigAmounts.ToNumber(key, value));
    }
}
