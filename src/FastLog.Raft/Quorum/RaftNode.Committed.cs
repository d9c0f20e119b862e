using FastLog.Protocol;
using FastLog.Records;

namespace FastLog.Raft.Quorum;

/// <content>
/// Nothing takes back what was committed. Only a leader whose disk went back in time asks for that: it has a shorter
/// log, an older epoch, or other records in an epoch that it uses a second time.
/// </content>
internal sealed partial class RaftNode
{
    private readonly long _committedAtStart;

    // Whether the leader's log has been compared with this one since the contact was last lost.
    private bool _isCompared;
    private OldLeader? _oldLeader;

    /// <summary>Records below it are known to be committed, since this start or from before.</summary>
    public long CommittedOffset => Math.Max(HighWatermark, _committedAtStart);

    private RecordBatchHeader? BatchToCompare => _isCompared ? null : _log.LastBatch;

    private bool IsCommittedAfter(int epoch) =>
        _log.LatestSnapshot?.Epoch > epoch || _log.EndOfEpoch(epoch).Offset < CommittedOffset;

    private bool TakesBackCommitted(OffsetAndEpoch snapshot) =>
        snapshot.Offset < CommittedOffset
        || IsCommittedAfter(snapshot.Epoch)
        || (snapshot.Offset == CommittedOffset
            && snapshot.Offset > _log.StartOffset
            && _log.EndOfEpoch(snapshot.Epoch - 1).Offset >= snapshot.Offset);

    // A fetch without a replica's id tells the leader nothing of how far this node is.
    private RaftRequest.Fetch LookAt(OffsetAndEpoch place) =>
        new(new ReplicaKey(QuorumState.NoNode, Guid.Empty), Epoch, place, WaitMsMax: 0, BytesMax: 1);

    // Offsets and epochs cannot tell two uses of an epoch apart, but the checksums of their batches can. A later
    // epoch in the same place is only where the logs part.
    private void Compare(ReadOnlySpan<byte> records)
    {
        _isCompared = true;
        if (_log.LastBatch is { } own
            && RecordBatchHeader.TryRead(records, out var theirs)
            && theirs.PartitionLeaderEpoch <= own.PartitionLeaderEpoch
            && (theirs.BaseOffset, theirs.Crc) != (own.BaseOffset, own.Crc))
        {
            Refuse(LeaderId, $"has other records at offset {own.BaseOffset} of epoch {own.PartitionLeaderEpoch}");
        }
    }

    // A leader that was deposed says the same, but only until it misses its majority.
    private void WatchOldLeader(int nodeId, RaftResponse response)
    {
        if (response.Error != ErrorCode.UnknownLeaderEpoch
            || nodeId < 0
            || nodeId != response.LeaderId
            || !IsCommittedAfter(response.Epoch))
        {
            return;
        }

        var silenceMsMax = (long)_options.FetchTimeoutMs + _options.RequestTimeoutMs;
        var sinceMs = _oldLeader is { } old && old.Epoch == response.Epoch && _nowMs - old.HeardMs <= silenceMsMax
            ? old.SinceMs
            : _nowMs;
        _oldLeader = new OldLeader(response.Epoch, sinceMs, _nowMs);
        if (_nowMs - sinceMs > (2 * silenceMsMax) + _options.FetchTimeoutMs)
        {
            Refuse(nodeId, $"is in epoch {response.Epoch}, although records of a later one are committed");
        }
    }

    // A voter that went back in time votes in an epoch once more. Who knew its first leader, and has lost that one,
    // would else ask for votes in silence for ever.
    private void MeetSecondLeader(RaftRequest.BeginQuorumEpoch begin)
    {
        var (first, second) = (_state.LeaderId, begin.LeaderId);
        if (begin.Epoch != Epoch || first == QuorumState.NoNode || second == first || second == Self.Id
            || Role is RaftRole.Leader or RaftRole.Follower || Voters.Find(second) is not { } voter)
        {
            return;
        }

        if (_log.End.Epoch == Epoch)
        {
            Refuse(second, $"claims epoch {Epoch}, in which controller {first} was already the leader");
        }
        else
        {
            BecomeFollower(second, Epoch, voter.EndPoints);
        }
    }

    private void Refuse(int leaderId, string finding)
    {
        LoseContact();
        _outputs.Add(new RaftOutput.RefuseLeader(leaderId, finding));
    }

    private readonly record struct OldLeader(int Epoch, long SinceMs, long HeardMs);
}
