using System.CommandLine;
using FastLog.Operations.Teams;
using FastLog.Security.Properties;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Teams;

/// <summary><c>fastlog apply</c>: makes a cluster match a file.</summary>
internal static class ApplyCommand
{
    // That is room for the export of 100,000 topics.
    private const int FileLengthMax = 16 << 20;

    private static readonly string[] Prunable = ["configs", "acls", "quotas"];

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var file = new Option<string>("--file", "-f")
        {
            Description = "The YAML or JSON file, as 'fastlog export' writes it.",
            HelpName = "FILE",
            Required = true,
        };
        var prune = new Option<string[]>("--prune")
        {
            Description = "Also remove these, where the file lacks them: configs of its topics, acls of its users on "
                + "its resources, and quotas of the users in its quotas. Separate several with commas. Topics are "
                + "never removed.",
            HelpName = "KINDS",
        };
        var (execute, json) = (Preview.Execute(), ClientCommand.Json());
        var command = new Command("apply", "Make topics, configs, ACLs and quotas match a file.")
        {
            file, prune, execute, ClientCommand.BootstrapServer(), json,
        };
        command.SetRun(async (parsed, cancellationToken) =>
        {
            var kinds = parsed.GetValue(prune)!.SelectMany(list => list.Split(',')).ToList();
            if (kinds.Except(Prunable).FirstOrDefault() is { } other)
            {
                throw new FormatException(
                    $"--prune {Quoted.Value(other)}: expected {string.Join(", ", Prunable)}; topics are never removed");
            }

            var pruning = new Pruning(kinds.Contains("configs"), kinds.Contains("acls"), kinds.Contains("quotas"));
            var wanted = PropertiesFile.Read(parsed.GetValue(file)!, TeamFile.Parse, FileLengthMax);
            await using var admin = ClientCommand.Connect(parsed);
            TeamApply result;
            try
            {
                result = await TeamApply.RunAsync(admin, wanted, pruning, parsed.GetValue(execute), cancellationToken)
                    .ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                // A pipeline whose time ran out must not take the file for applied.
                return CommandLine.Fail("interrupted: nothing was changed", CommandLine.FailedExitCode);
            }

            CommandOutput.Write(result, parsed.GetValue(json), Write);
            Notices.Tell(result.Problems.Concat(result.Warnings).Select(ShownText.Of));
            return result.Problems.Count > 0 ? CommandLine.FailedExitCode
                : result.Warnings.Count > 0 ? CommandLine.WarningExitCode
                : 0;
        });
        return command;
    }

    private static void Write(TeamApply result, TextWriter to)
    {
        if (result.Changes.Count + result.Left.Count > 0)
        {
            var table = new TextTable().Text("ACTION").Text("KIND").Text("NAME").Text("SETTING").Text("BEFORE")
                .Text("AFTER");
            foreach (var change in result.Changes.Concat(result.Left))
            {
                table.Row(change.Action, change.Kind, change.Name, change.Setting, change.Before, change.After);
            }

            table.WriteTo(to);
        }

        if (result.Changes.Any(change => change is { Setting: "partitions", Before: not null }))
        {
            to.WriteLine("with more partitions, new records of a key may go to another partition than its older ones");
        }

        foreach (var notice in result.Notices)
        {
            to.WriteLine(ShownText.Of(notice));
        }

        if (result.Left.Count > 0)
        {
            to.WriteLine(
                $"left {result.Left.Count} setting(s) of the file's users that may be another team's: "
                + "'fastlog acl delete' and 'fastlog quota delete' remove them");
        }

        if (result.Kept.Count > 0)
        {
            var kinds = result.Kept.Select(kept => kept.Kind is "acl" or "quota" ? $"{kept.Kind}s" : "configs");
            to.WriteLine(
                $"kept {result.Kept.Count} setting(s) that the file lacks: "
                + $"--prune {string.Join(',', kinds.Distinct())} removes them");
        }

        to.WriteLine(result switch
        {
            { Executed: true, Problems.Count: > 0 } =>
                $"stopped after {result.Changes.Count} change(s): run it again to make the rest",
            { Executed: true } => $"made {result.Changes.Count} change(s)",
            { Problems.Count: > 0 } => "nothing was changed: the file cannot be applied",
            { Changes.Count: > 0 } => Preview.Ending,
            _ => "nothing to change",
        });
    }
}
