using FastLog.Metadata.Images;
using FastLog.Protocol;

namespace FastLog.Metadata.Control;

/// <summary>Orders the replicas of one topic by its preference, so that racks of equal rank come first equally often:
/// within the topic, and then among all topics that have a preference. It ignores which brokers run, so an outage
/// changes no order.</summary>
internal sealed class PreferredOrder
{
    private readonly MetadataImage _image;
    private readonly LeaderPreference _preference;
    private readonly LeaderCounts _inCluster;
    private readonly Dictionary<string, int> _ledByRack;

    /// <param name="image">The cluster.</param>
    /// <param name="topic">The topic.</param>
    /// <param name="preference">Its preference.</param>
    /// <param name="inCluster">The leaders of all topics. Each new order is counted in it.</param>
    public PreferredOrder(MetadataImage image, TopicImage topic, LeaderPreference preference, LeaderCounts inCluster)
    {
        (_image, _preference, _inCluster) = (image, preference, inCluster);
        _ledByRack = topic.Partitions.ToArray().CountBy(partition => RackOf(partition.Replicas[0])).ToDictionary();
    }

    public int RankOf(int brokerId) => _preference.RankOf(RackOf(brokerId));

    /// <summary>The order that a partition should have. Ask once for each partition.</summary>
    public int[] Arrange(int[] replicas)
    {
        var first = replicas[0];
        var best = replicas.MinBy(id => (RankOf(id), LedByRackOf(id), _inCluster.OfRack(id), _inCluster.OfBroker(id)));

        // A topic's odd partition may be led in either rack, so the cluster decides. This comes to rest, because each
        // change makes the topic more even, or leaves it as even and makes the cluster more even.
        var gap = LedByRackOf(first) - LedByRackOf(best);
        var isMoreEven = gap > 1 || (gap == 1 && _inCluster.OfRack(first) - _inCluster.OfRack(best) > 1);
        if (RankOf(best) < RankOf(first) || (RankOf(best) != LeaderPreference.Unnamed && isMoreEven))
        {
            Count(first, -1);
            Count(best, 1);
            first = best;
        }

        return _preference.Sort(replicas.Where(id => id != first).Prepend(first), RackOf);
    }

    private string RackOf(int brokerId) => _image.FindBroker(brokerId)?.Rack ?? "";

    private int LedByRackOf(int brokerId) => _ledByRack.GetValueOrDefault(RackOf(brokerId));

    private void Count(int brokerId, int change)
    {
        _ledByRack[RackOf(brokerId)] = LedByRackOf(brokerId) + change;
        _inCluster.Add(brokerId, change);
    }
}
