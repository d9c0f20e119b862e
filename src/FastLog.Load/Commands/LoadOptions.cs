using System.CommandLine;
using FastLog.Client;
using FastLog.Load.Loads;
using FastLog.Security;
using FastLog.Security.Properties;

namespace FastLog.Load.Commands;

/// <summary>The options that every load takes.</summary>
internal sealed class LoadOptions
{
    private const long RecordsDefault = 10_000_000;
    private const double PacedSecondsDefault = 10;

    private readonly Option<string> _bootstrapServer = new("--bootstrap-server", "-b")
    {
        Description = "The brokers to connect to first. Default: the environment variable "
            + $"{ClientOptions.BootstrapServersVariable}.",
        HelpName = "HOST:PORT",
        DefaultValueFactory = _ => ClientOptions.BootstrapServersOfEnvironment,
    };

    private readonly Option<string?> _commandConfig = new("--command-config")
    {
        Description = "A Kafka client properties file, of which the security keys are used. Default: the environment "
            + $"variable {ClientProperties.FileVariable}.",
        HelpName = "FILE",
    };

    private readonly Option<string> _topic = new("--topic") { Description = "The topic.", DefaultValueFactory = _ => "load" };

    private readonly Option<long?> _records = Options.PositiveIfAny<long>(
        "--records",
        "Number of records to measure. Default: 10,000,000; with --rate, 10 seconds' worth; with --duration-seconds, "
        + "no limit.",
        "N");

    private readonly Option<double?> _duration = Options.PositiveIfAny<double>(
        "--duration-seconds", "Stop after this many seconds at the latest.", "SECONDS");

    private readonly Option<long> _warmupRecords = Options.NotNegative(
        "--warmup-records", "Number of warm-up records before the measurement starts.", 0L);

    private readonly Option<int[]> _brokerPids = Options.PositiveIfMany<int>(
        "--broker-pid",
        "Process id of a broker on this machine, whose CPU time, memory, context switches, bytes written and system "
        + "calls are read from /proc. Repeat it for a cluster; the figures are summed.",
        "PID");

    private readonly Option<int> _timeline = Options.Positive(
        "--timeline-ms", "Length of one sample in the result's timeline.", 250);

    private readonly Option<string> _scenario = new("--scenario")
    {
        Description = "A name for the result.",
        DefaultValueFactory = _ => "",
    };

    private readonly Option<bool> _json = new("--json") { Description = "Print the result as JSON." };

    private readonly Option<bool> _progress = new("--progress")
    {
        Description = "Show progress on standard error, even if it is not a terminal.",
    };

    public void AddTo(Command command)
    {
        Option[] all =
        [
            _bootstrapServer, _commandConfig, _topic, _records, _duration, _warmupRecords, _brokerPids, _timeline, _scenario,
            _json, _progress,
        ];
        Array.ForEach(all, command.Options.Add);
    }

    public string ScenarioOf(ParseResult parsed) => parsed.GetValue(_scenario)!;

    public bool IsJson(ParseResult parsed) => parsed.GetValue(_json);

    /// <summary>Where the load runs.</summary>
    public LoadTarget TargetOf(ParseResult parsed) => new()
    {
        BootstrapServers = parsed.GetValue(_bootstrapServer)!,
        Security = ClientSecurity.OfCommand(parsed.GetValue(_commandConfig)),
        Topic = parsed.GetValue(_topic)!,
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
}
