using FastLog.Platform.Sharing;

namespace FastLog.Cluster.Health;

/// <summary>A configured rate that limits one class of background work on a broker.</summary>
/// <param name="Kind">The class.</param>
/// <param name="Key">The configuration key.</param>
/// <param name="BytesPerSecond">Its value.</param>
/// <param name="Work">The class, in words.</param>
public sealed record Throttle(BacklogKind Kind, string Key, double BytesPerSecond, string Work)
{
    /// <summary>The only throttle whose backlog grows on other brokers.</summary>
    public const string LeaderKey = "leader.replication.throttled.rate";

    /// <summary>Work falls due in steps, such as whole segments, so a wait counts beyond the gaps between them.
    /// </summary>
    private const double HeldAgoMsMax = 30_000;

    /// <summary>Replicas pause until the oldest sample of their rate expires, so the rate swings below its limit.
    /// </summary>
    private const double UsedShareMin = 0.8;

    /// <summary>The throttles of a node that have lately held work back. It needs no disk.</summary>
    public static IEnumerable<Throttle> FindHolding(ClusterNode node)
    {
        if (node.Replication?.Replicator.Context is { } context)
        {
            var (sent, fetched) =
                (context.Options.LeaderThrottledBytesPerSecond, context.Options.FollowerThrottledBytesPerSecond);
            if (context.LeaderQuota.IsExceeded(UsedShareMin * sent, context.NowMs))
            {
                yield return new(BacklogKind.Followers, LeaderKey, sent, "the replicas that catch up from it");
            }

            if (context.FollowerQuota.IsExceeded(UsedShareMin * fetched, context.NowMs))
            {
                yield return new(
                    BacklogKind.Replicas, "follower.replication.throttled.rate", fetched, "its replicas that catch up");
            }
        }

        if (node.Tiering?.ThrottledAgoMs < HeldAgoMsMax)
        {
            var rate = node.Config.Tiering.CopyBytesPerSecondMax;
            yield return new(BacklogKind.Uploads, "remote.log.manager.copy.max.bytes.per.second", rate, "its uploads");
        }

        if (node.Cleaner.ThrottledAgoMs < HeldAgoMsMax)
        {
            var rate = node.Config.Cleaner.IoBytesPerSecondMax;
            yield return new(BacklogKind.Compaction, "log.cleaner.io.max.bytes.per.second", rate, "its compaction");
        }
    }
}
