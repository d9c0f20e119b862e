namespace FastLog.Broker.Lag;

/// <summary>
/// How seldom a reader commits, by the two longest times that records waited for it lately. A record that comes just
/// before a commit waits briefly for any reader, so only commits that are close together show that it commits often.
/// </summary>
internal readonly record struct CommitPauses(long LongestMs, long SecondLongestMs)
{
    private const long UsualMsMax = 900_000;

    // With each commit a wait loses one of so many parts, so that outages are forgotten where records are rare too.
    private const long FadingParts = 128;

    /// <summary>One long pause may have been an outage. A reader that has twice moved on after one just commits
    /// seldom, as Flink does with its checkpoints.</summary>
    public long UsualMs => Math.Min(UsualMsMax, SecondLongestMs);

    /// <summary>Adds a commit: how long records waited for it at least, and the time since the one before.</summary>
    public CommitPauses With(long waitMs, long intervalMs)
    {
        var (longestMs, secondMs) = (Fade(LongestMs), Fade(SecondLongestMs));
        return new(
            Math.Min(intervalMs, Math.Max(longestMs, waitMs)),
            Math.Min(intervalMs, Math.Max(secondMs, Math.Min(longestMs, waitMs))));
    }

    private static long Fade(long ms) => ms - (ms / FadingParts);
}
