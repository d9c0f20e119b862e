using FastLog.Coordination.Runtime;
using FastLog.Coordination.Share;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Coordination;

/// <summary>Errors as the answers to requests about groups carry them.</summary>
public static class GroupErrors
{
    /// <summary>A new answer that says nothing but an error.</summary>
    /// <param name="error">The error.</param>
    /// <typeparam name="TResponse">The type of the answer; not one that lists partitions.</typeparam>
    public static TResponse Respond<TResponse>(ErrorCode error)
        where TResponse : class, new()
    {
        var response = new TResponse();
        Overwrite(response, error);
        return response;
    }

    /// <summary>The answer to a commit of which nothing was done.</summary>
    /// <param name="request">The request.</param>
    /// <param name="error">The error of each of its partitions.</param>
    public static OffsetCommitResponse Respond(OffsetCommitRequest request, ErrorCode error)
    {
        ArgumentNullException.ThrowIfNull(request);
        var response = new OffsetCommitResponse();
        foreach (var topic in request.Topics)
        {
            var topicEntry = response.Topics.Add();
            topicEntry.Name = topic.Name;
            foreach (var partition in topic.Partitions)
            {
                var entry = topicEntry.Partitions.Add();
                entry.PartitionIndex = partition.PartitionIndex;
                entry.ErrorCode = error;
            }
        }

        return response;
    }

    /// <summary>The answer to offsets of a transaction of which none was taken.</summary>
    /// <param name="request">The request.</param>
    /// <param name="error">The error of each of its partitions.</param>
    public static TxnOffsetCommitResponse Respond(TxnOffsetCommitRequest request, ErrorCode error)
    {
        ArgumentNullException.ThrowIfNull(request);
        var response = new TxnOffsetCommitResponse();
        foreach (var topic in request.Topics)
        {
            var topicEntry = response.Topics.Add();
            topicEntry.Name = topic.Name;
            foreach (var partition in topic.Partitions)
            {
                var entry = topicEntry.Partitions.Add();
                entry.PartitionIndex = partition.PartitionIndex;
                entry.ErrorCode = error;
            }
        }

        return response;
    }

    /// <summary>
    /// Turns an answer into an error; partitions that had failed already keep their own. MESSAGE_TOO_LARGE becomes what
    /// clients know: INVALID_COMMIT_OFFSET_SIZE for those who commit, UNKNOWN_SERVER_ERROR for all others.
    /// </summary>
    internal static void Overwrite(object response, ErrorCode error)
    {
        if (response is OffsetCommitResponse commit)
        {
            Overwrite(commit, error == ErrorCode.MessageTooLarge ? ErrorCode.InvalidCommitOffsetSize : error);
            return;
        }

        if (response is TxnOffsetCommitResponse transactional)
        {
            Overwrite(transactional, error == ErrorCode.MessageTooLarge ? ErrorCode.InvalidCommitOffsetSize : error);
            return;
        }

        error = LogErrors.ForOthers(error);
        switch (response)
        {
            case OffsetDeleteResponse delete:
                delete.ErrorCode = error;
                delete.Topics.Clear();
                break;
            case OffsetFetchResponse.OffsetFetchResponseGroup fetch:
                fetch.ErrorCode = error;
                fetch.Topics.Clear();
                break;
            case JoinGroupResponse join:
                join.ErrorCode = error;
                // The id that was made for it stands for nobody. Versions before 7 know no null for the protocol.
                (join.GenerationId, join.ProtocolName, join.Leader, join.MemberId) = (-1, "", "", "");
                join.Members.Clear();
                break;
            case SyncGroupResponse sync:
                sync.ErrorCode = error;
                sync.Assignment = default;
                break;
            case HeartbeatResponse heartbeat:
                heartbeat.ErrorCode = error;
                break;
            case LeaveGroupResponse leave:
                leave.ErrorCode = error;
                leave.Members.Clear();
                break;
            case ConsumerGroupHeartbeatResponse heartbeat:
                heartbeat.ErrorCode = error;
                heartbeat.ErrorMessage = heartbeat.ErrorCode.Message();
                (heartbeat.MemberEpoch, heartbeat.HeartbeatIntervalMs, heartbeat.Assignment) = (0, 0, null);
                break;
            case DeleteGroupsResponse.DeletableGroupResult result:
                result.ErrorCode = error;
                break;
            case DescribeGroupsResponse.DescribedGroup described:
                described.ErrorCode = error;
                (described.GroupState, described.ProtocolType, described.ProtocolData) = ("", "", "");
                described.Members.Clear();
                break;
            case ConsumerGroupDescribeResponse.DescribedGroup described:
                described.ErrorCode = error;
                described.ErrorMessage = described.ErrorCode.Message();
                described.Members.Clear();
                break;
            case ShareGroupHeartbeatResponse heartbeat:
                (heartbeat.ErrorCode, heartbeat.ErrorMessage) = (error, error.Message());
                (heartbeat.MemberEpoch, heartbeat.HeartbeatIntervalMs, heartbeat.Assignment) = (0, 0, null);
                break;
            case ShareGroupDescribeResponse.DescribedGroup described:
                (described.ErrorCode, described.ErrorMessage) = (error, error.Message());
                described.Members.Clear();
                break;
            case ShareAnswer share:
                share.Error = error;
                break;
            case MarkerAnswer marker:
                marker.Error = error;
                break;
            case GroupListing listing:
                listing.Error = error;
                break;
            default:
                throw new InvalidOperationException($"nobody knows where {response.GetType().Name} has its error");
        }
    }

    private static void Overwrite(TxnOffsetCommitResponse response, ErrorCode error)
    {
        foreach (var partition in response.Topics.SelectMany(topic => topic.Partitions))
        {
            if (partition.ErrorCode == ErrorCode.None)
            {
                partition.ErrorCode = error;
            }
        }
    }

    private static void Overwrite(OffsetCommitResponse response, ErrorCode error)
    {
        foreach (var topic in response.Topics)
        {
            foreach (var partition in topic.Partitions)
            {
                if (partition.ErrorCode == ErrorCode.None)
                {
                    partition.ErrorCode = error;
                }
            }
        }
    }
}
