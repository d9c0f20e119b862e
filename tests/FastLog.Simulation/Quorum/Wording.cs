using FastLog.Raft.Quorum;

namespace FastLog.Simulation.Quorum;

/// <summary>The quorum's messages in a few words, for the history.</summary>
internal static class Wording
{
    public static string Of(RaftRequest request) => request switch
    {
        RaftRequest.Vote vote =>
            $"{(vote.IsPreVote ? "PreVote" : "Vote")} epoch {vote.Epoch} end {Of(vote.LogEnd)} for {vote.Candidate.Id}",
        RaftRequest.BeginQuorumEpoch begin => $"BeginQuorumEpoch {begin.Epoch} of {begin.LeaderId}",
        RaftRequest.EndQuorumEpoch end => $"EndQuorumEpoch {end.Epoch} of {end.LeaderId}",
        RaftRequest.Fetch { Replica.Id: < 0 } look => $"Look epoch {look.Epoch} at {Of(look.LogEnd)}",
        RaftRequest.Fetch fetch => $"Fetch epoch {fetch.Epoch} end {Of(fetch.LogEnd)}",
        RaftRequest.FetchSnapshot fetch => $"FetchSnapshot {Of(fetch.Snapshot)} at {fetch.Position}",
        RaftRequest.AddVoter add => $"AddVoter {add.Voter.Id} {add.Voter.Key.DirectoryId:N}",
        RaftRequest.RemoveVoter remove => $"RemoveVoter {remove.Key.Id} {remove.Key.DirectoryId:N}",
        RaftRequest.UpdateVoter update => $"UpdateVoter {update.Voter.Id}",
        _ => request.GetType().Name,
    };

    public static string Of(RaftResponse response)
    {
        var what = response switch
        {
            RaftResponse.Vote vote => vote.IsGranted ? "granted" : "not granted",
            RaftResponse.Fetch { Diverging: { } end } => $"diverging at {Of(end)}",
            RaftResponse.Fetch { Snapshot: { } snapshot } => $"snapshot {Of(snapshot)}",
            RaftResponse.Fetch fetch => $"{fetch.Records.Length} bytes, committed {fetch.HighWatermark}",
            RaftResponse.FetchSnapshot fetch => $"{fetch.Bytes.Length} bytes at {fetch.Position}",
            _ => "done",
        };
        return $"{response.Error}, {what}, leader {response.LeaderId} of {response.Epoch}";
    }

    public static string Of(OffsetAndEpoch end) => $"{end.Offset}@{end.Epoch}";
}
