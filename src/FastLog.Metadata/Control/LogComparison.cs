using FastLog.Metadata.Images;

namespace FastLog.Metadata.Control;

/// <summary>
/// Finds a whole replica among some that came back from a crash. None of them can tell by itself: a file that lost its
/// end looks like one that was never written further. But each holder was given every committed record, so as long as
/// only one disk is bad, the longer log of any two holders has them all. That holds only for holders that synced each
/// write: any number of the others may have lost their ends together.
/// </summary>
/// <param name="replicas">All replicas, the preferred one first.</param>
/// <param name="reportOf">What a replica that could lead now says of its log; null for the others.</param>
internal readonly struct LogComparison(int[] replicas, Func<int, ReplicaReport?> reportOf)
{
    // Kafka's default session, which a broker that crashed has to wait out there in any case.
    private const int WaitMsMax = 9_000;

    /// <summary>A replica with every committed record; null while none is known to have them.</summary>
    /// <param name="holders">The replicas that were given every committed record.</param>
    /// <param name="unsynced">Those of them that did not sync each write.</param>
    /// <param name="isLost">Whether a replica is known to be the bad one.</param>
    /// <param name="floor">What a holder has at least, if it is whole.</param>
    /// <param name="awaited">The replicas whose reports an only holder waits for, but not for long.</param>
    public int? FindWhole(int[] holders, int[] unsynced, Func<int, bool> isLost, LogEnd floor, int[] awaited)
    {
        var report = reportOf;
        var proofsCount = holders.Except(unsynced).Count(id => report(id) is not null);
        if (proofsCount == 0
            || proofsCount + holders.Count(isLost) < Math.Min(2, holders.Length)
            || FindLongest(holders.Contains) is not { } longest
            || report(longest)!.Value.End.IsBelow(floor))
        {
            return null;
        }

        // A replica that was catching up may have copied an end that the only holder has lost.
        if (holders.Length == 1 && StillWait(holders, awaited))
        {
            return null;
        }

        // A holder that stands alone gives way to a replica that shows it to be short.
        return proofsCount > 1 ? longest : FindBeyond(longest, hasLedAlone: holders.Length == 1 && floor.Offset >= 0);
    }

    /// <summary>
    /// The replica with the most that is left, where no log proves anything. Null while a holder is away. Any other
    /// replica may have what all holders have lost: it is awaited for a while, and for ever when records are known to
    /// be missing.
    /// </summary>
    /// <param name="holders">The replicas that were given every committed record.</param>
    /// <param name="floor">What a holder has at least, if it is whole.</param>
    /// <param name="awaited">The replicas whose reports the holders wait for, but not for long.</param>
    /// <returns>The replica, and whether it is known to have what was committed up to the floor.</returns>
    public (int Id, bool ReachesFloor)? FindBestLeft(int[] holders, LogEnd floor, int[] awaited)
    {
        if (!HaveReported(holders) || FindLongest(holders.Contains) is not { } longest)
        {
            return null;
        }

        var (report, best) = (reportOf, FindBeyond(longest, hasLedAlone: false));
        if (!EndOf(best).IsBelow(floor))
        {
            return StillWait(holders, awaited) ? null : (best, true);
        }

        if (!HaveReported(replicas))
        {
            return null;
        }

        // A log that lost whole epochs cannot be held against those that have them. But only one that ends at the
        // floor is taken to have the same records, and not some that were never committed.
        return FindLongest(id => EndOf(id).Epoch == floor.Epoch && !EndOf(id).IsBelow(floor)) is { } fullest
            ? (fullest, EndOf(fullest) == floor)
            : (FindLongest(id => id == best || EndOf(id).Offset > EndOf(best).Offset) ?? best, false);

        LogEnd EndOf(int id) => report(id)!.Value.End;
    }

    /// <summary>Whether the logs of some replicas are all known.</summary>
    public bool HaveReported(int[] ids) => ids.Select(reportOf).All(report => report is not null);

    /// <summary>Of some replicas the one with the longest log; null when none of them reported.</summary>
    public int? FindLongest(Func<int, bool> isCandidate)
    {
        var (longest, end) = ((int?)null, LogEnd.None);
        foreach (var id in replicas)
        {
            if (isCandidate(id) && reportOf(id) is { } report && end.IsBefore(report.End))
            {
                (longest, end) = (id, report.End);
            }
        }

        return longest;
    }

    // The time counts from the last holder's return, since the others are likely to come back with it.
    private bool StillWait(int[] holders, int[] awaited) =>
        !HaveReported(awaited) && holders.Select(reportOf).Any(report => report?.WaitedMs < WaitMsMax);

    private int FindBeyond(int holder, bool hasLedAlone)
    {
        var (report, end) = (reportOf, reportOf(holder)!.Value.End);
        return FindLongest(id => GoesBeyond(report(id), end) || (hasLedAlone && HasMoreOfLastLeader(report(id), end)))
            ?? holder;
    }

    // Such a log is a part of what the holder had when it led, whatever its high watermark.
    private static bool HasMoreOfLastLeader(ReplicaReport? other, LogEnd end) =>
        other is { } report && report.End.Epoch == report.LeaderEpoch - 1 && end.IsBefore(report.End);

    // A longer log of a later epoch proves nothing by its length: its last records may never have been committed.
    private static bool GoesBeyond(ReplicaReport? other, LogEnd end) =>
        other is { } report
        && report.End.Offset > end.Offset
        && (report.End.Epoch == end.Epoch || (report.End.Epoch > end.Epoch && report.HighWatermark > end.Offset));
}
