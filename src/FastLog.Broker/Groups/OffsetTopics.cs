using FastLog.Coordination;
using FastLog.Metadata.Images;

namespace FastLog.Broker.Groups;

/// <summary>
/// OffsetCommit and OffsetFetch have the ids of topics from version 10 on, while rights and offsets go by names. A
/// request is given the names before anything else looks at it, and an empty one for an id that no topic has.
/// </summary>
internal static class OffsetTopics
{
    public static bool AreById(short version) => version >= OffsetProtocol.FirstVersionOfTopicIds;

    public static string NameOf(MetadataImage image, Guid topicId) => image.FindTopic(topicId)?.Name ?? "";

    public static bool IsUnknownId(short version, string name) => AreById(version) && name.Length == 0;
}
