using System.CommandLine;
using FastLog.Load.Loads;

namespace FastLog.Load.Commands;

/// <summary><c>commits</c>: a storm of offset commits by many groups.</summary>
internal static class CommitsCommand
{
    private const int ClosedInFlightMax = 4;
    private const int OpenInFlightMax = 1_000;

    /// <summary>Makes the command.</summary>
    public static Command Create()
    {
        Command command = new(
            "commits",
            "Commit offsets for many groups, then verify that the broker has each group's last acknowledged commit. "
            + "Each commit covers --partitions offsets and counts as one record.");
        Option<double?> rate = command.PositiveIfAny<double>(
            "--rate",
            "Open loop: send this many commits per second across all connections, on schedule, without waiting for "
            + "earlier ones; latency counts from the scheduled time. Default: closed loop.",
            "COMMITS_PER_SECOND");
        Option<int?> inFlight = command.PositiveIfAny<int>(
            "--in-flight-max",
            $"Maximum commits in flight per connection. Default: {ClosedInFlightMax}, or {OpenInFlightMax} with "
            + "--rate.",
            "N");
        LoadOptions load = new(command, partitionsDefault: 1);
        GroupOptions groups = new(command);
        command.SetLoad(load, (parsed, cancellationToken) => new CommitLoad(
            load.TargetOf(parsed),
            new CommitSettings
            {
                ConnectionsCount = groups.ConnectionsOf(parsed),
                GroupsCount = groups.GroupsOf(parsed),
                GroupPrefix = groups.PrefixOf(parsed),
                PartitionsCount = load.TargetOf(parsed).PartitionsCount,
                RateCommitsPerSecond = parsed.GetValue(rate),
                InFlightMax = parsed.GetValue(inFlight) ?? (parsed.GetValue(rate) is null ? ClosedInFlightMax : OpenInFlightMax),
            },
            load.ExtentOf(parsed, parsed.GetValue(rate))).RunAsync(cancellationToken));
        return command;
    }
}
