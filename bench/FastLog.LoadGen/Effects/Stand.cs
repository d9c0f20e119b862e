using FastLog.Client;
using FastLog.Load.Results;
using FastLog.LoadGen.Suite;
using FastLog.LoadGen.Suite.Limits;
using FastLog.LoadGen.Suite.Runs;
using FastLog.LoadGen.Suite.Targets;

namespace FastLog.LoadGen.Effects;

/// <summary>One broker, in a folder that goes away with it.</summary>
internal sealed class Stand(string server, string parentFolder, CancellationToken cancellation) : IAsyncDisposable
{
    /// <summary>The topic of old records, with one partition.</summary>
    public const string History = "history";

    private const int HistoryRecordBytes = 1000;
    private const string LoadPrefix = "load-";

    private static readonly TimeSpan SettleTimeMax = TimeSpan.FromSeconds(5);

    private readonly FreshFolder _folder = new(parentFolder);
    private BrokerProcess? _broker;

    public BrokerEndpoint Endpoint { get; } = new("127.0.0.1", FreePort.Find(1)[0]);

    public string LogFolder => _folder.Below("log");

    public int Pid => _broker!.Pid;

    /// <summary>The size of the segments of the loads that <see cref="RunOnceAsync"/> is running.</summary>
    public long LoadBytes => new DirectoryInfo(LogFolder).EnumerateDirectories($"{LoadPrefix}*")
        .SelectMany(partition => partition.EnumerateFiles("*.log"))
        .Sum(segment => segment.Length);

    /// <summary>Starts the broker, once.</summary>
    public async Task StartAsync(params string[] settings)
    {
        var address = Endpoint.ToString();
        _broker = BrokerProcess.Start(
            server, address, [.. BrokerSettings.Alone(address, LogFolder), .. settings], _folder.Below("broker.txt"));
        await _broker.WaitUntilReadyAsync(cancellation);
    }

    /// <summary>Changes settings of the running broker.</summary>
    /// <param name="settings">Each as <c>key=value</c>.</param>
    public async Task SetAsync(params string[] settings)
    {
        await using var admin = NewAdmin();
        await admin.IncrementalAlterConfigsAsync(
            ConfigResourceType.Broker,
            "",
            [.. settings.Select(setting => setting.Split('='))
                .Select(parts => new ConfigChange(parts[0], ConfigChangeKind.Set, parts[1]))],
            cancellationToken: cancellation);
    }

    /// <summary>Runs a load of the generator, in a process of its own.</summary>
    /// <param name="topic">The load creates it if necessary.</param>
    /// <param name="load">Command and options, separated by spaces.</param>
    public async Task<LoadResult> RunAsync(string topic, FormattableString load) => ResultJson.ReadResult(
        await OwnDriver.RunAsync(
            [
                .. FormattableString.Invariant(load).Split(' '),
                "-b", Endpoint.ToString(), "--topic", topic, "--broker-pid", $"{Pid}", "--json",
                "--timeline-ms", "1000",
            ],
            cancellation));

    /// <summary>The same on a new topic, which is deleted afterwards.</summary>
    public async Task<LoadResult> RunOnceAsync(FormattableString load)
    {
        var topic = $"{LoadPrefix}{Guid.NewGuid():N}";
        var result = await RunAsync(topic, load);
        await using var admin = NewAdmin();
        await admin.DeleteTopicAsync(topic, cancellationToken: cancellation);
        while (Directory.EnumerateDirectories(LogFolder, $"{topic}*").Any())
        {
            _broker!.ThrowIfEnded();
            await Task.Delay(50, cancellation);
        }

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

    public async ValueTask DisposeAsync()
    {
        if (_broker is not null)
        {
            await _broker.DisposeAsync();
        }

        _folder.Dispose();
    }

    public AdminClient NewAdmin() => new(new ClientOptions { BootstrapServers = Endpoint.ToString() });

    public void Settle() => new QuietDisk(_folder.FolderPath, SettleTimeMax).Settle();
}
