using FastLog.Cluster;
using FastLog.Configs;
using FastLog.Testing.Disk;
using static FastLog.Server.Tests.Advice.OperatedCluster;

namespace FastLog.Server.Tests.Advice;

/// <summary>The directory of a dynamic quorum's voter is emptied, and keeps its id.</summary>
[Trait("Speed", "Slow")]
public sealed class EmptiedVoterTests
{
    [Fact]
    public async Task Its_only_copies_are_offline_until_the_loss_is_accepted()
    {
        await using var cluster = new OperatedCluster(3);
        FormatDynamic(cluster);
        await cluster.StartAsync(1, 2, 3);
        await cluster.WriteAsync(3);
        var disk = cluster.DiskOf(3);
        await cluster.StopAsync(3);
        foreach (var name in disk.ListFiles("/data").Concat(disk.ListDirectories("/data")).Except(["meta.properties"]))
        {
            disk.Lose($"/data/{name}");
        }

        await cluster.StartAsync(3);

        await cluster.UntilAdvisedAsync("no-leader", "'fastlog cluster elect --unclean");
        await cluster.RunAsync("cluster elect --unclean --topic t:0 --execute");
        await cluster.UntilHealthyAsync(recordsCount: 0);
    }

    private static void FormatDynamic(OperatedCluster cluster)
    {
        const string Key = "controller.quorum.voters=";
        var voters = cluster.PropertiesOf(1).Single(one => one.StartsWith(Key))[Key.Length..].Split(',');
        var servers = string.Join(',', voters.Select(voter => voter[2..]));
        cluster.Properties.AddRange([Key, $"controller.quorum.bootstrap.servers={servers}"]);
        var controllers = Array.ConvertAll(
            voters, voter => InitialController.Parse($"{voter}:{Records.UuidText.Format(Guid.NewGuid())}"));
        foreach (var id in controllers.Select(controller => controller.NodeId))
        {
            var properties = ServerProperties.Empty.With([.. cluster.PropertiesOf(id), "log.dirs=/data"]);
            var format = new StorageFormat
            {
                Config = BrokerConfig.Parse(properties, "h").Config,
                ClusterId = ClusterId,
                Voters = InitialVoters.Listed,
                Controllers = controllers,
            };
            StorageFormatter.Format(format, cluster.DiskOf(id), TimeProvider.System);
        }
    }
}
