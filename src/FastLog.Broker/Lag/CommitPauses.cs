namespace FastLog.Broker.Lag;

/// <summary>How long records waited, at least, for each of a reader's last two commits.</summary>
internal readonly record struct CommitPauses(long LastMs, long BeforeMs)
{
    private const long PatienceMsMax = 1_800_000;

    /// <summary>How long a pause may last. One long pause may have been an outage. A reader that has twice moved on
    /// after one just commits seldom, as Flink does with its checkpoints.</summary>
    public long PatienceMs => Math.Min(PatienceMsMax, 2 * Math.Min(LastMs, BeforeMs));

    public CommitPauses With(long pauseMs) => new(pauseMs, LastMs);
}
