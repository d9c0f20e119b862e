using System.CommandLine;
using FastLog.Load.Loads;

namespace FastLog.Load.Commands;

/// <summary><c>groups</c>: many groups with members at rest, their heartbeats running.</summary>
internal static class GroupsCommand
{
    private const string Classic = "classic";
    private const string Consumer = "consumer";
    private const int PartitionsDefault = 10;
    private const double RestSecondsDefault = 30;

    /// <summary>Makes the command.</summary>
    public static Command Create()
    {
        Command command = new(
            "groups",
            "Start many groups and measure what their heartbeats cost while they are idle. Once all groups are stable, "
            + "runs for --duration-seconds (default 30). Ignores --records and --warmup-records.");
        Option<int> members = command.Positive("--members", "Members of each group.", 5);
        Option<string> protocol = command.Value(
            "--group-protocol",
            "Whether the leading member assigns partitions (classic) or the broker (consumer, KIP-848).",
            Classic);
        protocol.AcceptOnlyFromAmong(Classic, Consumer);
        Option<int> heartbeatInterval = command.Positive(
            "--heartbeat-interval-ms",
            "Heartbeat interval of classic members; with the consumer protocol the broker sets it.",
            3_000);
        Option<int> sessionTimeout = command.Positive(
            "--session-timeout-ms", "Session timeout of classic members.", 45_000);
        Option<int> stableTimeout = command.Positive(
            "--stable-timeout-ms", "Fail unless all groups are stable within this time.", 120_000);
        LoadOptions load = new(command, PartitionsDefault);
        GroupOptions groups = new(command);
        command.SetLoad(load, (parsed, cancellationToken) => new GroupLoad(
            load.TargetOf(parsed),
            new GroupSettings
            {
                GroupsCount = groups.GroupsOf(parsed),
                MembersPerGroup = parsed.GetValue(members),
                GroupPrefix = groups.PrefixOf(parsed),
                IsConsumerProtocol = parsed.GetValue(protocol) == Consumer,
                ConnectionsCount = groups.ConnectionsOf(parsed),
                HeartbeatIntervalMs = parsed.GetValue(heartbeatInterval),
                SessionTimeoutMs = parsed.GetValue(sessionTimeout),
                StableTimeoutMs = parsed.GetValue(stableTimeout),
            },
            load.ExtentOf(parsed, null).Duration ?? TimeSpan.FromSeconds(RestSecondsDefault)).RunAsync(cancellationToken));
        return command;
    }
}
