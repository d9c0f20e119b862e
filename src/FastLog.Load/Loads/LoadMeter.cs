using System.Text.Json;
using FastLog.Load.Conditions;
using FastLog.Load.Measuring;
using FastLog.Load.Results;

namespace FastLog.Load.Loads;

/// <summary>The course of every load: warms up, starts the clock, takes a sample every interval, stops the clock.
/// </summary>
internal sealed class LoadMeter(
    LoadKind kind,
    LoadTarget target,
    RunConditions conditions,
    MeasuredFlow? producers,
    MeasuredFlow? consumers,
    LoadStop stop)
{
    private readonly Lock _gate = new();
    private readonly List<TimelineSample> _timeline = [];
    private FlowResult? _lastProduced;
    private FlowResult? _lastConsumed;
    private double _lastAtSeconds;
    private bool _isStopped;

    /// <summary>When the clock started, on <see cref="MonotonicClock"/>.</summary>
    public long StartNs { get; private set; }

    private MeasuredFlow Counted => producers ?? consumers!;

    /// <summary>Moves the warm-up and then the rest of an extent, once.</summary>
    /// <param name="extent">How much.</param>
    /// <param name="move">Moves all of a quota, unless the load is to end.</param>
    /// <param name="warmUp">The same before the clock starts, where that is done in another way.</param>
    /// <returns>What the result of every load has. The load adds what only it knows.</returns>
    /// <exception cref="ProcessGoneException">The broker's process is not there, or has ended.</exception>
    public async Task<LoadResult> RunAsync(
        LoadExtent extent, Func<LoadQuota, Task> move, Func<LoadQuota, Task>? warmUp = null)
    {
        var warmupTime = extent.LevellingTimeMax ?? extent.WarmupDuration;
        await Task.Delay(JointStart.DelayOf(warmupTime, target.StartAt, DateTimeOffset.UtcNow), stop.Token)
            .ConfigureAwait(false);
        var (warmup, warmupRecordsCount) = await WarmUpAsync(extent, warmUp ?? move).ConfigureAwait(false);
        stop.Token.ThrowIfCancellationRequested();
        await JointStart.WaitAsync(target.StartAt, stop.Token).ConfigureAwait(false);
        producers?.BeginAnew();
        consumers?.BeginAnew();

        var phase = JsonNamingPolicy.KebabCaseLower.ConvertName(kind.ToString());
        var (startedAt, measurement) = (DateTimeOffset.UtcNow, Measurement.Start(target.BrokerPids));
        StartNs = MonotonicClock.NowNs;
        var interval = TimeSpan.FromMilliseconds(target.TimelineIntervalMs);
        using var timer = TimeProvider.System.CreateTimer(_ => OnInterval(measurement), null, interval, interval);
        await MoveAsync(phase, LoadQuota.Of(extent.RecordsCount, extent.Duration), move).ConfigureAwait(false);
        lock (_gate)
        {
            AddSample(measurement);
            _isStopped = true;
        }

        var moved = _lastProduced ?? _lastConsumed!;
        return new LoadResult
        {
            Measured = measurement.Stop(),
            Kind = kind,
            Conditions = conditions,
            TopicFlushMessages = conditions.Cluster?.FlushMessages,
            Warmup = warmup,
            Quota = target.Throttles.QuotaSince(StartNs),
            StartedAt = startedAt,
            IsInterrupted = stop.IsInterrupted,
            PartitionsCount = target.PartitionsCount,
            RecordSizeBytes = (int)(moved.BytesCount / Math.Max(1, moved.RecordsCount)),
            RecordsCount = moved.RecordsCount,
            BytesCount = moved.BytesCount,
            WarmupRecordsCount = warmupRecordsCount,
            Produced = _lastProduced,
            Consumed = _lastConsumed,
            AcknowledgementLatency = producers?.Latency.Total() is { } total
                ? LatencySummary.Of(total) with { Histogram = HistogramText.Of(total) }
                : null,
            Timeline = _timeline,
        };
    }

    private async Task<(WarmupSummary? Summary, long RecordsCount)> WarmUpAsync(
        LoadExtent extent, Func<LoadQuota, Task> move)
    {
        var time = JointStart.Fit(
            extent.LevellingTimeMax ?? extent.WarmupDuration, target.StartAt, DateTimeOffset.UtcNow);
        if (extent.LevellingTimeMax is not null)
        {
            return await LevellingWarmup.RunAsync(target, time!.Value, async quota =>
            {
                stop.Token.ThrowIfCancellationRequested();
                producers?.BeginAnew();
                consumers?.BeginAnew();
                await MoveAsync("warm-up", quota, move).ConfigureAwait(false);
                return Counted;
            }).ConfigureAwait(false);
        }

        if (extent.WarmupRecordsCount > 0)
        {
            await MoveAsync("warm-up", LoadQuota.Of(extent.WarmupRecordsCount, time), move).ConfigureAwait(false);
        }

        return (null, Counted.RecordsCount);
    }

    private async Task MoveAsync(string phase, LoadQuota quota, Func<LoadQuota, Task> move)
    {
        using var progress = LiveProgress.Start(target, phase, quota.RecordsCount, () => Counted.RecordsCount);
        var startNs = MonotonicClock.NowNs;
        try
        {
            await move(quota).ConfigureAwait(false);
            stop.ThrowIfFailed();
        }
        catch (LoadFailedException e) when (target.Throttles.QuotaSince(startNs) is { } name)
        {
            throw new LoadFailedException($"{e.Message}; a quota ({name}) held the run back", e);
        }
    }

    private void OnInterval(Measurement measurement)
    {
        // A sample that takes longer than the interval is not to be taken twice at once.
        if (!_gate.TryEnter())
        {
            return;
        }

        try
        {
            if (!_isStopped)
            {
                AddSample(measurement);
            }
        }
        catch (ProcessGoneException e)
        {
            _isStopped = true;
            stop.Fail(e);
        }
        finally
        {
            _gate.Exit();
        }
    }

    private void AddSample(Measurement measurement)
    {
        (ProcessUse? broker, ProcessUse generator) = measurement.Look();
        double atSeconds = (MonotonicClock.NowNs - StartNs) / 1e9;
        FlowResult? produced = producers?.Flow(StartNs);
        FlowResult? consumed = consumers?.Flow(StartNs);
        _timeline.Add(new TimelineSample
        {
            AtSeconds = atSeconds,
            Seconds = atSeconds - _lastAtSeconds,
            ProducedRecordsCount = Since(produced?.RecordsCount, _lastProduced?.RecordsCount),
            ProducedBytesCount = Since(produced?.BytesCount, _lastProduced?.BytesCount),
            ConsumedRecordsCount = Since(consumed?.RecordsCount, _lastConsumed?.RecordsCount),
            ConsumedBytesCount = Since(consumed?.BytesCount, _lastConsumed?.BytesCount),
            AcknowledgementLatency = EndInterval(producers?.Latency),
            EndToEndLatency = EndInterval(consumers?.Latency),
            BrokerCpuUserSeconds = broker?.CpuUserSeconds,
            BrokerCpuSystemSeconds = broker?.CpuSystemSeconds,
            BrokerResidentBytes = broker?.ResidentBytes,
            GeneratorCpuSeconds = generator.CpuSeconds,
        });
        _lastAtSeconds = atSeconds;
        _lastProduced = produced;
        _lastConsumed = consumed;
    }

    private static long Since(long? now, long? before) => (now ?? 0) - (before ?? 0);

    private static LatencySummary? EndInterval(LatencyRecorder? recorder) =>
        recorder is null ? null : LatencySummary.OfAny(recorder.EndInterval());
}
