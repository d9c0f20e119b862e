using System.CommandLine;
using System.Diagnostics;
using FastLog.Client;
using FastLog.Cluster.Health;
using FastLog.Operations.Presence;

namespace FastLog.Server.Commands.Health;

/// <summary><c>fastlog cluster safe-to-stop</c>: tells a rolling restart when to go on.</summary>
internal static class SafeToStopCommand
{
    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(1);

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var node = new Argument<int>("node") { Description = "A broker's or controller's node.id.", HelpName = "NODE" };
        var wait = new Option<uint?>("--wait")
        {
            Description = "Repeat the checks until none fails, for at most this long.",
            HelpName = "SECONDS",
        };
        var json = ClientCommand.Json();
        var command = new Command(
            "safe-to-stop",
            "Check whether a node can be stopped without making partitions or the metadata quorum unavailable.")
        {
            node, wait, ClientCommand.BootstrapServer(), json,
        };
        command.SetRun(async (parsed, cancellationToken) =>
        {
            var (started, seconds) = (Stopwatch.GetTimestamp(), parsed.GetValue(wait) ?? 0);
            var (options, id) = (ClientCommand.Options(parsed), parsed.GetValue(node));
            try
            {
                var report = await CheckAsync(options, id, cancellationToken).ConfigureAwait(false);
                while (report.Status == HealthStatus.Failed && Stopwatch.GetElapsedTime(started).TotalSeconds < seconds)
                {
                    await Task.Delay(LookPeriod, cancellationToken).ConfigureAwait(false);
                    report = await CheckAsync(options, id, cancellationToken).ConfigureAwait(false);
                }

                return report.Write(parsed.GetValue(json));
            }
            catch (OperationCanceledException)
            {
                // Exit code 0 would have a script stop the node.
                return CommandLine.Fail("interrupted before the node was safe to stop", CommandLine.FailedExitCode);
            }
        });
        return command;
    }

    /// <summary>Checks once. What is not known to be safe is not safe.</summary>
    public static Task<CheckReport> CheckAsync(
        ClientOptions options, int nodeId, CancellationToken cancellationToken) =>
        ClusterProbe.RunAsync(
            options,
            "cluster",
            async (admin, attendance, token) =>
                CheckReport.Of(await ReadAsync(admin, attendance, nodeId, token).ConfigureAwait(false)),
            cancellationToken);

    private static async Task<IReadOnlyList<HealthCheck>> ReadAsync(
        AdminClient admin, Attendance attendance, int nodeId, CancellationToken cancellationToken)
    {
        if (PresenceChecks.NoController(attendance, new Causes()) is { } lost)
        {
            return [lost];
        }

        if (attendance.Quorum is not { } quorum)
        {
            return [PresenceChecks.Undescribed(attendance.QuorumFailure!) with { Name = "cluster" }];
        }

        var brokers = attendance.Brokers;
        int[] known =
        [
            .. brokers.Select(broker => broker.NodeId)
                .Union(quorum.Voters.Concat(quorum.Observers).Select(replica => replica.NodeId)).Order(),
        ];
        if (!known.Contains(nodeId))
        {
            return [HealthCheck.Failed("node", $"there is no node {nodeId}", $"Nodes: {HealthCheck.Some(known)}.")];
        }

        var checks = StopChecks.Of(nodeId, attendance);

        // A broker that is not listed may only lack this listener.
        if (brokers.Any(broker => broker.NodeId == nodeId && broker.IsFenced))
        {
            return [checks.Quorum(quorum), HealthCheck.Ok("partitions", $"node {nodeId} serves no partitions")];
        }

        var topics = await admin.ListTopicsAsync(cancellationToken).ConfigureAwait(false);
        var partitions = await PartitionState.ReadAsync(admin, topics, cancellationToken).ConfigureAwait(false);
        return [checks.Quorum(quorum), .. checks.Partitions(partitions)];
    }
}
