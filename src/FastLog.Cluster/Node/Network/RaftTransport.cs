using System.Collections.Immutable;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Raft;
using FastLog.Raft.Quorum;
using FastLog.Raft.Wire;

namespace FastLog.Cluster.Node.Network;

/// <summary>Carries the quorum's requests in Kafka's frames.</summary>
internal sealed class RaftTransport(PeerConnections peers) : IRaftTransport
{
    /// <inheritdoc/>
    public async Task<RaftResponse> SendAsync(
        int to, ImmutableArray<QuorumEndPoint> endPoints, RaftRequest request, CancellationToken cancellation)
    {
        var peer = peers.To(endPoints);
        return await (request switch
        {
            RaftRequest.Vote => AskAsync<VoteResponse>(peer, request, cancellation),
            RaftRequest.BeginQuorumEpoch => AskAsync<BeginQuorumEpochResponse>(peer, request, cancellation),
            RaftRequest.EndQuorumEpoch => AskAsync<EndQuorumEpochResponse>(peer, request, cancellation),
            RaftRequest.Fetch => AskAsync<FetchResponse>(peer, request, cancellation),
            RaftRequest.FetchSnapshot => AskAsync<FetchSnapshotResponse>(peer, request, cancellation),
            RaftRequest.AddVoter => AskAsync<AddRaftVoterResponse>(peer, request, cancellation),
            RaftRequest.RemoveVoter => AskAsync<RemoveRaftVoterResponse>(peer, request, cancellation),
            RaftRequest.UpdateVoter => AskAsync<UpdateRaftVoterResponse>(peer, request, cancellation),
            RaftRequest.ApiVersions => AskAsync<ApiVersionsResponse>(peer, request, cancellation),
            RaftRequest.UpgradeVoters => throw new ArgumentException("No node sends this to another.", nameof(request)),
        }).ConfigureAwait(false);
    }

    private static Task<RaftResponse> AskAsync<TResponse>(
        PeerConnection peer, RaftRequest request, CancellationToken cancellation)
        where TResponse : class, IResponse, new() =>
        peer.AskAsync(
            RaftCodec.ApiOf(request),
            version => (IRequest<TResponse>)RaftCodec.Write(request, version),
            (TResponse response) => RaftCodec.Read(response),
            cancellation);
}
