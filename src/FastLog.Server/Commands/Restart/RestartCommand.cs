using System.CommandLine;
using FastLog.Operations.Presence;
using FastLog.Operations.Restarts;
using FastLog.Server.Commands.Output;
using FastLog.Server.Commands.Topics;

namespace FastLog.Server.Commands.Restart;

/// <summary><c>fastlog cluster restart</c>: a rolling restart with the operator's own command for each node.</summary>
internal static class RestartCommand
{
    /// <summary>The command.</summary>
    public static Command Create()
    {
        var (options, json) = (new RestartOptions(), ClientCommand.Json());
        var command = new Command(
            "restart", "Restart the nodes one at a time with a command of yours, each when it is safe to stop.");
        foreach (var option in options.All.Concat([ClientCommand.BootstrapServer(), json]))
        {
            command.Add(option);
        }

        command.SetRun(Confirmation.FailIfInterrupted(
            (parsed, cancellationToken) => PlanAsync(parsed, options, parsed.GetValue(json), cancellationToken)));
        return command;
    }

    private static async Task<int> PlanAsync(
        ParseResult parsed, RestartOptions options, bool isJson, CancellationToken cancellationToken)
    {
        var (request, reader) = (options.Read(parsed), new ClusterReader(ClientCommand.Options(parsed)));
        var plan = new RestartPlan(request, await reader.ReadForPlanAsync(cancellationToken).ConfigureAwait(false));
        if (plan.Cluster.Problem is { } problem)
        {
            return CommandLine.Fail(ShownText.Of(problem), CommandLine.FailedExitCode);
        }

        var report = RestartReport.Of(plan);
        if (report.Refusals.Count > 0 || parsed.GetValue(options.DryRun))
        {
            CommandOutput.Write(report, isJson, RestartReport.WritePlan);
            return report.Refusals.Count > 0 ? Decline("see the refusals in the plan") : 0;
        }

        // A closed pipe on standard output ends a command with code 0, which must not happen before or during the run.
        RestartReport.WritePlan(report, Console.Error);
        if (!parsed.GetValue(options.Yes))
        {
            if (!Confirmation.IsNeeded(parsed, options.Yes))
            {
                return Decline("there is no terminal to ask at, so add --yes");
            }

            if (!await Confirmation.AskAsync([], "Go on?", cancellationToken).ConfigureAwait(false))
            {
                return Decline("the answer was not yes");
            }

            var now = plan with { Cluster = await reader.ReadForPlanAsync(cancellationToken).ConfigureAwait(false) };
            if (now.Cluster.Problem is { } lately)
            {
                return Decline(ShownText.Of(lately));
            }

            if (!Confirmation.StillHolds(plan.Preview, now.Preview, "nothing was restarted: the plan has changed"))
            {
                return CommandLine.FailedExitCode;
            }
        }

        var run = new RestartRun(plan, reader, Console.Error);
        var hint = $"If this run is cut off, resume it with: {options.CutOffLine(parsed, plan)}";
        await Console.Error.WriteLineAsync(hint.AsMemory(), cancellationToken).ConfigureAwait(false);
        var trouble = await run.RunAsync(cancellationToken).ConfigureAwait(false);
        if (trouble is not null && run.Steps.Pending.Count == 0)
        {
            trouble += " No node is left to restart, so finish with 'fastlog cluster elect --execute'.";
        }

        report = report with
        {
            Restarted = run.Steps.Restarted,
            Trouble = trouble ?? await run.ElectAsync(cancellationToken).ConfigureAwait(false),
            ResumeCommand = trouble is null ? null : options.ResumeLine(parsed, run.Steps.Pending),
        };
        return End(report, isJson, trouble is null ? CommandLine.WarningExitCode : CommandLine.FailedExitCode);
    }

    private static int End(RestartReport report, bool isJson, int troubleExitCode)
    {
        var resume = report.ResumeCommand is { } line ? $" Then resume with:{Environment.NewLine}  {line}" : "";
        var exitCode = report.Trouble is { } text ? CommandLine.Fail(ShownText.Of(text) + resume, troubleExitCode) : 0;
        try
        {
            CommandOutput.Write(report, isJson, static (shown, writer) => writer.WriteLine(
                $"restarted {(shown.Restarted.Count > 0 ? LostQuorum.NameOf(shown.Restarted) : "no node")}"));
        }
        catch (OutputException e) when (e.IsReaderGone)
        {
            // A script must still learn from the exit code that nodes are left.
        }

        return exitCode;
    }

    private static int Decline(string reason) =>
        CommandLine.Fail($"nothing was restarted: {reason}", CommandLine.FailedExitCode);
}
