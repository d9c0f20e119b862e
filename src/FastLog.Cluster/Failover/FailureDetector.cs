using FastLog.Metadata.Control;
using FastLog.Protocol.Messages;

namespace FastLog.Cluster.Failover;

/// <summary>
/// Judges the nodes of a cluster, this one too, by their pulses. Every node runs one on nearly the same evidence. A
/// state machine without clock, lock or network.
/// <para>Its time passes only while its process runs, and a peer's silence counts only while this node is not stalled
/// by its own threads. No verdict is needed for safety: a wrong one costs an election.</para>
/// </summary>
/// <param name="nodeId">This node.</param>
/// <param name="times">The timeouts that the operator has set.</param>
internal sealed partial class FailureDetector(int nodeId, DetectionTimes times)
{
    /// <summary>How often <see cref="Judge"/> is to be called.</summary>
    public const int TickMs = 100;

    /// <summary>How often pulses are sent.</summary>
    public const int PulseMs = 2 * TickMs;

    // Evidence that is older counts for nothing.
    private const long FreshMsMax = 3 * PulseMs;
    private const long LateTickMs = 3 * TickMs;
    private const long PatienceMsMin = 1_200;
    private const long PatienceMsMax = 3_000;
    private const long HiccupKeptMs = 30_000;
    private const long BehindMsMin = 200;

    private readonly SortedDictionary<int, Peer> _peers = [];
    private readonly Peak _hiccupMs = new(HiccupKeptMs);
    private Member[] _members = [];
    private Ailments _ailments = Ailments.None;
    private long _nowMs;

    /// <summary>Whether a peer wants its slow disk compared with this node's.</summary>
    public bool IsAskedToProbe => FreshPulses.Any(pulse => pulse.WantsSyncProbes);

    /// <summary>How long a node may be silent: longer where processes have lately stood still and come back.</summary>
    public long PatienceMs => Math.Clamp(2 * _hiccupMs.At(_nowMs), PatienceMsMin, PatienceMsMax);

    /// <summary>The newest pulses of the other nodes that are heard.</summary>
    public IEnumerable<NodePulse> FreshPulses => Others.Where(IsFresh).Select(peer => peer.Pulse);

    /// <summary>The other nodes that send pulses, and whether this node hears them.</summary>
    public IEnumerable<(int Id, bool IsHeard)> Hearing => _members.Where(member => member.Id != nodeId)
        .Select(member => (member.Id, _peers.TryGetValue(member.Id, out var peer) && peer.SilentMs < PatienceMs));

    private IEnumerable<Peer> Others => _peers.Values.Where(peer => peer.Id != nodeId);

    /// <summary>The metadata names other nodes, or gives them other roles.</summary>
    public void Follow(Member[] members)
    {
        _members = members;
        foreach (var peer in _peers.Values.ToList())
        {
            if (FindMember(peer.Id) is not { } member)
            {
                _peers.Remove(peer.Id);
                continue;
            }

            peer.Member = member;
            foreach (var route in peer.UnansweredMs.Keys.Except(RoutesTo(member)).ToList())
            {
                peer.UnansweredMs.Remove(route);
            }
        }
    }

    /// <summary>The listeners of a member to which this node sends its pulses.</summary>
    public IEnumerable<PulseRoute> RoutesTo(Member member)
    {
        if (member.Id != nodeId && member.IsServing && FindMember(nodeId) is { IsServing: true })
        {
            yield return PulseRoute.Broker;
        }

        if (member.Id != nodeId && member.IsVoter)
        {
            yield return PulseRoute.Controller;
        }
    }

    /// <summary>A pulse came.</summary>
    /// <param name="pulse">The pulse; it is not changed any more.</param>
    /// <param name="answeredOn">The route on which it answers one of this node; null when it came unasked.</param>
    public void OnPulse(NodePulse pulse, PulseRoute? answeredOn = null)
    {
        if (FindMember(pulse.NodeId) is not { } member)
        {
            return;
        }

        if (!_peers.TryGetValue(member.Id, out var peer) || peer.Pulse.IncarnationId != pulse.IncarnationId)
        {
            _peers[member.Id] = peer = new Peer(member, pulse);
        }

        if (peer.SilentMs >= PatienceMs)
        {
            // It could not answer while it was away, and connections take their time to come back.
            foreach (var route in peer.UnansweredMs.Keys.ToList())
            {
                peer.UnansweredMs[route] = 0;
            }
        }

        NoteHiccup(peer.SilentMs);
        (peer.HeardMs, peer.SilentMs, peer.RefusedAtSilentMs) = (_nowMs, 0, null);
        peer.Pulse = pulse.Number > peer.Pulse.Number ? pulse : peer.Pulse;
        if (answeredOn is { } answered && RoutesTo(member).Contains(answered))
        {
            peer.UnansweredMs[answered] = 0;
        }
    }

    /// <summary>A peer's host says that nobody listens on its port.</summary>
    public void OnRefused(int peerId)
    {
        if (_peers.TryGetValue(peerId, out var peer))
        {
            peer.RefusedAtSilentMs = peer.SilentMs;
        }
    }

    /// <summary>Time has passed.</summary>
    /// <param name="own">This node's next pulse; the peers that it misses are added here.</param>
    /// <param name="passedMs">The time since the last call.</param>
    /// <param name="controllerId">The active controller as this node knows it.</param>
    public Verdict Judge(NodePulse own, long passedMs, int controllerId)
    {
        if (passedMs > LateTickMs)
        {
            // This process stood still, and has not read what came meanwhile.
            NoteHiccup(passedMs);
            passedMs = 0;
        }

        _nowMs += passedMs;
        CountSilence(own.IsStalled ? 0 : passedMs);
        AddMissed(own);
        OnPulse(own);
        JudgeNetwork(controllerId);
        JudgeDisks(passedMs);
        CollectAilments();
        var lagMs = MeasureLagMs(own.MetadataOffset);
        var isOutOfDate = lagMs >= BehindMsMin && _ailments.Lasting.Any(ailment => ailment.NodeId == nodeId);
        return new Verdict(_ailments)
        {
            AbsentVoters = times.HasFetchTimeout ? [] : [.. Others.Where(IsAbsentVoter).Select(peer => peer.Id)],
            MustResign = !times.HasFetchTimeout && controllerId == nodeId
                && _peers.TryGetValue(nodeId, out var self) && IsSlowAndSpare(self),
            IsStuck = JudgeOwnWork(own, passedMs, controllerId),
            QuorumGraceMs = times.HasFetchTimeout ? 0 : GraceMs,
            IsOutOfDate = isOutOfDate,
            Rivals = FindRivals(lacksMetadata: isOutOfDate || lagMs >= UsualLagMsMax),
            CutOffFrom = FindCutOff(),
        };
    }

    private Member? FindMember(int id) =>
        Array.FindIndex(_members, member => member.Id == id) is >= 0 and var index ? _members[index] : null;

    private bool IsFresh(Peer peer) => _nowMs - peer.HeardMs <= FreshMsMax;

    // A longer pause was a fault, and says nothing about how busy the machines are.
    private void NoteHiccup(long durationMs)
    {
        if (durationMs < PatienceMs)
        {
            _hiccupMs.Note(durationMs, _nowMs);
        }
    }

    private void CollectAilments()
    {
        Ailment[] all =
        [
            .. _peers.Values
                .SelectMany(peer => peer.Disks.Values.Select(disk => disk.Probation).Prepend(peer.Probation))
                .Select(probation => probation.Ailment)
                .OfType<Ailment>(),
        ];
        if (!all.SequenceEqual(_ailments.All))
        {
            _ailments = new Ailments(all);
        }
    }
}
