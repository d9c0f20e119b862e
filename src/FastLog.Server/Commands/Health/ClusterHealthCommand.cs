using System.CommandLine;
using System.Diagnostics;
using FastLog.Client;
using FastLog.Cluster.Health;

namespace FastLog.Server.Commands.Health;

/// <summary><c>fastlog cluster health</c>: checks quorum, brokers, partitions and disks.</summary>
internal static class ClusterHealthCommand
{
    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(1);

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var wait = new Option<uint?>("--wait")
        {
            Description = "Repeat the checks until all pass, for at most this long. Useful for rolling restarts. "
                + "Warnings about Iceberg tables, groups, stored configs, backlogs, throttles, saturation and refused "
                + "writes are shown, but count as passed.",
            HelpName = "SECONDS",
        };
        var json = ClientCommand.Json();
        var command = new Command("health", "Check the quorum, brokers, partitions and disks, and say what to do.")
        {
            wait, ClientCommand.BootstrapServer(), json,
        };
        command.SetRun(async (parsed, cancellationToken) =>
        {
            var (started, seconds) = (Stopwatch.GetTimestamp(), parsed.GetValue(wait) ?? 0);
            var options = ClientCommand.Options(parsed);
            try
            {
                var report = await CheckAsync(options, cancellationToken).ConfigureAwait(false);
                while (!AllowsRestart(report) && Stopwatch.GetElapsedTime(started).TotalSeconds < seconds)
                {
                    await Task.Delay(LookPeriod, cancellationToken).ConfigureAwait(false);
                    report = await CheckAsync(options, cancellationToken).ConfigureAwait(false);
                }

                var exitCode = report.Write(parsed.GetValue(json));
                return parsed.GetValue(wait) is not null && AllowsRestart(report) ? 0 : exitCode;
            }
            catch (OperationCanceledException)
            {
                // Exit code 0 would have a script go on and stop the next broker.
                return CommandLine.Fail("interrupted before all checks passed", CommandLine.FailedExitCode);
            }
        });
        return command;
    }

    /// <summary>Checks once.</summary>
    public static Task<CheckReport> CheckAsync(ClientOptions options, CancellationToken cancellationToken) =>
        ClusterProbe.RunAsync(
            options,
            "brokers",
            async (admin, attendance, token) =>
                ClusterVerdict.Of(await new FactFinder(admin, attendance, token).ReadAsync().ConfigureAwait(false)),
            cancellationToken);

    // These warnings can last for days, and say nothing about whether the next broker may stop.
    private static bool AllowsRestart(CheckReport report) =>
        report.Checks.All(check => check.Status == HealthStatus.Ok || (check.Status == HealthStatus.Warning
            && (check.Name is TableChecks.Name or StoredConfigsCheck.Name or SaturationCheck.Name or GroupChecks.Name
                    or LimitChecks.CapacityName or LimitChecks.ThrottleName or ClientStateCheck.Name
                    or RefusedWritesCheck.Name
                || BacklogCheck.FindAdvice(check.Name) is not null)));
}
