using System.CommandLine;
using FastLog.Client;
using FastLog.Load.Commands;
using FastLog.LoadGen;
using FastLog.LoadGen.Clients;
using FastLog.LoadGen.Growth;
using FastLog.LoadGen.Paced;
using FastLog.LoadGen.Queues;
using FastLog.LoadGen.Storage;
using FastLog.LoadGen.Suite;
using FastLog.LoadGen.Volumes;
using FastLog.Storage;

var root = new RootCommand("Benchmark a broker that speaks the Kafka protocol.")
{
    SuiteCommand.Create(), FiguresCommands.Tiered(), FiguresCommands.Effects(), GrowthCommand.Create(),
    StorageCommand.Create(), PacedCommand.Create(), VolumeCommand.Create(),
};
foreach (Command load in LoadCommands.All().Append(PeerQueues.Create()).Append(ClientsCommand.Create()))
{
    root.Subcommands.Add(load);
}

// A load ends by itself after Ctrl-C and says what it measured; the suite ends what it started.
InvocationConfiguration invocation = new() { ProcessTerminationTimeout = null, EnableDefaultExceptionHandler = false };
try
{
    return await root.Parse(args).InvokeAsync(invocation);
}
catch (Exception failure) when (failure is DiskException or IOException or KafkaException)
{
    var hint = failure is DiskException ? " (errno 24: raise the limit of open files)" : "";
    await Console.Error.WriteLineAsync($"{root.Name}: {failure.Message}{hint}");
    return 1;
}
