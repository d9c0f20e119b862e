using FastLog.Operations.Restarts;
using FastLog.Protocol.Messages;
using FastLog.Server.Commands;
using FastLog.Server.Commands.Restart;
using static FastLog.Server.Tests.Commands.Restart.SampleNodes;

namespace FastLog.Server.Tests.Commands.Restart;

public sealed class RestartPlanTests
{
    [Fact]
    public void Brokers_go_first_and_the_active_controller_last()
    {
        var plan = Plan(Ssh, Node(1), Node(2) with { IsBroker = false }, Node(3), Node(4) with { IsVoter = false });
        using var text = new StringWriter();

        RestartReport.WritePlan(RestartReport.Of(plan), text);

        Assert.Empty(plan.Refusals);
        Assert.Equal([3, 4, 2, 1], plan.Pending.Select(node => node.Id));
        Assert.Matches("1  broker, active controller  host1:9092 +0.9.0 +ssh host1 restart\n", text.ToString());
        Assert.Contains("the listener that this command has connected to", text.ToString());
    }

    [Theory]
    [InlineData("-oProxyCommand=x")]
    [InlineData("-v")]
    [InlineData("a;b")]
    [InlineData("a b")]
    [InlineData("$(id)")]
    [InlineData("a'b")]
    [InlineData("root@a")]
    [InlineData("a\n")]
    [InlineData("a\u001b[2J")]
    [InlineData("a:22")]
    [InlineData("{id}")]
    [InlineData("fe80::1%;x")]
    [InlineData("")]
    [InlineData("0.0.0.0")]
    [InlineData("::")]
    public void A_host_that_is_no_plain_name_of_a_machine_gets_into_no_command(string host)
    {
        var odd = Node(2, host);
        var plan = Plan(Ssh, Node(1), odd);
        using var text = new StringWriter();

        RestartReport.WritePlan(RestartReport.Of(plan), text);

        Assert.StartsWith("Node 2 advertises", Assert.Single(plan.Refusals));
        Assert.Null(plan.Request.Template.For(odd));
        Assert.DoesNotContain('\u001b', text.ToString());
        Assert.Empty(Plan("restart {id}", Node(1), odd).Refusals);
    }

    [Theory]
    [InlineData("ssh {host} restart log@{id}", "Kafka_2.example.com", "ssh Kafka_2.example.com restart log@2")]
    [InlineData("ssh {host}", "2001:db8::2", "ssh 2001:db8::2")]
    [InlineData("host={host}; echo ${host} {other}", "10.0.0.2", "host=10.0.0.2; echo ${host} {other}")]
    public void The_command_gets_the_host_and_the_id(string template, string host, string command) =>
        Assert.Equal(command, new RestartTemplate(template).For(Node(2, host)));

    [Theory]
    [InlineData(Ssh, "a", "A.", "cannot tell them apart")]
    [InlineData(Ssh, "localhost", "127.0.0.2", "cannot tell them apart")]
    [InlineData("ssh {host} restart {id}", "a", "a", null)]
    [InlineData("ssh {host} restart {id}", "localhost", "::1", null)]
    [InlineData("ssh {host} restart {id}", "a", "localhost", "does not say on which machine")]
    [InlineData("systemctl restart fastlog", "a", "b", "the same for every node")]
    [InlineData("ssh ${host} restart {node}", "a", "b", "the same for every node")]
    public void A_command_must_tell_the_nodes_apart(string template, string first, string second, string? refusal)
    {
        var refusals = Plan(template, Node(1, first), Node(2, second)).Refusals;

        Assert.Equal(refusal is null ? 0 : 1, refusals.Count);
        Assert.All(refusals, text => Assert.Contains(refusal!, text));
    }

    [Fact]
    public void A_node_that_is_not_chosen_still_shares_its_host() => Assert.Contains(
        "The host a has nodes 1 and 2",
        Assert.Single(With(Plan(Ssh, Node(1, "a"), Node(2, "a")), request => request with { NodeIds = [2] }).Refusals));

    [Fact]
    public void A_node_that_is_never_safe_to_stop_is_refused_unless_its_outage_is_accepted()
    {
        var plan = Plan(Ssh, Node(1), Node(2) with { Outage = "t-0 would have no leader" });
        var accepted = With(plan, request => request with { AcceptsOutage = true });

        Assert.Matches("Node 2 can never be safe to stop: t-0 .*--accept-outage", Assert.Single(plan.Refusals));
        Assert.Empty(accepted.Refusals);
        Assert.Contains("outage while node 2 is down: t-0", Assert.Single(accepted.Notices));
    }

    [Fact]
    public void Nodes_that_are_down_or_run_kafka_have_to_be_left_out()
    {
        var plan = Plan(Ssh, Node(1), Node(2) with { IsRunning = false }, Node(3) with { Process = new() });

        Assert.Equal(["Node 2 is down", "Node 3 runs Ka"], plan.Refusals.Select(text => text[..14]));
        Assert.Empty(With(plan, request => request with { NodeIds = [1] }).Refusals);
        Assert.Empty(With(plan, request => request with { IgnoredIds = [2, 3] }).Refusals);
        Assert.Equal(
            ["There is no node 7. The cluster has nodes 1, 2 and 3."],
            With(plan, request => request with { NodeIds = [7] }).Refusals);
    }

    [Fact]
    public void Only_a_run_that_was_cut_off_is_resumed_by_the_time()
    {
        var options = new RestartOptions();
        var command = new System.CommandLine.Command("restart") { ClientCommand.BootstrapServer() };
        options.All.ToList().ForEach(command.Add);
        var parsed = command.Parse(
            ["--command", "ssh {host} 'restart now'", "-y", "-b", "host1:9092", "--ignore-node", "4"]);
        var plan = Plan(Ssh, Node(1), Node(2), Node(3) with { IsBroker = false });
        const string Start = @"fastlog cluster restart --command 'ssh {host} '\''restart now'\''' "
            + "--bootstrap-server host1:9092 --yes --ignore-node 4";

        Assert.Equal($"{Start} --started-before 2027-01-15T08:00:00.001Z", options.CutOffLine(parsed, plan));
        Assert.Equal($"{Start} --node 1 --node 3", options.ResumeLine(parsed, [3, 1]));
        Assert.Null(options.ResumeLine(parsed, []));

        var later = Plan(Ssh, Node(1), Node(2) with { Process = new() { StartedMs = TimeMs + 1 } });
        var resumed = With(later, request => request with { StartedBeforeMs = TimeMs + 1 });
        Assert.Equal((1, 2), (Assert.Single(resumed.Pending).Id, Assert.Single(resumed.Done).Id));
    }

    [Fact]
    public void Brokers_of_0_9_0_prove_a_restart_by_the_epoch_in_their_events()
    {
        var before = Read(2, "Broker 2 registered with epoch 7") with { SeenAtOffset = 50 };
        var forgotten = Read(2) with { SeenAtOffset = 50 };

        Assert.True(Read(2, "Broker 2 registered with epoch 50", "Broker 2 registered with epoch 7").Replaces(before));
        Assert.False(Read(2, "Broker 22 registered with epoch 60").Replaces(before));
        Assert.False(Read(2, "Broker 2 registered with epoch 7").Replaces(forgotten));
        Assert.False(Read(2, "Broker 2 registered with epoch 7").Replaces(before));
        Assert.True((Read(2) with { Version = "1.0.0" }).Replaces(before));

        static NodeProcess Read(int id, params string[] events)
        {
            var answer = new DescribeClusterResponse();
            answer.Builds.Add(new() { NodeId = id, SoftwareVersion = "0.9.0" });
            foreach (var text in events)
            {
                answer.Events.Add(new() { Kind = "broker-registered", Text = text });
            }

            return NodeProcess.Of(id, [answer]);
        }
    }
}
