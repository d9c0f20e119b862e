using System.CommandLine;
using FastLog.Operations.Teams;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Teams;

/// <summary><c>fastlog export</c>: prints a file for <c>fastlog apply</c>.</summary>
internal static class ExportCommand
{
    /// <summary>The command.</summary>
    public static Command Create()
    {
        var prefixes = new Option<string[]>("--prefix")
        {
            Description = "Export the topics whose names begin with this; may be repeated.",
            HelpName = "PREFIX",
        };
        var users = new Option<string[]>("--user")
        {
            Description = "Export the ACLs and quotas of this user; may be repeated.",
            HelpName = "NAME",
        };
        var json = ClientCommand.Json();
        var command = new Command(
            "export",
            "Print topics, configs, ACLs and quotas as a YAML file for 'fastlog apply'. Without --prefix and --user, "
            + "it prints all.")
        {
            prefixes, users, ClientCommand.BootstrapServer(), json,
        };
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            var export = await TeamExport
                .ReadAsync(admin, parsed.GetValue(prefixes)!, parsed.GetValue(users)!, cancellationToken)
                .ConfigureAwait(false);
            var (file, omissions) = export;
            CommandOutput.Write(file.ToDocument(), parsed.GetValue(json), (_, to) => to.Write(file.ToYaml()));
            Notices.Tell(omissions.Select(omission => $"the file is incomplete: {omission}").Concat(export.Notices));
            return omissions.Count == 0 ? 0 : CommandLine.WarningExitCode;
        });
        return command;
    }
}
