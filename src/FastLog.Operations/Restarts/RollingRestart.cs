using static System.FormattableString;

namespace FastLog.Operations.Restarts;

/// <summary>
/// Decides each step of a rolling restart from what the cluster shows; asks nobody, and has no clock. A command's exit
/// code proves nothing, so a node counts as restarted only when the cluster shows a new process of it. Any other node
/// that changes meanwhile ends the run, because the command may be reaching the wrong machine.
/// </summary>
public sealed class RollingRestart
{
    /// <summary>A node can look absent for a moment, as during an election, without being down.</summary>
    internal static readonly TimeSpan AbsenceMax = TimeSpan.FromSeconds(10);

    /// <summary>A command may return before the node stops, as <c>systemctl --no-block</c> does.</summary>
    internal static readonly TimeSpan StopDelayMax = TimeSpan.FromSeconds(30);

    private const string SeeHealth = "'fastlog cluster health' says what is wrong.";

    private readonly RestartPlan _plan;
    private readonly List<int> _pending;
    private readonly List<int> _restarted = [];

    // The process of each node that must keep running, unless it is the current one.
    private readonly Dictionary<int, NodeProcess> _processes;
    private readonly Dictionary<int, TimeSpan> _absentSince = [];
    private TimeSpan _stepBegan;
    private bool _hasStopped;

    /// <param name="plan">A plan without refusals.</param>
    public RollingRestart(RestartPlan plan)
    {
        _plan = plan;
        _pending = [.. plan.Pending.Select(node => node.Id)];
        _processes = plan.HeededIn(plan.Cluster).Where(node => node.IsRunning)
            .ToDictionary(one => one.Id, one => one.Process);
    }

    /// <summary>The node whose command has begun, and that is not back in sync yet.</summary>
    public int? CurrentId { get; private set; }

    /// <summary>The nodes of which this run has seen a new process, in that order.</summary>
    public IReadOnlyList<int> Restarted => _restarted;

    /// <summary>The nodes that a resumed run has to restart.</summary>
    public IReadOnlyList<int> Pending => _pending;

    private TimeSpan Wait => _plan.Request.Wait;

    /// <summary>Notes that the command of <see cref="RestartStep.Run"/> has succeeded.</summary>
    /// <param name="now">The time since the run began.</param>
    public void CommandEnded(TimeSpan now) => _stepBegan = now;

    /// <summary>Decides what follows.</summary>
    /// <param name="cluster">What the cluster shows now.</param>
    /// <param name="now">The time since the run began.</param>
    public RestartStep Next(ClusterState cluster, TimeSpan now)
    {
        if (cluster.Problem is { } problem)
        {
            var node = CurrentId is { } awaited ? $"Check that node {awaited} runs, and read its log. " : "";
            return Await($"an answer from the cluster: {problem}", node + SeeHealth, now);
        }

        // The current node goes first, so that its restart is noted even if the run ends for another node.
        var step = CurrentId is { } id ? Follow(id, cluster, now) : null;
        return FindSurprise(cluster, now) ?? step ?? Choose(cluster, now);
    }

    internal static string NeverSafe(int id, string outage) =>
        $"Node {id} can never be safe to stop: {outage}. Add the replicas or voters that are missing, or accept that "
        + "outage with --accept-outage.";

    private static string ReadLog(int id) => $"Read the log of node {id}, and start it if it is down.";

    private static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private RestartStep Follow(int id, ClusterState cluster, TimeSpan now)
    {
        var node = cluster.Find(id);
        if (_restarted.Contains(id))
        {
            if (node is not { IsRunning: true, Lag: null })
            {
                return AwaitSync(id, node, now);
            }

            (_processes[id], CurrentId, _stepBegan) = (node.Process, null, now);
            return new RestartStep.Wait($"node {id} is back in sync");
        }

        // This state may still show the old process as in sync, so only a later one can end the wait.
        if (node?.Process.Replaces(_processes[id]) == true)
        {
            _pending.Remove(id);
            _restarted.Add(id);
            var version = node.Process.Version ?? "unknown";
            return new RestartStep.Wait($"node {id} has started anew, with version {version}");
        }

        if (node is not { IsRunning: true })
        {
            _hasStopped = true;
            return Await($"node {id} to start again", ReadLog(id), now);
        }

        var isProvable = node.IsBroker || (node.Process.IncarnationId, _processes[id].IncarnationId) is ({ }, { });
        if (now - _stepBegan < (_hasStopped && isProvable ? Wait : Min(Wait, StopDelayMax)))
        {
            return new RestartStep.Wait($"waiting for a new process of node {id}");
        }

        if (!isProvable)
        {
            _pending.Remove(id);
        }

        return new RestartStep.Halt(isProvable
            ? $"The command succeeded, but node {id} still runs as the same process. Check that the command restarts "
                + "this node, and not another service or machine."
            : $"Node {id} runs, but brokers of 0.9.0 or earlier cannot show whether a controller has restarted. Check "
                + "that in its log, and restart it yourself if it has not. A resumed run leaves it out.");
    }

    private RestartStep.Halt? FindSurprise(ClusterState cluster, TimeSpan now)
    {
        foreach (var (id, known) in _processes.Where(one => one.Key != CurrentId).ToList())
        {
            var node = cluster.Find(id);
            if (node?.Process.Replaces(known) == true)
            {
                return new($"Node {id} has restarted out of turn. {Suspicion(id)}");
            }

            if (node is { IsRunning: true })
            {
                _absentSince.Remove(id);
                _processes[id] = known with { IncarnationId = known.IncarnationId ?? node.Process.IncarnationId };
            }
            else if (!_absentSince.TryAdd(id, now) && now - _absentSince[id] >= Min(Wait, AbsenceMax))
            {
                return new($"Node {id} has gone down out of turn, so start it. {Suspicion(id)}");
            }
        }

        return null;
    }

    private string Suspicion(int id) => (CurrentId ?? _restarted.LastOrDefault(id)) is var last && last != id
        ? $"Check whether the command for node {last} has reached node {id}; if not, read the log of node {id}."
        : $"Read the log of node {id}, and check that nobody else restarts nodes.";

    private RestartStep Choose(ClusterState cluster, TimeSpan now)
    {
        if (_absentSince.Count > 0)
        {
            return new RestartStep.Wait($"waiting for node {_absentSince.Keys.Min()}, which does not answer");
        }

        var left = cluster.Nodes.Where(node => _pending.Contains(node.Id));
        var next = RestartPlan.InOrder(left, cluster.ControllerId).FirstOrDefault();

        // A resumed run does not know which node the run before it restarted last, and that may not be back yet.
        // The next node itself may be behind, because a restart can be its cure.
        var others = _plan.HeededIn(cluster).Where(node => node.Id != next?.Id);
        if (others.FirstOrDefault(node => node is not { IsRunning: true, Lag: null }) is { } slow)
        {
            return AwaitSync(slow.Id, slow, now, $" To go on without it, add --ignore-node {slow.Id}.");
        }

        switch (next)
        {
            case null:
                return new RestartStep.Finish();
            case { Obstacle: { } obstacle } node:
                return Await($"node {node.Id} to be safe to stop: {obstacle}", SeeHealth, now);
            case { Outage: { } outage } node when !_plan.Request.AcceptsOutage:
                return new RestartStep.Halt(NeverSafe(node.Id, outage));
            case var node:
                // The operator has agreed to the commands of the plan, whatever a node advertises by now.
                (CurrentId, _hasStopped) = (node.Id, false);
                return new RestartStep.Run(node.Id, _plan.Request.Template.For(_plan.Cluster.Find(node.Id)!)!);
        }
    }

    private RestartStep AwaitSync(int id, NodeState? node, TimeSpan now, string more = "") =>
        node is { IsRunning: true }
            ? Await(
                $"node {id} to catch up: {node.Lag}", $"If it only needs time, raise --wait. {SeeHealth}{more}", now)
            : Await($"node {id} to serve", ReadLog(id) + more, now);

    private RestartStep Await(string what, string advice, TimeSpan now) => now - _stepBegan < Wait
        ? new RestartStep.Wait($"waiting for {what}")
        : new RestartStep.Halt(Invariant($"Waited {Wait.TotalSeconds:0} s for {what.TrimEnd('.')}. {advice}"));
}
