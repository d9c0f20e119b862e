using System.CommandLine;
using FastLog.Cluster;
using FastLog.Configs;
using FastLog.Configs.Variables;
using FastLog.Records;
using FastLog.Storage;

namespace FastLog.Server.Commands.Storage;

/// <summary><c>fastlog storage</c>: formats log directories as Kafka's kafka-storage does, and tells of them.</summary>
internal static class StorageCommand
{
    /// <summary>The command.</summary>
    public static Command Create() => new("storage", "Format and inspect the log directories of a node.")
    {
        FormatCommand.Create(),
        Info(),
        RandomUuid(),
        RecoverMetadataCommand.Create(),
    };

    /// <summary><c>--config</c>.</summary>
    internal static Option<FileInfo> ConfigFile() => new("--config", "-c")
    {
        Description = "The node's properties file.",
        HelpName = "FILE",
        Required = true,
    };

    /// <summary>The configuration in a properties file, its warnings on stderr.</summary>
    /// <exception cref="ConfigException">It cannot be used.</exception>
    internal static BrokerConfig Read(FileInfo file)
    {
        var (config, warnings) = NodeSettings.Read(new(file.FullName));
        Tell(warnings);
        return config;
    }

    /// <summary>Prints the warnings about a configuration on stderr.</summary>
    internal static void Tell(IEnumerable<string> warnings)
    {
        foreach (var warning in warnings)
        {
            Console.Error.WriteLine($"fastlog: {warning}");
        }
    }

    private static Command Info()
    {
        var (file, json) = (ConfigFile(), ClientCommand.Json());
        var command = new Command("info", "Show the log directories of a node. Exit code 1 if one has a problem.")
        {
            file, json,
        };
        command.SetRun((parsed, _) =>
        {
            var info = StorageInfo.Read(Read(parsed.GetRequiredValue(file)), new PosixFileSystem());
            info.Write(parsed.GetValue(json));
            return Task.FromResult(
                info.Directories.All(directory => directory.Problem is null) ? 0 : CommandLine.FailedExitCode);
        });
        return command;
    }

    /// <summary><c>random-uuid</c>.</summary>
    internal static Command RandomUuid()
    {
        var command = new Command("random-uuid", "Print a new id for a cluster or a directory.");
        command.SetRun((_, _) =>
        {
            Console.WriteLine(UuidText.Format(StorageFormatter.NewId()));
            return Task.FromResult(0);
        });
        return command;
    }
}
