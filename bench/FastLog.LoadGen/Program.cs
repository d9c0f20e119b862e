using System.CommandLine;
using FastLog.Load.Commands;
using FastLog.LoadGen;
using FastLog.LoadGen.Clients;
using FastLog.LoadGen.Queues;
using FastLog.LoadGen.Suite;

var root = new RootCommand("Benchmark a broker that speaks the Kafka protocol.")
{
    SuiteCommand.Create(), FiguresCommands.Tiered(), FiguresCommands.Effects(),
};
foreach (Command load in LoadCommands.All().Append(PeerQueues.Create()).Append(ClientsCommand.Create()))
{
    root.Subcommands.Add(load);
}

// A load ends by itself after Ctrl-C and says what it measured; the suite ends what it started.
var invocation = new InvocationConfiguration { ProcessTerminationTimeout = null };
return await root.Parse(args).InvokeAsync(invocation);
