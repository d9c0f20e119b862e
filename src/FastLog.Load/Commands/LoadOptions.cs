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
internal sealed class LoadOptions(Command command, int? partitionsDefault = null, bool hasFlushMessages = false)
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

    private readonly Option<double?> _duration = command.PositiveIfAny<double>(
        "--duration-seconds", "Stop after this many seconds at the latest.", "SECONDS");

    private readonly Option<long> _warmupRecords = command.NotNegative(
        "--warmup-records", "Number of warm-up records before the measurement starts.", 0L);

    private readonly Option<int[]> _brokerPids = command.Optional<int[]>(
        "--broker-pid",
        "Process id of a broker on this machine, whose CPU time, memory, context switches, bytes written and system "
        + "calls are read from /proc. Repeat it for a cluster; the figures are summed.",
        "PID").Require(pids => pids is null || pids.All(pid => pid > 0), "must be more than 0");

    private readonly Option<int> _timeline = command.Positive(
        "--timeline-ms", "Length of one sample in the result's timeline.", 250);

    private readonly Option<string> _scenario = command.Value("--scenario", "A name for the result.", "");

    private readonly Option<bool> _json = command.Optional<bool>("--json", "Print the result as JSON.");

    private readonly Option<bool> _progress = command.Optional<bool>(
        "--progress", "Show progress on standard error, even if it is not a terminal.");

    public string ScenarioOf(ParseResult parsed) => parsed.GetValue(_scenario)!;

    public bool IsJson(ParseResult parsed) => parsed.GetValue(_json);

    /// <summary>Where the load runs.</summary>
    public LoadTarget TargetOf(ParseResult parsed) => new()
    {
        BootstrapServers = parsed.GetValue(_bootstrapServer)!,
        Security = ClientSecurity.OfCommand(parsed.GetValue(_commandConfig)),
        Topic = parsed.GetValue(_topic)!,
        PartitionsCount = _partitions is null ? 0 : parsed.GetValue(_partitions),
        FlushMessages = _flushMessages is null ? null : parsed.GetValue(_flushMessages),
        BrokerPids = parsed.GetValue(_brokerPids) ?? [],
        TimelineIntervalMs = parsed.GetValue(_timeline),
        ShowsProgress = parsed.GetValue(_progress) || !Console.IsErrorRedirected,
    };

    /// <summary>How much it moves.</summary>
    public LoadExtent ExtentOf(ParseResult parsed, double? rateRecordsPerSecond)
    {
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
        };
    }

    /// <summary>An extent from elsewhere, with what the command line says in its place.</summary>
    public LoadExtent Override(LoadExtent extent, ParseResult parsed)
    {
        var given = ExtentOrAllOf(parsed);
        extent = parsed.GetResult(_warmupRecords) is { Implicit: false }
            ? extent with { WarmupRecordsCount = given.WarmupRecordsCount, WarmupDuration = null }
            : extent;
        return extent with { RecordsCount = given.RecordsCount, Duration = given.Duration ?? extent.Duration };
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
