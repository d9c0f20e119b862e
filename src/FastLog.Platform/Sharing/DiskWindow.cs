namespace FastLog.Platform.Sharing;

/// <summary>Adds up what a device does in a fraction of a second.</summary>
public struct DiskWindow
{
    /// <summary>Commits queue for the device when slow steps fill this share of the time.</summary>
    private const double QueuedShareMin = 0.8;

    public double Seconds;

    /// <summary>For how long a commit waited or the device worked for one.</summary>
    public double BusySeconds;

    /// <summary>For how long a step ran that took several times the device's latency.</summary>
    public double SlowSeconds;
    public int SlowStepsCount;

    /// <summary>For how long slow steps of a journal on another device ran.</summary>
    public double JournalVolumeSeconds;

    /// <summary>Whether a round has had all the work that the plan allows it, however few bytes that were.</summary>
    public bool HasFullRound;

    /// <summary>What the device took in this time: for these rounds, for earlier ones and for other work.</summary>
    public long MovedBytes;

    /// <summary>What background work has read and written by itself.</summary>
    public long BackgroundBytes;

    /// <summary>What replicas that catch up have appended, which the rounds then commit.</summary>
    public long CopiedBytes;

    /// <summary>What logs without syncs have sent to the device.</summary>
    public long UnsyncedBytes;

    /// <inheritdoc cref="DiskLoad.LacksCores"/>
    public bool LacksCores;

    /// <summary>Whether a backlog waits for the disk and drains slowly. It takes whatever more the device has.
    /// </summary>
    public bool HasWaitingBacklog;

    private DiskCost _cost;
    private DiskCost _fixed;
    private long _recordBytes;
    private long _smallBytes;
    private long _smallCommitsCount;
    private long _onceBytes;
    private long _journaledBytes;
    private bool _lacksRequests;

    /// <summary>Whether commits lacked requests, and such commits are enough of the load to matter.</summary>
    public readonly bool LacksRequests => _lacksRequests && (WroteOnce || 2 * _smallBytes > _recordBytes - CopiedBytes);

    /// <summary>Whether small commits went to their segments.</summary>
    public readonly bool WroteOnce => _onceBytes > 0;

    /// <summary>The journal's copy as a share of the bytes that the rounds cost.</summary>
    public readonly double JournalShare => _journaledBytes / Math.Max(1, _cost.Bytes);

    public void Add(in RoundSplit round)
    {
        (_cost, _fixed, _recordBytes) = (_cost + round.Cost, _fixed + round.Fixed, _recordBytes + round.RecordBytes);
        _smallBytes += round.SmallBytes;
        _smallCommitsCount += round.SmallCommitsCount;
        _onceBytes += round.MovedBytes;
        _journaledBytes += round.JournaledBytes;
        _lacksRequests |= round.LacksRequests;
    }

    /// <summary>
    /// Whether commits queued for bytes. Background work fills some of the time between their slow steps. A step that
    /// is slow while little moves waits for something else.
    /// </summary>
    public readonly bool IsSaturated(PlannerScale scale) =>
        (HasFullRound || MovedBytes > (long)SlowStepsCount * scale.SmallCommitBytesMax)
        && (SlowSeconds / Seconds) + (0.5 * BackgroundBytes / MovedBytes) > QueuedShareMin;

    /// <summary>The bytes that moved in a second, and the requests that such bytes were planned to take.</summary>
    public readonly DiskLimit Rates(PlannerScale scale)
    {
        var asked = _cost + DiskCost.OfStream(BackgroundBytes + UnsyncedBytes, scale);
        return new DiskLimit(1, asked.Requests / Math.Max(1, asked.Bytes)) * (MovedBytes / Seconds);
    }

    public readonly DiskLoad Load(PlannerScale scale)
    {
        // The answers that a replica catches up with are large commits as a rule.
        var copiedBytes = Math.Min(CopiedBytes, _fixed.Bytes);
        var ofProducers = _fixed * (1 - (copiedBytes / Math.Max(1, _fixed.Bytes)));
        return new DiskLoad
        {
            RecordBytes = _recordBytes / Seconds,
            SmallBytes = _smallBytes / Seconds,
            SmallCommits = _smallCommitsCount / Seconds,
            Fixed = (ofProducers + DiskCost.OfStream(UnsyncedBytes, scale)) * (1 / Seconds),
            BackgroundBytes = (BackgroundBytes + copiedBytes) / Seconds,
        };
    }
}
