namespace FastLog.Raft.Log;

/// <content>Nodes whose process has ended, or that do not answer.</content>
internal sealed partial class QuorumReplica
{
    /// <summary>The process of another node has ended, as its host says.</summary>
    /// <param name="nodeId">The node.</param>
    /// <param name="nowMs">The time.</param>
    public void OnPeerGone(int nodeId, long nowMs)
    {
        Node.OnPeerGone(nodeId, nowMs);
        Run(nowMs);
    }

    /// <summary>A voter is silent, cut off or stuck on its disk.</summary>
    /// <param name="nodeId">The voter.</param>
    /// <param name="nowMs">The time.</param>
    public void OnPeerSilent(int nodeId, long nowMs)
    {
        Node.OnPeerSilent(nodeId, nowMs);
        Run(nowMs);
    }
}
