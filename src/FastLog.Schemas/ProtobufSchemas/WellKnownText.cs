using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace FastLog.Schemas.ProtobufSchemas;

/// <summary>The well-known types whose JSON is a string: Timestamp, Duration and FieldMask.</summary>
internal static partial class WellKnownText
{
    public const string NullValue = "google.protobuf.NullValue";

    private const int NanosPerSecond = 1_000_000_000;
    private const long FirstSecond = -62_135_596_800;
    private const long LastSecond = 253_402_300_799;
    private const long DurationSecondsMax = 315_576_000_000;

    /// <summary>Null for another type, and for a value that has no such string.</summary>
    public static string? Print(string type, Dictionary<int, List<WireValue>> fields)
    {
        var seconds = (long)fields.GetValueOrDefault(1, []).LastOrDefault().Number;
        var nanos = (int)fields.GetValueOrDefault(2, []).LastOrDefault().Number;
        return type switch
        {
            "Timestamp" when seconds is >= FirstSecond and <= LastSecond && nanos is >= 0 and < NanosPerSecond =>
                $"{DateTimeOffset.FromUnixTimeSeconds(seconds):s}{Fraction(nanos)}Z",
            "Duration" when nanos is > -NanosPerSecond and < NanosPerSecond
                && Int128.Abs(seconds) <= DurationSecondsMax
                && Math.Sign(seconds) * Math.Sign(nanos) >= 0 =>
                $"{(seconds < 0 || nanos < 0 ? "-" : "")}{Int128.Abs(seconds)}{Fraction(Math.Abs(nanos))}s",
            "FieldMask" => string.Join(',', fields.GetValueOrDefault(1, []).Select(
                path => SnakeStep().Replace(
                    WireReader.Text(path.Bytes.Span), step => step.Value[1..].ToUpperInvariant()))),
            _ => null,
        };
    }

    /// <summary>The fields that a string stands for, as a JSON object; null if it stands for none.</summary>
    public static JsonElement? Parse(string? type, string text)
    {
        if (type == "FieldMask")
        {
            var paths = text.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(path => JsonEncodedText.Encode(
                string.Concat(path.Select(c => char.IsUpper(c) ? $"_{char.ToLowerInvariant(c)}" : $"{c}"))));
            return JsonText.Parse($$"""{"paths":[{{string.Join(',', paths.Select(path => $"\"{path}\""))}}]}""");
        }

        var match = Time().Match(text);
        var (whole, nanos, unit) = (match.Groups[1].Value, match.Groups[2].Value, match.Groups[3].Value);
        long seconds;
        if (type == "Timestamp" && whole.Contains('T')
            && DateTimeOffset.TryParse(whole + unit, CultureInfo.InvariantCulture, out var time))
        {
            seconds = time.ToUnixTimeSeconds();
        }
        else if (type != "Duration" || unit != "s" || !long.TryParse(whole, CultureInfo.InvariantCulture, out seconds)
            || Int128.Abs(seconds) > DurationSecondsMax)
        {
            return null;
        }

        var signed = (whole[0] == '-' ? "-" : "") + nanos.PadRight(9, '0');
        return JsonText.Parse(
            string.Create(CultureInfo.InvariantCulture, $$"""{"seconds":{{seconds}},"nanos":"{{signed}}"}"""));
    }

    private static string Fraction(int nanos) => nanos switch
    {
        0 => "",
        _ when nanos % 1_000_000 == 0 => $".{nanos / 1_000_000:D3}",
        _ when nanos % 1000 == 0 => $".{nanos / 1000:D6}",
        _ => $".{nanos:D9}",
    };

    [GeneratedRegex(@"^(-?[0-9]{1,19}|[0-9-]{10}T[0-9:]{8})(?:\.([0-9]{1,9}))?(s|Z|[+-][0-9]{2}:[0-9]{2})$")]
    private static partial Regex Time();

    [GeneratedRegex("_[a-z]")]
    private static partial Regex SnakeStep();
}
