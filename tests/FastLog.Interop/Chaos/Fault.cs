using FastLog.Interop.Cluster;

namespace FastLog.Interop.Chaos;

/// <summary>Something that happens to the nodes of a cluster and is over in the end.</summary>
/// <param name="Name">What it is called in the output.</param>
/// <param name="RunAsync">Lets it happen, and undoes it; all nodes run afterwards. It may tell more of it.</param>
/// <param name="Ends">Whose processes it ends.</param>
internal sealed record Fault(string Name, Func<ServerCluster, Victims, Task> RunAsync, Ends Ends = Ends.None)
{
    /// <summary>A broker whose session is that long is fenced when it is not heard of.</summary>
    public const int SessionTimeoutMs = 2_000;

    // Long enough for others to take over what the victim did, and for writes that go on without it.
    private static readonly TimeSpan Outlasting = TimeSpan.FromMilliseconds(SessionTimeoutMs * 1.5);

    // Longer than a broker's session with default settings.
    private static readonly TimeSpan Long = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan SlowSync = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan VerySlowSync = TimeSpan.FromSeconds(2);

    /// <summary>All that can happen.</summary>
    public static IReadOnlyList<Fault> All { get; } =
    [
        new("leader killed", (_, victims) => KillAsync(victims.Leader), Ends.Victims),
        new("active controller killed", (_, victims) => KillAsync(victims.ActiveController), Ends.Victims),
        new("two nodes killed", (_, victims) => KillAsync(victims.Leader, victims.Other), Ends.Victims),
        new("all nodes killed", (cluster, _) => KillAsync([.. cluster.Nodes]), Ends.All),
        new("leader paused", (_, victims) => PauseAsync(victims.Leader)),
        new("active controller paused", (_, victims) => PauseAsync(victims.ActiveController)),
        new("leader cut off, but not from clients", (cluster, victims) =>
            CutAsync(cluster, victims.Leader, isHeard: false, hears: false)),
        new("leader not heard by the others", (cluster, victims) =>
            CutAsync(cluster, victims.Leader, isHeard: false, hears: true)),
        new("active controller hears nobody", (cluster, victims) =>
            CutAsync(cluster, victims.ActiveController, isHeard: true, hears: false)),
        new("two nodes cut from each other", CutPairAsync),
        new("connections closed", CloseConnectionsAsync),
        new("leader cut off, another killed", CutAndKillAsync, Ends.Victims),
        new("rolling restart", (cluster, _) => RestartAllAsync(cluster), Ends.All) { IsPlanned = true },
        new("slow disk", (_, victims) => SlowDisk.HoldAsync(victims.Leader, SlowSync, Outlasting)),
        new(
            "full disk",
            (cluster, victims) => FullDisk.HoldAsync(cluster, victims.Leader, victims.Leader.DataPath, Outlasting),
            Ends.Victims),
    ];

    /// <summary>What lasts longer than a test run may, and what the cluster has to heal while it lasts.</summary>
    public static IReadOnlyList<Fault> Lasting { get; } =
    [
        new("leader's machine silent", (cluster, victims) => SilenceAsync(cluster, victims.Leader)),
        new("active controller's machine silent", (cluster, victims) =>
            SilenceAsync(cluster, victims.ActiveController)),
        new("very slow disk", (_, victims) => SlowDisk.HoldAsync(victims.Leader, VerySlowSync, Long)),
        new("all disks slow", (cluster, _) =>
            Task.WhenAll(cluster.Nodes.Select(node => SlowDisk.HoldAsync(node, VerySlowSync, Long)))),
        new("leader's disk hangs", (_, victims) => SlowDisk.HoldAsync(victims.Leader, SlowDisk.Hanging, Long)),
        new("active controller's disk hangs", (_, victims) =>
            SlowDisk.HoldAsync(victims.ActiveController, SlowDisk.Hanging, Long)),
        new("leader's disk hangs, another killed", HangAndKillAsync, Ends.Victims),
        .. OfDevice("second disk", DiskLayout.SecondDirectory),
        .. OfDevice("journal volume", DiskLayout.JournalVolume),
    ];

    /// <summary>Whether it lets writes pass before it strikes: only those behind its end prove something.</summary>
    public bool StrikesLate { get; init; }

    /// <summary>Whether leaders only hand over, and none fails.</summary>
    public bool IsPlanned { get; init; }

    // One device fails, and the node's others stay well.
    private static Fault[] OfDevice(string name, DiskLayout device)
    {
        return
        [
            new($"{name} hangs", async (_, victims) =>
            {
                await using var disk = await SlowDisk.HangAsync(OwnerOf(victims), device);
                await Task.Delay(Long);
            }),
            new($"{name} dies", (_, victims) => BreakAsync(OwnerOf(victims), isKilled: false), Ends.Victims),
            new($"{name} dies, killed", (_, victims) => BreakAsync(OwnerOf(victims), isKilled: true), Ends.Victims),
            new(
                $"{name} full",
                (cluster, victims) =>
                    FullDisk.HoldAsync(cluster, OwnerOf(victims), OwnerOf(victims).PathOf(device), Outlasting),
                Ends.Victims),
        ];

        ClusterNode OwnerOf(Victims victims) =>
            new[] { victims.Leader, victims.Other }.FirstOrDefault(node => node.Layout.HasFlag(device))
            ?? throw new FaultNotPossibleException($"neither victim has a {name}") { IsByChance = true };

        async Task BreakAsync(ClusterNode node, bool isKilled)
        {
            await using (await SlowDisk.BreakAsync(node, device))
            {
                await Task.Delay(Outlasting);
            }

            await (isKilled ? node.KillAsync() : node.TerminateAsync());
            await node.StartAsync();
        }
    }

    private static async Task KillAsync(params ClusterNode[] nodes)
    {
        await Task.WhenAll(nodes.Select(node => node.KillAsync()));
        await Task.WhenAll(nodes.Select(node => node.StartAsync()));
    }

    private static async Task PauseAsync(ClusterNode node)
    {
        node.Pause();
        await Task.Delay(Outlasting);
        node.Continue();
    }

    // The relay's kernel still takes connections; tools/faults/failover.sh has machines that drop packets.
    private static async Task SilenceAsync(ServerCluster cluster, ClusterNode node)
    {
        node.Pause();
        foreach (var other in cluster.Nodes.Where(other => other != node))
        {
            cluster.Links!.Cut(node.Id, other.Id);
            cluster.Links.Cut(other.Id, node.Id);
        }

        // It wakes up alone, with all its timers overdue.
        await Task.Delay(Long);
        node.Continue();
        await Task.Delay(Outlasting);
        cluster.Links!.Mend();
    }

    private static async Task HangAndKillAsync(ServerCluster cluster, Victims victims)
    {
        await using (await SlowDisk.BeginAsync(victims.Leader, SlowDisk.Hanging))
        {
            await Task.Delay(Outlasting);
            await victims.Other.KillAsync();
            await Task.Delay(Outlasting);
        }

        await victims.Other.StartAsync();
    }

    private static async Task CutAsync(ServerCluster cluster, ClusterNode node, bool isHeard, bool hears)
    {
        foreach (var other in cluster.Nodes.Where(other => other != node))
        {
            if (!isHeard)
            {
                cluster.Links!.Cut(node.Id, other.Id);
            }

            if (!hears)
            {
                cluster.Links!.Cut(other.Id, node.Id);
            }
        }

        await Task.Delay(Outlasting);
        cluster.Links!.Mend();
    }

    private static async Task CutPairAsync(ServerCluster cluster, Victims victims)
    {
        cluster.Links!.Cut(victims.Leader.Id, victims.Other.Id);
        cluster.Links.Cut(victims.Other.Id, victims.Leader.Id);
        await Task.Delay(Outlasting);
        cluster.Links.Mend();
    }

    private static async Task CloseConnectionsAsync(ServerCluster cluster, Victims victims)
    {
        for (var time = 0; time < 10; time++)
        {
            cluster.Links!.CloseConnections();
            await Task.Delay(Outlasting / 10);
        }
    }

    // The last of three nodes has to wait for one of the others.
    private static async Task CutAndKillAsync(ServerCluster cluster, Victims victims)
    {
        var cut = CutAsync(cluster, victims.Leader, isHeard: false, hears: false);
        await Task.Delay(Outlasting / 2);
        await victims.Other.KillAsync();
        await cut;
        await victims.Other.StartAsync();
    }

    private static async Task RestartAllAsync(ServerCluster cluster)
    {
        foreach (var node in cluster.Nodes)
        {
            await node.TerminateAsync();
            await node.StartAsync();
            await cluster.UntilSeenAsync(cluster.Nodes.Count);
        }
    }
}
