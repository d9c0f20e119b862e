using FastLog.Protocol;

namespace FastLog.Raft.Quorum;

/// <content>The leader answers fetches: with what is new, or with where the logs part.</content>
internal sealed partial class RaftNode
{
    private void OnFetch(long callerId, RaftRequest.Fetch fetch)
    {
        NoteAsker(fetch.Replica.Id, fetch.Epoch, fetch.LogEnd);
        _leader?.MayBeDeposed |= fetch.Epoch > Epoch;
        var error = CheckLeads(fetch.Epoch);
        if (error == ErrorCode.None && !IsValid(fetch))
        {
            error = ErrorCode.InvalidRequest;
        }

        if (error != ErrorCode.None || _leader is not { } leader)
        {
            Reply(callerId, fetch, error);
            return;
        }

        var toldHighWatermark = leader.HighWatermark;
        if (fetch.Replica.Id >= 0 && FindParting(fetch.LogEnd) is null)
        {
            var progress = leader.GetOrAdd(Voters, fetch.Replica);
            progress.OnFetch(fetch.LogEnd.Offset, _log.End.Offset, _nowMs);
            progress.DirectoryId = fetch.Replica.DirectoryId;
            toldHighWatermark = progress.ToldHighWatermark;
        }

        // An answer may have been lost: what the replica says is stronger than what it was told.
        toldHighWatermark = fetch.HighWatermark ?? toldHighWatermark;
        leader.Waiting.Add(new WaitingFetch(callerId, fetch, _nowMs + fetch.WaitMsMax, toldHighWatermark));
    }

    private bool IsValid(RaftRequest.Fetch fetch) =>
        fetch.WaitMsMax >= 0
        && fetch.LogEnd.Offset >= 0
        && fetch.LogEnd.Epoch >= 0
        && fetch.LogEnd.Epoch <= fetch.Epoch
        && fetch.Replica.Id != Self.Id;

    private long AnswerWaiting(LeaderState leader)
    {
        var nextMs = Never;
        List<WaitingFetch> waiting = [];
        foreach (var fetch in leader.Waiting)
        {
            if (!TryAnswer(leader, fetch))
            {
                waiting.Add(fetch);
                nextMs = Math.Min(nextMs, fetch.DeadlineMs);
            }
        }

        leader.Waiting = waiting;
        return nextMs;
    }

    private bool TryAnswer(LeaderState leader, WaitingFetch waiting)
    {
        var fetch = waiting.Fetch;
        var response = new RaftResponse.Fetch(ErrorCode.None, LeaderId, Epoch)
        {
            HighWatermark = leader.HighWatermark,
            LogStartOffset = _log.StartOffset,
        };
        if (FindParting(fetch.LogEnd) is { } parting)
        {
            var part = parting.IsSnapshot
                ? response with { Snapshot = parting.At }
                : response with { Diverging = parting.At };
            Answer(waiting.CallerId, part);
            return true;
        }

        var hasRecords = _log.End.Offset > fetch.LogEnd.Offset;
        if (!hasRecords && leader.HighWatermark <= waiting.ToldHighWatermark && _nowMs < waiting.DeadlineMs)
        {
            return false;
        }

        if (leader.Find(Voters, fetch.Replica) is { } progress)
        {
            progress.ToldHighWatermark = leader.HighWatermark;
        }

        Answer(waiting.CallerId, response, hasRecords ? fetch.LogEnd.Offset : null, fetch.BytesMax);
        return true;
    }

    // Null when the fetcher's log is a part of this one.
    private Parting? FindParting(OffsetAndEpoch fetched)
    {
        var common = _log.EndOfEpoch(fetched.Epoch);
        var isPart = common.Epoch == fetched.Epoch && fetched.Offset <= common.Offset;
        if (isPart && fetched.Offset >= _log.StartOffset)
        {
            // A snapshot is quicker than all the records that it stands for.
            var isEmpty = fetched.Offset == 0;
            return isEmpty && _log.LatestSnapshot is { Offset: > 0 } whole ? new Parting(whole, true) : null;
        }

        // What is before the log's start can only be told by a snapshot.
        var isBeforeStart = fetched.Offset < _log.StartOffset || common.Offset <= _log.StartOffset;
        return isBeforeStart && _log.LatestSnapshot is { Offset: > 0 } snapshot
            ? new Parting(snapshot, true)
            : new Parting(common, false);
    }

    private void OnFetchSnapshot(long callerId, RaftRequest.FetchSnapshot fetch)
    {
        var error = CheckLeads(fetch.Epoch);
        if (error == ErrorCode.None && fetch.Position < 0)
        {
            error = ErrorCode.PositionOutOfRange;
        }

        if (error != ErrorCode.None || _leader is not { } leader)
        {
            Reply(callerId, fetch, error);
            return;
        }

        if (fetch.Replica.Id >= 0 && fetch.Replica.Id != Self.Id)
        {
            leader.GetOrAdd(Voters, fetch.Replica).OnFetchSnapshot(_nowMs);
        }

        var response = new RaftResponse.FetchSnapshot(ErrorCode.None, LeaderId, Epoch)
        {
            Snapshot = fetch.Snapshot,
            Position = fetch.Position,
        };
        Answer(callerId, response, fetch.Position, fetch.BytesMax);
    }

    // It leads no more: whoever waits asks the next leader.
    private void RefuseWaiting(LeaderState left)
    {
        foreach (var waiting in left.Waiting)
        {
            Reply(waiting.CallerId, waiting.Fetch, ErrorCode.NotLeaderOrFollower);
        }

        if (left.Change is { } change)
        {
            Reply(change.CallerId, change.Request, ErrorCode.NotLeaderOrFollower);
        }
    }

    private readonly record struct Parting(OffsetAndEpoch At, bool IsSnapshot);
}
