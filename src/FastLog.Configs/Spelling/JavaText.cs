using System.Globalization;
using System.Numerics;
using System.Text.RegularExpressions;

namespace FastLog.Configs.Spelling;

/// <summary>Reads numbers and booleans as Java does, because Kafka stores a value as it was typed.</summary>
public static partial class JavaText
{
    // Far beyond the range of a double, and far from that of an int.
    private const int ExponentMax = 1_000_000;

    /// <summary>Removes what Java trims, which includes control characters, and what .NET trims, which earlier releases
    /// allowed around a value.</summary>
    public static string Trim(string text)
    {
        var (start, end) = (0, text.Length);
        while (start < end && IsBlank(text[start]))
        {
            start++;
        }

        while (start < end && IsBlank(text[end - 1]))
        {
            end--;
        }

        return text[start..end];
    }

    /// <summary>Whether a value is the boolean true; false for none and for any other.</summary>
    public static bool IsTrue(string? text) =>
        text is not null && Trim(text).Equals("true", StringComparison.OrdinalIgnoreCase);

    /// <summary>A whole number with an optional sign, in the digits of any script; null for anything else.</summary>
    public static long? ParseWhole(string text)
    {
        var ascii = text.AsSpan().ContainsAnyExceptInRange(' ', '~')
            ? string.Concat(text.Select(c => char.IsDigit(c) ? (char)('0' + (int)char.GetNumericValue(c)) : c))
            : text;
        return long.TryParse(ascii, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            ? number
            : null;
    }

    /// <summary>A decimal or hexadecimal fraction, which may end in f or d; null for anything else.</summary>
    public static double? ParseDouble(string text)
    {
        if (Hexadecimal().Match(text) is { Success: true } hex)
        {
            var fraction = hex.Groups["fraction"].Value;
            var digits = BigInteger.Parse(
                $"0{hex.Groups["whole"].Value}{fraction}", NumberStyles.HexNumber, CultureInfo.InvariantCulture);
            var exponent = Math.Clamp(
                double.Parse(hex.Groups["exponent"].Value, CultureInfo.InvariantCulture), -ExponentMax, ExponentMax);
            return Math.ScaleB((double)digits, (int)exponent - (4 * fraction.Length)) * (text[0] == '-' ? -1 : 1);
        }

        var plain = text is [.., (>= '0' and <= '9') or '.', 'f' or 'F' or 'd' or 'D'] ? text[..^1] : text;

        // No bound and no share can be kept that is not a number, so NaN is none.
        return double.TryParse(plain, NumberStyles.Float, CultureInfo.InvariantCulture, out var real)
            && !double.IsNaN(real)
            ? real
            : null;
    }

    private static bool IsBlank(char c) => c <= ' ' || char.IsWhiteSpace(c);

    [GeneratedRegex(
        @"\A[-+]?0x(?=\.?[0-9a-f])(?<whole>[0-9a-f]*)(?:\.(?<fraction>[0-9a-f]*))?p(?<exponent>[-+]?[0-9]+)[fd]?\z",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Hexadecimal();
}
