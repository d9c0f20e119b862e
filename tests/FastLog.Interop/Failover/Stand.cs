using System.Diagnostics;
using FastLog.Client;
using FastLog.Interop.Chaos;
using FastLog.Interop.Cluster;
using FastLog.Interop.Links;
using FastLog.Interop.Wire;

namespace FastLog.Interop.Failover;

/// <summary>Three nodes with default settings on machines of their own, and two clients that write to them.</summary>
internal sealed class Stand : IAsyncDisposable
{
    /// <summary>What is written to.</summary>
    public const string Topic = "measured";

    /// <summary>One for each node to lead.</summary>
    public const int Partitions = 3;

    /// <summary>Records are so large that a full disk soon lacks a page for them.</summary>
    public const int KeyBytes = 1_000;

    /// <summary>How often each client writes to each partition: no stall is told as shorter.</summary>
    public static readonly TimeSpan WritePace = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan CheckTime = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan WaitTimeMax = TimeSpan.FromMinutes(2);

    // A start takes all the processor that it can get, from the rows that measure meanwhile.
    private static readonly SemaphoreSlim Starting = new(1);

    private readonly string _name;
    private readonly List<ClusterNode> _struck = [];

    private Stand(string name, Machines machines, ServerCluster cluster)
    {
        _name = name;
        Machines = machines;
        Cluster = cluster;
        Load = new ClusterLoad(cluster, Topic, Partitions);
    }

    /// <summary>Where the logs of all nodes and of librdkafka lie in the end.</summary>
    public static string LogsPath { get; } = Path.Combine(Path.GetTempPath(), "logs");

    /// <summary>The network and the disks.</summary>
    public Machines Machines { get; }

    /// <summary>The nodes.</summary>
    public ServerCluster Cluster { get; }

    /// <summary>The clients.</summary>
    public ClusterLoad Load { get; }

    /// <summary>The writes of the client that asks every broker.</summary>
    public Flow Asking { get; } = new(Partitions, TimeProvider.System);

    /// <summary>The writes of librdkafka.</summary>
    public Flow Librdkafka { get; } = new(Partitions, TimeProvider.System);

    /// <summary>Whether neither client stalls.</summary>
    public bool IsSteady => Asking.IsSteady && Librdkafka.IsSteady;

    /// <summary>Returns when both clients write.</summary>
    /// <param name="name">What the logs of its nodes are called.</param>
    /// <param name="haveDisks">Whether the nodes have disks of their own, in memory.</param>
    /// <param name="properties">Settings of the nodes.</param>
    /// <param name="layout">The further devices of each node.</param>
    public static async Task<Stand> StartAsync(
        string name, bool haveDisks, IEnumerable<string> properties, DiskLayout layout = DiskLayout.Plain)
    {
        await Starting.WaitAsync();
        try
        {
            var machines = await Machines.MakeAsync(Partitions, haveDisks);
            var stand = new Stand(name, machines, await ServerCluster.StartOnAsync(machines, layout, [.. properties]));
            var (cluster, load) = (stand.Cluster, stand.Load);
            await cluster.CreateTopicAsync(Topic, Partitions, inSyncMin: 2);
            load.Add(new AskingWriter(load.History, stand.Asking, cluster.Nodes));
            var logPath = Path.Combine(Directory.CreateDirectory(LogsPath).FullName, $"{name}-librdkafka.log");
            load.Add(new LibrdkafkaWriter(load.History, stand.Librdkafka, cluster.BootstrapServers, logPath));
            await stand.UntilSteadyAsync();
            return stand;
        }
        finally
        {
            Starting.Release();
        }
    }

    /// <summary>Waits for something, but not for ever; says whether it came.</summary>
    public static async Task<bool> ComesAsync(Func<Task<bool>> isSo, TimeSpan timeMax)
    {
        var begunAt = Stopwatch.GetTimestamp();
        while (!await isSo())
        {
            if (Stopwatch.GetElapsedTime(begunAt) >= timeMax)
            {
                return false;
            }

            await Task.Delay(CheckTime);
        }

        return true;
    }

    /// <summary>Waits for something that has to come.</summary>
    public static async Task UntilAsync(string what, Func<Task<bool>> isSo) => Assert.True(
        await ComesAsync(isSo, WaitTimeMax), $"In {WaitTimeMax.TotalSeconds} s it did not come to this: {what}.");

    /// <summary>The partitions as one node sees them.</summary>
    public static async Task<Leadership[]> ViewOfAsync(ClusterNode node)
    {
        await using var client = await node.OpenAsync();
        return (await client.LeadershipsAsync().WaitAsync(WaitTimeMax))[Topic];
    }

    /// <summary>Chooses the node that was struck least, and gives it a role.</summary>
    public async Task<Victims> CastAsync(Role role)
    {
        while (true)
        {
            var active = await Cluster.ActiveControllerAsync();
            var victim = Cluster.Nodes
                .Where(node => role == Role.Any || (node == active) == (role == Role.Controller))
                .MinBy(node => _struck.Count(struck => struck == node))!;
            await LeadAsync(exceptId: role == Role.Follower ? victim.Id : 0);
            await UntilSteadyAsync();
            if (active == await Cluster.ActiveControllerAsync())
            {
                _struck.Add(victim);
                var other = Cluster.Nodes.Where(node => node != victim).ElementAt(_struck.Count % 2);
                return new Victims(victim, other, active);
            }
        }
    }

    /// <summary>Begins to measure the stalls of both clients anew.</summary>
    public void BeginWatch()
    {
        Asking.Begin();
        Librdkafka.Begin();
    }

    /// <summary>Waits until every node says that all replicas are in sync; one that was away may not know.</summary>
    public Task UntilInSyncAsync() => UntilAsync("all replicas are in sync", () =>
        AllSeeAsync(view => view.All(partition => partition.InSyncCount == Cluster.Nodes.Count)));

    /// <summary>Waits until neither client stalls.</summary>
    public Task UntilSteadyAsync() => UntilAsync("both clients write steadily", () => Task.FromResult(IsSteady));

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (var node in Cluster.Nodes)
        {
            File.Copy(node.LogPath, Path.Combine(LogsPath, $"{_name}-node-{node.Id}.log"));
        }

        await Load.DisposeAsync();
        await Cluster.DisposeAsync();
        await Machines.DisposeAsync();
    }

    private async Task<bool> AllSeeAsync(Func<Leadership[], bool> isSo) =>
        (await Task.WhenAll(Cluster.Nodes.Select(ViewOfAsync))).All(isSo);

    // Node 1 leads the first partition, and so on; the node that is left out comes last everywhere.
    private async Task LeadAsync(int exceptId)
    {
        var replicas = Enumerable.Range(0, Partitions).ToDictionary(
            partition => new TopicAndPartition(Topic, partition),
            IReadOnlyList<int>? (partition) => [.. Enumerable.Range(partition, Partitions)
                .Select(index => (index % Partitions) + 1).OrderBy(id => id == exceptId)]);
        var leaders = replicas.Values.Select(ids => ids![0]).ToArray();
        await UntilAsync($"nodes {string.Join(", ", leaders)} lead", async () =>
        {
            await Cluster.Admin.AlterPartitionReassignmentsAsync(replicas);
            if (await AllSeeAsync(view => view.Select(partition => partition.Leader).SequenceEqual(leaders)))
            {
                return true;
            }

            await Cluster.Admin.ElectLeadersAsync(LeaderElectionType.Preferred, replicas.Keys);
            return false;
        });
        await UntilInSyncAsync();
        BeginWatch();
    }
}
