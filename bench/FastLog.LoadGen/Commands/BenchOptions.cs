using System.CommandLine;
using FastLog.Load.Commands;
using FastLog.LoadGen.Experiments.Tiered;
using FastLog.LoadGen.Peers;
using FastLog.LoadGen.Queues;
using FastLog.LoadGen.Reports;
using FastLog.LoadGen.Running;
using FastLog.LoadGen.Scenarios;
using FastLog.LoadGen.Targets;

namespace FastLog.LoadGen.Commands;

/// <summary>Every option of the runner, each with the scenarios that can honour it. A command's help leaves out what
/// none of its scenarios can, and a run refuses what none of the chosen ones can.</summary>
internal sealed class BenchOptions
{
    private const string PeerForm = "NAME=HOST:PORT[,pid=N]...";

    private static readonly string[] ServerKinds = [PeerQueues.Nats, PeerQueues.Redis, PeerQueues.RabbitMq];

    private readonly Dictionary<Option, Func<Scenario, bool>> _scopes = [];
    private readonly Argument<string[]> _names = new("scenarios") { Description = "The same as --scenario." };
    private readonly IReadOnlyList<Suite> _suites;

    public BenchOptions(Command command, IReadOnlyList<Suite> suites)
    {
        (Command, _suites) = (command, suites);
        AddSelection();
        AddExtent();
        AddBrokers();
        AddPeers();
        AddReport();
    }

    public Command Command { get; }

    /// <summary>The suite whose scenarios are only to be listed; null for a run.</summary>
    public Suite? Listed(ParseResult parsed) => parsed.GetValue<bool>("--list") ? SuiteOf(parsed) : null;

    /// <exception cref="FormatException">An option makes no sense; the message says why.</exception>
    public Plan Read(ParseResult parsed)
    {
        string[] names = [.. Texts("--scenario"), .. parsed.GetValue(_names) ?? []];
        var suite = SuiteOf(parsed);
        var scenarios = suite.Named(names);
        CheckScopes(parsed, scenarios, names);

        var cap = parsed.GetValue<int?>("--cap") ?? Surroundings.VolumeMegabytesPerSecond() ?? 0;
        scenarios = suite == Suite.Paced ? PacedVariantsOf(parsed, scenarios, cap) : scenarios;
        if ((Properties("--producer-property"), Properties("--consumer-property")) is var (producer, consumer)
            && producer.Length + consumer.Length > 0)
        {
            scenarios =
            [
                .. scenarios.Select(one =>
                    one with { Load = one.Load with { ProducerProperties = producer, ConsumerProperties = consumer } }),
            ];
        }

        var words = parsed.Tokens.SkipWhile(token => token.Value == Command.Name).Select(token => $" {token.Value}");
        var command = $"./runbench.sh{(Suite.Tracked.Contains(suite) ? "" : $" --{suite.Name}")}{string.Concat(words)}";
        var isOfCluster = suite == Suite.Cluster;
        return Checked(new(command, suite, scenarios, ExtentOf(parsed, suite))
        {
            Server = FullPath("--server")!,
            EarlierServer = FullPath("--earlier"),
            Settings = Texts("--override"),
            DataFolders = [FullPath("--data-dir")!, .. Texts("--node-dir").Select(Path.GetFullPath)],
            Peers = PeerOption.ParseAll(isOfCluster ? [] : Texts("--peer")),
            PeerClusters = PeerOption.ParseAll([.. isOfCluster ? Texts("--peer") : [], .. Texts("--peer-cluster")]),
            PeerQueues = PeerOption.ParseQueues(Texts("--peer-queue")),
            PeerServers = [.. ServerKinds.Where(kind => parsed.GetValue<bool>($"--peer-{kind}"))],
            RdkafkaProgram = FullPath("--rdkafka-performance"),
            Pace = new(cap, Time("--warmup-seconds", 0), Time("--lead-seconds", 0), Time("--behind-seconds", 1))
            {
                LateConsumersCount = parsed.GetValue<int>("--late-consumers"),
            },
            MemoryFolder = FullPath("--memory-dir")!,
            Minio = FullPath("--minio")!,
            MoveGigabytes = parsed.GetValue<double>("--move-gigabytes"),
            IsReported = !parsed.GetValue<bool>("--no-report"),
            ReportFolder = FullPath("--report-dir"),
        });

        string[] Texts(string name) => parsed.GetValue<string[]>(name) ?? [];

        string[] Properties(string name) => Texts(name).All(text => text.Contains('='))
            ? Texts(name)
            : throw new FormatException($"{name} takes KEY=VALUE");

        string? FullPath(string name) => parsed.GetValue<string>(name) is { } path ? Path.GetFullPath(path) : null;

        TimeSpan Time(string name, int least) => parsed.GetValue<int>(name) is var seconds && seconds >= least
            ? TimeSpan.FromSeconds(seconds)
            : throw new FormatException($"{name} must be at least {least}");
    }

    private static Scenario[] PacedVariantsOf(ParseResult parsed, IEnumerable<Scenario> scenarios, int cap)
    {
        var percents = parsed.GetValue<int[]>("--percent") ?? [];
        Require(percents.All(percent => percent is > 0 and <= 1000), "--percent must be 1 to 1000");
        Require(cap > 0, "give a --cap above 0, or run on --stand volume:MB_S:IOPS:LATENCY_MS");
        var variants = scenarios.SelectMany(scenario => PacedScenarios.AtRates(scenario, cap, percents));
        var isAlone = parsed.GetValue<bool>("--no-bystanders");
        return [.. isAlone ? variants : variants.Select(scenario => PacedScenarios.WithBystanders(scenario, cap))];
    }

    private static Extent ExtentOf(ParseResult parsed, Suite suite)
    {
        var isQuick = parsed.GetValue<bool>("--quick");
        var usual = isQuick ? Extent.Quick : Extent.Full with { RunsCount = suite.RunsCount };
        var (name, warmup) = (parsed.GetValue<string>("--publish"), parsed.GetValue<int?>("--warmup-seconds-max"));
        var extent = usual with
        {
            RunsCount = parsed.GetValue<int?>("--runs") ?? usual.RunsCount,
            RecordsScale = parsed.GetValue<double?>("--records-scale") ?? usual.RecordsScale,
            RunSeconds = parsed.GetValue<int?>("--seconds") ?? (suite == Suite.Paced ? Extent.ThoroughSeconds : null),
            PublishedName = name,
            IsThorough = name is not null || suite == Suite.Headline || (suite == Suite.Applications && !isQuick),
            WarmupSecondsMax = warmup ?? usual.WarmupSecondsMax,
        };
        var scaleMax = suite == Suite.Growth ? 10 : 1000;
        Require(extent.RunsCount is > 0 and <= 1000, "--runs must be 1 to 1000");
        Require(extent.RunSeconds is null or > 0, "--seconds must be at least 1");
        Require(extent.RecordsScale > 0 && extent.RecordsScale <= scaleMax,
            $"--records-scale must be above 0 and at most {scaleMax}");
        Require(warmup is null || (warmup > 0 && extent.IsThorough),
            "--warmup-seconds-max must be at least 1, and needs --publish, --headline or a full --applications");
        Require(name is not "" && name?.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '-') != false,
            "--publish takes a name of letters, digits and hyphens");
        return extent;
    }

    private static Plan Checked(Plan plan)
    {
        var started = plan.EarlierServer is null ? plan.PeerServers : [.. plan.PeerServers, Target.EarlierName];
        var peers = plan.Peers.Concat(plan.PeerClusters).Concat(plan.PeerQueues).Select(peer => peer.Name);
        Require(!peers.Intersect(started, StringComparer.OrdinalIgnoreCase).Any(), "two peers have the same name");
        var caFiles = plan.Peers.Concat(plan.PeerClusters).Concat(plan.PeerQueues).Select(peer => peer.CaFile);
        foreach (var file in caFiles.OfType<string>())
        {
            Require(plan.Suite == Suite.Applications, "a peer's ca=FILE needs --applications: other loads have no TLS");
            Require(File.Exists(file), $"there is no {file}, which a peer names as its ca");
        }

        Require(plan.DataFolders.Count is 1 or 3, "give --node-dir twice: for the second node and for the third");
        Require(plan.Pace.LateConsumersCount is > 0 and <= 32, "--late-consumers must be 1 to 32");
        Require(plan.MoveGigabytes > 0, "--move-gigabytes must be above 0");
        bool[] destinations = [plan.Extent.PublishedName is not null, plan.ReportFolder is not null, !plan.IsReported];
        Require(destinations.Count(given => given) < 2, "give only one of --publish, --report-dir and --no-report");
        return plan;
    }

    private static void Require(bool holds, string otherwise)
    {
        if (!holds)
        {
            throw new FormatException(otherwise);
        }
    }

    private static bool IsPaced(Scenario scenario) => scenario.Load.Type == LoadType.Paced;

    private static Func<Scenario, bool> In(params Suite[] suites) =>
        scenario => suites.Any(suite => suite.Scenarios.Contains(scenario));

    private Suite SuiteOf(ParseResult parsed) =>
        _suites.Skip(1).Where(suite => parsed.GetValue<bool>($"--{suite.Name}")).ToList() switch
        {
            [] => _suites[0],
            [var only] => only,
            [var one, var other, ..] => throw new FormatException($"--{one.Name} cannot go with --{other.Name}"),
        };

    private void CheckScopes(ParseResult parsed, IReadOnlyList<Scenario> chosen, string[] names)
    {
        foreach (var (option, honours) in _scopes.Where(scope => parsed.GetResult(scope.Key) is { Implicit: false }))
        {
            // Whoever names a scenario beside another build wants that very comparison.
            var unable = chosen.Any(honours)
                ? chosen.Where(one => option.Name == "--earlier" && !honours(one) && names.Contains(one.Name))
                : chosen;
            var whom = names.Length > 0 ? string.Join(", ", unable.Select(one => one.Name).Distinct()) : "this suite";
            Require(!unable.Any(), $"{option.Name} does not apply to {whom}. {option.Description}");
        }
    }

    private void AddSelection()
    {
        Command.Add(_names);
        Add<string[]>("--scenario NAME", "Run only this one; may be repeated. 'queue-*' selects all with that prefix.");
        Add<bool>("--list", "List the scenarios and exit.");
        Add<bool>("--cluster", "Run the scenarios of three nodes. A --peer is then a cluster of three, with a pid for "
            + "each node; only FastLog's nodes are killed and restarted.", In(Suite.Cluster));
        Add<bool>("--versus", "Run the loads of a production cluster, replayed requests and single clients. Goals "
            + "that are ratios need a peer named kafka.", In(Suite.Versus));
        Add<bool>("--headline", "Measure records of 100 bytes a second on one node and on three, warm and for 60 s. A "
            + "peer runs with its defaults and with flush.messages=1. Start Kafka with "
            + "log.segment.delete.delay.ms=100, or each run waits a minute for its files to go.", In(Suite.Headline));
        Add<bool>("--applications", "Measure applications on Confluent.Kafka with its defaults, on three replicas with "
            + "TLS, warm and for 60 s. On a --stand, the nodes are 2 ms apart, or --distance-ms N.",
            In(Suite.Applications));
    }

    private void AddExtent()
    {
        Add<bool>("--quick", "Use fewer records and one run of each, for less reliable figures.", one => !IsPaced(one));
        Add<int?>("--runs N", $"Runs of each case, in turns; figures are medians. Default: {_suites[0].RunsCount}.",
            one => one.Load.Type != LoadType.Trickle);
        Add<double?>("--records-scale FACTOR", "Multiplies sizes and durations. Default: 1, or 0.15 with --quick.",
            one => !IsPaced(one));
        Add<int?>("--seconds N", "How long a timed load is measured. Default: 60, or 10 with --versus alone.",
            one => one.Load.IsTimed || IsPaced(one));
        Add<int?>("--warmup-seconds-max N", "With --publish, --headline or --applications: end each broker's warm-up "
            + "for a timed load after this time. The report says if it was not level. Default: 600.",
            one => one.Load.WarmsUpByItself);
        Add<int?>("--cap MB_S", "What the disk of a paced load carries. Default: the cap of the stand.", IsPaced);
        Add<int[]>("--percent N", "Offer this share of the cap; may be repeated. Default: 40, and 8 to 100 for rates.",
            IsPaced);
        Add("--warmup-seconds N", "How long each broker is offered the whole cap before its first run.", IsPaced, 30);
        Add("--lead-seconds N", "Unmeasured load before a paced run.", IsPaced, 3);
        Add("--behind-seconds N", "How much load a late consumer or new replica has missed, and the lead of rolls.",
            one => IsPaced(one) && one.Disturbance != Disturbance.None, 25);
        Add("--late-consumers N", "How many late consumers divide the partitions of each node.",
            one => one.Disturbance is Disturbance.LateConsumer or Disturbance.LateColdConsumer, 1);
        Add<bool>("--no-bystanders", "Leave out the four ordinary clients that run beside a paced load.",
            one => IsPaced(one) && one.Disturbance != Disturbance.None);
        Add("--move-gigabytes N", "Size of the partition that is moved. The disk needs up to twice as much.",
            one => one == PartitionMove.Scenario, 20.0);
    }

    private void AddBrokers()
    {
        Add("--server PROGRAM", "The executable of the broker.", usual: "artifacts/bench/server/fastlog");
        Add<string[]>("--override KEY=VALUE", "A setting of FastLog under a paced load, the headline or an "
            + "application; may be repeated.", In(Suite.Paced, Suite.Headline, Suite.Applications));
        Add<string[]>("--producer-property KEY=VALUE", "A setting of librdkafka for the producer of an application, "
            + "such as enable.idempotence=true; may be repeated.", In(Suite.Applications));
        Add<string[]>("--consumer-property KEY=VALUE", "The same for its consumer, such as fetch.queue.backoff.ms=10.",
            In(Suite.Applications));
        Add("--data-dir FOLDER", "Keep the logs in a fresh folder below this one.", usual: "artifacts/bench");
        Add<string[]>("--node-dir FOLDER", "Like --data-dir, for the second node on a disk of its own; repeat it for "
            + "the third. Experiments keep all nodes on one disk.", In([Suite.Paced, .. Suite.Tracked]));
        Add("--memory-dir FOLDER", "A tmpfs with 4 GB of free space, for the scenarios cores and mirror-idle.",
            one => one.Name is "cores" or "mirror-idle", "/dev/shm");
        Add("--minio PROGRAM", "The executable of MinIO, for tiered storage; tools/test.sh installs it.",
            In(Suite.Tiered), "artifacts/minio/bin/minio");
    }

    private void AddPeers()
    {
        Add<string>("--earlier PROGRAM", "Another build, which is started with the same settings on the same disks "
            + "and takes turns like a peer.", one => one.TakesEarlierBuild);
        Add<string[]>($"--peer {PeerForm}", "A running broker of the Kafka protocol, which takes turns with a single "
            + "node; may be repeated. With a pid, what it uses is read from /proc.",
            one => one.TakesPeers && (one.Cluster.NodesCount == 1 || In(Suite.Cluster)(one)));
        Add<string[]>($"--peer-cluster {PeerForm}", "Like --peer, for the scenarios of three nodes. With "
            + "--applications, a final ,ca=FILE names the PEM file that clients trust, and turns TLS on.",
            one => one.TakesPeers && one.Cluster.NodesCount > 1);
        Add<string[]>("--peer-queue KIND=HOST:PORT[,pid=N]", "Like --peer, for queue-*. KIND is redis (a stream; it "
            + "needs appendfsync always), rabbitmq (a quorum queue), rabbitmq-classic or nats.",
            one => one.Load.Type == LoadType.Queue);
        foreach (var kind in ServerKinds)
        {
            Add<bool>($"--peer-{kind}", $"Start {kind}-server (from the Debian package of that name) with its most "
                + "durable settings, as a peer for queues and single partitions of one node.",
                one => one.Cluster.NodesCount == 1 && (ForeignLoad.Fits(one.Load) || one.Load.Type == LoadType.Queue));
        }

        Add<string>("--rdkafka-performance PROGRAM", "librdkafka's program, which then also runs the loads that it "
            + "supports.", one => one.Load.IsForRdkafka);
    }

    private void AddReport()
    {
        Add<string>("--publish NAME", "With --versus or --headline: warm each side until its CPU per GB is level and "
            + "its JIT compiler nearly idle, run timed loads for 60 s, and keep a report in perf-reports/versus-NAME. "
            + "perf-reports/versus.svg shows all such reports. A run of --versus ends early after 20 GB times "
            + "--records-scale. A scale below 1 rehearses, in artifacts/bench.", In(Suite.Versus, Suite.Headline));
        Add<string>("--report-dir FOLDER", "Write the report here, and add nothing to the history.");
        Add<bool>("--no-report", "Print the tables only.");
    }

    private Option<T> Add<T>(string usage, string description, Func<Scenario, bool>? scope = null, T? usual = default)
    {
        var words = usage.Split(' ');
        var option = Command.Optional<T>(words[0], description, words.ElementAtOrDefault(1));
        if (!EqualityComparer<T>.Default.Equals(usual, default))
        {
            option.DefaultValueFactory = _ => usual!;
        }

        _scopes[option] = scope ??= _ => true;
        option.Hidden = !_suites.Any(suite => suite.Scenarios.Any(scope));
        return option;
    }
}
