using FastLog.Operations.Restarts;
using static FastLog.Server.Tests.Commands.Restart.SampleNodes;

namespace FastLog.Server.Tests.Commands.Restart;

public sealed class RollingRestartTests
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(10);

    private readonly NodeState[] _nodes = [Node(1), Node(2), Node(3)];
    private RollingRestart _restart;
    private int _controllerId = 1;
    private TimeSpan _now;

    public RollingRestartTests() => _restart = new(Plan(Ssh, [.. _nodes]));

    [Fact]
    public void The_next_node_waits_until_the_last_is_new_and_in_sync()
    {
        Begin(2);
        AssertWaits("a new process of node 2");
        Change(2, node => node with { IsRunning = false });
        AssertWaits("node 2 to start again");

        // The metadata that shows the new process may still have the old one in sync.
        _nodes[1] = Node(2);
        AssertWaits("node 2 has started anew");
        Change(2, node => node with { Lag = "it is behind" });
        AssertWaits("node 2 to catch up: it is behind");
        Change(2, node => node with { Lag = null });
        AssertWaits("node 2 is back in sync");

        Change(3, node => node with { Obstacle = "t-0 lags" });
        AssertWaits("node 3 to be safe to stop: t-0 lags");
        Change(3, node => node with { Obstacle = null });
        Restart(3);
        Restart(1);
        Assert.IsType<RestartStep.Finish>(Next());
        Assert.Equal([2, 3, 1], _restart.Restarted);
    }

    [Fact]
    public void The_controller_that_has_become_active_meanwhile_goes_last()
    {
        Restart(2);
        _controllerId = 3;
        Restart(1);
        Restart(3);
    }

    [Fact]
    public void A_command_that_restarts_nothing_is_noticed()
    {
        Begin(2);

        AssertHalts(RollingRestart.StopDelayMax, "node 2 still runs as the same process");
        Assert.Equal([2, 3, 1], _restart.Pending);
    }

    [Fact]
    public void A_node_that_was_only_absent_has_not_restarted()
    {
        Begin(2);
        Change(2, node => node with { IsRunning = false });
        AssertWaits("to start again");
        Change(2, node => node with { IsRunning = true });

        AssertHalts(Long, "node 2 still runs as the same process");
    }

    [Fact]
    public void A_command_that_restarts_another_node_too_is_noticed()
    {
        Begin(2);
        (_nodes[1], _nodes[2]) = (Node(2), Node(3));

        AssertHalts(TimeSpan.Zero, "Node 3 has restarted out of turn. Check whether the command for node 2");
        Assert.Equal([2], _restart.Restarted);
    }

    [Fact]
    public void A_node_that_does_not_come_back_ends_the_run()
    {
        Begin(2);
        Change(2, node => node with { IsRunning = false });
        _now += RollingRestart.StopDelayMax;
        AssertWaits("to start again");

        AssertHalts(Long, "Waited 600 s for node 2 to start again. Read the log of node 2");
    }

    [Fact]
    public void No_node_is_restarted_while_another_is_absent_and_its_death_ends_the_run()
    {
        Restart(2);
        Change(2, node => node with { IsRunning = false });
        AssertWaits("node 2, which does not answer");
        Change(2, node => node with { IsRunning = true });
        _now += RollingRestart.AbsenceMax;
        Begin(3);
        Change(2, node => node with { IsRunning = false });
        AssertWaits("node 3");

        AssertHalts(RollingRestart.AbsenceMax, "Node 2 has gone down out of turn");
    }

    [Fact]
    public void A_cluster_that_does_not_answer_is_waited_for()
    {
        var silent = ClusterState.Unknown("no broker answers.");
        Begin(2);

        Assert.IsType<RestartStep.Wait>(_restart.Next(silent, Long / 2));
        Assert.Contains("Check that node 2 runs", Assert.IsType<RestartStep.Halt>(_restart.Next(silent, Long)).Trouble);
    }

    [Fact]
    public void An_outage_that_the_plan_did_not_show_ends_the_run()
    {
        Change(2, node => node with { Outage = "new-0 would have no leader" });

        AssertHalts(TimeSpan.Zero, "Node 2 can never be safe to stop: new-0");
    }

    [Fact]
    public void A_resumed_run_waits_for_the_node_that_the_last_run_restarted()
    {
        Change(2, node => node with { Process = node.Process with { StartedMs = TimeMs }, Lag = "it is behind" });
        _restart = new(With(Plan(Ssh, [.. _nodes]), request => request with { StartedBeforeMs = TimeMs }));

        AssertWaits("node 2 to catch up");
        Change(2, node => node with { Lag = null });
        Begin(3);
    }

    [Fact]
    public void A_run_of_some_nodes_waits_until_the_others_run_and_are_in_sync()
    {
        Change(2, node => node with { IsRunning = false, Lag = "it is behind" });
        Change(3, node => node with { Lag = "it is stuck" });
        _restart = new(With(Plan(Ssh, [.. _nodes]), request => request with { NodeIds = [1, 3] }));

        AssertWaits("node 2 to serve");
        Change(2, node => node with { IsRunning = true });
        AssertWaits("node 2 to catch up");
        AssertHalts(Long, "add --ignore-node 2");
        Change(2, node => node with { Lag = null });
        Begin(3);
    }

    [Fact]
    public void An_ignored_node_is_neither_restarted_nor_waited_for()
    {
        _restart = new(With(Plan(Ssh, [.. _nodes]), request => request with { IgnoredIds = [2] }));
        Change(2, node => node with { IsRunning = false });

        Restart(3);
        Restart(1);
        Assert.IsType<RestartStep.Finish>(Next());
    }

    [Fact]
    public void Beside_brokers_of_0_9_0_only_a_new_version_proves_the_restart_of_a_controller()
    {
        Change(2, node => node with { IsBroker = false, Process = new() { Version = "0.9.0" } });
        Change(3, node => node with { IsBroker = false, Process = new() { Version = "0.9.0" } });
        _restart = new(Plan(Ssh, [.. _nodes]));

        Begin(2);
        Change(2, node => node with { Process = new() { Version = "1.0.0" } });
        AssertWaits("node 2 has started anew, with version 1.0.0");
        AssertWaits("back in sync");
        Begin(3);
        AssertHalts(RollingRestart.StopDelayMax, "cannot show whether a controller has restarted");
        Assert.Equal([1], _restart.Pending);
    }

    private RestartStep Next() => _restart.Next(new([.. _nodes], _controllerId), _now);

    private void Change(int id, Func<NodeState, NodeState> change) => _nodes[id - 1] = change(_nodes[id - 1]);

    private void Begin(int id)
    {
        Assert.Equal(new RestartStep.Run(id, $"ssh host{id} restart"), Next());
        _restart.CommandEnded(_now);
    }

    private void Restart(int id)
    {
        Begin(id);
        _nodes[id - 1] = Node(id);
        AssertWaits("has started anew");
        AssertWaits("back in sync");
    }

    private void AssertWaits(string progress) =>
        Assert.Contains(progress, Assert.IsType<RestartStep.Wait>(Next()).Progress);

    private void AssertHalts(TimeSpan after, string trouble)
    {
        _now += after;
        Assert.Contains(trouble, Assert.IsType<RestartStep.Halt>(Next()).Trouble);
    }
}
