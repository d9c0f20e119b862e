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
        var findings = report.Checks.Where(check => check.CausedBy is null)
            .Select(check => (Check: check, Consequences: report.ConsequencesOf(check)));
        foreach (var (check, consequences) in findings.OrderBy(finding => finding.Check.Status == HealthStatus.Ok))
        {
            var status = consequences.Append(check).Max(one => one.Status) switch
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

            foreach (var one in consequences)
            {
                writer.WriteLine($"{"",7}  {one.Name.PadRight(width)}  - {ShownText.Of(one.Reason)}");
                // The cause's advice covers a warning. A failure may need a way out if that cannot be followed.
                if (one is { Status: HealthStatus.Failed, Advice: { } wayOut })
                {
                    writer.WriteLine($"{"",7}  {"".PadRight(width)}    {ShownText.Of(wayOut)}");
                }
            }
        }
    }

    // Of several findings with one name, the first gets them.
    private List<HealthCheck> ConsequencesOf(HealthCheck cause) => ReferenceEquals(
        cause,
        Checks.FirstOrDefault(one => one is { CausedBy: null, Status: > HealthStatus.Ok } && one.Name == cause.Name))
        ? [.. Checks.Where(one => one.CausedBy == cause.Name)]
        : [];
}
