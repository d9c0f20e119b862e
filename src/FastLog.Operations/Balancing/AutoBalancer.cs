using FastLog.Client;

namespace FastLog.Operations.Balancing;

/// <summary>
/// Decides what automatic balancing does next. It has no clock and asks nobody: it is shown the cluster again and
/// again, on every controller, and its steps are carried out on the active one. There is one plan at a time, and none
/// begins while an operator's reassignment runs.
/// </summary>
public sealed class AutoBalancer
{
    /// <summary>A plan is late after twice the time that its throttle allows for, and this much more.</summary>
    private const long GraceMs = 10 * 60 * 1000;

    /// <summary>So long a broker's first report is waited for. Kafka's brokers never send one.</summary>
    private const long ReportWaitMs = 15_000;

    /// <summary>The files of a replica that has moved stay for a minute, so its disk looks full for longer.</summary>
    private const int ReliefIntervals = 2;

    /// <summary>So long a replica that is out of sync holds up the other partitions.</summary>
    private const long LagWaitMs = 15 * 60 * 1000;

    /// <summary>So long traffic is measured before leaders follow it.</summary>
    private const int TrafficIntervals = 5;

    private static readonly BalancingStatus Off = new(BalancingState.Off, "automatic balancing is off");
    private static readonly BalancingStatus Settling = new(BalancingState.Waiting, "waiting for the cluster to settle");

    private readonly BalanceMemory _memory = new();
    private BalancingStatus _status = Settling;
    private long? _activeSinceMs;
    private long _plannedAtMs;

    /// <summary>Looks at the cluster.</summary>
    public BalanceStep Next(BalanceFacts facts)
    {
        _memory.Observe(facts);
        if (!facts.IsActive)
        {
            (_activeSinceMs, _status) = (null, Settling);
            return new(Off);
        }

        if (_activeSinceMs is null)
        {
            _activeSinceMs = _plannedAtMs = facts.NowMs;
        }

        var goals = new BalanceGoals(facts, _memory);
        if (facts.Plan is { } plan)
        {
            _status = Settling;
            return Follow(facts, goals, plan);
        }

        if (!facts.Settings.IsEnabled)
        {
            return new(Off);
        }

        if (facts.Partitions.Any(one => one.IsMoving))
        {
            _status = Settling;
            return new(goals.Missed is { Count: > 0 } missed
                ? Stuck($"{BalanceGoals.Names(missed)} cannot be replaced until an operator's reassignment has ended")
                : new(BalancingState.Waiting, "waiting for an operator's reassignment to end"));
        }

        if (facts.NowMs - Math.Max(_plannedAtMs, _memory.BusyAtMs) < facts.Settings.IntervalMs || AwaitsReport(facts))
        {
            return new(_status);
        }

        _plannedAtMs = facts.NowMs;
        (var next, _status) = Plan(facts, goals);
        return next is null ? new BalanceStep(_status) : new BeginPlan(Moving(next, next.Moves.Count), next);
    }

    private static BalancingStatus Stuck(string text) => new(BalancingState.Stuck, text);

    private static BalancingStatus Moving(BalancePlan plan, int leftCount) =>
        new(BalancingState.Moving, $"{plan.Text}: {leftCount} of {plan.Moves.Count} partition(s) left");

    private static string? WhyCancel(BalanceFacts facts, BalanceGoals goals, BalancePlan plan, List<PlannedMove> left)
    {
        var takers = left.SelectMany(move => move.Takers).ToHashSet();
        var moving = left.Select(move => move.Partition).ToHashSet();
        var limit = facts.Settings.DiskPercentMax;
        return !facts.Settings.IsEnabled ? "automatic balancing was turned off"
            : facts.Brokers.FirstOrDefault(one => one.IsCordoned && takers.Contains(one.Id)) is { } cordoned
                ? $"broker {cordoned.Id} was cordoned"
            : goals.FullDisks.FirstOrDefault(one => takers.Contains(one.BrokerId)) is { Disk: not null } full
                ? $"a disk of broker {full.BrokerId} is more than {limit}% full"
            : facts.Partitions.Where(one => moving.Contains(one.Partition)).SelectMany(goals.LostOf).ToList()
                is [var gone, ..]
                ? $"{(goals.Gone.Contains(gone) ? "" : "a log directory of ")}broker {gone} is gone"
            : plan.Goal != BalanceGoal.Replace && goals.Missed.Count > 0 && goals.Replace() is { } urgent
                ? $"{urgent.Text} comes first"
            : null;
    }

    private bool AwaitsReport(BalanceFacts facts) => facts.Brokers.Any(broker =>
        broker is { IsRunning: true, Disks: null }
        && (facts.NowMs - _activeSinceMs < ReportWaitMs || _memory.UnchangedMs(broker.Id) < ReportWaitMs));

    private BalanceStep Follow(BalanceFacts facts, BalanceGoals goals, BalancePlan plan)
    {
        var moving = facts.Partitions.Where(one => one.IsMoving).ToDictionary(one => one.Partition);
        // What an operator has sent elsewhere is no longer this plan's.
        var left = plan.Moves
            .Where(move => moving.TryGetValue(move.Partition, out var seen) && seen.Replicas.SequenceEqual(move.To))
            .ToList();
        var afterwards = facts.Settings.IsEnabled ? Settling : Off;
        if (left.Count == 0)
        {
            return new EndPlan(afterwards, WhyCancelled: null);
        }

        if (WhyCancel(facts, goals, plan, left) is { } why)
        {
            return new EndPlan(afterwards, why);
        }

        if (plan.ThrottleBytesPerSecond != facts.Settings.ThrottleBytesPerSecond)
        {
            return new ThrottlePlan(Moving(plan, left.Count), facts.Settings.ThrottleBytesPerSecond);
        }

        var dueMs = GraceMs + (2 * 1000.0 * plan.CopyBytes / plan.ThrottleBytesPerSecond);
        return new(facts.NowMs - _memory.PlanSeenAtMs > dueMs
            ? Stuck($"{plan.Text} takes too long: a broker is down, or the throttle is below what producers write")
            : Moving(plan, left.Count));
    }

    private (BalancePlan? Plan, BalancingStatus Status) Plan(BalanceFacts facts, BalanceGoals goals)
    {
        var (nowMs, intervalMs) = (facts.NowMs, facts.Settings.IntervalMs);
        BalancingStatus? trouble = null;
        if (goals.Missed is { Count: > 0 } missed)
        {
            if (goals.Replace() is { } replacing)
            {
                return (replacing, Settling);
            }

            trouble = Stuck(
                $"some replicas of {BalanceGoals.Names(missed)} cannot be replaced: no other broker can take them, "
                + "their other replicas are not in sync, or an operator has kept them there");
        }

        if (goals.FullDisks.FirstOrDefault() is { Disk: not null } full)
        {
            if (nowMs - _memory.BusyAtMs < ReliefIntervals * intervalMs)
            {
                return (null, trouble ?? Settling);
            }

            if (goals.Relieve() is { } relieving)
            {
                return (relieving, Settling);
            }

            trouble ??= Stuck(
                $"a disk of broker {full.BrokerId} is more than {facts.Settings.DiskPercentMax}% full, and no other "
                + "broker has room for a replica that may move");
        }

        if (WhyNotCalm(facts, goals) is { } why)
        {
            return (null, trouble ?? new(BalancingState.Waiting, why));
        }

        if (Lagging(facts, goals).FirstOrDefault(one => !one.Seen.IsExcluded) is ({ } seen, var brokerId, _))
        {
            trouble ??= Stuck($"{seen.Partition} cannot move: its replica on broker {brokerId} does not catch up");
        }

        var plan = goals.Fill()
            ?? goals.Exchange()
            ?? (nowMs - _activeSinceMs >= TrafficIntervals * intervalMs ? goals.Lead() : null);
        return (plan, trouble ?? (plan is null ? new(BalancingState.Idle, "nothing has to move") : Settling));
    }

    // What is not urgent waits for a rolling restart to end.
    private string? WhyNotCalm(BalanceFacts facts, BalanceGoals goals) =>
        _memory.Down.Except(goals.Gone).Order().ToList() is { Count: > 0 } down
            ? $"waiting for {BalanceGoals.Names(down)} to come back"
            : facts.Brokers.Any(one => one.IsRunning && _memory.UnchangedMs(one.Id) < facts.Settings.IntervalMs)
                ? Settling.Text
                : Lagging(facts, goals).FirstOrDefault(one => one.Ms < LagWaitMs).Seen is { } lagging
                    ? $"waiting for the replicas of {lagging.Partition} to be in sync"
                    : null;

    // A broker that has come back gets the whole time to catch up.
    private IEnumerable<(SeenPartition Seen, int BrokerId, long Ms)> Lagging(BalanceFacts facts, BalanceGoals goals) =>
        from one in facts.Partitions
        where one.Leader >= 0
        from id in one.Replicas.Except(goals.LostOf(one)).Except(one.Isr)
        select (one, id, Math.Min(_memory.OutOfSyncMs(one.Partition, id), _memory.UnchangedMs(id)));
}
