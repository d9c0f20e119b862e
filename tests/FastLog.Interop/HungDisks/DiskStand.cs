using FastLog.Client;
using FastLog.Interop.Cluster;
using FastLog.Interop.Failover;
using FastLog.Interop.Replicas;
using FastLog.Interop.Wire;

namespace FastLog.Interop.HungDisks;

/// <summary>Three nodes with default timeouts, each on two data disks and a journal volume that can hang.</summary>
internal sealed class DiskStand(LoopDevices devices, ServerCluster cluster) : IAsyncDisposable
{
    public const short NodesCount = 3;

    /// <summary>Each data disk leads one partition of each topic, the coordinators' too, and follows two.</summary>
    public const int Partitions = 2 * NodesCount;

    public const string Synced = "synced";
    public const string Unsynced = "unsynced";
    public const string Transacted = "transacted";
    public const string Empty = "empty";

    private const string Offsets = "__consumer_offsets";
    private const string TransactionStates = "__transaction_state";

    private static readonly string[] Topics = [Synced, Unsynced, Transacted, Offsets, TransactionStates];

    private static readonly string[] Properties =
    [
        "min.insync.replicas=2",
        "auto.create.topics.enable=false",
        $"offsets.topic.num.partitions={Partitions}",
        $"transaction.state.log.num.partitions={Partitions}",

        // Rolls, deletions and checkpoints fall into every hang.
        "log.roll.ms=4000",
        "log.segment.delete.delay.ms=1000",
        "log.retention.check.interval.ms=2000",
        "log.flush.offset.checkpoint.interval.ms=2000",
    ];

    private readonly List<ClusterNode> _struck = [];

    public ServerCluster Cluster => cluster;

    public static async Task<DiskStand> StartAsync(LoopDevices devices)
    {
        for (var id = 1; id <= NodesCount; id++)
        {
            await devices.MakeAsync(id);
        }

        return new DiskStand(devices, await ServerCluster.StartOnDisksAsync(NodesCount, devices.FolderOf, Properties));
    }

    /// <summary>Makes the topics one after the other, so that their partitions take turns on the disks.</summary>
    public async Task<Traffic> StartTrafficAsync()
    {
        foreach (var node in cluster.Nodes)
        {
            await devices.AddUserAsync(node);
        }

        foreach (var topic in new[] { Synced, Unsynced, Transacted })
        {
            var syncsAfter = topic == Unsynced ? long.MaxValue : 1;
            await cluster.Admin.CreateTopicAsync(new NewTopic(topic, Partitions, NodesCount)
            {
                Configs = new Dictionary<string, string> { ["flush.messages"] = $"{syncsAfter}" },
            });
            await UntilSpreadAsync(topic);
        }

        await cluster.CoordinatorAsync("first");
        await UntilSpreadAsync(Offsets);
        await using var producer = cluster.OpenProducer("first");
        await producer.InitTransactionsAsync();
        await UntilSpreadAsync(TransactionStates);
        await cluster.CreateTopicAsync(Empty, partitions: 1);
        return new Traffic(cluster);
    }

    /// <summary>Gives a role to the node that was struck least: each fault doubles its time to come back.</summary>
    public async Task<ClusterNode> CastAsync(Role role, Traffic traffic)
    {
        while (true)
        {
            var active = await cluster.ActiveControllerAsync();
            var victim = cluster.Nodes.Where(node => (node == active) == (role == Role.Controller))
                .MinBy(node => _struck.Count(struck => struck == node))!;
            await LeadAsync(exceptId: role == Role.Follower ? victim.Id : 0);
            await traffic.UntilGoneOnAsync();
            if (active == await cluster.ActiveControllerAsync())
            {
                _struck.Add(victim);
                return victim;
            }
        }
    }

    /// <summary>Has a device hang for as long as something else runs.</summary>
    public async Task HangAsync(ClusterNode victim, Device device, Hang hang, Func<Task> meanwhile)
    {
        await devices.HangAsync(victim.Id, device, hang);
        try
        {
            await meanwhile();
        }
        finally
        {
            await devices.ThawAsync();
        }
    }

    /// <summary>Whether a replica has left its ISR. Until then, short pauses only show that the hang missed.</summary>
    public async Task<bool> IsFeltAsync(ClusterNode victim) =>
        (await ViewOfAsync(cluster.Nodes.First(node => node != victim))).Any(seen => seen.InSyncCount < NodesCount);

    public Task UntilInSyncAsync() => cluster.UntilAsync(
        "all replicas are in sync", () => AllSeeAsync(view => view.All(seen => seen.InSyncCount == NodesCount)));

    public ValueTask DisposeAsync() => cluster.DisposeAsync();

    private static async Task<Leadership[]> ViewOfAsync(ClusterNode node)
    {
        await using var client = await node.OpenAsync();
        var view = await client.LeadershipsAsync().WaitAsync(ServerCluster.WaitTimeMax);
        return [.. Topics.SelectMany(topic => view[topic])];
    }

    private async Task<bool> AllSeeAsync(Func<Leadership[], bool> isSo) =>
        (await Task.WhenAll(cluster.Nodes.Select(ViewOfAsync))).All(isSo);

    private Task UntilSpreadAsync(string topic) => cluster.UntilAsync(
        $"every disk has a partition of {topic} to lead",
        () => Task.FromResult(cluster.Nodes.All(node => node.LogDirectories.All(disk =>
            Enumerable.Range(0, Partitions).Where(partition => partition % NodesCount == node.Id - 1)
                .Any(partition => Directory.Exists(Path.Combine(disk, $"{topic}-{partition}")))))));

    // Node 1 leads the first partition, and so on; the node that is left out comes last everywhere.
    private async Task LeadAsync(int exceptId)
    {
        var replicas = Topics
            .SelectMany(_ => Enumerable.Range(0, Partitions), (topic, index) => new TopicAndPartition(topic, index))
            .ToDictionary(key => key, IReadOnlyList<int>? (key) => [.. Enumerable.Range(key.Partition, NodesCount)
                .Select(index => (index % NodesCount) + 1).OrderBy(id => id == exceptId)]);
        var wanted = replicas.Values.Select(ids => new Leadership(ids![0], NodesCount)).ToArray();
        await Stand.UntilAsync("the chosen nodes lead", async () =>
        {
            await UntilInSyncAsync();
            await cluster.Admin.AlterPartitionReassignmentsAsync(replicas);
            await cluster.Admin.ElectLeadersAsync(LeaderElectionType.Preferred, replicas.Keys);
            return await AllSeeAsync(view => view.SequenceEqual(wanted));
        });
    }
}
