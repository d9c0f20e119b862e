using FastLog.Coordination.Runtime;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Coordination;

/// <content>Offsets that are deleted with their group, or when they expire.</content>
public sealed partial class OffsetProtocol
{
    // This many tombstones fit a batch, however long the names are. The next turn writes the others.
    private const int TombstonesPerTurnMax = 1_000;

    /// <summary>DeleteGroups, one group: INVALID_GROUP_ID, GROUP_ID_NOT_FOUND, or NON_EMPTY_GROUP while it has members.</summary>
    /// <param name="turn">The turn.</param>
    /// <param name="groupId">The group.</param>
    /// <param name="reply">Takes the answer.</param>
    public void DeleteGroup(Turn turn, string groupId, Action<DeleteGroupsResponse.DeletableGroupResult> reply)
    {
        ArgumentNullException.ThrowIfNull(turn);
        var result = new DeleteGroupsResponse.DeletableGroupResult { GroupId = groupId };
        turn.Answer(reply, result);
        var group = context.Groups.Find(groupId);
        result.ErrorCode = group?.CheckDelete() ?? ErrorCode.GroupIdNotFound;
        if (result.ErrorCode == ErrorCode.None)
        {
            DeleteAll(turn, groupId, static (_, _) => true, int.MaxValue);
            group!.WriteTombstones(turn);
        }
    }

    /// <summary>
    /// Deletes what has expired of a group: offsets (KIP-211), and the group itself if neither members nor offsets are
    /// left. To be repeated until it writes nothing more.
    /// </summary>
    /// <param name="turn">The turn.</param>
    /// <param name="groupId">A group, or the id of one that has offsets only.</param>
    public void Expire(Turn turn, string groupId)
    {
        ArgumentNullException.ThrowIfNull(turn);
        if (TryMoveKept(turn, groupId))
        {
            return;
        }

        var group = context.Groups.Find(groupId);
        // An offset that a transaction may still change is looked at again when the transaction has ended.
        var isAllGone = WriteTombstones(
            turn,
            groupId,
            (topic, partition, offset) =>
                (IsExpired(turn, group, topic, offset) || IsOfDeletedTopic(turn, topic, offset))
                && !undecided.Contains(groupId, topic, partition),
            TombstonesPerTurnMax);
        if (isAllGone && group?.CheckDelete() == ErrorCode.None && !undecided.Of(groupId).Any())
        {
            group.WriteTombstones(turn);
        }
    }

    private bool IsExpired(Turn turn, Group? group, string topic, CommittedOffset offset)
    {
        if (turn.Topics.IsKept(offset.TopicId)
            || turn.Topics.Find(topic)?.OffsetsAgeFromMs > turn.ExpiryMs - context.Options.OffsetsRetentionMs)
        {
            return false;
        }

        if (group is null)
        {
            return offset.CommitTimestampMs + context.Options.OffsetsRetentionMs <= turn.ExpiryMs;
        }

        if (group.OffsetExpiresFromMs(topic, offset.CommitTimestampMs) is not { } fromMs)
        {
            return false;
        }

        return offset.ExpireTimestampMs >= 0
            ? offset.ExpireTimestampMs <= turn.ExpiryMs
            : fromMs + context.Options.OffsetsRetentionMs <= turn.ExpiryMs;
    }

    // What a transaction has yet to commit goes too: it would bring back an offset of what is no more. A tombstone
    // takes all that was written for its partition, so it waits until all of that is to go.
    private void DeleteAll(Turn turn, string groupId, Func<string, CommittedOffset, bool> isToGo, int countMax)
    {
        bool MayUndecidedGo(string topic, int partition) =>
            undecided.Find(groupId, topic, partition) is not { } offset || isToGo(topic, offset);

        WriteTombstones(
            turn,
            groupId,
            (topic, partition, offset) => isToGo(topic, offset) && MayUndecidedGo(topic, partition),
            countMax);
        foreach (var (topic, partition) in undecided.Of(groupId))
        {
            if (turn.Records.Count < countMax
                && offsets.Find(groupId, topic, partition) is null
                && MayUndecidedGo(topic, partition))
            {
                turn.Write(OffsetRecords.Tombstone(groupId, topic, partition));
            }
        }
    }

    /// <returns>Whether none of the group's offsets stays.</returns>
    private bool WriteTombstones(
        Turn turn, string groupId, Func<string, int, CommittedOffset, bool> isToGo, int countMax)
    {
        if (offsets.Find(groupId) is not { } found)
        {
            return true;
        }

        var isAllGone = true;
        foreach (var (topic, partitions) in found.Topics)
        {
            foreach (var (partition, offset) in partitions)
            {
                if (turn.Records.Count < countMax && isToGo(topic, partition, offset))
                {
                    turn.Write(OffsetRecords.Tombstone(groupId, topic, partition));
                }
                else
                {
                    isAllGone = false;
                }
            }
        }

        return isAllGone;
    }
}
