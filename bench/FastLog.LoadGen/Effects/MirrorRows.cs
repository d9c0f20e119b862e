using System.Diagnostics;
using FastLog.Client;
using FastLog.LoadGen.Suite.Runs;
using FastLog.LoadGen.Suite.Targets;
using FastLog.LoadGen.Tiered;
using FastLog.Protocol;

namespace FastLog.LoadGen.Effects;

/// <summary>How fast a mirror catches up, and what it costs while nothing is written.</summary>
internal static class MirrorRows
{
    private const double ShareMin = 0.8;
    private const double IdlePercentMax = 5;
    private const int FarMs = 50;

    public static async Task CatchUpAsync(FiguresOptions options, CancellationToken cancellation)
    {
        await using Stand source = NewStand(), follower = NewStand(), copy = NewStand();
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
        var sizeInBytes = options.BytesOf(gigabytes: 1);
        await source.WriteHistoryAsync(sizeInBytes);
        await Task.WhenAll(follower.StartAsync([.. cluster, "node.id=2", "process.roles=broker"]), copy.StartAsync());

        Figure followed = new(), direct = new(), near = new(), far = new();
        for (var run = 0; run < options.RunsCount; run++)
        {
            followed.Add(await RateAsync(() => source.PlaceAsync(Stand.History, 1, 2)));
            await source.PlaceAsync(Stand.History, 1);
            direct.Add(await MirrorAsync(source.Endpoint.Port, 0));
            near.Add(await MirrorAsync(proxy.Port, 0));
            far.Add(await MirrorAsync(proxy.Port, FarMs));
        }

        Compare($"a new follower copies a partition of {sizeInBytes / 1e9:F1} GB", followed, "a mirror", direct);
        Compare("a mirror through a proxy", near, $"with {FarMs} ms more for each round trip", far);

        Stand NewStand() => new(options.Server, options.DataFolder, cancellation);

        async Task<double> RateAsync(Func<Task> copying)
        {
            source.Settle();
            var watch = Stopwatch.StartNew();
            await copying();
            return sizeInBytes / 1e6 / watch.Elapsed.TotalSeconds;
        }

        async Task<double> MirrorAsync(int port, int delayMs)
        {
            proxy.DelayMs = delayMs;
            await AlterAsync(new(MirrorAction.Create) { BootstrapServers = $"127.0.0.1:{port}" });
            var rate = await RateAsync(async () =>
            {
                await AlterAsync(new(MirrorAction.AddTopics) { Topics = [new(new(Stand.History, 1))] });
                await UntilLevelAsync(copy);
            });
            await copy.Admin.DeleteTopicAsync(Stand.History, cancellation);
            await AlterAsync(new(MirrorAction.Delete));
            return rate;
        }

        Task AlterAsync(MirrorChange change) => copy.Admin.AlterMirrorAsync("m", change, cancellation);
    }

    public static async Task IdleAsync(FiguresOptions options, CancellationToken cancellation)
    {
        await using Stand source = new(options.Server, options.MemoryFolder, cancellation),
            copy = new(options.Server, options.MemoryFolder, cancellation);
        await Task.WhenAll(source.StartAsync(), copy.StartAsync());
        var topicsCount = (int)Math.Ceiling(100 * options.Scale);
        for (var topic = 0; topic < topicsCount; topic++)
        {
            await source.Admin.CreateTopicAsync(new($"idle-{topic}", 100), cancellationToken: cancellation);
        }

        string[] create = ["mirror", "create", "m", "--from", $"{source.Endpoint}", "-b", $"{copy.Endpoint}"];
        await ChildProcess.RunAsync(options.Server, create, isErrorShown: true, cancellation);
        await UntilLevelAsync(copy);

        // The first half minute goes to the compiler.
        var (period, percent) = (TimeSpan.FromSeconds(options.SecondsOf(10)), new Figure());
        await Task.Delay(3 * period, cancellation);
        using var broker = Process.GetProcessById(copy.Pid);
        for (var run = 0; run < options.RunsCount; run++)
        {
            var before = broker.TotalProcessorTime;
            await Task.Delay(period, cancellation);
            percent.Add(100 * (broker.TotalProcessorTime - before) / period);
        }

        Figure.Print(
            $"a broker that mirrors {100 * topicsCount:N0} idle partitions",
            percent.Text("% of a core"),
            Figure.Goal($"under {IdlePercentMax} %", percent.Median < IdlePercentMax));
    }

    private static void Compare(string baseTitle, Figure baseRate, string title, Figure rate)
    {
        var share = rate.Median / baseRate.Median;
        Figure.Print(baseTitle, baseRate.Text("MB/s", "F0"));
        Figure.Print(
            title, $"{rate.Text("MB/s", "F0")}, {share:P0}", Figure.Goal($"at least {ShareMin:P0}", share >= ShareMin));
    }

    private static Task UntilLevelAsync(Stand copy) => copy.UntilAsync(
        "the copy has caught up",
        async () => (await copy.Admin.DescribeMirrorAsync("m", copy.Cancellation)).Topics is [_, ..] topics
            && topics.SelectMany(topic => topic.Partitions).All(one => one.EndOffset >= one.SourceEndOffset),
        pauseMs: 25);
}
