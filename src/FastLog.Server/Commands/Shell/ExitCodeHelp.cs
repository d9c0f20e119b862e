using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace FastLog.Server.Commands.Shell;

/// <summary><c>--help</c> with the command's exit codes at its end.</summary>
internal sealed class ExitCodeHelp(HelpAction help) : SynchronousCommandLineAction
{
    /// <inheritdoc/>
    public override bool ClearsParseErrors => true;

    /// <summary>Makes this the help of all commands.</summary>
    public static void AddTo(RootCommand root)
    {
        var option = root.Options.OfType<HelpOption>().Single();
        option.Action = new ExitCodeHelp((HelpAction)option.Action!);
    }

    /// <summary>The exit codes of a command.</summary>
    public static IReadOnlyList<(int Code, string Meaning)> Of(Command command)
    {
        var done = (0, "Done.");
        var failed = (CommandLine.FailedExitCode, "The command failed; stderr says why.");
        var usage = (CommandLine.UsageExitCode, "The command line is invalid.");
        return CommandTree.PathOf(command).Split(' ')[1..] switch
        {
            ["doctor"] or ["cluster", "health"] or ["mirror", "verify"] =>
            [
                (0, "All checks passed."),
                (CommandLine.FailedExitCode, "A check failed, or the checks could not be run."),
                usage,
                (CommandLine.WarningExitCode, "No check failed, but there are warnings."),
            ],
            ["cluster", "safe-to-stop"] =>
            [
                (0, "The node is safe to stop."),
                (CommandLine.FailedExitCode, "It is not safe to stop now, or the checks could not be run."),
                usage,
                (
                    CommandLine.WarningExitCode,
                    "Stopping the node interrupts partitions or a quorum without redundancy; waiting does not help."),
            ],
            ["cluster", "restart"] =>
            [
                done,
                (CommandLine.FailedExitCode, "The plan was refused, or the run stopped early; stderr says why."),
                usage,
                (CommandLine.WarningExitCode, "All nodes were restarted, but not all preferred leaders are back."),
            ],
            ["mirror", "create" or "reverse" or "promote"] =>
                [done, failed, usage, (
                    CommandLine.WarningExitCode,
                    "The command finished, but something was not mirrored; see its warnings.")],
            ["top"] =>
                [done, (CommandLine.FailedExitCode, "A broker's load is unknown, or the command failed."), usage],
            ["trouble"] =>
                [done, (CommandLine.FailedExitCode, "A broker's clients are unknown, or the command failed."), usage],
            ["apply"] => [done, failed, (CommandLine.UsageExitCode, "The command line or the file is invalid.")],
            ["export"] =>
                [done, failed, usage, (CommandLine.WarningExitCode, "The file lacks what your ACLs hide from you.")],
            ["storage", "info"] => [done, (CommandLine.FailedExitCode, "A directory has a problem."), usage],
            ["log", "verify"] =>
                [done, failed, (CommandLine.UsageExitCode, "Damage was found, or the command line is invalid.")],
            ["bench", ..] => [done, failed, usage, (130, "The benchmark was interrupted with Ctrl-C.")],
            _ => [done, failed, usage],
        };
    }

    /// <inheritdoc/>
    public override int Invoke(ParseResult parseResult)
    {
        var exitCode = 0;
        var output = parseResult.InvocationConfiguration.Output;
        if (parseResult.CommandResult.Command is RootCommand root)
        {
            Overview.Write(root, output, help.MaxWidth);
        }
        else
        {
            exitCode = help.Invoke(parseResult);
        }

        output.WriteLine("Exit codes:");
        foreach (var (code, meaning) in Of(parseResult.CommandResult.Command))
        {
            output.WriteLine($"  {code,-3}  {meaning}");
        }

        return exitCode;
    }
}
