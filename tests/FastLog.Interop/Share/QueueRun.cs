using System.Diagnostics;
using System.Text;
using FastLog.Client;
using FastLog.Interop.Cluster;
using FastLog.Interop.Harness;

namespace FastLog.Interop.Share;

/// <summary>A queue with two worker processes of each client. A worker that is stuck is killed and replaced.</summary>
internal sealed class QueueRun(ServerCluster cluster) : IAsyncDisposable
{
    private const string DeadLetters = "dead";
    private const int PartitionsCount = 3;
    private const int BacklogMax = 200;
    private const int RecordsPerLife = 205;

    public static readonly string[] Clients = [QueueWorker.Own, QueueWorker.Librdkafka];

    private readonly List<(string Client, string Name, RunningProgram Program, Task Stuck)> _workers = [];
    private readonly List<Task> _writes = [];

    private readonly Producer _producer = new(new ProducerOptions
    {
        BootstrapServers = cluster.BootstrapServers,
        BatchRecordsMax = 7,
        DeliveryTimeoutMs = (int)ServerCluster.WaitTimeMax.TotalMilliseconds,
    });

    private int _startsCount;

    public QueueHistory History { get; } = new();

    public int JobsCount => _writes.Count;

    public static Task<ServerCluster> StartClusterAsync(int nodesCount, int lockDurationMs) =>
        ServerCluster.StartCombinedAsync(
            nodesCount,
            "share.coordinator.state.topic.num.partitions=3",
            $"group.share.delivery.count.limit={QueueHistory.DeliveryCountLimit}",
            "group.share.min.record.lock.duration.ms=1000",
            "group.share.max.record.lock.duration.ms=600000",
            $"group.share.record.lock.duration.ms={lockDurationMs}");

    public async Task StartAsync()
    {
        var inSyncMin = Math.Min(2, cluster.Nodes.Count);
        await cluster.CreateTopicAsync(DeadLetters, 1, inSyncMin);
        await cluster.Admin.IncrementalAlterConfigsAsync(ConfigResourceType.Group, QueueWorker.Group,
        [
            new("share.auto.offset.reset", ConfigChangeKind.Set, "earliest"),
            new("fastlog.share.dead.letter.topic", ConfigChangeKind.Set, DeadLetters),
            new("fastlog.share.retry.backoff.max.ms", ConfigChangeKind.Set, "20"),
        ]);
        // Last, so that a broker that knows the topic knows the group's configs too.
        await cluster.CreateTopicAsync(QueueWorker.Topic, PartitionsCount, inSyncMin);
        Array.ForEach([.. Clients, .. Clients], StartWorker);
    }

    /// <summary>Keeps the workers busy until each client has had more acknowledgements confirmed.</summary>
    public Task WorkAsync()
    {
        var before = Clients.ToDictionary(client => client, client => History.Count(QueueHistory.Confirmed, client));
        return WorkUntilAsync(
            "both clients go on", client => History.Count(QueueHistory.Confirmed, client) > before[client] + 100);
    }

    /// <summary>Keeps the workers busy until something holds for each client.</summary>
    public Task WorkUntilAsync(string what, Func<string, bool> isSo) => cluster.UntilAsync(what, async () =>
    {
        await ReplaceStuckAsync();
        for (var wanted = History.TakenJobsCount + BacklogMax; JobsCount < wanted;)
        {
            AddJob();
        }

        // Also a trickle, for when the whole backlog lies in a partition without a leader.
        AddJob();
        return Clients.All(isSo);
    });

    /// <summary>Lets the workers empty the queue and ends them. Returns the tries of each dead letter.</summary>
    public async Task<Dictionary<int, int>> FinishAsync()
    {
        await Task.WhenAll(_writes);
        await cluster.UntilAsync("the queue is empty", async () =>
        {
            await ReplaceStuckAsync();
            var offsets = await cluster.Admin.ListShareGroupOffsetsAsync(QueueWorker.Group);
            return offsets.Values.Sum(offset => offset.StartOffset) == JobsCount;
        });
        await Task.WhenAll(_workers.Select(worker => worker.Program.KillAsync()));
        var read = await ExternalProgram.SucceedAsync(
            TestRunPaths.Server, ["consume", DeadLetters, "-b", cluster.BootstrapServers, "-f", "%s %h\\n"]);
        Dictionary<int, int> deadLetters = [];
        foreach (var line in read.Lines)
        {
            var tries = line.Split("fastlog.dead.letter.delivery.count=")[1].Split(',')[0];
            deadLetters[int.Parse(line.Split(' ')[0], null)] = int.Parse(tries, null);
        }

        return deadLetters;
    }

    public async ValueTask DisposeAsync()
    {
        await _producer.AbortAsync();
        await Task.WhenAll(_workers.Select(worker => worker.Program.DisposeAsync().AsTask()));
    }

    private void AddJob() => _writes.Add(_producer.ProduceAsync(
        QueueWorker.Topic,
        new() { Value = Encoding.UTF8.GetBytes($"{JobsCount}"), Partition = JobsCount % PartitionsCount }));

    private void StartWorker(string client)
    {
        var name = $"{client}-{++_startsCount}";
        var program = RunningProgram.Start(
            Path.Combine(BrokerProcess.DotnetRoot, "dotnet"),
            [
                typeof(QueueRun).Assembly.Location, QueueWorker.Command, client, cluster.BootstrapServers,
                // Ever longer lives, so that the workers do not all die at once.
                $"{RecordsPerLife + (31 * _startsCount)}",
            ],
            line => History.Add(name, line));
        _workers.Add((client, name, program, program.Output.FirstAsync(line => line == QueueWorker.Stuck)));
    }

    private async Task ReplaceStuckAsync()
    {
        foreach (var worker in _workers.ToList())
        {
            if (!worker.Program.IsRunning)
            {
                Assert.Fail($"{worker.Name} ended by itself:\n{worker.Program.Output}");
            }

            if (worker.Stuck.IsCompleted)
            {
                History.OnKilling(worker.Name, Stopwatch.GetTimestamp());
                await worker.Program.DisposeAsync();
                _workers.Remove(worker);
                StartWorker(worker.Client);
            }
        }
    }
}
