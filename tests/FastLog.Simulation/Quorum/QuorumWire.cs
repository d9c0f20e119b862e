using FastLog.Raft.Log;
using FastLog.Raft.Quorum;
using FastLog.Simulation.Checks;
using FastLog.Simulation.Machines;
using FastLog.Simulation.Mistakes;

namespace FastLog.Simulation.Quorum;

/// <summary>Carries one process's requests and answers over the simulated network, and hears the votes in
/// them.</summary>
internal sealed class QuorumWire(
    QuorumNode node, SimulatedWorld world, SimulatedNetwork network, QuorumChecks checks, Mistake mistake)
    : IQuorumPeers
{
    /// <summary>controller.quorum.request.timeout.ms.</summary>
    private const int TimeoutMs = 2_000;

    private readonly Dictionary<long, (RaftRequest Request, Action<RaftResponse> Answer)> _callers = [];
    private long _callersCount;

    /// <summary>Whether messages become Kafka's bytes on their way.</summary>
    public required bool UsesFrames { get; init; }

    /// <summary>The nodes by the names of their hosts.</summary>
    public required Func<string, QuorumNode?> FindHost { get; init; }

    /// <summary>A request came in.</summary>
    /// <returns>The id under which it is answered.</returns>
    public long Receive(RaftRequest request, Action<RaftResponse> answer)
    {
        _callers[++_callersCount] = (request, answer);
        return _callersCount;
    }

    public void Send(RaftOutput.Send send)
    {
        var request = mistake.Ask(node, send.Request);
        var to = send.EndPoints.IsDefaultOrEmpty ? null : FindHost(send.EndPoints[0].Host);
        world.History.Note($"{node.Id} asks {to?.Id ?? send.To}: {Wording.Of(request)}");
        if (request is RaftRequest.Vote { IsPreVote: false } vote && !checks.HasGoneBack)
        {
            checks.Elections.OnVote(node.Self, vote.Epoch, vote.Candidate);
        }

        if (to is null)
        {
            node.After(1, () => node.OnAnswer(send.RequestId, null));
            return;
        }

        if (UsesFrames)
        {
            request = KafkaFrames.Carry(request);
        }

        network.Call<RaftResponse>(
            node,
            to,
            TimeoutMs,
            answer => to.OnAsked(request, answer),
            response => node.OnAnswer(send.RequestId, response));
    }

    public void Answer(long callerId, RaftResponse response)
    {
        if (!_callers.Remove(callerId, out var caller))
        {
            throw new SimulationFailure($"node {node.Id} answers a request that nobody asked, or twice");
        }

        var answer = mistake.Answer(node, caller.Request, response);
        world.History.Note($"{node.Id} answers {Wording.Of(caller.Request)}: {Wording.Of(answer)}");
        if (caller.Request is RaftRequest.Vote { IsPreVote: false } vote
            && response is RaftResponse.Vote { IsGranted: true }
            && !checks.HasGoneBack)
        {
            checks.Elections.OnVote(node.Self, vote.Epoch, vote.Candidate);
        }

        caller.Answer(UsesFrames ? KafkaFrames.Carry(answer, caller.Request) : answer);
    }
}
