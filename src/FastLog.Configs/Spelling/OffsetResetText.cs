namespace FastLog.Configs.Spelling;

/// <summary>Reads <c>share.auto.offset.reset</c>.</summary>
internal static class OffsetResetText
{
    private const string ByDuration = "by_duration:";

    /// <summary>Reads a value.</summary>
    /// <param name="text">The value, trimmed.</param>
    /// <param name="startsBack">Null for latest, and the longest time for earliest.</param>
    public static bool TryParse(string text, out TimeSpan? startsBack)
    {
        startsBack = text == "earliest" ? TimeSpan.MaxValue
            : text.StartsWith(ByDuration, StringComparison.Ordinal) ? IsoDuration.Parse(text[ByDuration.Length..])
            : null;
        return startsBack is not null || text == "latest";
    }
}
