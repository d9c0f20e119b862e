using System.CommandLine;
using FastLog.Server.Commands.Capacity;
using FastLog.Server.Commands.Clients;
using FastLog.Server.Commands.Demo;
using FastLog.Server.Commands.Health;
using FastLog.Server.Commands.Init;
using FastLog.Server.Commands.Moves;
using FastLog.Server.Commands.Repair;
using FastLog.Server.Commands.Restart;
using FastLog.Server.Commands.Restore;
using FastLog.Server.Commands.Zones;

namespace FastLog.Server.Commands;

/// <summary><c>fastlog cluster</c>: what the cluster is made of, and who leads and holds what.</summary>
internal static class ClusterCommand
{
    /// <summary>The command.</summary>
    public static Command Create() => new(
        "cluster", "Describe a cluster, check its health, change its nodes, replicas and features; run a demo cluster.")
    {
        Describe(),
        ClusterHealthCommand.Create(),
        EventsCommand.Create(),
        SafeToStopCommand.Create(),
        RestartCommand.Create(),
        Quorum(),
        ElectCommand.Create(),
        ReassignCommand.Create(),
        DrainCommand.Create(),
        BalanceCommand.Create(),
        AutoBalanceCommand.Create(),
        CordonCommand.Cordon(),
        CordonCommand.Uncordon(),
        VerifyCommand.Create(),
        SkipDamageCommand.Create(),
        RestoreCommand.Create(),
        FeaturesCommand.Create(),
        AddControllerCommand.Create(),
        RemoveControllerCommand.Create(),
        UnregisterCommand.Create(),
        ClientsCommand.Create(),
        CapacityCommand.Create(),
        ZonesCommand.Create(),
        InitCommand.Create(),
        DemoCommand.Create(),
        DemoNodeCommand.Create(),
    };

    private static Command Describe()
    {
        var (address, json) = (new ClusterAddress(), ClientCommand.Json());
        var command = new Command(
            "describe", "Show cluster id, controllers, brokers, versions, features and the metadata quorum.")
        {
            json,
        };
        address.AddTo(command);
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = address.Connect(parsed);
            var cluster = await admin.DescribeClusterAsync(cancellationToken).ConfigureAwait(false);
            ClusterOutput.Write(
                cluster,
                // Controllers tell only of each other.
                address.IsOfControllers(parsed)
                    ? []
                    : await admin.DescribeBrokersAsync(cancellationToken).ConfigureAwait(false),
                await admin.ListVersionsAsync(cancellationToken).ConfigureAwait(false),
                await admin.DescribeFeaturesAsync(cancellationToken).ConfigureAwait(false),
                await admin.DescribeQuorumAsync(cancellationToken).ConfigureAwait(false),
                parsed.GetValue(json));
        });
        return command;
    }

    private static Command Quorum()
    {
        var (address, json) = (new ClusterAddress(), ClientCommand.Json());
        var command = new Command(
            "quorum", "Show the metadata quorum: its leader, and the lag of each voter and observer.")
        {
            json,
        };
        address.AddTo(command);
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = address.Connect(parsed);
            QuorumOutput.Write(
                await admin.DescribeQuorumAsync(cancellationToken).ConfigureAwait(false), parsed.GetValue(json));
        });
        return command;
    }
}
