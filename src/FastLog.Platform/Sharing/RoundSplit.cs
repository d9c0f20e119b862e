namespace FastLog.Platform.Sharing;

/// <summary>
/// Divides the commits of one round between the journal and their segments. The journal writes a commit twice, and a
/// segment takes a request for it. So on a full disk the largest commits go to their segments, until the round would
/// take longer for its requests than for its bytes.
/// </summary>
/// <param name="plan">The plan in force.</param>
/// <param name="scale">The sizes of the device.</param>
/// <param name="isJournalApart">Whether the journal lies on another device.</param>
public struct RoundSplit(in DiskPlan plan, PlannerScale scale, bool isJournalApart = false)
{
    private readonly DiskLimit _limit = plan.ForCommits;
    private readonly bool _writesOnce = plan.WritesOnce;
    private readonly bool _movesCommits = plan.MovesCommits;

    public readonly bool IsJournalApart => isJournalApart;

    /// <summary>What the round costs in the end, when the journal's bytes have reached their segments too.</summary>
    public DiskCost Cost { get; private set; }

    /// <summary>The part of <see cref="Cost"/> for tiny and large commits, which leave no choice.</summary>
    public DiskCost Fixed { get; private set; }

    public long RecordBytes { get; private set; }

    /// <summary>The bytes of the commits that may go either way.</summary>
    public long SmallBytes { get; private set; }

    public int SmallCommitsCount { get; private set; }

    /// <summary>The bytes of the small commits that went to their segments.</summary>
    public long MovedBytes { get; private set; }

    public long JournaledBytes { get; private set; }

    /// <summary>Whether a commit was worth a request of its own, but the limit had none for it.</summary>
    public bool LacksRequests { get; private set; }

    /// <summary>Counts what a step costs whatever it commits.</summary>
    public void AddStep(DiskCost cost) => Cost += cost;

    /// <summary>Counts a commit that takes the journal unless it is moved. All are added before the first is moved.
    /// </summary>
    public void AddJournaled(int sizeInBytes)
    {
        var cost = DiskCost.ThroughJournal(sizeInBytes, scale);
        (Cost, RecordBytes, JournaledBytes) = (Cost + cost, RecordBytes + sizeInBytes, JournaledBytes + sizeInBytes);
        if (sizeInBytes < scale.MovedCommitBytesMin)
        {
            Fixed += isJournalApart ? DiskCost.OfStream(sizeInBytes, scale) : cost;
        }
        else
        {
            (SmallBytes, SmallCommitsCount) = (SmallBytes + sizeInBytes, SmallCommitsCount + 1);
            LacksRequests |= _writesOnce && !_movesCommits;
        }
    }

    /// <summary>Counts a commit that the journal cannot take.</summary>
    public void AddToSegment(int sizeInBytes, bool isCached)
    {
        var cost = DiskCost.ToSegment(sizeInBytes, scale, isCached);
        (Cost, Fixed, RecordBytes) = (Cost + cost, Fixed + cost, RecordBytes + sizeInBytes);
    }

    /// <summary>Sends a small commit to its segment if that shortens the round. The largest is offered first.</summary>
    /// <param name="sizeInBytes">The size of the commit.</param>
    /// <param name="isCached">Whether its log is written through the page cache.</param>
    /// <param name="beside">What else the flusher asks of the device in the time of a round.</param>
    /// <param name="journaledBytes">What the journal holds of its log. The write takes that along, so its write-out
    /// needs none of the requests that were counted for it.</param>
    public bool TryMove(int sizeInBytes, bool isCached, DiskCost beside = default, long journaledBytes = 0)
    {
        if (!_movesCommits || sizeInBytes < scale.MovedCommitBytesMin)
        {
            return false;
        }

        var cost = Cost - DiskCost.ThroughJournal(sizeInBytes, scale)
            + DiskCost.ToSegment(sizeInBytes + journaledBytes, scale, isCached)
            - DiskCost.OfStream(journaledBytes, scale);
        if ((beside + cost).ShareOf(_limit) >= (beside + Cost).ShareOf(_limit))
        {
            LacksRequests = true;
            return false;
        }

        (Cost, MovedBytes, JournaledBytes) = (cost, MovedBytes + sizeInBytes, JournaledBytes - sizeInBytes);
        return true;
    }
}
