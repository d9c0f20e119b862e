using System.Diagnostics;
using FastLog.Client;
using FastLog.Load.Measuring;
using FastLog.Load.Results;
using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Running;
using FastLog.LoadGen.Targets;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.LoadGen.Experiments;

/// <summary>Brokers in a folder that goes away with them, and what scenarios do to them.</summary>
internal class Stand : ServerNodes
{
    /// <summary>The topic of old records, with one partition.</summary>
    public const string History = "history";

    private const int HistoryRecordBytes = 1000;
    private const string LoadPrefix = "load-";
    private const short LastFetchVersionWithNames = 12;

    private static readonly TimeSpan SettleTimeMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan WaitTimeMax = TimeSpan.FromMinutes(20);

    private readonly BlockPool _pool = new();

    public Stand(Trial trial, string? parentFolder = null, int nodesCount = 1)
        : this(trial, nodesCount, new FreshFolder(parentFolder ?? trial.Plan.DataFolders[0]))
    {
    }

    private Stand(Trial trial, int nodesCount, FreshFolder folder)
        : base(trial.Plan.Server, nodesCount, folder.Below("log"), folder.Below("broker"), trial.Cancellation) =>
        (Trial, Folder, Admin) = (trial, folder, NewAdmin());

    public AdminClient Admin { get; }

    /// <summary>The process of node 1.</summary>
    public int Pid => Pids[0];

    /// <summary>What it has used so far.</summary>
    public ProcessSnapshot Use => new ProcessProbe(Pid).Take();

    /// <summary>The size of the segments of the loads that <see cref="RunOnceAsync"/> is running.</summary>
    public long LoadBytes => new DirectoryInfo(LogFolder).EnumerateDirectories($"{LoadPrefix}*")
        .SelectMany(partition => partition.EnumerateFiles("*.log"))
        .Sum(segment => segment.Length);

    protected Trial Trial { get; }

    protected FreshFolder Folder { get; }

    /// <summary>Changes a setting, given as <c>key=value</c>, of a topic or else of the running brokers.</summary>
    public Task SetAsync(string setting, string? topic = null) => Admin.IncrementalAlterConfigsAsync(
        topic is null ? ConfigResourceType.Broker : ConfigResourceType.Topic,
        topic ?? "",
        [new(setting.Split('=')[0], ConfigChangeKind.Set, setting.Split('=')[1])],
        cancellationToken: Cancellation);

    /// <summary>Runs a load of the generator, in a process of its own.</summary>
    /// <param name="topic">The load creates it if necessary.</param>
    /// <param name="load">Command and options, separated by spaces.</param>
    public Task<LoadResult> RunAsync(string topic, string load) => OwnDriver.RunAsync(
        $"{load} -b {Endpoint} --topic {topic} --broker-pid {Pid} --json --timeline-ms 1000".Split(' '), Cancellation);

    /// <summary>The same on a new topic, which is deleted afterwards.</summary>
    public async Task<LoadResult> RunOnceAsync(string load)
    {
        var topic = $"{LoadPrefix}{Guid.NewGuid():N}";
        var result = await RunAsync(topic, load);
        await Admin.PurgeTopicAsync(topic, Cancellation);
        await UntilAsync(
            "the topic's files are gone",
            () => Task.FromResult(!Directory.EnumerateDirectories(LogFolder, $"{topic}*").Any()),
            pauseMs: 50);
        Settle();
        return result;
    }

    /// <summary>Fills <see cref="History"/> with about so many bytes.</summary>
    public async Task WriteHistoryAsync(long sizeInBytes)
    {
        var recordsCount = Math.Max(1, sizeInBytes / HistoryRecordBytes);
        await RunAsync(
            History, $"replay --records {recordsCount} --record-size-bytes {HistoryRecordBytes} --batch-records 128");
        Settle();
    }

    public Task<BrokerConnection> ConnectAsync(BrokerEndpoint endpoint) =>
        BrokerConnection.OpenAsync(endpoint, new ClientOptions(), _pool, continuesOnReadLoop: false, Cancellation);

    /// <summary>Fetches up to 1 MiB of a topic's first partition, and returns what is read from the answer.</summary>
    /// <exception cref="BenchException">The answer is an error.</exception>
    public Task<T> FetchAsync<T>(
        BrokerConnection connection, string topic, long offset, Func<FetchResponse.PartitionData, T> read)
    {
        var request = new FetchRequest { MaxWaitMs = 500, MinBytes = 1 };
        request.Topics.Add().Topic = topic;
        request.Topics[0].Partitions.Add(new() { FetchOffset = offset, PartitionMaxBytes = 1 << 20 });
        return connection.RequestAsync(request, Read, Cancellation, LastFetchVersionWithNames);

        T Read(FetchResponse response) =>
            response.Responses[0].Partitions[0] is var partition && partition.ErrorCode == ErrorCode.None
                ? read(partition)
                : throw new BenchException($"a fetch of old records failed with {partition.ErrorCode.Name()}");
    }

    /// <summary>Moves a topic's first partition, and waits until just these nodes have it in sync.</summary>
    public async Task PlaceAsync(string topic, params int[] nodes)
    {
        var outcomes = await Admin.AlterPartitionReassignmentsAsync(
            new Dictionary<TopicAndPartition, IReadOnlyList<int>?> { [new(topic, 0)] = nodes }, Cancellation);
        if (outcomes[0].ErrorCode != ErrorCode.None)
        {
            throw new BenchException($"the move was refused: {outcomes[0].Message}");
        }

        await UntilAsync(
            "the partition has moved",
            async () => nodes.ToHashSet()
                .SetEquals((await Admin.DescribeTopicAsync(topic, Cancellation)).Partitions[0].Isr),
            pauseMs: 20);
    }

    /// <exception cref="BenchException">It does not come to that.</exception>
    public async Task UntilAsync(string what, Func<Task<bool>> isSo, int pauseMs = 200)
    {
        for (var watch = Stopwatch.StartNew(); !await isSo(); await Task.Delay(pauseMs, Cancellation))
        {
            ThrowIfEnded();
            if (watch.Elapsed > WaitTimeMax)
            {
                throw new BenchException($"in {WaitTimeMax.TotalMinutes} minutes it did not come to this: {what}");
            }
        }
    }

    public void Settle() => new QuietDisk(SettleTimeMax, Folder.FolderPath).Settle();

    public override async ValueTask DisposeAsync()
    {
        await Admin.DisposeAsync();
        await base.DisposeAsync();
        _pool.Dispose();
        Folder.Dispose();
    }
}
