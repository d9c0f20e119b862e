using System.CommandLine;
using FastLog.Configs;
using FastLog.Hosting;
using FastLog.Hosting.Tables;
using FastLog.Security.Properties;
using FastLog.Server.Commands.Schemas;
using FastLog.Server.Commands.Serving;

namespace FastLog.Server.Commands.Tables;

/// <summary><c>fastlog table run</c>: a writer outside the brokers.</summary>
internal static class RunTablesCommand
{
    public static Command Create()
    {
        var file = new Option<string?>("--config", "-c")
        {
            Description = "A properties file with the iceberg.* keys and the store's credentials, as for a broker.",
            HelpName = "FILE",
        };
        var overrides = new Option<string[]>("--override")
        {
            Description = "A property that overrides the file; may be repeated.",
            HelpName = "key=value",
        };
        var command = new Command(
            "run", "Write the tables of a FastLog or Kafka cluster until Ctrl-C. Several processes share the work.")
        {
            file, overrides, RegistryOption.Create(), ClientCommand.BootstrapServer(),
        };
        command.SetRun(async (parsed, cancellation) =>
        {
            using var freedMemory = new FreedMemory();
            using var loggers = NodeHost.CreateLoggers(Console.Error);
            var read = parsed.GetValue(file) is { } path ? ServerProperties.ReadFile(path) : ServerProperties.Empty;
            var client = ClientCommand.Options(parsed);
            var clientFile = parsed.Given(ClientCommand.CommandConfigName);
            var registry = RegistryOption.Options(
                parsed.Given(RegistryOption.Name),
                client.BootstrapServers,
                ClientProperties.Read(clientFile, Environment.GetEnvironmentVariables()),
                Environment.GetEnvironmentVariable);
            await TableProcess.RunAsync(read.With(parsed.GetValue(overrides)!), client, registry, loggers, cancellation)
                .ConfigureAwait(false);
        });
        return command;
    }
}
