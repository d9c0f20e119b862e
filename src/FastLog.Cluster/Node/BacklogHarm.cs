using FastLog.Platform.Sharing;
using FastLog.Storage;

namespace FastLog.Cluster.Node;

/// <summary>
/// Decides <see cref="Backlog.IsHarmNear"/> for one class on one disk. A state machine that takes one look a second.
/// </summary>
internal readonly record struct BacklogHarm
{
    /// <summary>A disk that fills or a record that is lost within this time leaves an operator no time to act.
    /// </summary>
    public const double HorizonSeconds = 3600;

    /// <summary>Work falls due in steps, such as whole segments, so the verdict outlasts the gaps between them.
    /// </summary>
    private const int HeldLooksCount = 30;

    /// <summary>A burst says little about the next hour, so growth is projected only so many times its duration.
    /// </summary>
    private const double ProjectionFactor = 60;
    private const double GrowingSecondsMin = 10;

    /// <summary>With less than this share free, a backlog counts if it takes this share of what is free.</summary>
    private const double ScarceShare = 0.1;

    public bool IsNear => LooksLeft > 0;

    private int LooksLeft { get; init; }

    /// <summary>The backlog when its growth last threatened the disk; zeros once that threat has passed.</summary>
    private (long SizeInBytes, double Growth) Threat { get; init; }

    /// <summary>The verdict after another look.</summary>
    /// <param name="backlog">Its size and its growth.</param>
    /// <param name="isAtBound">Whether it breaks a bound of some topic's configuration, or is about to.</param>
    /// <param name="space">That of its disk; null while it is unknown.</param>
    public BacklogHarm After(in Backlog backlog, bool isAtBound, DiskSpace? space)
    {
        // A consumer gets what keeps it ahead of retention and no more, so its verdict does not last.
        if (backlog.Kind == BacklogKind.Consumers)
        {
            return new BacklogHarm { LooksLeft = isAtBound && backlog.SizeInBytes > 0 ? 1 : 0 };
        }

        var threat = space is { } known ? ThreatAfter(backlog, known.UsableBytes) : default;
        var hasCause = backlog.SizeInBytes > 0 && backlog.Kind switch
        {
            BacklogKind.Replicas or BacklogKind.Followers => true,
            BacklogKind.Scrubbing => false,
            _ => isAtBound || threat.Growth > 0 || TakesScarceSpace(backlog.SizeInBytes, space),
        };
        return new BacklogHarm { Threat = threat, LooksLeft = hasCause ? HeldLooksCount : Math.Max(0, LooksLeft - 1) };
    }

    private static bool TakesScarceSpace(long sizeInBytes, DiskSpace? space) =>
        space is var (totalBytes, freeBytes)
        && freeBytes < ScarceShare * totalBytes
        && sizeInBytes >= ScarceShare * freeBytes;

    // The verdict itself ends the growth. So a threat lasts until half of the backlog is done, or there is much room.
    private (long SizeInBytes, double Growth) ThreatAfter(in Backlog backlog, long freeBytes)
    {
        var seconds = Math.Min(HorizonSeconds, ProjectionFactor * backlog.GrowingSeconds);
        if (backlog.GrowingSeconds >= GrowingSecondsMin && backlog.LastingGrowth * seconds > freeBytes)
        {
            return (Math.Max(Threat.SizeInBytes, backlog.SizeInBytes), backlog.LastingGrowth);
        }

        return 2 * backlog.SizeInBytes > Threat.SizeInBytes && 2 * HorizonSeconds * Threat.Growth > freeBytes
            ? Threat
            : default;
    }
}
