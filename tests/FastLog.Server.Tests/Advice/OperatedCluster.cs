using System.Collections.Concurrent;
using FastLog.Client;
using FastLog.Cluster;
using FastLog.Cluster.Health;
using FastLog.Hosting;
using FastLog.Server.Commands;
using FastLog.Server.Commands.Health;
using FastLog.Testing.Disk;

namespace FastLog.Server.Tests.Advice;

/// <summary>Whole nodes on simulated disks, and what an operator sees of them and does to them. Nodes behind the
/// voters are only brokers.</summary>
internal sealed class OperatedCluster(int votersCount, params string[] properties) : IAsyncDisposable
{
    public const string ClusterId = "OperatedClusterAAAAAAA";
    public const string MetadataFolder = "/data/__cluster_metadata-0";
    public const string FirstSegment = "00000000000000000000.log";
    public const int RecordsCount = 3;

    private readonly LoopbackCluster _layout = new(ClusterId, votersCount);
    private readonly ConcurrentDictionary<int, NodeHost> _hosts = [];
    private readonly ConcurrentDictionary<int, SimulatedFileSystem> _disks = [];

    /// <summary>What every node gets at its next start.</summary>
    public List<string> Properties { get; } = ["log.flush.journal.bytes=0", "min.insync.replicas=1", .. properties];

    public RecordingLogger Log { get; } = new();

    public TimeProvider Time { get; init; } = TimeProvider.System;

    public string Servers => _layout.BootstrapServers;

    public ClientOptions Options => new() { BootstrapServers = Servers };

    public NodeHost this[int id] => _hosts[id];

    /// <summary>How busy the cores are under the tests is not theirs to judge.</summary>
    public static bool Passes(HealthCheck check) =>
        check.Status == HealthStatus.Ok || check.Name == LimitChecks.CapacityName;

    public SimulatedFileSystem DiskOf(int id) => _disks.GetOrAdd(id, seed => new SimulatedFileSystem(seed));

    public ClusterNode NodeOf(int id) => this[id].Server.Node;

    public IEnumerable<string> PropertiesOf(int id) => id <= votersCount
        ? [.. _layout.PropertiesOf(id), .. Properties]
        : [.. PropertiesOf(1), $"node.id={id}", "process.roles=broker", "listeners=PLAINTEXT://127.0.0.1:0"];

    public Task StartAsync(params int[] ids) => Task.WhenAll(ids.Select(id => StartWithAsync(id, PropertiesOf(id))));

    public async Task StartWithAsync(int id, IEnumerable<string> all) => _hosts[id] = await NodeHost.StartAsync(
        "/data", all, new() { Files = DiskOf(id), Loggers = Log, Time = Time }, Wait.Timeout());

    public Task StopAsync(params int[] ids) => Task.WhenAll(
        ids.Select(id => _hosts.TryRemove(id, out var host) ? host.DisposeAsync().AsTask() : Task.CompletedTask));

    public async Task RestartAsync(int id, Action<SimulatedFileSystem>? meanwhile = null)
    {
        await StopAsync(id);
        meanwhile?.Invoke(DiskOf(id));
        await StartAsync(id);
    }

    /// <summary>Creates the topic "t" and writes its records, each in a batch of its own.</summary>
    public async Task WriteAsync(params int[] replicas)
    {
        await using var admin = new AdminClient(Options);
        await admin.CreateTopicAsync(new NewTopic("t") { Replicas = [replicas] });
        await using var producer = new Producer(new() { BootstrapServers = Servers });
        for (var i = 0; i < RecordsCount; i++)
        {
            await producer.ProduceAsync("t", new ProducerRecord { Value = new byte[100] });
        }
    }

    /// <summary>The folder on node 1 of the one partition of a topic that has records.</summary>
    public string FolderOf(string topic) => NodeOf(1).LogDirectories[0].Logs
        .Single(log => log.Partition.Topic == topic && log.LogEndOffset > 0).DirectoryPath;

    /// <summary>Changes a whole byte in the first batch of a partition's folder.</summary>
    public void Damage(int id, string folder)
    {
        for (var bit = 0; bit < 8; bit++)
        {
            DiskOf(id).FlipBit($"{folder}/{FirstSegment}", 66, bit);
        }
    }

    /// <summary>Runs a command line of <c>fastlog</c>.</summary>
    public async Task RunAsync(string line, int exitCode = 0) => Assert.Equal(
        exitCode, await CommandTree.Create().Parse($"{line} --bootstrap-server {Servers}").InvokeAsync());

    public async Task AssertRefusesAsync(int id, string advice) =>
        Assert.Contains(advice, (await Assert.ThrowsAnyAsync<IOException>(() => StartAsync(id))).Message);

    /// <summary>Waits for advice from <c>cluster health</c>.</summary>
    public Task UntilAdvisedAsync(string name, string advice) =>
        UntilAsync(CheckClusterAsync, checks => Advises(checks, name, advice));

    /// <summary>Waits for advice from a node's <c>/health</c>.</summary>
    public Task UntilAdvisedAsync(int id, string name, string advice) =>
        UntilAsync(() => Task.FromResult(CheckNode(id)), checks => Advises(checks, name, advice));

    public Task UntilLoggedAsync(string text) =>
        Wait.UntilAsync(() => Log.Lines.Any(line => line.Contains(text)), text);

    /// <summary>Waits until all checks pass, and sees that every replica of "t" has so many sound records.</summary>
    public async Task UntilHealthyAsync(int recordsCount = RecordsCount)
    {
        await UntilAsync(
            async () => [.. await CheckClusterAsync(), .. _hosts.Keys.SelectMany(CheckNode)],
            checks => checks.All(Passes));
        var replicas = NodeOf(1).Image.FindPartition("t", 0)?.Replicas ?? [];
        await Wait.UntilAsync(() => replicas.Select(CountRecords).DefaultIfEmpty().All(count => count == recordsCount));
    }

    public async Task UntilAsync(
        Func<Task<IReadOnlyList<HealthCheck>>> checkAsync, Func<IReadOnlyList<HealthCheck>, bool> isExpected)
    {
        using var limit = new CancellationTokenSource(Wait.Limit);
        using var looks = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (await checkAsync() is var checks && !isExpected(checks))
        {
            var said = checks.Where(check => check.Advice is not null).Select(check => $"{check}");
            Assert.False(limit.IsCancellationRequested, string.Join('\n', said.Concat(Log.Lines.TakeLast(8))));
            await looks.WaitForNextTickAsync();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync([.. _hosts.Keys.Where(id => id > votersCount)]);
        await StopAsync([.. _hosts.Keys]);
        _layout.Dispose();
    }

    private static bool Advises(IEnumerable<HealthCheck> checks, string name, string advice) =>
        checks.Any(check => name.Split('|').Contains(check.Name) && check.Advice?.Contains(advice) == true);

    private IReadOnlyList<HealthCheck> CheckNode(int id) => HealthReport.Of(NodeFacts.Read(NodeOf(id))).Checks;

    private async Task<IReadOnlyList<HealthCheck>> CheckClusterAsync() =>
        (await ClusterHealthCommand.CheckAsync(Options, CancellationToken.None)).Checks;

    private int CountRecords(int id)
    {
        var count = 0;
        foreach (var log in NodeOf(id).LogDirectories.Select(directory => directory.Find(new("t", 0))))
        {
            if (log is null)
            {
                continue;
            }

            using var batches = log.ReadBatches(log.LogStartOffset, log.LogEndOffset);
            while (batches.MoveNext())
            {
                count += batches.Header.RecordsCount;
            }
        }

        return count;
    }
}
