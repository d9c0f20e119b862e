using System.CommandLine;
using System.Runtime.InteropServices;
using FastLog.Client;
using FastLog.Load.Measuring;
using FastLog.LoadGen.Suite.Runs;
using FastLog.LoadGen.Suite.Scenarios;
using FastLog.LoadGen.Suite.Targets;

namespace FastLog.LoadGen.Suite;

/// <summary><c>suite</c>: all scenarios against a broker that is started for them; <c>./runbench.sh</c> calls this.</summary>
internal static class SuiteCommand
{
    private static readonly Option<bool> Quick = new("--quick")
    {
        Description =
            "Use fewer records and one run per load: under three minutes plus the build, with less reliable figures.",
    };

    private static readonly Option<string[]> ScenarioNames = new("--scenario")
    {
        Description = "Run only this scenario; may be repeated. 'queue-*' selects all with that prefix.",
        HelpName = "NAME",
    };

    private static readonly Option<bool> Cluster = new("--cluster")
    {
        Description = "Run the scenarios for a replicating cluster of three nodes. A --peer is then a cluster of "
            + "three, with a pid for each node; only FastLog's nodes are killed and restarted.",
    };

    private static readonly Option<bool> Versus = new("--versus")
    {
        Description = "Run the loads of a production cluster, replayed requests and single clients, and judge each "
            + "against its goal. Goals that are ratios need a --peer named kafka.",
    };

    private static readonly Option<string?> Publish = new("--publish")
    {
        Description = "With --versus: warm each side until its CPU per GB is level and its JIT compiler nearly idle, "
            + "run timed loads for 60 s, and keep a report in perf-reports/versus-NAME. perf-reports/versus.svg shows "
            + "all such reports. A run ends early after 20 GB times --records-scale. A scale below 1 rehearses with "
            + "shorter runs, and writes to artifacts/bench instead.",
        HelpName = "NAME",
    };

    private static readonly Option<int> WarmupSecondsMax = new("--warmup-seconds-max")
    {
        Description = "With --publish: end each side's warm-up after this time. The report says if it was not level.",
        DefaultValueFactory = _ => SuiteExtent.Full.WarmupSecondsMax,
    };

    private static readonly Option<bool> List = new("--list") { Description = "List the scenarios and exit." };

    private static readonly Option<int?> RunsCount = new("--runs")
    {
        Description = "Runs per load; the report shows medians. Default: 3, or 1 with --quick.",
    };

    private static readonly Option<bool> NoReport = new("--no-report")
    {
        Description = "Print the table only; leave perf-reports/ alone.",
    };

    public static readonly Option<string> DataDirectory = new("--data-dir")
    {
        Description = "Keep the broker's log in a fresh folder below this one.",
        DefaultValueFactory = _ => "artifacts/bench",
    };

    public static readonly Option<string[]> NodeDirectories = new("--node-dir")
    {
        Description = "Like --data-dir, for the second node of a cluster, on a disk of its own; repeat it for the "
            + "third.",
        HelpName = "FOLDER",
    };

    public static readonly Option<string?> Earlier = new("--earlier")
    {
        Description = "The executable of another build. It is started with the same settings on the same disks, and "
            + "the loads run against both in turns.",
        HelpName = "PROGRAM",
    };

    private static readonly Option<double?> RecordsScale = new("--records-scale")
    {
        Description = "Factor for the number of records in each load, and for the duration of a replay. Default: 1, or "
            + "0.15 with --quick.",
    };

    public static readonly Option<string[]> Peers = new("--peer")
    {
        Description = "Another broker that speaks the Kafka protocol; may be repeated. The same loads run against it, "
            + "alternating with FastLog, and ratios are printed. With a pid, its resource use is read from /proc. It "
            + "is left running.",
        HelpName = "NAME=HOST:PORT[,pid=N]...",
    };

    public static readonly Option<string[]> PeerClusters = new("--peer-cluster")
    {
        Description = "Like --peer, for a cluster of three, with --versus, --cluster or --paced; may be repeated.",
        HelpName = "NAME=HOST:PORT[,pid=N]...",
    };

    private static readonly (string Kind, Option<bool> Option)[] PeerServers =
    [
        PeerServer(Queues.PeerQueues.Nats), PeerServer(Queues.PeerQueues.Redis), PeerServer(Queues.PeerQueues.RabbitMq),
    ];

    private static readonly Option<string[]> PeerQueues = new("--peer-queue")
    {
        Description = "Like --peer, for the queue-* scenarios and a broker of another protocol; may be repeated. KIND "
            + "is redis (a stream; it needs appendfsync always), rabbitmq (a quorum queue), rabbitmq-classic or nats.",
        HelpName = "KIND=HOST:PORT[,pid=N]",
    };

    private static readonly Option<string?> Rdkafka = new("--rdkafka-performance")
    {
        Description = "Path of librdkafka's rdkafka_performance, which then also runs the loads that it supports.",
        HelpName = "PROGRAM",
    };

    public static readonly Option<string> Server = new("--server")
    {
        Description = "The executable of the broker.",
        DefaultValueFactory = _ => "artifacts/bench/server/fastlog",
    };

    public static Command Create()
    {
        Command suite = new("suite", "Start a broker on a fresh directory, run the scenarios, stop it, and report.")
        {
            Quick, Cluster, Versus, ScenarioNames, List, RunsCount, NoReport, DataDirectory, RecordsScale, Rdkafka,
            Server, Earlier, NodeDirectories, Peers, PeerClusters, PeerQueues, Publish, WarmupSecondsMax,
        };
        Array.ForEach(PeerServers, server => suite.Add(server.Option));
        suite.SetAction(RunAsync);
        return suite;
    }

    /// <summary>The options of a command line.</summary>
    /// <exception cref="FormatException">One makes no sense; the message says why.</exception>
    public static SuiteOptions Read(ParseResult parsed)
    {
        SuiteExtent extent = parsed.GetValue(Quick) ? SuiteExtent.Quick : SuiteExtent.Full;
        int runs = parsed.GetValue(RunsCount) ?? extent.RunsCount;
        double scale = parsed.GetValue(RecordsScale) ?? extent.RecordsScale;
        if (runs is < 1 or > 1000 || scale is not (> 0 and <= 1000))
        {
            throw new FormatException("--runs must be 1 to 1000, and --records-scale above 0 and at most 1000");
        }

        var (isOfCluster, isVersus) = (parsed.GetValue(Cluster), parsed.GetValue(Versus));
        var (peers, clusters) = (parsed.GetValue(Peers) ?? [], parsed.GetValue(PeerClusters) ?? []);
        string[] servers = [.. PeerServers.Where(one => parsed.GetValue(one.Option)).Select(one => one.Kind)];
        if (isOfCluster && (isVersus || servers.Length > 0))
        {
            throw new FormatException(
                $"--cluster cannot be combined with {(isVersus ? "--versus" : $"--peer-{servers[0]}")}");
        }

        if (clusters.Length > 0 && !isOfCluster && !isVersus)
        {
            throw new FormatException("--peer-cluster needs --versus or --cluster");
        }

        var published = parsed.GetValue(Publish);
        if (published is not null && (!isVersus || parsed.GetValue(NoReport)))
        {
            throw new FormatException("--publish needs --versus, and cannot be combined with --no-report");
        }

        if (published is "" || published?.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '-') == false)
        {
            throw new FormatException("--publish takes a name of letters, digits and hyphens");
        }

        extent = extent with { WarmupSecondsMax = parsed.GetValue(WarmupSecondsMax) };
        if (extent.WarmupSecondsMax < 1)
        {
            throw new FormatException("--warmup-seconds-max must be at least 1, because --publish warms each side up");
        }

        var nodeFolders = parsed.GetValue(NodeDirectories) ?? [];
        if (nodeFolders.Length is not (0 or 2))
        {
            throw new FormatException("give --node-dir twice: for the second node and for the third");
        }

        var options = new SuiteOptions
        {
            Extent = extent with { RunsCount = runs, RecordsScale = scale, PublishedName = published },
            Scenarios = SuiteOptions.Named(parsed.GetValue(ScenarioNames) ?? [], isOfCluster, isVersus),
            IsVersus = isVersus,
            Peers = PeerOption.ParseAll(isOfCluster ? [] : peers),
            PeerClusters = PeerOption.ParseAll(isOfCluster ? [.. peers, .. clusters] : clusters),
            PeerServers = servers,
            PeerQueues = PeerOption.ParseQueues(parsed.GetValue(PeerQueues) ?? []),
            Server = Path.GetFullPath(parsed.GetValue(Server)!),
            DataFolder = Path.GetFullPath(parsed.GetValue(DataDirectory)!),
            NodeFolders = [.. nodeFolders.Select(Path.GetFullPath)],
            EarlierServer = parsed.GetValue(Earlier) is { } earlier ? Path.GetFullPath(earlier) : null,
            RdkafkaProgram = parsed.GetValue(Rdkafka) is { } program ? Path.GetFullPath(program) : null,
            IsReported = !parsed.GetValue(NoReport),
            Command = string.Join(' ', ["./runbench.sh", .. parsed.Tokens.Skip(1).Select(token => token.Value)]),
        };
        string[] startedNames = options.EarlierServer is null ? servers : [.. servers, Target.EarlierName];
        return options.Peers.Concat(options.PeerClusters).Concat(options.PeerQueues)
            .Any(peer => startedNames.Contains(peer.Name))
            ? throw new FormatException("two peers have the same name")
            : options;
    }

    private static (string Kind, Option<bool> Option) PeerServer(string kind) => (kind, new($"--peer-{kind}")
    {
        Description = $"Start {kind}-server (from the Debian package of that name) with its most durable settings, and "
            + "run the scenarios that apply to it, alternating with FastLog.",
    });

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        if (parsed.GetValue(List))
        {
            foreach (Scenario scenario in SuiteOptions.Table(parsed.GetValue(Cluster), parsed.GetValue(Versus)))
            {
                Console.WriteLine($"{scenario.Name,-24}{scenario.Title}");
            }

            return 0;
        }

        return await RunUntilStoppedAsync(stopping => new SuiteRun(Read(parsed)).RunAsync(stopping), cancellationToken);
    }

    /// <summary>Lets a signal end a benchmark in order, and says in one line why one fails.</summary>
    public static async Task<int> RunUntilStoppedAsync(
        Func<CancellationToken, Task<int>> runAsync, CancellationToken cancellationToken)
    {
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        void Stop(PosixSignalContext context)
        {
            context.Cancel = true;
            stopping.Cancel();
        }

        using PosixSignalRegistration interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        using PosixSignalRegistration terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        using PosixSignalRegistration hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, Stop);
        try
        {
            return await runAsync(stopping.Token);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            await Console.Error.WriteLineAsync("runbench: interrupted; nothing is left behind");
            return 130;
        }
        catch (Exception e) when (e is FormatException or SuiteException or KafkaException or ProcessGoneException or IOException
            or UnauthorizedAccessException)
        {
            await Console.Error.WriteLineAsync($"runbench: {e.Message}");
            return 1;
        }
    }
}
