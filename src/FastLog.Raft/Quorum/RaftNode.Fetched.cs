using FastLog.Protocol;

namespace FastLog.Raft.Quorum;

/// <content>What the leader answers to a fetch: records to append, a place to truncate to, or a snapshot.</content>
internal sealed partial class RaftNode
{
    // Told by leaders; this log may not reach it yet.
    private long _fetchedHighWatermark;
    private long _firstHighWatermark = -1;
    private SnapshotFetch? _snapshot;

    private void OnFetchAnswered(int askedId, RaftRequest request, RaftResponse response)
    {
        // Only the leader of this epoch answers without an error.
        if (response.Error is ErrorCode.SnapshotNotFound or ErrorCode.PositionOutOfRange)
        {
            _snapshot = null;
        }
        else if (TellsOfNoLeader(response))
        {
            if (Role == RaftRole.Follower && askedId == LeaderId)
            {
                // It has resigned, so it gets no grace. Its EndQuorumEpoch may be lost.
                _deadlineMs = Math.Min(_deadlineMs, _nowMs + _options.FetchTimeoutMs);
            }

            LoseContact();
            StandInIfNobodyLeads();
        }
        else if (response.Error != ErrorCode.None || Role != RaftRole.Follower || response.Epoch != Epoch)
        {
            LoseContact();
        }
        else if (request is RaftRequest.Fetch { Replica.Id: < 0 } && response is RaftResponse.Fetch look)
        {
            Compare(look.Records.Span);
        }
        else if (response is RaftResponse.Fetch && BatchToCompare is not null)
        {
            // It may be another process than before, so nothing is taken from it yet.
            (_contact, _found) = (LeaderContact.Untried, _asked);
        }
        else
        {
            _contact = LeaderContact.Heard;
            _oldLeader = null;
            _leaderlessSinceMs = null;
            (_lostElections, _declinedWins) = (0, 0);
            _nextFetchMs = _nowMs;
            _deadlineMs = _nowMs + FetchTimeoutMs;
            Take(response);
        }
    }

    private void Take(RaftResponse response)
    {
        switch (response)
        {
            case RaftResponse.FetchSnapshot part:
                TakePart(part);
                break;
            case RaftResponse.Fetch { Diverging: { } parting }:
                TruncateTo(parting);
                break;
            case RaftResponse.Fetch { Snapshot: { } snapshot } when TakesBackCommitted(snapshot):
                Refuse(LeaderId, $"offers a snapshot up to offset {snapshot.Offset} of epoch {snapshot.Epoch}");
                break;
            case RaftResponse.Fetch { Snapshot: { } snapshot }:
                _snapshot = new SnapshotFetch(snapshot, 0);
                break;
            case RaftResponse.Fetch fetch:
                _isCompared = true;
                _firstHighWatermark = _firstHighWatermark < 0 ? fetch.HighWatermark : _firstHighWatermark;
                _fetchedHighWatermark = Math.Max(_fetchedHighWatermark, fetch.HighWatermark);
                if (!fetch.Records.IsEmpty)
                {
                    _appendedAtOffset = _log.End.Offset;
                    ChangeLog(new RaftOutput.AppendFetched(fetch.Records));
                }

                break;
        }
    }

    private void TruncateTo(OffsetAndEpoch parting)
    {
        // This log may have less of that epoch than the leader, and more of an older one.
        var own = _log.EndOfEpoch(parting.Epoch);
        var end = own.Epoch == parting.Epoch ? Math.Min(own.Offset, parting.Offset) : own.Offset;
        if (end < CommittedOffset || IsCommittedAfter(parting.Epoch))
        {
            Refuse(LeaderId, $"has a log that diverges from this node's at offset {end}");
        }
        else if (end >= _log.End.Offset)
        {
            LoseContact();
        }
        else
        {
            _isCompared = false;
            ChangeLog(new RaftOutput.TruncateLog(end));
        }
    }

    private void TakePart(RaftResponse.FetchSnapshot part)
    {
        if (_snapshot is not { } fetch || part.Snapshot != fetch.Snapshot || part.Position != fetch.Position)
        {
            _snapshot = null;
            return;
        }

        var position = part.Position + part.Bytes.Length;
        var isLast = position >= part.SizeInBytes;
        _snapshot = isLast ? null : fetch with { Position = position };
        var store = new RaftOutput.StoreSnapshot(fetch.Snapshot, part.Position, part.Bytes, isLast);
        if (isLast)
        {
            _fetchedHighWatermark = Math.Max(_fetchedHighWatermark, fetch.Snapshot.Offset);
            ChangeLog(store);
        }
        else
        {
            _outputs.Add(store);
        }
    }

    private readonly record struct SnapshotFetch(OffsetAndEpoch Snapshot, long Position);
}
