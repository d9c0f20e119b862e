using FastLog.Metadata.Control;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Cluster.Failover;

/// <content>Nodes that are silent, and brokers between which the network is cut.</content>
internal sealed partial class FailureDetector
{
    // A witness has heard the last pulse at another moment, and its word is a pulse old.
    private const long WitnessLagMs = 2 * PulseMs;

    // An answer needs more of a node than its pulses do, so it gets more time.
    private long AnswerMsMax => PatienceMs + (3 * PulseMs);

    private void CountSilence(long passedMs)
    {
        foreach (var peer in Others)
        {
            peer.SilentMs += passedMs;
            if (!(IsFresh(peer) && peer.Pulse.IsStalled))
            {
                foreach (var route in peer.UnansweredMs.Keys.ToList())
                {
                    peer.UnansweredMs[route] += passedMs;
                }
            }
        }
    }

    private void AddMissed(NodePulse own)
    {
        foreach (var member in _members.Where(member => member.Id != nodeId))
        {
            var peer = _peers.GetValueOrDefault(member.Id);
            var unreachedMs = peer?.UnansweredMs.GetValueOrDefault(PulseRoute.Broker) ?? 0;
            if (peer is null || Math.Max(peer.SilentMs, unreachedMs) > WitnessLagMs)
            {
                var missed = own.Missed.Add();
                missed.NodeId = member.Id;
                missed.SilentMs = (int)Math.Min(peer?.SilentMs ?? -1, int.MaxValue);
                missed.UnreachedMs = (int)Math.Min(unreachedMs, int.MaxValue);
            }
        }
    }

    private void JudgeNetwork(int controllerId)
    {
        var cutOff = ChooseAmongCuts(controllerId);
        foreach (var peer in _peers.Values)
        {
            // A node that has stopped is away, and that is no ailment.
            var isExpected = peer.Member.IsServing
                || (!peer.IsRefusing && (peer.Member.IsVoter || peer.Probation.IsAiling));
            var limitMs = times.SessionTimeoutMs ?? PatienceMs;
            var isStillSilent = peer.SilentMs > FreshMsMax
                && peer.Probation.Ailment is { IsOver: false, Kind: AilmentKind.Silent }
                && !IsAlive(peer);
            AilmentKind? kind = isExpected && (isStillSilent || IsSilent(peer, limitMs)) ? AilmentKind.Silent
                : cutOff.Contains(peer) ? AilmentKind.Unreachable
                : null;
            peer.Probation.Follow(kind is { } found ? NewAilment(peer, found) : null, _nowMs);
        }
    }

    private static Ailment NewAilment(Peer peer, AilmentKind kind) =>
        new(peer.Id, kind) { InsyncReplicasMin = peer.Pulse.InsyncReplicasMin };

    // For how long each other node that can tell has not heard a peer.
    private IEnumerable<int> AskWitnesses(Peer peer) => Others
        .Where(witness => witness != peer && IsFresh(witness) && !witness.Pulse.IsStalled)
        .Select(witness => witness.FindMissed(peer.Id)?.SilentMs ?? 0)
        .Where(silentMs => silentMs >= 0);

    // One node that hears it outweighs all that do not, and this node's word alone is not enough. When most are silent,
    // nobody is.
    private bool IsSilent(Peer peer, long limitMs) =>
        peer.SilentMs >= limitMs
        && AskWitnesses(peer).DefaultIfEmpty(0).Min() >= Math.Max(1, limitMs - WitnessLagMs)
        && 2 * _peers.Values.Count(IsFresh) >= _members.Count(member => member.IsServing || member.IsVoter);

    private bool IsAlive(Peer peer) => IsFresh(peer) || AskWitnesses(peer).Any(silentMs => silentMs <= WitnessLagMs);

    private bool IsAbsentVoter(Peer peer) =>
        peer.Member.IsVoter
        && (IsSilent(peer, PatienceMs)
            || peer.UnansweredMs.GetValueOrDefault(PulseRoute.Controller) >= AnswerMsMax
            || IsSlowAndSpare(peer));

    private int[] FindCutOff() => Others.All(peer => peer.SilentMs >= (times.SessionTimeoutMs ?? AnswerMsMax))
        ? [.. Others.Where(peer => !peer.IsRefusing).Select(peer => peer.Id)]
        : [];

    // The fewest brokers without which all others reach each other; nobody if that takes more than half of them.
    private List<Peer> ChooseAmongCuts(int controllerId)
    {
        // Cuts that began together are noticed one after the other, so the younger ones help to choose.
        var limitMs = times.SessionTimeoutMs ?? AnswerMsMax;
        var cuts = FindCuts(limitMs / 2);
        var deaf = cuts.SelectMany(cut => new[] { cut.From, cut.To }).Distinct()
            .Where(peer => IsDeafBeyond(cuts, peer))
            .ToList();
        List<Peer> chosen = [];
        while (cuts.Exists(cut => cut.DurationMs >= limitMs))
        {
            // The one with most cuts. Else one that was cut off just before, whose connections come back one by one;
            // one that is deaf; one that takes no connections; and not the active controller, from which the other gets
            // no metadata.
            var worst = cuts
                .Where(cut => cut.DurationMs >= limitMs)
                .SelectMany(cut => new[] { cut.From, cut.To })
                .MaxBy(peer => (
                    _peers.Values.Count(other => cuts.Exists(cut => cut.Touches(peer) && cut.Touches(other))),
                    peer.Probation.HasAiledLately(_nowMs),
                    deaf.Contains(peer),
                    cuts.Exists(cut => cut.To == peer && IsOneWay(cut)),
                    peer.Id != controllerId,
                    peer.Id))!;
            chosen.Add(worst);
            cuts.RemoveAll(cut => cut.Touches(worst));
        }

        return 2 * chosen.Count <= _members.Count(member => member.IsServing) ? chosen : [];
    }

    // Cuts show only between brokers that have reached each other. A voter is heard even while its broker starts.
    private bool IsDeafBeyond(List<Cut> cuts, Peer peer) => IsFresh(peer) && _peers.Values.Any(other =>
        other.Member.IsVoter
        && IsAlive(other)
        && (long?)peer.FindMissed(other.Id)?.SilentMs is < 0 or > FreshMsMax
        && !cuts.Exists(cut => cut.Touches(peer) && cut.Touches(other)));

    private bool IsOneWay(Cut cut) => IsFresh(cut.To) && cut.To.FindMissed(cut.From.Id) is null;

    private List<Cut> FindCuts(long durationMsMin) =>
    [
        .. from source in _peers.Values
           where source.Member.IsServing && IsFresh(source)
           from missed in source.Pulse.Missed
           let target = _peers.GetValueOrDefault(missed.NodeId)
           where missed.UnreachedMs >= durationMsMin && target is { Member.IsServing: true } && IsAlive(target)
           select new Cut(source, target, missed.UnreachedMs),
    ];

    /// <summary>A broker gets no answers from another one that is alive.</summary>
    private sealed record Cut(Peer From, Peer To, long DurationMs)
    {
        public bool Touches(Peer peer) => From == peer || To == peer;
    }
}
