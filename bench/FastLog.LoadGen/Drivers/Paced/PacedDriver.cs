using System.Diagnostics;
using FastLog.Load.Measuring;
using FastLog.Load.Results;
using FastLog.LoadGen.Limits;
using FastLog.LoadGen.Results;
using FastLog.LoadGen.Running;
using FastLog.LoadGen.Scenarios;
using static FastLog.LoadGen.Results.KnownFigures;

namespace FastLog.LoadGen.Drivers.Paced;

/// <summary>Offers a fixed rate from this process, and disturbs it as the scenario says.</summary>
internal sealed class PacedDriver(LoadOrder order, Workbench bench)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan SettleTimeMax = TimeSpan.FromSeconds(10);

    private readonly Disturbance _disturbance = order.Scenario.Disturbance;
    private readonly double _offered = order.Load.Offered!.Value;
    private readonly Pace _pace = bench.Plan.Pace;
    private readonly string[] _logFolders = [.. order.Target.Pids.SelectMany(DataFolders.Of)];
    private readonly List<Task> _clients = [];
    private readonly Stopwatch _clock = new();

    private double BacklogMegabytes => _offered * _pace.Behind.TotalSeconds;

    public async Task<Sample> RunAsync()
    {
        var load = await PacedLoad.PrepareAsync(order.Target.Address, order.Topic, bench.Cancellation);
        await using var admin = order.Target.NewAdmin();
        await using var history = _disturbance == Disturbance.RebuiltReplica
            ? await ScratchTopic.CreateAsync(ReplicaRebuild.HistoryOf(order), bench)
            : null;
        var rebuild = history is null
            ? null
            : await ReplicaRebuild.PrepareAsync(admin, order, history.Name, BacklogMegabytes, bench.Cancellation);
        await using var bystanders = order.Scenario.HasBystanders ? new Bystanders(order, bench) : null;
        await (bystanders?.PrepareAsync() ?? Task.CompletedTask);

        // A peer may have a volume of its own.
        new QuietDisk(SettleTimeMax, _logFolders).Settle();
        Sample sample;
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(bench.Cancellation);
        try
        {
            _clients.Add(load.StartReading(PacedLoad.ClientsPerLeader, ending.Token).Reading);
            _clients.Add(load.ProduceAsync(_offered, ending.Token));
            _clients.AddRange(bystanders?.Start(ending.Token) ?? []);
            await RunForAsync(_disturbance == Disturbance.None || rebuild is not null ? _pace.Lead : _pace.Behind);
            if (_disturbance is Disturbance.LateColdConsumer or Disturbance.RebuiltReplica
                && _logFolders.Sum(folder => PageCache.Drop(folder, history?.Name ?? order.Topic)) == 0)
            {
                throw new BenchException("found no segments to drop from the cache: a peer needs its pid=N");
            }

            bystanders?.BeginMeasuring();
            sample = await MeasureAsync(load, rebuild, ending.Token);
            bystanders?.AddRates(sample);
        }
        finally
        {
            await ending.CancelAsync();
            await Task.WhenAll(_clients);
        }

        bystanders?.AddLatencies(sample);
        return sample.With(LatencySummary.Of(load.Latency));
    }

    private async Task<Sample> MeasureAsync(PacedLoad load, ReplicaRebuild? rebuild, CancellationToken ending)
    {
        var (measurement, storedBefore) = (Measurement.Start(order.Target.Pids), load.AcknowledgedMegabytes);
        _clock.Start();
        load.BeginMeasuring();
        var (hasCaughtUp, megabytes) = _disturbance switch
        {
            Disturbance.RebuiltReplica => await RebuildAsync(rebuild!),
            Disturbance.LateConsumer or Disturbance.LateColdConsumer => await ReadLateAsync(load, ending),
            _ => (null, null),
        };
        var catchUpRate = megabytes / _clock.Elapsed.TotalSeconds;

        // A long calm after a short catch-up would hide it from the percentiles.
        await RunForAsync((hasCaughtUp == true ? order.Duration / 5 : order.Duration) - _clock.Elapsed);
        var bytes = (load.AcknowledgedMegabytes - storedBefore) * 1e6;
        var sample = Sample.Of(measurement.Stop(), bytes / load.BytesPerRecord, bytes);
        sample.Remark = hasCaughtUp switch { true => "catches up", false => "still behind", null => null };
        return sample.With(OfferedMegabytesPerSecond, _offered).With(CatchUpRate, catchUpRate);
    }

    private async Task<(bool? IsDone, double? Megabytes)> ReadLateAsync(PacedLoad load, CancellationToken ending)
    {
        var (reading, tally) = load.StartReading(_pace.LateConsumersCount, ending);
        _clients.Add(reading);
        var isDone = await UntilAsync(() => Task.FromResult(
            load.AcknowledgedMegabytes - load.MegabytesOf(tally) < _offered * Pause.TotalSeconds));
        return (isDone, load.MegabytesOf(tally));
    }

    private async Task<(bool? IsDone, double? Megabytes)> RebuildAsync(ReplicaRebuild rebuild)
    {
        await rebuild.StartAsync(bench.Cancellation);
        var isDone = await UntilAsync(() => rebuild.IsDoneAsync(bench.Cancellation));
        return (isDone, isDone ? BacklogMegabytes : null);
    }

    private async Task<bool> UntilAsync(Func<Task<bool>> isSo)
    {
        var isDone = false;
        while (!isDone && _clock.Elapsed < order.Duration)
        {
            await RunForAsync(Pause);
            isDone = await isSo();
        }

        return isDone;
    }

    /// <summary>Waits, and throws as soon as a client fails.</summary>
    private async Task RunForAsync(TimeSpan time)
    {
        await await Task.WhenAny([.. _clients, Task.Delay(time.Ticks > 0 ? time : TimeSpan.Zero, bench.Cancellation)]);
        bench.Cancellation.ThrowIfCancellationRequested();
    }
}
