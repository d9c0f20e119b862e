using System.Collections.Immutable;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Raft.Log;
using FastLog.Raft.Quorum;

namespace FastLog.Raft.Wire;

/// <content>Requests to Kafka's messages.</content>
public static partial class RaftCodec
{
    // From here on a fetch names topics by id, and its replica in a structure (KIP-516, KIP-903).
    private const short FetchWithReplicaState = 15;

    // What a fetch has that does not say how far it knows the log to be committed.
    private const long NoHighWatermark = long.MaxValue;

    /// <summary>The API that a request is of.</summary>
    /// <param name="request">The request.</param>
    public static ApiKey ApiOf(RaftRequest request) => request switch
    {
        RaftRequest.Vote => ApiKey.Vote,
        RaftRequest.BeginQuorumEpoch => ApiKey.BeginQuorumEpoch,
        RaftRequest.EndQuorumEpoch => ApiKey.EndQuorumEpoch,
        RaftRequest.Fetch => ApiKey.Fetch,
        RaftRequest.FetchSnapshot => ApiKey.FetchSnapshot,
        RaftRequest.AddVoter => ApiKey.AddRaftVoter,
        RaftRequest.RemoveVoter => ApiKey.RemoveRaftVoter,
        RaftRequest.UpdateVoter => ApiKey.UpdateRaftVoter,
        RaftRequest.ApiVersions => ApiKey.ApiVersions,
        RaftRequest.UpgradeVoters => throw new ArgumentException("No node sends this to another.", nameof(request)),
    };

    /// <summary>A request as Kafka's message. Encoding it fails where a version has no place for what matters, as a
    /// pre-vote before version 2.</summary>
    /// <param name="request">The request.</param>
    /// <param name="version">The version that it will be encoded in.</param>
    public static IRequest Write(RaftRequest request, short version) => request switch
    {
        RaftRequest.Vote vote => Write(vote),
        RaftRequest.BeginQuorumEpoch begin => Write(begin),
        RaftRequest.EndQuorumEpoch end => Write(end),
        RaftRequest.Fetch fetch => Write(fetch, version),
        RaftRequest.FetchSnapshot fetch => Write(fetch),
        RaftRequest.AddVoter add => Write(add, version),
        RaftRequest.RemoveVoter remove => new RemoveRaftVoterRequest
        {
            ClusterId = remove.ClusterId,
            VoterId = remove.Key.Id,
            VoterDirectoryId = remove.Key.DirectoryId,
        },
        RaftRequest.UpdateVoter update => Write(update),
        RaftRequest.ApiVersions => new ApiVersionsRequest
        {
            ClientSoftwareName = "fastlog",
            ClientSoftwareVersion = "1",
        },
        RaftRequest.UpgradeVoters => throw new ArgumentException("No node sends this to another.", nameof(request)),
    };

    private static VoteRequest Write(RaftRequest.Vote vote)
    {
        var message = new VoteRequest { ClusterId = vote.ClusterId, VoterId = vote.Voter.Id };
        var topic = message.Topics.Add();
        topic.TopicName = Topic;
        var partition = topic.Partitions.Add();
        partition.CandidateEpoch = vote.Epoch;
        partition.CandidateId = vote.Candidate.Id;
        partition.CandidateDirectoryId = vote.Candidate.DirectoryId;
        partition.VoterDirectoryId = vote.Voter.DirectoryId;
        partition.LastOffsetEpoch = vote.LogEnd.Epoch;
        partition.LastOffset = vote.LogEnd.Offset;
        partition.PreVote = vote.IsPreVote;
        return message;
    }

    private static BeginQuorumEpochRequest Write(RaftRequest.BeginQuorumEpoch begin)
    {
        var message = new BeginQuorumEpochRequest { ClusterId = begin.ClusterId, VoterId = begin.Voter.Id };
        var topic = message.Topics.Add();
        topic.TopicName = Topic;
        var partition = topic.Partitions.Add();
        partition.VoterDirectoryId = begin.Voter.DirectoryId;
        partition.LeaderId = begin.LeaderId;
        partition.LeaderEpoch = begin.Epoch;
        foreach (var endPoint in begin.LeaderEndPoints)
        {
            var entry = message.LeaderEndpoints.Add();
            (entry.Name, entry.Host, entry.Port) = (endPoint.ListenerName, endPoint.Host, (ushort)endPoint.Port);
        }

        return message;
    }

    private static EndQuorumEpochRequest Write(RaftRequest.EndQuorumEpoch end)
    {
        var message = new EndQuorumEpochRequest { ClusterId = end.ClusterId };
        var topic = message.Topics.Add();
        topic.TopicName = Topic;
        var partition = topic.Partitions.Add();
        partition.LeaderId = end.LeaderId;
        partition.LeaderEpoch = end.Epoch;
        foreach (var successor in end.Successors)
        {
            partition.PreferredSuccessors.Add(successor.Id);
            var candidate = partition.PreferredCandidates.Add();
            (candidate.CandidateId, candidate.CandidateDirectoryId) = (successor.Id, successor.DirectoryId);
        }

        foreach (var endPoint in end.LeaderEndPoints)
        {
            var entry = message.LeaderEndpoints.Add();
            (entry.Name, entry.Host, entry.Port) = (endPoint.ListenerName, endPoint.Host, (ushort)endPoint.Port);
        }

        return message;
    }

    private static FetchRequest Write(RaftRequest.Fetch fetch, short version)
    {
        var message = new FetchRequest
        {
            ClusterId = fetch.ClusterId,
            MaxWaitMs = fetch.WaitMsMax,
            MaxBytes = fetch.BytesMax,
        };
        if (version >= FetchWithReplicaState)
        {
            message.ReplicaState.ReplicaId = fetch.Replica.Id;
        }
        else
        {
            message.ReplicaId = fetch.Replica.Id;
        }

        var topic = message.Topics.Add();
        (topic.Topic, topic.TopicId) = (Topic, MetadataLog.TopicId);
        var partition = topic.Partitions.Add();
        partition.CurrentLeaderEpoch = fetch.Epoch;
        partition.FetchOffset = fetch.LogEnd.Offset;
        partition.LastFetchedEpoch = fetch.LogEnd.Epoch;
        partition.ReplicaDirectoryId = fetch.Replica.DirectoryId;
        partition.HighWatermark = fetch.HighWatermark ?? NoHighWatermark;
        return message;
    }

    private static FetchSnapshotRequest Write(RaftRequest.FetchSnapshot fetch)
    {
        var message = new FetchSnapshotRequest
        {
            ClusterId = fetch.ClusterId,
            ReplicaId = fetch.Replica.Id,
            MaxBytes = fetch.BytesMax,
        };
        var topic = message.Topics.Add();
        topic.Name = Topic;
        var partition = topic.Partitions.Add();
        partition.CurrentLeaderEpoch = fetch.Epoch;
        partition.SnapshotId.EndOffset = fetch.Snapshot.Offset;
        partition.SnapshotId.Epoch = fetch.Snapshot.Epoch;
        partition.Position = fetch.Position;
        partition.ReplicaDirectoryId = fetch.Replica.DirectoryId;
        return message;
    }

    private static AddRaftVoterRequest Write(RaftRequest.AddVoter add, short version)
    {
        var message = new AddRaftVoterRequest
        {
            ClusterId = add.ClusterId,
            TimeoutMs = add.TimeoutMs,
            VoterId = add.Voter.Id,
            VoterDirectoryId = add.Voter.Key.DirectoryId,
            AckWhenCommitted = add.AckWhenCommitted || version == 0,
        };
        foreach (var endPoint in add.Voter.EndPoints)
        {
            var entry = message.Listeners.Add();
            (entry.Name, entry.Host, entry.Port) = (endPoint.ListenerName, endPoint.Host, (ushort)endPoint.Port);
        }

        return message;
    }

    private static UpdateRaftVoterRequest Write(RaftRequest.UpdateVoter update)
    {
        var message = new UpdateRaftVoterRequest
        {
            ClusterId = update.ClusterId,
            CurrentLeaderEpoch = update.Epoch,
            VoterId = update.Voter.Id,
            VoterDirectoryId = update.Voter.Key.DirectoryId,
        };
        message.KRaftVersionFeature.MaxSupportedVersion = update.Voter.KRaftVersionMax;
        foreach (var endPoint in update.Voter.EndPoints)
        {
            var entry = message.Listeners.Add();
            (entry.Name, entry.Host, entry.Port) = (endPoint.ListenerName, endPoint.Host, (ushort)endPoint.Port);
        }

        return message;
    }
}
