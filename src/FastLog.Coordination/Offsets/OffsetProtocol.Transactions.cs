using FastLog.Coordination.Runtime;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Coordination;

/// <content>Offsets that a producer commits together with its records (KIP-98, KIP-447).</content>
public sealed partial class OffsetProtocol
{
    /// <summary>From this version on, TxnOffsetCommit has the ids of topics and the errors of OffsetCommit.</summary>
    public const short FirstTransactionalVersionOfTopicIds = 6;

    /// <summary>TxnOffsetCommit: the offsets count once the transaction is committed.</summary>
    /// <param name="turn">The turn.</param>
    /// <param name="request">The request.</param>
    /// <param name="transaction">The producer's transaction, which the partition of the group is part of.</param>
    /// <param name="reply">Takes the answer.</param>
    /// <param name="version">The version of the request.</param>
    public void Commit(
        Turn turn,
        TxnOffsetCommitRequest request,
        ProducerTransaction transaction,
        Action<TxnOffsetCommitResponse> reply,
        short version = 0)
    {
        ArgumentNullException.ThrowIfNull(turn);
        ArgumentNullException.ThrowIfNull(request);
        var areById = version >= FirstTransactionalVersionOfTopicIds;
        var error = CheckCommit(turn, request) switch
        {
            ErrorCode.None when TryMoveKept(turn, request.GroupId) => ErrorCode.CoordinatorLoadInProgress,

            // Older producers know the generations of classic groups only.
            ErrorCode.StaleMemberEpoch or ErrorCode.GroupIdNotFound when !areById => ErrorCode.IllegalGeneration,
            var other => other,
        };
        var response = request.ErrorResponse(error);
        turn.Answer(reply, response);
        if (error != ErrorCode.None)
        {
            return;
        }

        turn.WriteIn(transaction);
        for (var i = 0; i < request.Topics.Count; i++)
        {
            var topic = request.Topics[i];
            var known = turn.Topics.Find(topic.Name);
            for (var j = 0; j < topic.Partitions.Count; j++)
            {
                var partition = topic.Partitions[j];
                var entry = response.Topics[i].Partitions[j];
                entry.ErrorCode = areById && known?.Id != topic.TopicId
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
                        ExpireTimestampMs: -1)
                    {
                        TopicId = known!.Value.Id,
                        TopicsVersion = turn.Topics.Version,
                    };
                    turn.Write(OffsetRecords.Commit(request.GroupId, topic.Name, partition.PartitionIndex, committed));
                }
            }
        }
    }

    /// <summary>A producer's transaction ended: its offsets count, or are dropped.</summary>
    /// <param name="turn">The turn.</param>
    /// <param name="marker">How it ended.</param>
    /// <param name="reply">Takes the answer.</param>
    public static void End(Turn turn, TransactionMarker marker, Action<ShardAnswer> reply)
    {
        ArgumentNullException.ThrowIfNull(turn);
        turn.End(marker);
        turn.Answer(reply, new ShardAnswer());
    }

    private ErrorCode CheckCommit(Turn turn, TxnOffsetCommitRequest request)
    {
        if (context.Groups.Find(request.GroupId) is not { } group)
        {
            return request.GenerationId <= NoGeneration
                ? CheckNewGroup(turn, request.GroupId)
                : ErrorCode.GroupIdNotFound;
        }

        var who = new OffsetCommitter(request.MemberId, request.GroupInstanceId, request.GenerationId, ApiVersion: 0)
        {
            IsTransactional = true,
        };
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
}
