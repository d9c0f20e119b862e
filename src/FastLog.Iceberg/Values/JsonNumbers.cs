using System.Globalization;

namespace FastLog.Iceberg.Values;

/// <summary>Converts JSON's numbers, which have any length, to types that keep all their digits.</summary>
internal static class JsonNumbers
{
    private const int DigitsAlwaysKept = 15;
    private const int DigitsMax = 64;

    private static readonly string[] FormatsByDigits = [.. Enumerable.Range(0, DigitsMax + 1).Select(n => $"G{n}")];

    /// <summary>JSON Schema counts 1.0 and 1e3 as integers too.</summary>
    public static long? ToLong(ReadOnlySpan<byte> numeral) =>
        long.TryParse(numeral, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
        || (long.TryParse(numeral, NumberStyles.Float, CultureInfo.InvariantCulture, out number)
            && PrintsAs(number, "D", DigitsOf(numeral)))
            ? number
            : null;

    /// <summary>
    /// The nearest double, if that prints as the same digits, in the shortest form or at the numeral's length. So a
    /// double that a producer has printed is taken, and an id or an amount with more digits is not.
    /// </summary>
    public static double? ToDouble(ReadOnlySpan<byte> numeral)
    {
        var number = double.Parse(numeral, NumberStyles.Float, CultureInfo.InvariantCulture);
        var digits = DigitsOf(numeral);
        var count = digits.Length - digits.Count((byte)'.');
        var isKept = (count <= DigitsAlwaysKept && double.IsNormal(number))
            || PrintsAs(number, "R", digits)
            || (count <= DigitsMax && PrintsAs(number, FormatsByDigits[count], digits));
        return isKept ? number : null;
    }

    /// <summary>The significant digits, with the point if it lies among them.</summary>
    private static ReadOnlySpan<byte> DigitsOf(ReadOnlySpan<byte> numeral) =>
        (numeral.IndexOfAny("eE"u8) is >= 0 and var exponent ? numeral[..exponent] : numeral).Trim("-0."u8);

    private static bool PrintsAs<T>(T number, string format, ReadOnlySpan<byte> digits)
        where T : IUtf8SpanFormattable
    {
        Span<byte> text = stackalloc byte[2 * DigitsMax];
        number.TryFormat(text, out var length, format, CultureInfo.InvariantCulture);
        foreach (var printed in DigitsOf(text[..length]))
        {
            digits = digits.TrimStart((byte)'.');
            if (digits.StartsWith(printed))
            {
                digits = digits[1..];
            }
            else if (printed != '.')
            {
                return false;
            }
        }

        return digits.IsEmpty;
    }
}
