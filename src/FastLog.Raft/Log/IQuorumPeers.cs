using FastLog.Raft.Quorum;

namespace FastLog.Raft.Log;

/// <summary>Carries requests and answers that a <see cref="QuorumReplica"/> has for others; never blocks.</summary>
internal interface IQuorumPeers
{
    /// <summary>Sends a request; its answer or failure comes back with the same id.</summary>
    /// <param name="send">The request.</param>
    void Send(RaftOutput.Send send);

    /// <summary>Answers a request that came in, with records or snapshot bytes where they belong.</summary>
    /// <param name="callerId">As the request came in.</param>
    /// <param name="response">The answer.</param>
    void Answer(long callerId, RaftResponse response);
}
