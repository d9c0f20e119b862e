using System.Collections.Concurrent;
using FastLog.Coordination;
using FastLog.Coordination.Groups;
using FastLog.Metadata.Images;

namespace FastLog.Broker.Groups;

/// <summary>The topics of a metadata image, as groups see them.</summary>
/// <param name="image">The image.</param>
/// <param name="followersServe">Whether consumers are sent to a follower in their rack.</param>
/// <param name="isBeingRestored">Whether a restore of the deleted topic with this id has lately begun.</param>
internal sealed class ImageTopics(
    MetadataImage image, bool followersServe = false, Func<Guid, bool>? isBeingRestored = null) : IGroupTopics
{
    // Many groups read the same topics, and a hash walks all partitions.
    private readonly ConcurrentDictionary<string, long> _hashes = [];

    /// <summary>The image.</summary>
    public MetadataImage Image { get; } = image;

    public long Version => Image.LastOffset;

    public IEnumerable<GroupTopic> All
    {
        get
        {
            foreach (var topic in Image.Topics)
            {
                yield return From(topic);
            }
        }
    }

    public GroupTopic? Find(string name) => Image.FindTopic(name) is { } topic ? From(topic) : null;

    public GroupTopic? Find(Guid id) => Image.FindTopic(id) is { } topic ? From(topic) : null;

    bool IGroupTopics.HasDeleted => !Image.Deletions.IsEmpty;

    bool IGroupTopics.IsKept(Guid id) => Image.Deletions.Find(id) is not null;

    GroupTopic? IGroupTopics.FindHeir(Guid id) =>
        Image.Deletions.LatestIdOf(id) is var latestId && latestId != id ? Find(latestId) : null;

    bool IGroupTopics.MayBeRestored(Guid id) => Image.Deletions.LatestIdOf(id) is var latestId
        && isBeingRestored?.Invoke(latestId) == true && Image.Deletions.Find(latestId) is not null;

    long IGroupTopics.HashOf(GroupTopic topic) =>
        _hashes.GetOrAdd(topic.Name, _ => MetadataHash.OfTopic(topic, index => RacksOf(topic.Name, index)));

    // The preferred leader counts instead of the present one, so that an outage does not reshuffle a group.
    IEnumerable<string> IGroupTopics.ServingRacksOf(Guid topicId, int index) =>
        (Image.FindTopic(topicId)?.FindPartition(index)?.Replicas ?? [])
            .Take(followersServe ? int.MaxValue : 1)
            .Select(id => Image.FindBroker(id)?.Rack)
            .OfType<string>();

    private IEnumerable<string> RacksOf(string topic, int index) =>
        Image.FindPartition(topic, index)!.Replicas.Select(id => Image.FindBroker(id)?.Rack).OfType<string>();

    private static GroupTopic From(TopicImage topic) =>
        new(topic.Id, topic.Name, topic.PartitionsCount, topic.IsInternal)
        {
            OffsetsAgeFromMs = topic.Mirror is { IsCopying: true } ? long.MaxValue : topic.Mirror?.SwitchedMs,
        };
}
