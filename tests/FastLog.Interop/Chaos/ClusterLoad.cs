using System.Diagnostics;
using FastLog.Interop.Cluster;
using FastLog.Interop.Wire;

namespace FastLog.Interop.Chaos;

/// <summary>Clients that write to a topic of a cluster and read it while things happen to the nodes, and their
/// history, which is judged in the end.</summary>
internal sealed class ClusterLoad : IAsyncDisposable
{
    private readonly ServerCluster _cluster;
    private readonly string _topic;
    private readonly int _partitions;
    private readonly int _slowdown;
    private readonly List<IWriter> _writers = [];
    private readonly List<IAsyncDisposable> _readers = [];

    /// <summary>Has no clients yet. Those that it starts work so many times slower than usual.</summary>
    public ClusterLoad(ServerCluster cluster, string topic, int partitions, int slowdown = 1)
    {
        _cluster = cluster;
        _topic = topic;
        _partitions = partitions;
        _slowdown = slowdown;
    }

    /// <summary>What the clients tell.</summary>
    public History History { get; } = new();

    /// <summary>What is written to.</summary>
    public string Topic => _topic;

    /// <summary>The group that reads, once there is one.</summary>
    public string GroupName => $"readers-of-{_topic}";

    /// <summary>Makes a topic with a replica on every broker, two of which must have a record before it is
    /// acknowledged, and begins to write to it with our client. Returns when every partition has acknowledged
    /// something.</summary>
    public static async Task<ClusterLoad> StartAsync(
        ServerCluster cluster, string topic, int partitions, int slowdown = 1)
    {
        await cluster.CreateTopicAsync(topic, partitions, inSyncMin: 2);
        var load = new ClusterLoad(cluster, topic, partitions, slowdown);
        load.Add(new OwnWriter(load.History, cluster.BootstrapServers, topic, partitions, slowdown));
        await load.BeginOutage().Over.WaitAsync(ServerCluster.WaitTimeMax);
        return load;
    }

    /// <summary>Takes over a writer that tells <see cref="History"/> what it does.</summary>
    public void Add(IWriter writer) => _writers.Add(writer);

    /// <summary>Lets kafkajs write too: idempotent, or with default settings under a name that begins with
    /// <c>plain</c>.</summary>
    public async Task AddKafkaJsAsync(string name)
    {
        _writers.Add(
            await KafkaJsWriter.StartAsync(History, _cluster.BootstrapServers, _topic, _partitions, name, _slowdown));
        await UntilToldAsync(HistoryKind.Acknowledged, name, partition: 0);
    }

    /// <summary>Lets kcat write to the last partition too.</summary>
    public Task AddKcatAsync()
    {
        _writers.Add(new KcatWriter(History, _cluster.BootstrapServers, _topic, _partitions - 1, _slowdown));
        return UntilToldAsync(HistoryKind.Acknowledged, "kcat", _partitions - 1);
    }

    /// <summary>Lets members of a group read, and watches what the group commits.</summary>
    public async Task AddGroupAsync(int members, int sessionTimeoutMs)
    {
        for (var member = 0; member < members; member++)
        {
            _readers.Add(await GroupReader.StartAsync(
                History, _cluster.BootstrapServers, _topic, GroupName, $"member-{member}", sessionTimeoutMs));
        }

        _readers.Add(new GroupObserver(History, _cluster, GroupName, _topic, _partitions, _slowdown));
        await UntilToldAsync(HistoryKind.Committed, GroupName, partition: 0);
    }

    /// <summary>Begins to measure how long our client's writes go without an acknowledgement; to be called right before
    /// a fault.</summary>
    /// <param name="partitions">The partitions that count; all when none is named.</param>
    public Outage BeginOutage(params int[] partitions) => _writers.OfType<OwnWriter>().Single().BeginOutage(partitions);

    /// <summary>What the group has committed for each partition, as it was found last; -1 for nothing.</summary>
    public long[] Committed() =>
        [.. Enumerable.Range(0, _partitions)
            .Select(partition => History.LastOffset(HistoryKind.Found, GroupName, partition) ?? -1)];

    /// <summary>Waits until a node's files hold as many records as were acknowledged so far.</summary>
    public async Task UntilStoredOnAsync(ClusterNode node)
    {
        for (var partition = 0; partition < _partitions; partition++)
        {
            await UntilStoredOnAsync(
                node, partition, History.LastOffset(HistoryKind.Acknowledged, OwnWriter.Name, partition) + 1 ?? 0);
        }
    }

    /// <summary>Fails with the last words of a writer that has died.</summary>
    public Task CheckWritersAsync() =>
        Task.WhenAll(_writers.Where(writer => writer.HasEnded).Select(writer => writer.StopAsync()));

    /// <summary>Returns when all that was sent is acknowledged or given up.</summary>
    public Task StopWritersAsync() => Task.WhenAll(_writers.Select(writer => writer.StopAsync()));

    /// <summary>Puts into the history all that a partition's leader serves, and returns how many records that is.
    /// Like any client it starts again when it is sent away, as by the preferred election every five minutes.</summary>
    public async Task<int> TellServedAsync(int partition, Func<WireClient, Task<IReadOnlyList<WireRecord>>> readAsync)
    {
        IReadOnlyList<WireRecord> records = [];
        await _cluster.UntilAsync($"one leader serves all of {_topic}-{partition}", async () =>
        {
            var leader = await _cluster.ServingLeaderAsync(_topic, partition);
            await using var client = await leader.OpenAsync();
            try
            {
                records = await readAsync(client);
                return true;
            }
            catch (Exception e) when (e is NotLeaderException or IOException)
            {
                // A broker closes consumers' connections after a failover. One that has crashed fails here.
                await using var again = await leader.OpenAsync();
                await again.ApiVersionsAsync();
                return false;
            }
        });
        TellStored("served", partition, records);
        return records.Count;
    }

    /// <summary>Stops the writers, lets the group read to the end, and holds what every replica has on its disk against
    /// what all of them told.</summary>
    public async Task<Verdict> JudgeAsync()
    {
        await StopWritersAsync();
        await _cluster.UntilInSyncAsync(_topic);
        var stored = 0;
        var ends = new long[_partitions];
        for (var partition = 0; partition < _partitions; partition++)
        {
            var count = await TellServedAsync(partition, client => client.ReadAllAsync(_topic, partition));
            stored += count;
            ends[partition] = count;
            foreach (var node in _cluster.Brokers)
            {
                await TellFilesAsync(node, partition, count);
            }
        }

        if (_readers.Count > 0)
        {
            await _cluster.UntilAsync(
                "the group has read all", () => Task.FromResult(Committed().SequenceEqual(ends)));
        }

        var findings = HistoryJudge.Judge(History.Events);
        return new Verdict(
            History.Count(HistoryKind.Acknowledged), stored, findings, findings.Count == 0 ? "" : Keep());
    }

    /// <summary>Saves the history, and the nodes' output and data. Returns where.</summary>
    public string Keep()
    {
        var folder = Directory.CreateTempSubdirectory("fastlog-history-").FullName;
        History.Save(Path.Combine(folder, "history.txt"));
        foreach (var node in _cluster.Nodes)
        {
            var kept = Directory.CreateDirectory(Path.Combine(folder, $"node-{node.Id}")).FullName;
            File.Copy(node.LogPath, Path.Combine(kept, Path.GetFileName(node.LogPath)));

            // It goes on when a running node removes a file meanwhile.
            using var copying = Process.Start("cp", ["-a", .. node.LogDirectories, kept]);
            copying.WaitForExit();
        }

        return folder;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (var client in _readers.Concat(_writers))
        {
            await client.DisposeAsync();
        }
    }

    private void TellStored(string who, int partition, IEnumerable<WireRecord> records)
    {
        foreach (var record in records)
        {
            History.Add(new HistoryEvent(HistoryKind.Stored, who, partition, record.Offset, record.Value!));
        }

        History.Add(new HistoryEvent(HistoryKind.Whole, who, partition));
    }

    // A follower may have the last records a moment later than consumers are given them by the leader.
    private async Task TellFilesAsync(ClusterNode node, int partition, int count)
    {
        await UntilStoredOnAsync(node, partition, count);
        TellStored($"node-{node.Id}", partition, ReplicaFiles.Read(node, _topic, partition));
    }

    private Task UntilStoredOnAsync(ClusterNode node, int partition, long count) => _cluster.UntilAsync(
        $"node {node.Id} has {count} records of {_topic}-{partition}",
        () => Task.FromResult(ReplicaFiles.TryRead(node, _topic, partition)?.Count >= count));

    private Task UntilToldAsync(HistoryKind kind, string who, int partition) => _cluster.UntilAsync(
        $"{kind} {who}", () => Task.FromResult(History.LastOffset(kind, who, partition) is not null));
}
