using FastLog.Metadata.Images;

namespace FastLog.Metadata.Control;

/// <summary>How often each broker and each rack has the first replica of a partition.</summary>
/// <param name="image">The cluster.</param>
/// <param name="preferring">The topics with a preference. Only they count for racks: balancing moves the leaders of
/// the others, and the controller must not answer each of its moves with another.</param>
internal sealed class LeaderCounts(MetadataImage image, IEnumerable<TopicImage> preferring)
{
    private readonly MetadataImage _image = image;

    private readonly Dictionary<int, int> _byBroker =
        image.AllPartitions().CountBy(one => one.Partition.Replicas[0]).ToDictionary();

    private readonly Dictionary<string, int> _byRack = preferring
        .SelectMany(topic => topic.Partitions.ToArray())
        .CountBy(partition => RackOf(image, partition.Replicas[0]))
        .ToDictionary();

    public int OfBroker(int brokerId) => _byBroker.GetValueOrDefault(brokerId);

    /// <summary>The count of a broker's rack.</summary>
    public int OfRack(int brokerId) => _byRack.GetValueOrDefault(RackOf(_image, brokerId));

    public void Add(int brokerId, int change)
    {
        _byBroker[brokerId] = OfBroker(brokerId) + change;
        _byRack[RackOf(_image, brokerId)] = OfRack(brokerId) + change;
    }

    private static string RackOf(MetadataImage cluster, int brokerId) => cluster.FindBroker(brokerId)?.Rack ?? "";
}
