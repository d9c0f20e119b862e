using System.Diagnostics;
using FastLog.Client;
using FastLog.Load.Measuring;
using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Experiments.Tiered;
using FastLog.LoadGen.Results;
using FastLog.LoadGen.Running;
using FastLog.LoadGen.Scenarios;
using FastLog.LoadGen.Targets;
using FastLog.Protocol;
using static FastLog.LoadGen.Results.KnownFigures;

namespace FastLog.LoadGen.Experiments;

/// <summary>How fast a mirror catches up, and what it costs while nothing is written.</summary>
internal static class Mirroring
{
    private const string Follower = "a new follower", Direct = "a mirror";
    private const string Near = "through a proxy", Far = "with 50 ms for each round trip";

    public static IReadOnlyList<Scenario> All { get; } =
    [
        new("mirror", "a mirror copies a partition of 1 GB, beside a new follower and from far away", CatchUpAsync)
        {
            Figures = [MegabytesPerSecond],
            Goals =
            [
                new(MegabytesPerSecond, 0.8) { Of = Direct, Times = Follower },
                new(MegabytesPerSecond, 0.8) { Of = Far, Times = Near },
            ],
        },
        new("mirror-idle", "the processor time for 10,000 mirrored partitions without traffic", IdleAsync)
        {
            Figures = [BrokerCpus],
            Goals = [new(BrokerCpus, 0.05)],
        },
    ];

    private static async Task CatchUpAsync(Trial trial)
    {
        await using Stand source = new(trial), follower = new(trial), copy = new(trial);
        var ports = FreePort.Find(2);
        using var proxy = new DelayProxy(ports[0]) { IsHttp = false };
        string[] cluster =
        [
            "cluster.id=MirrorSourceAAAAAAAAAA", $"controller.quorum.voters=1@127.0.0.1:{ports[1]}",
            "controller.listener.names=C",
            "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,FAR:PLAINTEXT,C:PLAINTEXT",
        ];
        await source.StartAsync(
        [
            .. cluster, "node.id=1", "process.roles=broker,controller",
            $"listeners=PLAINTEXT://{source.Endpoint},FAR://127.0.0.1:{ports[0]},C://127.0.0.1:{ports[1]}",
            $"advertised.listeners=PLAINTEXT://{source.Endpoint},FAR://127.0.0.1:{proxy.Port}",
        ]);
        var sizeInBytes = trial.BytesOf(gigabytes: 1);
        await source.WriteHistoryAsync(sizeInBytes);
        await Task.WhenAll(follower.StartAsync([.. cluster, "node.id=2", "process.roles=broker"]), copy.StartAsync());

        await trial.InTurnsAsync(
        [
            new(Follower, _ => FollowAsync()),
            new(Direct, _ => MirrorAsync(source.Endpoint.Port, delayMs: 0)),
            new(Near, _ => MirrorAsync(proxy.Port, delayMs: 0)),
            new(Far, _ => MirrorAsync(proxy.Port, delayMs: 50)),
        ]);

        async Task<Sample> FollowAsync()
        {
            var rate = await RateAsync(() => source.PlaceAsync(Stand.History, 1, 2));
            await source.PlaceAsync(Stand.History, 1);
            return rate;
        }

        async Task<Sample> RateAsync(Func<Task> copying)
        {
            source.Settle();
            var watch = Stopwatch.StartNew();
            await copying();
            return new() { [MegabytesPerSecond] = sizeInBytes / 1e6 / watch.Elapsed.TotalSeconds };
        }

        async Task<Sample> MirrorAsync(int port, int delayMs)
        {
            proxy.DelayMs = delayMs;
            await AlterAsync(new(MirrorAction.Create) { BootstrapServers = $"127.0.0.1:{port}" });
            var rate = await RateAsync(async () =>
            {
                await AlterAsync(new(MirrorAction.AddTopics) { Topics = [new(new(Stand.History, 1))] });
                await UntilLevelAsync(copy);
            });
            await copy.Admin.PurgeTopicAsync(Stand.History, trial.Cancellation);
            await AlterAsync(new(MirrorAction.Delete));
            return rate;
        }

        Task AlterAsync(MirrorChange change) => copy.Admin.AlterMirrorAsync("m", change, trial.Cancellation);
    }

    private static async Task IdleAsync(Trial trial)
    {
        await using Stand source = new(trial, trial.Plan.MemoryFolder), copy = new(trial, trial.Plan.MemoryFolder);
        await Task.WhenAll(source.StartAsync(), copy.StartAsync());
        var topicsCount = (int)Math.Ceiling(100 * trial.Plan.Extent.RecordsScale);
        for (var topic = 0; topic < topicsCount; topic++)
        {
            await source.Admin.CreateTopicAsync(new($"idle-{topic}", 100), cancellationToken: trial.Cancellation);
        }

        string[] create = ["mirror", "create", "m", "--from", $"{source.Endpoint}", "-b", $"{copy.Endpoint}"];
        await ChildProcess.RunAsync(trial.Plan.Server, create, isErrorShown: true, trial.Cancellation);
        await UntilLevelAsync(copy);

        // The first half minute goes to the compiler.
        var period = TimeSpan.FromSeconds(trial.SecondsOf(10));
        await Task.Delay(3 * period, trial.Cancellation);
        await trial.InTurnsAsync([new($"{100 * topicsCount:N0} partitions", _ => WatchAsync())]);

        async Task<Sample> WatchAsync()
        {
            var measurement = Measurement.Start(copy.Pids);
            await Task.Delay(period, trial.Cancellation);
            return Sample.Of(measurement.Stop(), records: 0, bytes: 0);
        }
    }

    private static Task UntilLevelAsync(Stand copy) => copy.UntilAsync(
        "the copy has caught up",
        async () => (await copy.Admin.DescribeMirrorAsync("m", copy.Cancellation)).Topics is [_, ..] topics
            && topics.SelectMany(topic => topic.Partitions).All(one => one.EndOffset >= one.SourceEndOffset),
        pauseMs: 25);
}
