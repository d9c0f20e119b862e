using System.CommandLine;
using FastLog.Client;
using FastLog.Load.Loads;
using FastLog.Security;
using FastLog.Security.Properties;

namespace FastLog.Load.Commands;

/// <summary>The options that every load takes.</summary>
/// <param name="command">Gets them.</param>
/// <param name="partitionsDefault">The partitions of a topic that is created; null where no option says that.</param>
/// <param name="hasFlushMessages">Whether an option says when that topic syncs.</param>
/// <param name="canLevel">Whether the warm-up can wait for level figures, as it can in every load with that option.
/// </param>
internal sealed class LoadOptions(
    Command command, int? partitionsDefault = null, bool hasFlushMessages = false, bool canLevel = false)
{
    private const long RecordsDefault = 10_000_000;
    private const double PacedSecondsDefault = 10;

    private readonly Option<string> _bootstrapServer = BootstrapServer(command);

    private readonly Option<string?> _commandConfig = command.Optional<string?>(
        "--command-config",
        "A Kafka client properties file, of which the security keys are used. Default: the environment "
        + $"variable {ClientProperties.FileVariable}.",
        "FILE");

    private readonly Option<string> _topic = command.Value("--topic", "The topic.", "load");

    private readonly Option<int>? _partitions = partitionsDefault is { } count
        ? command.Positive("--partitions", "Number of partitions, if the topic has to be created.", count)
        : null;

    private readonly Option<short?>? _replicas = partitionsDefault is null ? null : command.PositiveIfAny<short>(
        "--replication-factor", "Number of replicas, if the topic has to be created. Default: the cluster's.", "N");

    private readonly Option<string[]>? _topicConfigs = partitionsDefault is null ? null : command.Optional<string[]>(
        "--topic-config",
        "A setting of the topic, if it has to be created, such as min.insync.replicas=2. May be repeated.",
        "KEY=VALUE").Require(pairs => pairs is null || pairs.All(pair => pair.IndexOf('=') > 0), "must be KEY=VALUE");

    private readonly Option<long?>? _flushMessages = !hasFlushMessages ? null : command.PositiveIfAny<long>(
        "--flush-messages",
        "flush.messages of the topic, if it has to be created; 1 syncs to disk before every acknowledgement. The "
        + "broker may reject it.",
        "N");

    private readonly Option<long?> _records = command.PositiveIfAny<long>(
        "--records",
        "Number of records to measure. Default: 10,000,000; with --rate, 10 seconds' worth; with --duration-seconds, "
        + "no limit.",
        "N");

    private readonly Option<double?> _duration = command.Seconds(
        "--duration-seconds", "Stop measuring after this many seconds. The warm-up does not count towards this time.");

    private readonly Option<long> _warmupRecords = command.NotNegative(
        "--warmup-records", "Number of warm-up records before the measurement starts.", 0L);

    private readonly Option<double?>? _levelling = !hasFlushMessages && !canLevel ? null : command.Seconds(
        "--warmup-seconds-max",
        "Warm up until the rate and the median latency are level, but no longer than this. With --broker-pid, the CPU "
        + "per record must be level too, and the broker's JIT compiler nearly idle.");

    private readonly Option<DateTimeOffset?> _startAt = command.Parsed<DateTimeOffset?>(
        "--start-at",
        "Begin to measure at this time, such as 14:30:00 (UTC), together with generators on other machines.",
        "TIME",
        null,
        text => JointStart.Parse(text, DateTimeOffset.UtcNow));

    private readonly Option<int[]> _brokerPids = command.Optional<int[]>(
        "--broker-pid",
        "Process id of a broker on this machine, whose CPU time, memory, context switches, bytes written and system "
        + "calls are read from /proc. Repeat it for a cluster; the figures are summed.",
        "PID").Require(pids => pids is null || pids.All(pid => pid > 0), "must be more than 0");

    private readonly Option<int> _timeline = command.Positive(
        "--timeline-ms", "Length of one sample in the result's timeline.", 250);

    private readonly Option<bool> _quiet = command.Optional<bool>(
        "--quiet", "Do not print the description of the benchmark to standard error before it starts.");

    private readonly Option<bool> _progress = command.Optional<bool>(
        "--progress", "Show progress on standard error, even if it is not a terminal.");

    public ResultOutput Output { get; } = new(command);

    public bool HasRecordsCount(ParseResult parsed) => parsed.GetValue(_records) is not null;

    /// <summary>Where the load runs.</summary>
    public LoadTarget TargetOf(ParseResult parsed, ClientSecurity? security = null) => new()
    {
        BootstrapServers = parsed.GetValue(_bootstrapServer)!,
        Security = security ?? ClientSecurity.OfCommand(parsed.GetValue(_commandConfig)),
        Topic = parsed.GetValue(_topic)!,
        PartitionsCount = _partitions is null ? 0 : parsed.GetValue(_partitions),
        FlushMessages = _flushMessages is null ? null : parsed.GetValue(_flushMessages),
        HasDefaultSync = _flushMessages is not null && parsed.GetValue(_flushMessages) is null,
        ReplicasCount = (_replicas is null ? null : parsed.GetValue(_replicas)) ?? -1,
        TopicConfigs = ((_topicConfigs is null ? null : parsed.GetValue(_topicConfigs)) ?? [])
            .Select(pair => pair.Split('=', 2))
            .GroupBy(pair => pair[0], pair => pair[1])
            .ToDictionary(values => values.Key, values => values.Last()),
        StartAt = parsed.GetValue(_startAt),
        Notes = parsed.GetValue(_quiet) ? null : parsed.InvocationConfiguration.Error,
        BrokerPids = parsed.GetValue(_brokerPids) ?? [],
        TimelineIntervalMs = parsed.GetValue(_timeline),
        ShowsProgress = parsed.GetValue(_progress) || !Console.IsErrorRedirected,
    };

    /// <summary>How much it moves.</summary>
    public LoadExtent ExtentOf(ParseResult parsed, double? rateRecordsPerSecond)
    {
        var levelling = _levelling is null ? null : parsed.GetValue(_levelling);
        if (levelling is not null && parsed.GetValue(_warmupRecords) > 0)
        {
            throw new UsageException("--warmup-records and --warmup-seconds-max each define the warm-up: give one");
        }

        double? seconds = parsed.GetValue(_duration);
        long recordsCount = parsed.GetValue(_records)
            ?? (seconds is not null ? long.MaxValue
                : rateRecordsPerSecond is { } rate ? (long)Math.Max(1, rate * PacedSecondsDefault)
                : RecordsDefault);
        return new LoadExtent
        {
            RecordsCount = recordsCount,
            Duration = seconds is { } given ? TimeSpan.FromSeconds(given) : null,
            WarmupRecordsCount = parsed.GetValue(_warmupRecords),
            LevellingTimeMax = levelling is { } most ? TimeSpan.FromSeconds(most) : null,
        };
    }

    /// <summary>An extent from elsewhere, with what the command line says in its place.</summary>
    public LoadExtent Override(LoadExtent extent, ParseResult parsed)
    {
        var given = ExtentOrAllOf(parsed);
        extent = parsed.GetResult(_warmupRecords) is { Implicit: false }
            ? extent with { WarmupRecordsCount = given.WarmupRecordsCount, WarmupDuration = null }
            : extent with
            {
                WarmupRecordsCount = Math.Min(extent.WarmupRecordsCount, given.RecordsCount),
                WarmupDuration = given.Duration < extent.WarmupDuration ? given.Duration : extent.WarmupDuration,
            };
        return extent with
        {
            RecordsCount = given.RecordsCount,
            Duration = given.Duration ?? extent.Duration,
            LevellingTimeMax = given.LevellingTimeMax,
        };
    }

    /// <summary>The extent of a load that another condition ends: without --records there is no bound.</summary>
    public LoadExtent ExtentOrAllOf(ParseResult parsed) =>
        ExtentOf(parsed, null) with { RecordsCount = parsed.GetValue(_records) ?? long.MaxValue };

    private static Option<string> BootstrapServer(Command command)
    {
        var option = command.Value(
            "--bootstrap-server",
            "The brokers to connect to first. Default: the environment variable "
            + $"{ClientOptions.BootstrapServersVariable}.",
            ClientOptions.BootstrapServersOfEnvironment,
            "HOST:PORT");
        option.Aliases.Add("-b");
        return option;
    }
}
