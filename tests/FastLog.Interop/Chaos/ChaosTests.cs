using System.Diagnostics;
using System.Globalization;
using FastLog.Interop.Cluster;
using FastLog.Testing.Programs;

namespace FastLog.Interop.Chaos;

/// <summary>
/// Everything that can happen to the nodes of a cluster, while our client, kafkajs and kcat write to it and a group
/// reads. In a test run each fault comes once; <c>tools/faults/chaos.sh</c> adds faults that last and disks that
/// lie, goes on for as long as it is told to, and looks for leaks. <see cref="DrawnTopics"/> bring in other
/// configurations.
/// </summary>
public sealed class ChaosTests(ITestOutputHelper output)
{
    private const int Partitions = 3;
    private const int GroupSessionTimeoutMs = 6_000;
    private const int BadDisksPerTopic = 15;
    private const int FailuresToldMax = 20;

    // A test run has no time for long sessions. A long run keeps the defaults, which is what users have.
    private static readonly string[] ShortTimes =
    [
        $"broker.session.timeout.ms={Fault.SessionTimeoutMs}",
        "broker.heartbeat.interval.ms=300",
        $"replica.lag.time.max.ms={Fault.SessionTimeoutMs}",
    ];

    private readonly ChaosOptions _options = ChaosOptions.OfEnvironment();
    private readonly FailoverFigures _lines = new(output);
    private readonly Dictionary<string, string> _impossibleFaults = [];
    private readonly long _begunAt = Stopwatch.GetTimestamp();

    private TimeSpan? TimeLeft => _options.Time - Stopwatch.GetElapsedTime(_begunAt);

    [Fact]
    public async Task Nothing_acknowledged_is_lost_or_there_twice_whatever_happens_to_the_nodes()
    {
        var random = TestSeed.Begin(output);
        await using var cluster = await ServerCluster.StartLinkedAsync(
            DrawLayouts(random), ["min.insync.replicas=2", .. _options.Time is null ? ShortTimes : BadDisk.Properties]);
        cluster.Links!.Delay = _options.Delay;
        var watch = new LeakWatch(cluster.Node(1), _options.SparedTime);
        var drawn = new DrawnTopics(cluster, random, _options.Slowdown, _lines.Tell);
        for (var topic = 1; topic == 1 || TimeLeft > TimeSpan.Zero; topic++)
        {
            await using var load = await ClusterLoad.StartAsync(
                cluster, $"chaos-{topic}", Partitions, _options.Slowdown);
            await load.AddKafkaJsAsync("js");
            await load.AddKcatAsync();
            await load.AddGroupAsync(members: 2, GroupSessionTimeoutMs);
            var verdict = await StrikeAndJudgeAsync(cluster, load, drawn, watch, random);

            // When all nodes are down for long, a client may give up: what it sent then may be there or not.
            _lines.Tell($"topic {topic}: {verdict}; {load.History.Failures.Count} given up by clients");
            foreach (var failure in load.History.Failures.Take(FailuresToldMax))
            {
                _lines.Tell($"  given up: {failure}");
            }

            verdict.AssertNothingWrong();
            await cluster.Admin.DeleteTopicAsync($"chaos-{topic}");
        }

        if (_options.SparedTime > TimeSpan.Zero)
        {
            watch.Judge(_lines.Tell);
        }

        Needs.That(
            _impossibleFaults.Count == 0,
            "Some faults need strace, and root with CAP_SYS_PTRACE and CAP_SYS_ADMIN; the others did no harm. "
                + string.Join("; ", _impossibleFaults.Values));
    }

    // A line that tells how it went.
    private async Task<string> RunAsync(
        Fault fault, ServerCluster cluster, ClusterLoad load, Random random, ClusterNode? spared)
    {
        await cluster.UntilSeenAsync(cluster.Nodes.Count);
        await cluster.UntilInSyncAsync(load.Topic);
        await cluster.UntilInSyncAsync("__consumer_offsets");
        var leader = await cluster.LeaderAsync(load.Topic, random.Next(Partitions));
        var other = cluster.Nodes.Where(node => node != leader).ElementAt(random.Next(cluster.Nodes.Count - 1));
        var victims = new Victims(leader, other, await cluster.ActiveControllerAsync());
        var struck = spared is null || fault.Ends == Ends.None ? victims : victims.Sparing(spared, cluster.Nodes);
        var outage = load.BeginOutage();
        var begunAt = Stopwatch.GetTimestamp();
        try
        {
            await fault.RunAsync(cluster, struck);
        }
        catch (FaultNotPossibleException e)
        {
            var line = $"{fault.Name}: not injected: {e.Message}";
            if (!e.IsByChance)
            {
                _impossibleFaults[fault.Name] = line;
            }

            return line;
        }

        var time = Stopwatch.GetElapsedTime(begunAt);
        var silence = await (fault.StrikesLate ? load.BeginOutage() : outage).Over.WaitAsync(ServerCluster.WaitTimeMax);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{DateTime.UtcNow:HH:mm:ss} {fault.Name}: leader {victims.Leader.Id}, active controller "
                + $"{victims.ActiveController.Id}, {(struck == victims ? "" : $"node {spared!.Id} spared, ")}"
                + $"lasted {time.TotalSeconds:F1} s; "
                + $"every partition acknowledged a write after {silence.TotalSeconds:F1} s"
                + $"{(fault.StrikesLate ? " more" : "")}");
    }

    private async Task<Verdict> StrikeAndJudgeAsync(
        ServerCluster cluster, ClusterLoad load, DrawnTopics drawn, LeakWatch watch, Random random)
    {
        try
        {
            var faults = Draw(load, drawn, random);
            if (_options.Time is null)
            {
                // A test run has time for one round only.
                await drawn.RunAsync(isPlanned: false, () => StrikeAsync(faults, spared: null));
            }

            foreach (var fault in faults.TakeWhile(_ => TimeLeft > TimeSpan.Zero))
            {
                var spared = TimeLeft < _options.SparedTime ? watch.Node : null;
                if (spared is not null && fault.Ends == Ends.All)
                {
                    continue;
                }

                await drawn.RunAsync(fault.IsPlanned, () => StrikeAsync([fault], spared));
                await Task.Delay(_options.RestTime);
                if (spared is not null)
                {
                    await watch.LookAsync(_lines.Tell);
                }
            }

            return await load.JudgeAsync();
        }
        catch
        {
            _lines.Tell($"The run with seed {TestSeed.Value} has failed; see {load.Keep()}");
            throw;
        }

        async Task StrikeAsync(Fault[] faults, ClusterNode? spared)
        {
            foreach (var fault in faults)
            {
                await Task.WhenAll(drawn.Current.Select(topic => topic.SeparateLossesAsync()));
                _lines.Tell(await RunAsync(fault, cluster, load, random, spared));
                await load.CheckWritersAsync();
            }
        }
    }

    // In a long run one node has all devices, and the others any.
    private DiskLayout[] DrawLayouts(Random random)
    {
        if (_options.Time is null)
        {
            return [DiskLayout.Plain, DiskLayout.Plain, DiskLayout.Plain];
        }

        const DiskLayout All = DiskLayout.SecondDirectory | DiskLayout.JournalVolume;
        DiskLayout[] layouts = [All, .. random.GetItems([.. Enum.GetValues<DiskLayout>(), All], 2)];
        random.Shuffle(layouts);
        _lines.Tell($"devices of the nodes: {string.Join("; ", layouts)}");
        return layouts;
    }

    // The faults of one topic.
    private Fault[] Draw(ClusterLoad load, DrawnTopics drawn, Random random)
    {
        IEnumerable<Fault> all = _options.Time is null ? Fault.All :
        [
            .. Fault.All,
            .. Fault.Lasting,
            .. Rot.Faults(load.Topic, Partitions, random, _lines.Tell),
            .. Enumerable.Range(0, BadDisksPerTopic).Select(_ => BadDisk.Draw(load, drawn, random, _lines.Tell)),
        ];
        var faults = all
            .Where(fault => _options.Wanted.Any(words => fault.Name.Contains(words, StringComparison.Ordinal)))
            .ToArray();
        Assert.True(faults.Length > 0, $"No fault is named like {string.Join(" or ", _options.Wanted)}.");
        random.Shuffle(faults);
        return faults;
    }
}
