using FastLog.Coordination.Runtime;
using FastLog.Protocol;

namespace FastLog.Coordination.Share;

/// <content>Which topics a group has state for. The broker has the share coordinators do what is pending.</content>
public sealed partial class ShareProtocol
{
    // 2025-01-01. Seconds from then on fit a state epoch until 2093.
    private const long StateEpochsBeginMs = 1_735_689_600_000;

    private int _stateEpoch;

    /// <summary>The topics of a group; GROUP_ID_NOT_FOUND for one that is no share group.</summary>
    public ShareTopicsAnswer TopicsOf(string groupId) =>
        Find(groupId) is { } group ? new() { Topics = group.Topics } : new() { Error = ErrorCode.GroupIdNotFound };

    /// <summary>Begins to set the offsets of a group without members, which is made if it is missing.</summary>
    /// <returns>The state epoch is for the reset only if no topic is pending; else ask again when none is.</returns>
    public ShareTopicsAnswer BeginReset(Turn turn, string groupId, IEnumerable<string> topicNames)
    {
        var group = Find(groupId);
        var error = groupId.Length == 0 ? ErrorCode.InvalidGroupId
            : IsOfOtherType(groupId) ? ErrorCode.GroupIdNotFound
            : group is { IsEmpty: false } ? ErrorCode.NonEmptyGroup
            : context.Groups.HasRoomFor(turn, groupId) ? ErrorCode.None
            : LogErrors.NoRoom;
        if (error != ErrorCode.None)
        {
            return new() { Error = error };
        }

        var topics = Including(turn, group, topicNames);
        var stateEpoch = NextStateEpoch(turn);
        WriteGroup(RecordsOf(turn, groupId), topics);
        return new() { Topics = topics, StateEpoch = stateEpoch };
    }

    /// <summary>Begins to delete the state that a group without members has for some topics.</summary>
    public ShareTopicsAnswer BeginDeletion(Turn turn, string groupId, Func<Guid, bool> isToGo)
    {
        if (Find(groupId) is { IsEmpty: false })
        {
            return new() { Error = ErrorCode.NonEmptyGroup };
        }

        MarkDeleting(turn, groupId, isToGo);
        return TopicsOf(groupId);
    }

    /// <summary>Begins to delete a group's state for some topics, whether or not it has members.</summary>
    /// <returns>Whether that changes anything.</returns>
    public bool MarkDeleting(Turn turn, string groupId, Func<Guid, bool> isToGo)
    {
        if (Find(groupId) is not { } group || !group.Topics.Any(topic => !topic.IsDeleting && isToGo(topic.Id)))
        {
            return false;
        }

        var topics = group.Topics.Select(t => isToGo(t.Id) ? t with { IsDeleting = true } : t);
        WriteGroup(RecordsOf(turn, groupId), [.. topics]);
        return true;
    }

    /// <summary>Adds the restored topics that a group had state for. That state goes once they have theirs.</summary>
    /// <returns>Whether that changes anything.</returns>
    public bool FollowRestores(Turn turn, string groupId)
    {
        if (!turn.Topics.HasDeleted || Find(groupId) is not { } group)
        {
            return false;
        }

        var heirs = group.Topics.Where(topic => !topic.IsDeleting).Select(topic => turn.Topics.FindHeir(topic.Id));
        var topics = Including(turn, group, heirs.Select(heir => heir?.Name).OfType<string>());
        topics = topics.ConvertAll(topic =>
            turn.Topics.FindHeir(topic.Id) is { } heir && topics.Exists(one => one.Id == heir.Id && !one.IsPending)
                ? topic with { IsDeleting = true }
                : topic);
        if (topics.SequenceEqual(group.Topics))
        {
            return false;
        }

        WriteGroup(RecordsOf(turn, groupId), topics);
        return true;
    }

    /// <summary>The share coordinators did what was pending. Topics that changed meanwhile stay pending.</summary>
    public void Complete(Turn turn, string groupId, IReadOnlySet<ShareTopic> done)
    {
        if (Find(groupId) is { } group && group.Topics.Any(done.Contains))
        {
            var topics = group.Topics
                .Where(t => !(t.IsDeleting && done.Contains(t)))
                .Select(t => done.Contains(t) ? t with { InitializedCount = t.PartitionsCount } : t);
            WriteGroup(RecordsOf(turn, groupId), [.. topics]);
        }
    }

    /// <summary>The group's topics together with all partitions that the named ones have now.</summary>
    private List<ShareTopic> Including(Turn turn, ShareGroup? group, IEnumerable<string> names)
    {
        var topics = (group?.Topics ?? []).ToDictionary(topic => topic.Id);
        foreach (var topic in names.Select(turn.Topics.Find).OfType<GroupTopic>())
        {
            var known = topics.GetValueOrDefault(topic.Id) ?? new(topic.Id, NextStateEpoch(turn), 0, 0, false);
            if (!known.IsDeleting && known.PartitionsCount < topic.PartitionsCount)
            {
                topics[topic.Id] = known with { PartitionsCount = topic.PartitionsCount };
            }
        }

        return [.. topics.Values];
    }

    // A leader may still hold the state of a deleted group, so a new group of that name must not repeat its epochs.
    // The time sees to that when compaction has removed all records of the old one.
    private int NextStateEpoch(Turn turn) =>
        _stateEpoch = Math.Max(_stateEpoch + 1, (int)((turn.WallMs - StateEpochsBeginMs) / 1000));
}
