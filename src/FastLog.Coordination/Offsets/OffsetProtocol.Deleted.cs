using FastLog.Coordination.Runtime;
using FastLog.Protocol.Messages;
using FastLog.Records;

namespace FastLog.Coordination;

/// <content>
/// The offsets of a deleted topic that can be restored. They move to a name of their own, where no commit to a new
/// topic of the old name overwrites them, and from there to the restored topic.
/// </content>
public sealed partial class OffsetProtocol
{
    private const string KeptPrefix = "__deleted.";

    // This many fit a batch, also with the longest metadata that clients may commit by default.
    private const int MovesPerTurnMax = 100;

    /// <summary>Whether offsets of this name belong to a deleted topic. No client is shown them.</summary>
    public static bool IsKeptName(string topic) => topic.StartsWith(KeptPrefix, StringComparison.Ordinal);

    private static string KeptNameOf(Guid topicId) => KeptPrefix + UuidText.Format(topicId);

    // A consumer can hear of a restored topic before its coordinator does. "No offset" would have it start over.
    private static bool MustWaitForRestore(
        Turn turn, GroupOffsets found, OffsetFetchRequest.OffsetFetchRequestGroup request) =>
        turn.Topics.HasDeleted
        && request.Topics?.Any(topic => turn.Topics.Find(topic.Name) is null) == true
        && found.Topics.Any(topic => topic.Value.Values.Any(offset => turn.Topics.MayBeRestored(offset.TopicId)));

    /// <summary>Writes the next moves that are due. To be repeated until it writes nothing more.</summary>
    /// <param name="turn">The turn, which has written nothing yet.</param>
    /// <param name="groupId">The group.</param>
    /// <param name="deletedIds">The topics that were just deleted, for offsets that were stored without an id.</param>
    /// <returns>Whether a restored topic has to wait for its offsets until a transaction has ended.</returns>
    private bool MoveKept(Turn turn, string groupId, IReadOnlyDictionary<string, Guid>? deletedIds = null)
    {
        if (!turn.Topics.HasDeleted || offsets.Find(groupId) is not { } found
            || (found.SettledVersion == turn.Topics.Version && deletedIds is null))
        {
            return false;
        }

        var kept = (
            from topic in found.Topics
            from one in topic.Value
            let id = one.Value.TopicId == Guid.Empty ? deletedIds?.GetValueOrDefault(topic.Key) : one.Value.TopicId
            where id is not null && turn.Topics.IsKept(id.Value)
            select (Topic: topic.Key, Partition: one.Key, Offset: one.Value with { TopicId = id.Value })).ToList();
        var inPlace = kept.FindAll(one => !IsKeptName(one.Topic));
        foreach (var (topic, partition, offset) in inPlace.TakeWhile(_ => HasRoom()))
        {
            var name = KeptNameOf(offset.TopicId);
            if (offsets.Find(groupId, name, partition) is not { } copy
                || (copy.Offset, copy.CommitTimestampMs) != (offset.Offset, offset.CommitTimestampMs))
            {
                Write(name, partition, offset);
            }

            // A tombstone would also take the offset that an open transaction is about to commit.
            if (!undecided.Contains(groupId, topic, partition))
            {
                turn.Write(OffsetRecords.Tombstone(groupId, topic, partition));
            }
        }

        // The place of a restored topic's offset may be free only after those records.
        if (turn.Records.Count > 0)
        {
            return false;
        }

        var open = undecided.Of(groupId).ToHashSet();
        var unsettledIds = open.Select(one => undecided.Find(groupId, one.Topic, one.Partition)?.TopicId)
            .Concat(inPlace.Select(one => (Guid?)one.Offset.TopicId)).ToHashSet();
        var waits = false;
        foreach (var (topic, partition, offset) in kept.TakeWhile(_ => HasRoom()))
        {
            if (turn.Topics.FindHeir(offset.TopicId) is not { } heir)
            {
                continue;
            }

            if (unsettledIds.Contains(offset.TopicId) || open.Contains((heir.Name, partition)))
            {
                waits = true;
                continue;
            }

            // Its retention begins anew, because no member may have subscribed to the new name yet.
            if (offsets.Find(groupId, heir.Name, partition)?.TopicId != heir.Id)
            {
                Write(heir.Name, partition, offset with { TopicId = heir.Id, CommitTimestampMs = turn.WallMs });
            }

            turn.Write(OffsetRecords.Tombstone(groupId, topic, partition));
        }

        found.SettledVersion = waits || turn.Records.Count + inPlace.Count > 0 ? -1 : turn.Topics.Version;
        return waits;

        bool HasRoom() => turn.Records.Count < 2 * MovesPerTurnMax;

        void Write(string topic, int partition, CommittedOffset offset) => turn.Write(OffsetRecords.Commit(
            groupId, topic, partition, offset with { ExpireTimestampMs = -1, TopicsVersion = turn.Topics.Version }));
    }

    /// <summary>Whether the turn has gone into moving offsets, so that its client has to ask again.</summary>
    private bool TryMoveKept(Turn turn, string groupId)
    {
        // Every commit comes here, and merely entering MoveKept allocates its closure.
        if (turn.Topics.HasDeleted)
        {
            MoveKept(turn, groupId);
        }

        return turn.Records.Count > 0;
    }
}
