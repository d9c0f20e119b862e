using FastLog.Coordination.Runtime;
using FastLog.Platform.Memory;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Coordination;

/// <summary>Decides about committed offsets: OffsetCommit, OffsetFetch, OffsetDelete and their retention.</summary>
/// <param name="context">What the shard's protocols share.</param>
/// <param name="offsets">The shard's offsets.</param>
/// <param name="undecided">Those of transactions under way.</param>
public sealed partial class OffsetProtocol(GroupContext context, OffsetTable offsets, UndecidedOffsets undecided)
{
    /// <summary>From here on OffsetCommit and OffsetFetch have the ids of topics; the caller adds names.</summary>
    public const short FirstVersionOfTopicIds = 10;

    private const int NoGeneration = -1;
    private const short FirstVersionOfGroupErrors = 9;

    /// <summary>OffsetCommit.</summary>
    /// <param name="turn">The turn.</param>
    /// <param name="origin">Who asks.</param>
    /// <param name="request">The request.</param>
    /// <param name="reply">Takes the answer.</param>
    public void Commit(
        Turn turn, RequestOrigin origin, OffsetCommitRequest request, Action<OffsetCommitResponse> reply)
    {
        ArgumentNullException.ThrowIfNull(turn);
        ArgumentNullException.ThrowIfNull(request);
        var error = TryMoveKept(turn, request.GroupId)
            ? ErrorCode.CoordinatorLoadInProgress
            : CheckCommit(turn, origin, request);
        if (error != ErrorCode.None)
        {
            turn.Answer(reply, request.ErrorResponse(error, origin.ApiVersion));
            return;
        }

        var response = new OffsetCommitResponse();
        var expireTimestampMs = request.RetentionTimeMs >= 0 ? turn.WallMs + request.RetentionTimeMs : -1;
        foreach (var topic in request.Topics)
        {
            var known = turn.Topics.Find(topic.Name);
            var isIdUnknown = origin.ApiVersion >= FirstVersionOfTopicIds && known?.Id != topic.TopicId;
            var topicEntry = response.Topics.Add();
            (topicEntry.Name, topicEntry.TopicId) = (topic.Name, topic.TopicId);
            foreach (var partition in topic.Partitions)
            {
                var entry = topicEntry.Partitions.Add();
                entry.PartitionIndex = partition.PartitionIndex;
                entry.ErrorCode = isIdUnknown
                    ? ErrorCode.UnknownTopicId
                    : AdmitOffset(
                        turn, request.GroupId, known, partition.PartitionIndex, partition.CommittedMetadata);
                if (entry.ErrorCode == ErrorCode.None)
                {
                    var committed = new CommittedOffset(
                        partition.CommittedOffset,
                        partition.CommittedLeaderEpoch,
                        partition.CommittedMetadata ?? "",
                        turn.WallMs,
                        expireTimestampMs)
                    {
                        TopicId = known!.Value.Id,
                        TopicsVersion = turn.Topics.Version,
                    };
                    turn.Write(OffsetRecords.Commit(request.GroupId, topic.Name, partition.PartitionIndex, committed));
                }
            }
        }

        turn.Answer(reply, response);
    }

    /// <summary>OffsetFetch for one group.</summary>
    /// <param name="turn">The turn.</param>
    /// <param name="request">The group and the partitions wanted; null topics for all that have an offset.</param>
    /// <param name="mustBeStable">Whether offsets that a transaction may still change are refused with UNSTABLE_OFFSET_COMMIT.</param>
    /// <param name="reply">Takes the answer.</param>
    public void Fetch(
        Turn turn,
        OffsetFetchRequest.OffsetFetchRequestGroup request,
        bool mustBeStable,
        Action<OffsetFetchResponse.OffsetFetchResponseGroup> reply)
    {
        ArgumentNullException.ThrowIfNull(turn);
        ArgumentNullException.ThrowIfNull(request);
        var response = new OffsetFetchResponse.OffsetFetchResponseGroup { GroupId = request.GroupId };
        var error = context.Groups.Find(request.GroupId)?.CheckOffsetFetch(request.MemberId, request.MemberEpoch)
            ?? ErrorCode.None;

        // It is no error to ask for a group that does not exist, or for a share group: they have no offsets.
        var found = error == ErrorCode.None ? offsets.Find(request.GroupId) : null;
        response.ErrorCode = error == ErrorCode.GroupIdNotFound ? ErrorCode.None : error;
        if (found is not null
            && (MustWaitForTopics(turn, found) || MustWaitForRestore(turn, found, request)
                || MoveKept(turn, request.GroupId) || turn.Records.Count > 0))
        {
            response.ErrorCode = ErrorCode.CoordinatorLoadInProgress;
        }

        if (response.ErrorCode == ErrorCode.None)
        {
            if (request.Topics is { } topics)
            {
                foreach (var topic in topics)
                {
                    // The name may have gone to a new topic since it was looked up.
                    var isGone = topic.TopicId != Guid.Empty && turn.Topics.Find(topic.Name)?.Id != topic.TopicId;
                    AddOffsets(turn, response, topic.Name, topic.PartitionIndexes, isGone ? null : found, mustBeStable)
                        .TopicId = topic.TopicId;
                }
            }
            else if (found is not null)
            {
                foreach (var (topic, partitions) in found.Topics)
                {
                    List<int> present =
                        [.. partitions.Where(one => !IsOfOtherTopic(turn, topic, one.Value)).Select(one => one.Key)];
                    if (present.Count > 0)
                    {
                        AddOffsets(turn, response, topic, present, found, mustBeStable)
                            .TopicId = turn.Topics.Find(topic)?.Id ?? Guid.Empty;
                    }
                }
            }
        }

        turn.Answer(reply, response);
    }

    /// <summary>OffsetDelete: not of topics that the group subscribes to.</summary>
    /// <param name="turn">The turn.</param>
    /// <param name="request">The request.</param>
    /// <param name="reply">Takes the answer.</param>
    public void Delete(Turn turn, OffsetDeleteRequest request, Action<OffsetDeleteResponse> reply)
    {
        ArgumentNullException.ThrowIfNull(turn);
        ArgumentNullException.ThrowIfNull(request);
        var response = new OffsetDeleteResponse();
        turn.Answer(reply, response);
        var group = context.Groups.Find(request.GroupId);
        response.ErrorCode = group?.CheckOffsetDelete() ?? ErrorCode.GroupIdNotFound;
        if (response.ErrorCode != ErrorCode.None)
        {
            return;
        }

        foreach (var topic in request.Topics)
        {
            var topicEntry = response.Topics.Add();
            topicEntry.Name = topic.Name;
            var known = turn.Topics.Find(topic.Name);
            var error = group!.IsSubscribedTo(topic.Name) ? ErrorCode.GroupSubscribedToTopic : ErrorCode.None;
            foreach (var partition in topic.Partitions)
            {
                var entry = topicEntry.Partitions.Add();
                entry.PartitionIndex = partition.PartitionIndex;
                entry.ErrorCode = Exists(known, partition.PartitionIndex) ? error : ErrorCode.UnknownTopicOrPartition;
                if (entry.ErrorCode == ErrorCode.None
                    && (offsets.Find(request.GroupId, topic.Name, partition.PartitionIndex) is not null
                        || undecided.Contains(request.GroupId, topic.Name, partition.PartitionIndex)))
                {
                    turn.Write(OffsetRecords.Tombstone(request.GroupId, topic.Name, partition.PartitionIndex));
                }
            }
        }
    }

    private ErrorCode CheckCommit(Turn turn, RequestOrigin origin, OffsetCommitRequest request)
    {
        var generation = request.GenerationIdOrMemberEpoch;
        if (context.Groups.Find(request.GroupId) is { } group)
        {
            var who = new OffsetCommitter(request.MemberId, request.GroupInstanceId, generation, origin.ApiVersion);
            var error = group.CheckOffsetCommit(turn, who);
            foreach (var topic in request.Topics)
            {
                foreach (var partition in topic.Partitions)
                {
                    if (error == ErrorCode.None && !group.MayCommit(who, topic.Name, partition.PartitionIndex))
                    {
                        error = ErrorCode.StaleMemberEpoch;
                    }
                }
            }

            return error;
        }

        // An administrator, or a consumer that assigns partitions to itself, makes a group by committing to it.
        return generation <= NoGeneration ? CheckNewGroup(turn, request.GroupId)
            : origin.ApiVersion >= FirstVersionOfGroupErrors ? ErrorCode.GroupIdNotFound
            : ErrorCode.IllegalGeneration;
    }

    private ErrorCode CheckNewGroup(Turn turn, string groupId) =>
        context.Groups.HasRoomFor(turn, groupId) ? ErrorCode.None : LogErrors.NoRoom;

    private static bool Exists(GroupTopic? topic, int index) => index >= 0 && index < topic?.PartitionsCount;

    private ErrorCode AdmitOffset(Turn turn, string groupId, GroupTopic? topic, int index, string? metadata)
    {
        if (!Exists(topic, index))
        {
            return ErrorCode.UnknownTopicOrPartition;
        }

        // Kafka counts the characters of the metadata, although its key speaks of bytes.
        if (metadata?.Length > context.Options.OffsetMetadataBytesMax)
        {
            return ErrorCode.OffsetMetadataTooLarge;
        }

        // The group is admitted, and a consumer that cannot commit would stop all of it.
        return offsets.Find(groupId, topic!.Value.Name, index) is not null
            || turn.TryKeep(StateKind.Offsets, groupId, StateCosts.OfOffset(metadata ?? ""), isRunning: true)
                ? ErrorCode.None
                : LogErrors.NoRoom;
    }

    private OffsetFetchResponse.OffsetFetchResponseTopics AddOffsets(
        Turn turn,
        OffsetFetchResponse.OffsetFetchResponseGroup response,
        string topic,
        IEnumerable<int> partitions,
        GroupOffsets? found,
        bool mustBeStable)
    {
        var topicEntry = response.Topics.Add();
        topicEntry.Name = topic;
        foreach (var partition in partitions)
        {
            var entry = topicEntry.Partitions.Add();
            entry.PartitionIndex = partition;
            (entry.CommittedOffset, entry.CommittedLeaderEpoch, entry.Metadata) = (-1, -1, "");
            if (mustBeStable && undecided.Contains(response.GroupId, topic, partition))
            {
                entry.ErrorCode = ErrorCode.UnstableOffsetCommit;
            }
            else if (found?.Find(topic, partition) is { } offset && !IsOfOtherTopic(turn, topic, offset))
            {
                (entry.CommittedOffset, entry.CommittedLeaderEpoch, entry.Metadata) =
                    (offset.Offset, offset.LeaderEpoch, offset.Metadata);
            }
        }

        return topicEntry;
    }
}
