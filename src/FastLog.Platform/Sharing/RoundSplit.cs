namespace FastLog.Platform.Sharing;

/// <summary>
/// Divides the commits of one round between the journal and their segments. The journal writes a commit twice, and a
/// segment takes a request for it. So on a full disk the largest commits go to their segments, until the round would
/// take longer for its requests than for its bytes.
/// </summary>
/// <param name="plan">The plan in force.</param>
/// <param name="scale">The sizes of the device.</param>
internal struct RoundSplit(in DiskPlan plan, PlannerScale scale)
{
    private readonly DiskLimit? _limit = plan.WritesOnce ? plan.ForCommits : null;
    private readonly bool _movesCommits = plan.MovesCommits;

    /// <summary>What the round costs in the end, when the journal's bytes have reached their segments too.</summary>
    public DiskCost Cost { get; private set; } = DiskCost.OfRound(scale);

    /// <summary>The part of <see cref="Cost"/> that left no choice.</summary>
    public DiskCost Fixed { get; private set; }

    public long RecordBytes { get; private set; }

    public long SmallBytes { get; private set; }

    public int SmallCommitsCount { get; private set; }

    /// <summary>The bytes of the small commits that went to their segments.</summary>
    public long MovedBytes { get; private set; }

    /// <summary>Whether a commit was worth a request of its own, but the limit had none for it.</summary>
    public bool LacksRequests { get; private set; }

    /// <summary>Counts a commit. All are added before the first is moved.</summary>
    /// <returns>Whether it is small, and so takes the journal unless it is moved.</returns>
    public bool Add(int sizeInBytes, bool mayUseJournal, bool isCached)
    {
        var isSmall = mayUseJournal && sizeInBytes <= scale.SmallCommitBytesMax;
        RecordBytes += sizeInBytes;
        if (isSmall)
        {
            (SmallBytes, SmallCommitsCount) = (SmallBytes + sizeInBytes, SmallCommitsCount + 1);
            Cost += DiskCost.ThroughJournal(sizeInBytes, scale);
        }
        else
        {
            var cost = DiskCost.ToSegment(sizeInBytes, scale, isCached);
            (Cost, Fixed) = (Cost + cost, Fixed + cost);
        }

        return isSmall;
    }

    /// <summary>Sends a small commit to its segment if that shortens the round. The largest is offered first.</summary>
    public bool TryMove(int sizeInBytes, bool isCached)
    {
        if (_limit is not { } limit || sizeInBytes < scale.MovedCommitBytesMin)
        {
            return false;
        }

        var cost = Cost - DiskCost.ThroughJournal(sizeInBytes, scale)
            + DiskCost.ToSegment(sizeInBytes, scale, isCached);
        if (!_movesCommits || cost.ShareOf(limit) >= Cost.ShareOf(limit))
        {
            LacksRequests = true;
            return false;
        }

        (Cost, MovedBytes) = (cost, MovedBytes + sizeInBytes);
        return true;
    }
}
