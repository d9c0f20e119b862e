using System.Diagnostics;
using System.Globalization;
using System.Net;
using FastLog.Client;
using FastLog.Interop.Harness;
using FastLog.Interop.Links;

namespace FastLog.Interop.Cluster;

/// <summary>A cluster of <c>fastlog server</c> processes on one computer, gone with its data when disposed.</summary>
internal sealed class ServerCluster : IAsyncDisposable
{
    /// <summary>What takes longer will never come, however busy the machine is.</summary>
    public static readonly TimeSpan WaitTimeMax = TimeSpan.FromMinutes(4);

    private static readonly TimeSpan WaitCheckTime = TimeSpan.FromMilliseconds(20);

    private readonly DataDirectory _data = new();

    private ServerCluster(
        int controllers,
        int brokers,
        bool isCombined,
        NodeLinks? links,
        string[] properties,
        Machines? machines = null,
        DiskLayout[]? layouts = null,
        Func<int, string>? disksOf = null)
    {
        Links = links;
        var count = isCombined ? brokers : controllers + brokers;
        var clusterId = Convert.ToBase64String(Guid.NewGuid().ToByteArray())[..22].Replace('+', '-').Replace('/', '_');
        var controllerPorts = Enumerable.Range(0, controllers).Select(_ => LoopbackPort.Free()).ToArray();
        var controllerWays = controllerPorts.Select((port, index) => links?.PortTo(index + 1, port) ?? port).ToArray();
        var voters = string.Join(',', controllerWays.Select((port, at) => $"{at + 1}@{AddressOf(at + 1)}:{port}"));
        Nodes = [.. Enumerable.Range(1, count).Select(id =>
        {
            var isController = id <= controllers;
            var brokerPort = isCombined || !isController ? LoopbackPort.Free() : 0;
            string[] listeners =
            [
                .. brokerPort != 0 ? [$"PLAINTEXT://{AddressOf(id)}:{brokerPort}"] : Array.Empty<string>(),
                .. isController ? [$"CONTROLLER://{AddressOf(id)}:{controllerPorts[id - 1]}"] : Array.Empty<string>(),
            ];
            string[] linked = [];
            if (links is not null)
            {
                var port = LoopbackPort.Free();
                linked =
                [
                    "inter.broker.listener.name=NODES",
                    "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,NODES:PLAINTEXT,CONTROLLER:PLAINTEXT",
                    $"advertised.listeners=PLAINTEXT://127.0.0.1:{brokerPort},"
                        + $"NODES://127.0.0.1:{links.PortTo(id, port)},"
                        + $"CONTROLLER://127.0.0.1:{controllerWays[id - 1]}",
                ];
                listeners = [.. listeners, $"NODES://127.0.0.1:{port}"];
            }

            var home = Directory.CreateDirectory(Path.Combine(_data.Path, $"node-{id}")).FullName;
            var file = Path.Combine(home, "server.properties");
            var dataPath = Path.Combine(disksOf?.Invoke(id) ?? machines?[id].Disk?.Path ?? home, "data");
            var node = new ClusterNode(id, brokerPort, file, dataPath, links, machines?[id])
            {
                Layout = layouts?[id - 1] ?? DiskLayout.Plain,
            };
            string[] journal = node.Layout.HasFlag(DiskLayout.JournalVolume)
                ? [$"log.flush.journal.dir={Directory.CreateDirectory(node.PathOf(DiskLayout.JournalVolume)).FullName}"]
                : [];
            File.WriteAllLines(file,
            [
                $"process.roles={(brokerPort == 0 ? "controller" : isController ? "broker,controller" : "broker")}",
                $"node.id={id}",
                $"cluster.id={clusterId}",
                $"controller.quorum.voters={voters}",
                "controller.listener.names=CONTROLLER",
                $"listeners={string.Join(',', listeners)}",
                $"log.dirs={string.Join(',', node.LogDirectories)}",
                .. journal,
                // strace cannot tell which file an asynchronous call is about, so it could not fail one disk alone.
                .. node.LogDirectories.Length > 1 && disksOf is null
                    ? ["num.sync.threads.per.data.dir=1"]
                    : Array.Empty<string>(),
                "http.listeners=",
                "group.initial.rebalance.delay.ms=0",
                "offsets.topic.num.partitions=3",
                .. linked,
                .. properties,
            ]);
            return node;
        })];
        BootstrapServers = string.Join(',', Brokers.Select(node => node.BrokerEndPoint));
        Admin = new AdminClient(new ClientOptions { BootstrapServers = BootstrapServers, RetryBackoffMs = 10 });

        IPAddress AddressOf(int id) => machines?[id].Address ?? IPAddress.Loopback;
    }

    /// <summary>All nodes; their ids count from 1.</summary>
    public IReadOnlyList<ClusterNode> Nodes { get; }

    /// <summary>Those that store records.</summary>
    public IEnumerable<ClusterNode> Brokers => Nodes.Where(node => node.IsBroker);

    /// <summary>The network between the nodes, where it can be cut.</summary>
    public NodeLinks? Links { get; }

    /// <summary>What a client is given to connect to.</summary>
    public string BootstrapServers { get; }

    /// <summary>A client for questions about the cluster.</summary>
    public AdminClient Admin { get; }

    /// <summary>Configures nodes that are broker and controller each, for <see cref="StartStoppedAsync"/>.</summary>
    public static ServerCluster CreateCombined(int count, params string[] properties) =>
        new(count, count, isCombined: true, links: null, properties);

    /// <summary>Starts nodes that are broker and controller each.</summary>
    public static Task<ServerCluster> StartCombinedAsync(int count, params string[] properties) =>
        StartAsync(CreateCombined(count, properties));

    /// <summary>The same, one for each layout, with links between them that can be cut.</summary>
    public static Task<ServerCluster> StartLinkedAsync(DiskLayout[] layouts, params string[] properties) => StartAsync(
        new(layouts.Length, layouts.Length, isCombined: true, new NodeLinks(), properties, layouts: layouts));

    /// <summary>The same, each on a machine of its own.</summary>
    public static Task<ServerCluster> StartOnAsync(Machines machines, DiskLayout layout, params string[] properties)
    {
        var count = machines.Count;
        DiskLayout[] layouts = [.. Enumerable.Repeat(layout, count)];
        return StartAsync(new(count, count, isCombined: true, links: null, properties, machines, layouts));
    }

    /// <summary>The same, each with all devices, which are mounted in the folder that its id gives.</summary>
    public static Task<ServerCluster> StartOnDisksAsync(int count, Func<int, string> disksOf, string[] properties)
    {
        DiskLayout[] layouts = [.. Enumerable.Repeat(DiskLayout.SecondDirectory | DiskLayout.JournalVolume, count)];
        return StartAsync(new(count, count, isCombined: true, links: null, properties, null, layouts, disksOf));
    }

    /// <summary>Starts brokers of which the first is the only controller too.</summary>
    public static Task<ServerCluster> StartWithOneControllerAsync(int brokers, params string[] properties) =>
        StartAsync(new ServerCluster(controllers: 1, brokers, isCombined: true, links: null, properties));

    /// <summary>Starts controllers, which get the first ids, and brokers apart from them.</summary>
    public static Task<ServerCluster> StartApartAsync(int controllers, int brokers, params string[] properties) =>
        StartAsync(new ServerCluster(controllers, brokers, isCombined: false, links: null, properties));

    /// <summary>The node with an id.</summary>
    public ClusterNode Node(int id) => Nodes[id - 1];

    /// <summary>The node whose controller is active.</summary>
    public async Task<ClusterNode> ActiveControllerAsync() => Node((await Admin.DescribeQuorumAsync()).LeaderId);

    /// <summary>The broker that leads a partition.</summary>
    public async Task<ClusterNode> LeaderAsync(string topic, int partition)
    {
        var leader = -1;
        await UntilAsync($"{topic}-{partition} has a leader", async () =>
            (leader = (await Admin.DescribeTopicAsync(topic)).Partitions[partition].LeaderId) > 0);
        return Node(leader);
    }

    /// <summary>The same, once that broker knows it too.</summary>
    public async Task<ClusterNode> ServingLeaderAsync(string topic, int partition)
    {
        ClusterNode leader = null!;
        await UntilAsync($"the leader of {topic}-{partition} serves it", async () =>
        {
            leader = await LeaderAsync(topic, partition);
            await using var client = await leader.OpenAsync();
            return await client.ServesAsync(topic, partition);
        });
        return leader;
    }

    /// <summary>The broker that coordinates a group.</summary>
    public async Task<ClusterNode> CoordinatorAsync(string group)
    {
        await using var client = await Brokers.First(node => node.IsRunning).OpenAsync();
        return Node(await client.CoordinatorAsync(group));
    }

    /// <summary>Makes a topic with a replica on every broker, and waits until it is shown in sync.</summary>
    public async Task CreateTopicAsync(string topic, int partitions, int inSyncMin = 1)
    {
        await Admin.CreateTopicAsync(new NewTopic(topic, partitions, (short)Brokers.Count())
        {
            Configs = new Dictionary<string, string>
            {
                ["min.insync.replicas"] = inSyncMin.ToString(CultureInfo.InvariantCulture),
            },
        });
        await UntilKnownAsync(topic);
        await UntilInSyncAsync(topic);
    }

    /// <summary>Makes a topic of one partition on these brokers, and waits until it is shown in sync.</summary>
    public async Task CreateTopicOnAsync(string topic, int[] replicas, params string[] configs)
    {
        await Admin.CreateTopicAsync(new NewTopic(topic)
        {
            Replicas = [replicas],
            Configs = configs.Select(config => config.Split('=')).ToDictionary(pair => pair[0], pair => pair[1]),
        });
        await UntilKnownAsync(topic);
        await UntilInSyncAsync(topic);
    }

    /// <summary>Gives a topic's first partition these replicas, and waits until it has them.</summary>
    public Task ReassignAsync(string topic, params int[] replicas) => UntilAsync($"{topic} is moved", async () =>
    {
        await Admin.AlterPartitionReassignmentsAsync(
            new Dictionary<TopicAndPartition, IReadOnlyList<int>?> { [new(topic, 0)] = replicas });
        return (await Admin.DescribeTopicAsync(topic)).Partitions[0].Replicas.SequenceEqual(replicas);
    });

    /// <summary>Ends all nodes in the same moment, as a power cut does.</summary>
    public Task KillAllAsync()
    {
        // None may live to see that another has gone.
        foreach (var node in Nodes.Where(node => node.IsRunning))
        {
            node.Pause();
        }

        return Task.WhenAll(Nodes.Select(node => node.KillAsync()));
    }

    /// <summary>Starts the nodes that do not run, and waits until clients see all brokers.</summary>
    public async Task StartStoppedAsync()
    {
        await Task.WhenAll(Nodes.Where(node => !node.IsRunning).Select(node => node.StartAsync()));
        await UntilSeenAsync(Brokers.Count());
    }

    /// <summary>Waits until clients see so many brokers.</summary>
    public Task UntilSeenAsync(int count) => UntilAsync($"{count} brokers are seen", async () =>
        (await Admin.DescribeBrokersAsync()).Count(broker => !broker.IsFenced) == count);

    /// <summary>Waits until every running broker knows a topic. Only the one that was asked to make it does so at
    /// once.</summary>
    public async Task UntilKnownAsync(string topic)
    {
        foreach (var broker in Brokers.Where(node => node.IsRunning))
        {
            await using var client = await broker.OpenAsync();
            await UntilAsync($"node {broker.Id} knows {topic}", async () =>
                (await client.TopicsAsync()).Contains(topic));
        }
    }

    /// <summary>Waits until every replica of a topic is in sync.</summary>
    public Task UntilInSyncAsync(string topic) => UntilAsync($"all replicas of {topic} are in sync", async () =>
        (await Admin.DescribeTopicAsync(topic)).Partitions
            .All(partition => partition.LeaderId > 0 && partition.Isr.Count == partition.Replicas.Count));

    /// <summary>Waits for something that is asked of the cluster, and tells what all nodes wrote when it does not
    /// come.</summary>
    public async Task UntilAsync(string what, Func<Task<bool>> isSo)
    {
        var begin = Stopwatch.GetTimestamp();
        while (true)
        {
            var reason = "";
            try
            {
                if (await isSo())
                {
                    return;
                }
            }
            catch (KafkaException e)
            {
                // Nobody to ask at this moment, or somebody who does not know yet.
                reason = e.Message;
            }

            AssertNoWrongThread();
            if (Stopwatch.GetElapsedTime(begin) >= WaitTimeMax)
            {
                Assert.Fail($"In {WaitTimeMax.TotalSeconds} s it did not come to this: {what}. {reason}\n"
                    + string.Join('\n', Nodes.Select(node => node.Output)));
            }

            await Task.Delay(WaitCheckTime);
        }
    }

    /// <summary>Fails when a node has ended for a call to a disk, so that nobody waits for it.</summary>
    public void AssertNoWrongThread()
    {
        foreach (var node in Nodes.Where(node => !node.IsRunning))
        {
            DiskThreads.AssertNoneWrong(node.Output);
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await Admin.DisposeAsync();
        try
        {
            await Task.WhenAll(Nodes.Select(node => node.DisposeAsync().AsTask()));
        }
        finally
        {
            if (Links is not null)
            {
                await Links.DisposeAsync();
            }

            _data.Dispose();
        }
    }

    private static async Task<ServerCluster> StartAsync(ServerCluster cluster)
    {
        try
        {
            await cluster.StartStoppedAsync();
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }
}
