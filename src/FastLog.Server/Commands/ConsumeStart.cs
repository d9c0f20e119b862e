using System.Globalization;
using FastLog.Client;
using FastLog.Operations;

namespace FastLog.Server.Commands;

/// <summary>Reads <c>--from</c>, <c>--until</c> and <c>--before</c>.</summary>
internal static class ConsumeStart
{
    public const string Help = $"Where to start: start, end, an OFFSET, or a TIMESTAMP: {TimeText.Forms}. "
        + "-N starts N offsets before each partition's end.";

    /// <summary>The position that <paramref name="text"/> means. A bare number is an offset.</summary>
    /// <exception cref="FormatException">It means none.</exception>
    public static StartPosition Parse(string text, string option = "--from", TimeProvider? clock = null)
    {
        clock ??= TimeProvider.System;
        return text switch
        {
            "start" or "earliest" or "beginning" => StartPosition.Earliest,
            "end" or "latest" => StartPosition.Latest,
            _ when TryParseNumber(text, out var offset) => StartPosition.AtOffset(offset),
            _ => StartPosition.AtTimestamp(
                TimeText.ParseIfTime(text, option, clock.GetUtcNow(), clock.LocalTimeZone) ?? throw new FormatException(
                    $"{option} {text}: not start, end, an offset or a time; a time must be {TimeText.Forms}")),
        };
    }

    /// <summary>The N of <c>-N</c>, with which kcat counts back from the end of each partition; else null.</summary>
    public static long? OffsetsBeforeEnd(string? text) =>
        text is ['-', ..] && TryParseNumber(text.AsSpan(1), out var count) ? count : null;

    private static bool TryParseNumber(ReadOnlySpan<char> text, out long number) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number);
}
