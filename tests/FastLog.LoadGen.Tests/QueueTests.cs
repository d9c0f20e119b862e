using System.CommandLine;
using FastLog.Load.Commands;
using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Queues;
using FastLog.LoadGen.Scenarios;
using FastLog.LoadGen.Targets;
using static FastLog.LoadGen.Tests.Samples;

namespace FastLog.LoadGen.Tests;

public sealed class QueueTests
{
    [Fact]
    public void A_pattern_names_the_scenarios_of_queues() =>
        Assert.Equal(6, Suite.OneNode.Named("queue-*").Count);

    [Fact]
    public void A_peer_queue_must_be_of_a_known_kind() =>
        Assert.Throws<FormatException>(() => PeerOption.ParseQueues(["other=127.0.0.1:1"]));

    [Fact]
    public void Each_kind_of_queue_gets_a_command_line_that_the_generator_takes()
    {
        var root = new RootCommand { QueueCommand.Create(), PeerQueues.Create() };
        var targets = QueueRuns.Targets(
            new Target(Target.OwnName, "127.0.0.1:1", [], IsPeer: false),
            PeerOption.ParseQueues(["redis=127.0.0.1:2", "rabbitmq=127.0.0.1:3,pid=4"]));

        var lines = targets.Select(target => new LoadOrder(Named("queue-8w-batch"), target))
            .Select(order => QueueRuns.Fit(order with { Topic = "t", RecordsCount = 600 }))
            .Select(order => root.Parse(OwnCommandLine.Of(order))).ToList();

        Assert.All(lines, line => Assert.Empty(line.Errors));
        Assert.Equal(
            [("share", 8, 1), ("consumer", 8, 8), ("redis", 8, 1), ("rabbitmq", 8, 1)],
            lines.Select(line => (
                line.GetValue<string>("--kind"), line.GetValue<int>("--workers"), line.GetValue<int>("--partitions"))));
    }
}
