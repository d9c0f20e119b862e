namespace FastLog.Storage.Flushing;

/// <summary>What was committed one way: through the journal, or straight in the segments.</summary>
/// <param name="RoundsCount">The rounds that have committed something that way.</param>
/// <param name="LogsCount">The logs of these rounds.</param>
/// <param name="SizeInBytes">The bytes of their records.</param>
internal readonly record struct CommitTally(long RoundsCount, long LogsCount, long SizeInBytes)
{
    public static CommitTally operator +(CommitTally one, CommitTally other) =>
        new(one.RoundsCount + other.RoundsCount, one.LogsCount + other.LogsCount, one.SizeInBytes + other.SizeInBytes);

    /// <summary>The tally of a round with one more log.</summary>
    public CommitTally With(in PendingFlush flush) => new(1, LogsCount + 1, SizeInBytes + flush.SizeInBytes);
}
