using System.CommandLine;
using FastLog.Cluster.Recovery;
using FastLog.Configs.Variables;
using FastLog.Server.Commands.Output;
using FastLog.Server.Commands.Serving;
using FastLog.Storage;

namespace FastLog.Server.Commands.Storage;

/// <summary><c>fastlog storage recover-metadata</c>: goes on with what is left of the only metadata log.</summary>
internal static class RecoverMetadataCommand
{
    /// <summary>The command.</summary>
    public static Command Create()
    {
        var file = new Argument<string?>("server.properties")
        {
            Description = "The node's configuration, as for fastlog server.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var overrides = new Option<string[]>("--override")
        {
            Description = "A property that overrides the file; may be repeated.",
            HelpName = "key=value",
            AllowMultipleArgumentsPerToken = true,
        };
        var execute = new Option<bool>("--execute") { Description = "Rebuild the log. Otherwise only show the plan." };
        var (fromEnvironment, json) = (GivenConfig.FromEnvironment(), ClientCommand.Json());
        var command = new Command("recover-metadata", "Rebuild the damaged metadata log of the only controller.")
        {
            file, overrides, fromEnvironment, execute, json,
        };
        command.SetRun(async (parsed, _) =>
        {
            var settings = NodeSettings.Read(new(parsed.GetValue(file))
            {
                Overrides = parsed.GetValue(overrides)!,
                IsFromEnvironment = parsed.GetValue(fromEnvironment),
            });

            // A misspelt key would otherwise choose another directory without a word.
            StorageCommand.Tell(settings.Warnings);
            var recovery = await MetadataRecovery
                .RunAsync(settings.Config, new PosixFileSystem(), TimeProvider.System, parsed.GetValue(execute))
                .ConfigureAwait(false);
            CommandOutput.Write(recovery, parsed.GetValue(json), WriteForPeople);
            return 0;
        });
        return command;
    }

    private static void WriteForPeople(MetadataRecovery recovery, TextWriter writer)
    {
        writer.WriteLine($"lost from the metadata log: {string.Join(", ", recovery.Lost.DefaultIfEmpty("nothing"))}");
        writer.WriteLine($"kept: {recovery.TopicsCount} topic(s) with their records");
        foreach (var note in recovery.Notes)
        {
            writer.WriteLine(note);
        }

        writer.WriteLine(recovery.KeptIn is null
            ? "the log is unchanged; add --execute to do this"
            : $"the node can start; the old files are kept in {recovery.KeptIn}");
    }
}
