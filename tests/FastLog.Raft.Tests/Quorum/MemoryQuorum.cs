using FastLog.Raft.Quorum;

namespace FastLog.Raft.Tests.Quorum;

/// <summary>Some nodes and what is between them, driven by a seed: requests and answers are late, lost and out of
/// order, disks are slow, nodes crash. Says what no history may show.</summary>
internal sealed class MemoryQuorum
{
    private const int RequestTimeoutMs = 2000;

    private readonly Random _random;
    private readonly PriorityQueue<Action, (long AtMs, long Order)> _events = new();
    private readonly Dictionary<int, MemoryNode> _nodes = [];
    private readonly Dictionary<int, int> _leaders = [];
    private readonly List<MemoryEntry> _shared = [];
    private readonly List<MemoryEntry> _committed = [];
    private readonly Dictionary<MemoryNode, long> _checked = [];
    private readonly HashSet<int> _cutOff = [];
    private readonly List<RaftNodeOptions> _options = [];
    private readonly Dictionary<(MemoryNode, long), Action<RaftOutput.Answer>> _waiting = [];
    private long _order;
    private long _callers;

    /// <summary>Starts all nodes at once.</summary>
    /// <param name="seed">Decides everything that chance does.</param>
    /// <param name="votersCount">The first nodes vote.</param>
    /// <param name="observersCount">The others follow.</param>
    /// <param name="isDynamic">Whether the voters are in the log (KIP-853), so that observers may become voters; else
    /// everybody knows them from its configuration.</param>
    /// <param name="joins">Whether observers ask to become voters.</param>
    public MemoryQuorum(int seed, int votersCount, int observersCount = 0, bool isDynamic = false, bool joins = false)
    {
        _random = new Random(seed);
        var ids = Enumerable.Range(1, votersCount + observersCount).ToArray();
        var voters = Peers.Voters(ids[..votersCount]);
        foreach (var id in ids)
        {
            var options = Peers.Options(id, isDynamic ? VoterSet.Empty : voters, _random.Next) with
            {
                CanVote = isDynamic || id <= votersCount,
                JoinsByItself = joins,
                BootstrapServers = isDynamic ? [.. ids[..votersCount].Select(Peers.EndPoint)] : [],
            };
            var log = new MemoryLog(_shared);
            if (isDynamic && id <= votersCount)
            {
                log.Format(voters);
            }

            _options.Add(options);
            Start(options, log, QuorumState.Initial);
        }
    }

    public long NowMs { get; private set; }

    /// <summary>Chance in percent that a message is lost.</summary>
    public int LostPercent { get; set; }

    public IReadOnlyCollection<MemoryNode> Nodes => _nodes.Values;

    public IReadOnlyList<MemoryEntry> Committed => _committed;

    public MemoryNode? Leader => _nodes.Values
        .Where(node => node.Node.Role == RaftRole.Leader)
        .MaxBy(node => node.Node.Epoch);

    public void RunFor(long ms) => RunUntil(() => false, ms);

    /// <summary>Runs until something holds; false when it does not in time.</summary>
    public bool RunUntil(Func<bool> holds, long withinMs)
    {
        var endMs = NowMs + withinMs;
        while (!holds())
        {
            var nextMs = _nodes.Values.Select(node => node.Node.NextTimeMs).Append(endMs).Min();
            if (_events.TryPeek(out _, out var at) && at.AtMs <= nextMs)
            {
                NowMs = Math.Max(NowMs, at.AtMs);
                _events.Dequeue()();
            }
            else if (nextMs >= endMs)
            {
                NowMs = endMs;
                return holds();
            }
            else
            {
                NowMs = Math.Max(NowMs, nextMs);
                foreach (var node in _nodes.Values.Where(node => node.Node.NextTimeMs <= NowMs).ToList())
                {
                    node.PassTimeTo(NowMs);
                    Deliver(node);
                }
            }
        }

        return true;
    }

    /// <summary>The leader appends, if there is one.</summary>
    public void Append(string value)
    {
        if (Leader is { } leader)
        {
            leader.PassTimeTo(NowMs);
            if (leader.Node.CanAppend(leader.Node.Epoch))
            {
                leader.Append(value);
            }

            Deliver(leader);
        }
    }

    /// <summary>An operator asks the leader, if there is one, and does not wait.</summary>
    public void Ask(RaftRequest request)
    {
        if (Leader is { } leader)
        {
            leader.PassTimeTo(NowMs);
            leader.Ask(++_callers, request);
            Deliver(leader);
        }
    }

    /// <summary>A node is told that the process of another has ended, which need not be true.</summary>
    public void TellGone(int id, int goneId)
    {
        var node = _nodes[id];
        node.PassTimeTo(NowMs);
        node.TellGone(goneId);
        Deliver(node);
    }

    /// <summary>A node is told that another is silent, which need not be true.</summary>
    public void TellSilent(int id, int silentId)
    {
        var node = _nodes[id];
        node.PassTimeTo(NowMs);
        node.TellSilent(silentId);
        Deliver(node);
    }

    /// <summary>A node stops without a word and starts again from its disk.</summary>
    public void Crash(int id)
    {
        var node = _nodes[id];
        node.Log.Crash(_random.Next);
        Start(_options[id - 1], node.Log, node.Stored);
    }

    /// <summary>A node starts again on an empty directory.</summary>
    public void ReplaceDisk(ReplicaKey key)
    {
        _options[key.Id - 1] = _options[key.Id - 1] with { Self = key };
        Start(_options[key.Id - 1], new MemoryLog(_shared), QuorumState.Initial);
    }

    /// <summary>A node keeps only a snapshot of what is committed.</summary>
    public void Snapshot(int id)
    {
        var node = _nodes[id];
        var offset = Math.Min(node.Node.HighWatermark, node.Log.DurableEndOffset);
        if (offset > node.Log.StartOffset)
        {
            node.Log.Snapshot(offset);
        }
    }

    public void CutOff(int id) => _cutOff.Add(id);

    public void Heal()
    {
        _cutOff.Clear();
        LostPercent = 0;
    }

    /// <summary>What every node is, for whoever looks for a mistake.</summary>
    public override string ToString() => string.Join("; ", _nodes.Values.Select(node => $"{node.Id}: {node}"));

    private void Start(RaftNodeOptions options, MemoryLog log, QuorumState stored)
    {
        var node = new MemoryNode(options, log, stored, NowMs);
        _nodes[options.Self.Id] = node;
        Deliver(node);
        node.IsSyncing = false;
    }

    private void Deliver(MemoryNode node)
    {
        Check(node);
        foreach (var send in node.Sent)
        {
            Carry(node, send);
        }

        node.Sent.Clear();
        if (node.Log.DurableEndOffset < node.Log.End.Offset)
        {
            At(_random.Next(20), node, node.Sync);
        }
    }

    private void Carry(MemoryNode from, RaftOutput.Send send)
    {
        // Nobody waits longer for an answer than this; what comes later finds no request.
        At(RequestTimeoutMs, from, () => from.Fail(send.RequestId));
        if (!_nodes.TryGetValue(Peers.IdOf(send.EndPoints[0]), out var to) || IsLost(from.Id, to.Id))
        {
            return;
        }

        var callerId = ++_callers;
        At(DelayMs(), to, () => to.Ask(callerId, send.Request));
        _waiting.Add((to, callerId), answer =>
        {
            if (!IsLost(to.Id, from.Id))
            {
                At(DelayMs(), from, () => from.Respond(send.RequestId, answer.Response));
            }
        });
    }

    private void At(long inMs, MemoryNode node, Action action) =>
        _events.Enqueue(
            () =>
            {
                if (_nodes[node.Id] == node)
                {
                    node.PassTimeTo(NowMs);
                    action();
                    Deliver(node);
                }
            },
            (NowMs + inMs, ++_order));

    private bool IsLost(int from, int to) =>
        _cutOff.Contains(from) || _cutOff.Contains(to) || _random.Next(100) < LostPercent;

    private int DelayMs() => _random.Next(10) == 0 ? _random.Next(200) : 1 + _random.Next(3);

    private void Check(MemoryNode node)
    {
        foreach (var answer in node.Answers)
        {
            if (_waiting.Remove((node, answer.CallerId), out var deliver))
            {
                deliver(answer);
            }
        }

        node.Answers.Clear();
        if (node.Node.Role == RaftRole.Leader)
        {
            _leaders.TryAdd(node.Node.Epoch, node.Id);
            Assert.Equal(_leaders[node.Node.Epoch], node.Id);
        }

        if (_checked.GetValueOrDefault(node, -1) == node.Node.HighWatermark)
        {
            return;
        }

        _checked[node] = node.Node.HighWatermark;
        var offset = 0;
        foreach (var entry in node.Committed)
        {
            if (offset == _committed.Count)
            {
                _committed.Add(entry);
            }

            Assert.Same(_committed[offset++], entry);
        }
    }
}
