using System.Diagnostics;
using FastLog.Load.Loads;
using FastLog.Load.Measuring;
using FastLog.LoadGen.Suite.Limits;
using FastLog.LoadGen.Suite.Runs;

namespace FastLog.LoadGen.Paced;

/// <summary>One scenario at one rate against one broker.</summary>
internal sealed class PacedRun(
    PacedOptions options, PacedScenario scenario, int percent, Contender contender, CancellationToken cancellation)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan SettleTimeMax = TimeSpan.FromSeconds(10);

    private readonly List<Task> _clients = [];

    private double Offered => options.CapMegabytesPerSecond * percent / 100.0;

    private double BacklogMegabytes => Offered * options.Behind.TotalSeconds;

    private PacedResult Blank => new(scenario, Offered, contender.Name);

    private IEnumerable<string> LogFolders => contender.Target.Pids.SelectMany(DataFolders.Of);

    private long DiskReadBytes => contender.Target.Pids.Sum(pid => new ProcessProbe(pid).Take().Io.ReadBytes);

    // Three segments fill before the clock starts, so retention is at work by then. Kafka takes none below 1 MiB.
    private int? RetainedBytes => scenario == PacedScenario.Rolls
        ? (int)Math.Clamp(BacklogMegabytes * 1e6 / PacedLoad.PartitionsCount / 3, 1 << 20, 1 << 30)
        : null;

    public async Task<PacedResult> RunAsync(DeletedTopics deleted)
    {
        var topics = new PacedTopics(contender, cancellation);
        try
        {
            return await LoadAsync(topics);
        }
        catch (LoadFailedException e)
        {
            cancellation.ThrowIfCancellationRequested();
            return Blank with { Failure = e.Message };
        }
        finally
        {
            await topics.DisposeAsync();
            await deleted.WaitAsync(contender.Target, topics.Prefix, cancellation);
        }
    }

    private async Task<PacedResult> LoadAsync(PacedTopics topics)
    {
        var (address, nodes) = (contender.Target.Address, await topics.NodesAsync(scenario.NodesCount));
        var topic = await topics.CreateAsync(PacedLoad.PartitionsCount, nodes, RetainedBytes);
        var load = await PacedLoad.PrepareAsync(address, topic, cancellation);
        var rebuild = scenario == PacedScenario.Rebuild
            ? await ReplicaRebuild.PrepareAsync(topics, address, topic, BacklogMegabytes, cancellation)
            : null;
        foreach (var folder in LogFolders)
        {
            new QuietDisk(folder, SettleTimeMax).Settle();
        }

        PacedResult result;
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        try
        {
            _clients.Add(load.StartReading(PacedLoad.ClientsPerLeader, ending.Token).Reading);
            _clients.Add(load.ProduceAsync(Offered, ending.Token));
            await RunForAsync(scenario.HasLateConsumer || RetainedBytes is not null ? options.Behind : options.Lead);
            if (scenario == PacedScenario.LateCold || rebuild is not null)
            {
                DropCache(rebuild?.Topic ?? topic);
            }

            result = await MeasureAsync(load, rebuild, ending.Token);
        }
        finally
        {
            await ending.CancelAsync();
            await Task.WhenAll(_clients);
        }

        return result with { P50Ms = load.Latency.Percentile(50) / 1e6, P99Ms = load.Latency.Percentile(99) / 1e6 };
    }

    private async Task<PacedResult> MeasureAsync(PacedLoad load, ReplicaRebuild? rebuild, CancellationToken ending)
    {
        var (readBefore, storedBefore, clock) = (DiskReadBytes, load.AcknowledgedMegabytes, Stopwatch.StartNew());
        load.BeginMeasuring();
        var result = rebuild is not null ? await RebuildAsync(rebuild, clock)
            : scenario.HasLateConsumer ? await ReadLateAsync(load, clock, ending)
            : Blank;

        // A long calm after a short catch-up would hide it from the percentiles.
        await RunForAsync((result.HasCaughtUp == true ? options.Duration / 5 : options.Duration) - clock.Elapsed);
        return result with
        {
            Seconds = clock.Elapsed.TotalSeconds,
            Carried = (load.AcknowledgedMegabytes - storedBefore) / clock.Elapsed.TotalSeconds,
            DiskReadMegabytes = contender.Target.Pids.Count > 0 ? (DiskReadBytes - readBefore) / 1e6 : null,
        };
    }

    private async Task<PacedResult> ReadLateAsync(PacedLoad load, Stopwatch clock, CancellationToken ending)
    {
        var (reading, tally) = load.StartReading(readersPerLeader: 1, ending);
        _clients.Add(reading);
        var isDone = await UntilAsync(clock, () => Task.FromResult(
            load.AcknowledgedMegabytes - load.MegabytesOf(tally) < Offered * Pause.TotalSeconds));
        return Blank with { HasCaughtUp = isDone, CatchUpRate = load.MegabytesOf(tally) / clock.Elapsed.TotalSeconds };
    }

    private async Task<PacedResult> RebuildAsync(ReplicaRebuild rebuild, Stopwatch clock)
    {
        await rebuild.StartAsync(cancellation);
        return await UntilAsync(clock, () => rebuild.IsDoneAsync(cancellation))
            ? Blank with { HasCaughtUp = true, CatchUpRate = BacklogMegabytes / clock.Elapsed.TotalSeconds }
            : Blank with { HasCaughtUp = false };
    }

    private async Task<bool> UntilAsync(Stopwatch clock, Func<Task<bool>> isSo)
    {
        while (clock.Elapsed < options.Duration)
        {
            await RunForAsync(Pause);
            if (await isSo())
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Waits, and throws as soon as a client fails.</summary>
    private async Task RunForAsync(TimeSpan time)
    {
        await await Task.WhenAny([.. _clients, Task.Delay(time.Ticks > 0 ? time : TimeSpan.Zero, cancellation)]);
        cancellation.ThrowIfCancellationRequested();
    }

    private void DropCache(string topic)
    {
        if (LogFolders.Sum(folder => PageCache.Drop(folder, topic)) == 0)
        {
            throw new LoadFailedException("found no segments to drop from the cache: a peer needs its pid=N");
        }
    }
}
