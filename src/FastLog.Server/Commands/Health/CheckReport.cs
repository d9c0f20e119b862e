using FastLog.Cluster.Health;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Health;

/// <summary>What <c>cluster health</c> and <c>doctor</c> print.</summary>
/// <param name="Status">The worst outcome.</param>
/// <param name="Checks">What was checked.</param>
internal sealed record CheckReport(HealthStatus Status, IReadOnlyList<HealthCheck> Checks)
{
    /// <summary>The report of some checks.</summary>
    public static CheckReport Of(IReadOnlyList<HealthCheck> checks) => new(checks.Max(check => check.Status), checks);

    /// <summary>Prints it, and returns the exit code.</summary>
    public int Write(bool isJson, TextWriter? writer = null)
    {
        CommandOutput.Write(this, isJson, WriteForPeople, writer);
        return ExitCode();
    }

    /// <summary>The exit code of a command that ends with it.</summary>
    public int ExitCode() => Status switch
    {
        HealthStatus.Ok => 0,
        HealthStatus.Warning => CommandLine.WarningExitCode,
        _ => CommandLine.FailedExitCode,
    };

    private static void WriteForPeople(CheckReport report, TextWriter writer)
    {
        var width = report.Checks.Max(check => check.Name.Length);
        foreach (var check in report.Checks)
        {
            var status = check.Status switch
            {
                HealthStatus.Ok => Colours.Paint("ok     ", Colour.Green, writer),
                HealthStatus.Warning => Colours.Paint("warning", Colour.Yellow, writer),
                _ => Colours.Paint("failed ", Colour.Red, writer),
            };
            writer.WriteLine($"{status}  {check.Name.PadRight(width)}  {ShownText.Of(check.Reason)}");
            if (check.Advice is { } advice)
            {
                writer.WriteLine($"{"",7}  {"".PadRight(width)}  {ShownText.Of(advice)}");
            }
        }
    }
}
