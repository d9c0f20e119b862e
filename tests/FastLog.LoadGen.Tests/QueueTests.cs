using System.CommandLine;
using FastLog.Load.Commands;
using FastLog.LoadGen.Queues;
using FastLog.LoadGen.Suite;
using FastLog.LoadGen.Suite.Runs;
using FastLog.LoadGen.Suite.Scenarios;
using FastLog.LoadGen.Suite.Targets;

namespace FastLog.LoadGen.Tests;

public sealed class QueueTests
{
    [Fact]
    public void A_pattern_names_the_scenarios_of_queues() =>
        Assert.Equal(QueueScenarioTable.All, SuiteOptions.Named(["queue-*"]));

    [Fact]
    public void A_peer_queue_must_be_of_a_known_kind() =>
        Assert.Throws<FormatException>(() => PeerOption.ParseQueues(["other=127.0.0.1:1"]));

    [Fact]
    public void Each_kind_of_queue_gets_a_command_line_that_the_generator_takes()
    {
        var root = new RootCommand { QueueCommand.Create(), PeerQueues.Create() };
        var targets = QueueRuns.Targets(
            [new Target(Target.OwnName, "127.0.0.1:1", [], IsPeer: false)],
            PeerOption.ParseQueues(["redis=127.0.0.1:2", "rabbitmq=127.0.0.1:3,pid=4"]));

        var lines = targets.Select(target => root.Parse(OwnCommandLine.Of(QueueRuns.Fit(new LoadOrder
        {
            Scenario = SuiteSamples.Named("queue-8w-batch"),
            Target = target,
            Topic = "t",
            Run = 1,
            RecordsCount = 600,
            WarmupRecordsCount = 0,
        })))).ToList();

        Assert.All(lines, line => Assert.Empty(line.Errors));
        Assert.Equal(
            [("share", 8, 1), ("consumer", 8, 8), ("redis", 8, 1), ("rabbitmq", 8, 1)],
            lines.Select(line => (
                line.GetValue<string>("--kind"), line.GetValue<int>("--workers"), line.GetValue<int>("--partitions"))));
    }
}
