namespace FastLog.Cluster.Health;

/// <summary>Whom a node hears. Its metadata cannot say that, because it stands still without a controller.</summary>
/// <param name="ControllerId">The active controller as the node knows it; negative for none.</param>
/// <param name="ControllerSilenceMs">For how long no active controller has answered it.</param>
/// <param name="MayBeReplaced">Whether other brokers may lead in its place without its knowing.</param>
/// <param name="VoterIds">The voters of the quorum; none while the node does not know them.</param>
/// <param name="HeardIds">The other nodes whose heartbeats arrive.</param>
/// <param name="MissedIds">Those whose heartbeats do not. A node that sends none is in neither list.</param>
public sealed record NodeContact(
    int ControllerId,
    long ControllerSilenceMs,
    bool MayBeReplaced,
    IReadOnlyList<int> VoterIds,
    IReadOnlyList<int> HeardIds,
    IReadOnlyList<int> MissedIds)
{
    /// <summary>Reads it from memory. No other node is asked.</summary>
    public static NodeContact Of(ClusterNode node)
    {
        var hearing = node.Hearing.ToLookup(peer => peer.IsHeard, peer => peer.Id);
        return new(
            node.Quorum.Leader.LeaderId,
            node.Quorum.LeaderSilenceMs,
            node.MayBeReplaced,
            [.. node.Quorum.Voters.Voters.Select(voter => voter.Id)],
            [.. hearing[true]],
            [.. hearing[false]]);
    }
}
