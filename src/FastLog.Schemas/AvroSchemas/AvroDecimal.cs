using System.Globalization;
using System.Numerics;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace FastLog.Schemas.AvroSchemas;

/// <summary>Avro's logical type <c>decimal</c>, whose bytes nobody can read, as a JSON number.</summary>
public static partial class AvroDecimal
{
    /// <summary>Printing takes quadratic time, so a longer number is shown as its bytes.</summary>
    public const int DigitsMax = 1000;

    /// <summary>The specification says to ignore a logical type that is invalid.</summary>
    public static (int Precision, int Scale)? Of(string kind, JsonElement json) =>
        kind is "bytes" or "fixed" && json.FindText("logicalType") == "decimal"
        && Number(json, "precision") is > 0 and <= DigitsMax and var precision
        && Number(json, "scale") is >= 0 and var scale && scale <= precision
            ? (precision, scale)
            : null;

    /// <summary>Null for another type, and for bytes that are no number.</summary>
    public static string? ToText(ReadOnlySpan<byte> bytes, AvroType type)
    {
        if (!type.IsDecimal || bytes.Length is 0 or > DigitsMax)
        {
            return null;
        }

        try
        {
            var reader = new WireReader(bytes);
            var unscaled = reader.Take(type.IsBigDecimal ? reader.Zigzag() : bytes.Length);
            var scale = type.Decimal?.Scale ?? reader.Zigzag();
            return !reader.Rest.IsEmpty ? null
                : scale is >= 0 and <= DigitsMax ? ToText(unscaled, (int)scale)
                : string.Create(CultureInfo.InvariantCulture, $"{ToText(unscaled, 0)}e{-scale}");
        }
        catch (SchemaException)
        {
            return null;
        }
    }

    public static bool Fits(ReadOnlySpan<byte> bytes, int precision) =>
        BigInteger.Abs(new(bytes, isBigEndian: true)) < BigInteger.Pow(10, precision);

    private static string ToText(ReadOnlySpan<byte> bytes, int scale)
    {
        var unscaled = new BigInteger(bytes, isBigEndian: true);
        var digits = BigInteger.Abs(unscaled).ToString(CultureInfo.InvariantCulture).PadLeft(scale + 1, '0');
        return (unscaled.Sign < 0 ? "-" : "") + (scale == 0 ? digits : digits.Insert(digits.Length - scale, "."));
    }

    /// <summary>Null if the type cannot hold the number exactly.</summary>
    public static byte[]? ToBytes(string number, AvroType type)
    {
        var parts = number.Split('e', 'E');
        var exponent = 0;
        if (number.Length > 2 * DigitsMax || !Numeral().IsMatch(number)
            || (parts.Length > 1 && !int.TryParse(parts[1], CultureInfo.InvariantCulture, out exponent))
            || exponent is > DigitsMax or < -DigitsMax)
        {
            return null;
        }

        var point = parts[0].IndexOf('.');
        var ownScale = (point < 0 ? 0 : parts[0].Length - point - 1) - exponent;
        var (precision, scale) = type.Decimal ?? (DigitsMax, ownScale);
        var shift = scale - ownScale;
        var digits = BigInteger.Parse(parts[0].Replace(".", ""), CultureInfo.InvariantCulture);
        var (unscaled, lost) = BigInteger.DivRem(
            digits * BigInteger.Pow(10, Math.Max(shift, 0)), BigInteger.Pow(10, Math.Max(-shift, 0)));
        var bytes = unscaled.ToByteArray(isBigEndian: true);
        if (type.IsBigDecimal)
        {
            List<byte> scaled = [.. ByteWriter.Sized(bytes)];
            scaled.AddZigzag(scale);
            return [.. scaled];
        }

        var padding = type.Kind == "fixed" ? type.Size - bytes.Length : 0;
        return !lost.IsZero || !Fits(bytes, precision) || padding is < 0 or > DigitsMax
            ? null
            : [.. Enumerable.Repeat((byte)(unscaled.Sign < 0 ? 0xFF : 0), padding), .. bytes];
    }

    private static int Number(JsonElement json, string name) =>
        json.Find(name) is { ValueKind: JsonValueKind.Number } value && value.TryGetInt32(out var number) ? number : 0;

    [GeneratedRegex(@"^-?[0-9]+(\.[0-9]+)?([eE][+-]?[0-9]+)?\z")]
    public static partial Regex Numeral();
}
