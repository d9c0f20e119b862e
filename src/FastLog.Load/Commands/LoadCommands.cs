using System.CommandLine;

namespace FastLog.Load.Commands;

/// <summary>All commands that put load on a broker.</summary>
public static class LoadCommands
{
    /// <summary>Makes them, to be added to a program of their own.</summary>
    public static IReadOnlyList<Command> All() =>
    [
        ProduceCommand.Create(),
        ConsumeCommand.Create(),
        EndToEndCommand.Create(),
        SustainCommand.Create(),
        MixedCommand.Create(),
        WorkloadCommand.Create(),
        ReplayCommand.Create(),
        CommitsCommand.Create(),
        GroupsCommand.Create(),
        TransactionsCommand.Create(),
        QueueCommand.Create(),
        ConnectionsCommand.Create(),
        CeilingCommand.Create(),
        ResultCommands.Report(),
        ResultCommands.Compare(),
        ResultCommands.Merge(),
        SinkCommand.Create(),
    ];

    /// <summary><c>bench</c>, a command that holds them, and one that needs the nodes of <c>fastlog</c>.</summary>
    public static Command Bench()
    {
        Command bench = new("bench", "Benchmark a broker: throughput, latency and resource use.");
        foreach (Command load in All().Prepend(LocalCommand.Create()))
        {
            bench.Subcommands.Add(load);
        }

        return bench;
    }
}
