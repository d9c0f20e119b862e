using FastLog.Coordination.Runtime;

namespace FastLog.Coordination;

/// <content>An offset belongs to a topic's id: a new topic of the same name begins at offset 0.</content>
public sealed partial class OffsetProtocol
{
    // A broker's metadata is never behind for so long. Beyond that it has gone back in time, and waiting is no use.
    private const long TopicsLagMsMax = 60_000;

    /// <summary>
    /// Deletes a group's offsets of topics that were deleted, and none of a new topic of the same name. To be repeated
    /// until it writes nothing more.
    /// </summary>
    /// <param name="turn">The turn.</param>
    /// <param name="groupId">The group.</param>
    /// <param name="topics">Names of topics that were just deleted, for offsets that were stored without an id.</param>
    /// <param name="ids">The ids of those topics by their names, for the offsets that are kept instead.</param>
    public void DeleteTopics(
        Turn turn, string groupId, IReadOnlySet<string> topics, IReadOnlyDictionary<string, Guid>? ids = null)
    {
        MoveKept(turn, groupId, ids);
        if (turn.Records.Count == 0)
        {
            DeleteAll(
                turn,
                groupId,
                (topic, offset) =>
                    offset.TopicId == Guid.Empty ? topics.Contains(topic) : IsOfDeletedTopic(turn, topic, offset),
                TombstonesPerTurnMax);
        }
    }

    private static bool IsOfOtherTopic(Turn turn, string topic, CommittedOffset offset) =>
        offset.TopicId != Guid.Empty && turn.Topics.Find(topic)?.Id != offset.TopicId;

    // The coordinator before this one may have known a topic that this broker has yet to hear of.
    private static bool IsOfDeletedTopic(Turn turn, string topic, CommittedOffset offset) =>
        offset.TopicsVersion <= turn.Topics.Version && IsOfOtherTopic(turn, topic, offset)
        && !turn.Topics.IsKept(offset.TopicId);

    // To say that there is no offset would have the consumer start over.
    private static bool MustWaitForTopics(Turn turn, GroupOffsets found) =>
        found.TopicsVersionMax > turn.Topics.Version
        && found.Topics.Any(topic => topic.Value.Values.Any(offset =>
            offset.TopicsVersion > turn.Topics.Version
            && turn.WallMs - offset.CommitTimestampMs < TopicsLagMsMax
            && IsOfOtherTopic(turn, topic.Key, offset)));
}
