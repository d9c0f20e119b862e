namespace FastLog.Storage.Flushing;

/// <summary>
/// Says how many bytes of a log may go through the journal. In light rounds the syncs take longer than the writes, so
/// it pays to write twice and sync once. In heavy rounds that would halve what the disk can take.
/// </summary>
internal struct JournalRule
{
    /// <summary>The most bytes of a log that go through the journal while rounds are heavy.</summary>
    public const int HeavyLogBytesMax = 12 * 1024;

    // Measured with 64 logs: with 38 KB each the journal is 1.5 times as fast as their own syncs, with 77 KB 0.9 times.
    private const double LightBytesPerLog = 40 * 1024;
    private const double LightRoundBytesMin = 1024 * 1024;

    // One round does not change the way: a log's own sync also has to write all that the journal took before it.
    private const int AveragedRoundsCount = 8;
    private const double WeightMax = 2;

    // Up to 1 is light.
    private double _averageWeight;

    /// <summary>Counts a round, and gives the bound for its logs.</summary>
    public int LogBytesMaxIn(long roundBytes, int logsCount, int halfBytes)
    {
        var weight = Math.Min(WeightMax, roundBytes / Math.Max(LightRoundBytesMin, LightBytesPerLog * logsCount));
        _averageWeight += (weight - _averageWeight) / AveragedRoundsCount;

        // The journal takes all that it is given or nothing, and its sync saves the small logs most.
        return _averageWeight <= 1 && roundBytes <= halfBytes / 2 ? CommitJournal.DataBytesMax : HeavyLogBytesMax;
    }
}
