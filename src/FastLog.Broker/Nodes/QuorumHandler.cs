using FastLog.Broker.Requests;
using FastLog.Cluster;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Raft.Quorum;
using FastLog.Raft.Wire;

namespace FastLog.Broker.Nodes;

/// <summary>
/// An API by which nodes of the metadata quorum, or operators, ask it: votes, fetches of the metadata log, changes of
/// the voters. The quorum decides; here is only Kafka's message around it.
/// </summary>
internal sealed class QuorumHandler<TRequest, TResponse>(ClusterNode node) : RequestHandler<TRequest, TResponse>
    where TRequest : class, IRequest<TResponse>, new()
    where TResponse : class, IResponse, new()
{
    public override RequestStream? Stream => RequestStreams.Nodes;

    internal override async ValueTask<TResponse> HandleAsync(RequestContext context, TRequest request)
    {
        RaftRequest asked;
        try
        {
            asked = RaftCodec.Read(request);
        }
        catch (ProtocolException)
        {
            // The message itself could be read; what it says cannot be.
            return request.ErrorResponse(ErrorCode.InvalidRequest, context.Version);
        }

        var answer = await node.Quorum.HandleAsync(asked, CancellationToken.None).ConfigureAwait(false);
        return (TResponse)RaftCodec.Write(ForListener(answer, context), ApiKey, context.Version);
    }

    // An answer has room for one address of the leader, and the caller speaks only the protocol of its listener.
    private RaftResponse ForListener(RaftResponse answer, RequestContext context)
    {
        // A forwarded request has no listener. With one listener and one address there is nothing to choose.
        if (context.Connection is null
            || (node.Config.ControllerListeners.Count < 2 && answer.LeaderEndPoints.Length < 2))
        {
            return answer;
        }

        // An address that this node learnt from an answer has no name: it is of the listener that this node uses.
        var (asked, own) = (context.Connection.ListenerName, node.Config.ControllerListenerName);
        return answer with
        {
            LeaderEndPoints = answer.LeaderEndPoints.RemoveAll(
                one => (one.ListenerName.Length == 0 ? own : one.ListenerName) != asked),
        };
    }
}
