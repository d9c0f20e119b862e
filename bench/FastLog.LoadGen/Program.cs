using System.CommandLine;
using FastLog.Client;
using FastLog.Load.Commands;
using FastLog.LoadGen.Clients;
using FastLog.LoadGen.Commands;
using FastLog.LoadGen.Queues;
using FastLog.LoadGen.Storage;
using FastLog.LoadGen.Volumes;
using FastLog.Storage;

var root = new RootCommand("Benchmark a broker that speaks the Kafka protocol.")
{
    StorageCommand.Create(), VolumeCommand.Create(), PeerQueues.Create(), ClientsCommand.Create(),
};
foreach (var command in BenchCommands.All().Select(options => options.Command).Concat(LoadCommands.All()))
{
    root.Subcommands.Add(command);
}

// A load ends by itself after Ctrl-C and says what it measured; the runner ends what it started.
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
