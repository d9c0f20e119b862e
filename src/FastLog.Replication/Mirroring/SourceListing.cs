using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Replication.Mirroring;

/// <summary>
/// One answer of the source about its topics. Nothing that follows from it is recorded: any broker there may be out of
/// date, and the next listing puts that right. Immutable.
/// </summary>
internal sealed class SourceListing
{
    /// <summary>For so long every listing must lack a topic until it counts as deleted.</summary>
    public const int DeletedAfterMs = 10_000;

    private const short ExactEpochsVersionMin = 9;

    private static readonly SourcePlace Leaderless = SourcePlace.Unknown("The partition has no leader at the source.");

    private readonly Dictionary<string, Topic> _topics = [];
    private readonly SourcePlace _unlisted = SourcePlace.Unknown("The source has not answered yet.");

    /// <summary>Before the first answer.</summary>
    public SourceListing()
    {
    }

    public SourceListing(SourceListing before, MetadataResponse response, short version, long nowMs)
    {
        foreach (var topic in response.Topics.Where(topic => topic.Name is not null))
        {
            long? missingSinceMs = topic.ErrorCode == ErrorCode.UnknownTopicOrPartition
                ? before._topics.GetValueOrDefault(topic.Name!)?.MissingSinceMs ?? nowMs
                : null;
            var others = topic.ErrorCode == ErrorCode.None ? SourcePlace.Unknown("The source has no such partition.")
                : nowMs - missingSinceMs >= DeletedAfterMs ? SourcePlace.Lost(MirrorAdvice.Deleted)
                : SourcePlace.Unknown($"The source cluster returned the error {topic.ErrorCode.Name()} for the topic.");
            var listed = _topics[topic.Name!] = new(topic.TopicId, [.. topic.FormerIds], [], others, missingSinceMs);
            foreach (var one in topic.Partitions)
            {
                listed.Places[one.PartitionIndex] = one.LeaderId < 0
                    ? Leaderless
                    : new(topic.TopicId, one.LeaderId, one.LeaderEpoch, version >= ExactEpochsVersionMin);
            }
        }
    }

    /// <summary>After a failure to ask. What was known holds, unless the source as a whole is lost.</summary>
    public SourceListing(SourceListing before, SourcePlace failure) =>
        (_topics, _unlisted) = (failure.IsLost ? [] : before._topics, failure);

    /// <summary>Where a partition is, if its topic has or had the expected id, or either id is not known.</summary>
    public SourcePlace Find(string name, Guid expectedId, int index) =>
        !_topics.TryGetValue(name, out var topic) ? _unlisted
        : topic.Id != expectedId && topic.Id != Guid.Empty && expectedId != Guid.Empty
            && !topic.FormerIds.Contains(expectedId)
            ? SourcePlace.Lost(MirrorAdvice.Recreated)
        : topic.Places.GetValueOrDefault(index, topic.Others);

    private sealed record Topic(
        Guid Id, Guid[] FormerIds, Dictionary<int, SourcePlace> Places, SourcePlace Others, long? MissingSinceMs);
}
