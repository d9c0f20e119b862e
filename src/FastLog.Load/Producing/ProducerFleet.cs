using FastLog.Client;
using FastLog.Load.Loads;
using FastLog.Load.Measuring;
using FastLog.Load.Pacing;
using FastLog.Load.Payloads;
using FastLog.Load.Results;
using FastLog.Protocol;
using FastLog.Records;

namespace FastLog.Load.Producing;

/// <summary>All producers of a load.</summary>
internal sealed class ProducerFleet(LoadTarget target, ProduceSettings settings, LoadStop stop)
    : MeasuredFlow(settings.ProducersCount * target.TopicsCount), IDeliveryHandler, IAsyncDisposable
{
    /// <summary>How long records on their way may take to be acknowledged after the user ended the load.</summary>
    private static readonly TimeSpan InterruptedFlush = TimeSpan.FromSeconds(1);

    private readonly List<ProducerLane> _lanes = [];
    private OpenLoop? _openLoop;
    private int _partitionsCount;
    private long _recordsBefore;
    private long _bytesBefore;
    private long _refusalsBefore;

    public IReadOnlyList<ProducerLane> Lanes => _lanes;

    /// <summary>The mean size of the values sent since <see cref="BeginAnew"/>.</summary>
    public double MeanValueBytes
    {
        get
        {
            long records = _lanes.Sum(lane => lane.AppendedCount) - _recordsBefore;
            long bytes = _lanes.Sum(lane => lane.AppendedBytes) - _bytesBefore;
            return settings.Sizes.IsFixed || records <= 0 ? settings.Sizes.MinBytes : (double)bytes / records;
        }
    }

    /// <summary>Connects all producers.</summary>
    /// <param name="stamp">What values begin with; null for nothing.</param>
    /// <param name="idPrefix">What their transactional ids begin with; null for none.</param>
    public async Task OpenAsync(SendStamp? stamp = null, string? idPrefix = null)
    {
        var stretch = RecordPayloads.StretchFor(
            settings.Payload, settings.Sizes, settings.Compression != CompressionType.None, settings.Seed);
        var options = ProducerSettings.OptionsFor(target, settings);
        foreach (var one in target.EachTopic.SelectMany(one => Enumerable.Repeat(one, settings.ProducersCount)))
        {
            var i = _lanes.Count;
            Producer producer = new(idPrefix is null ? options : options with { TransactionalId = $"{idPrefix}-{i}" });
            var topic = await producer.OpenTopicAsync(one.Topic, this, stop.Token).ConfigureAwait(false);
            _partitionsCount = topic.PartitionsCount * target.TopicsCount;
            RecordSource source = new(settings, stretch, i, stamp);
            _lanes.Add(new(producer, topic, source, new PartitionTurn(settings.Spread, topic.PartitionsCount, i)));
        }

        _openLoop = settings.RateRecordsPerSecond is { } rate ? new OpenLoop(_lanes, rate) : null;
    }

    /// <summary>Sends all of a quota and waits until all of it is acknowledged, or the load is to end.</summary>
    public Task RunAsync(LoadQuota quota) => RunUntilAsync(quota, stop.Token);

    /// <summary>The same, but sends no more after a signal. What is on its way then is still waited for.</summary>
    public async Task RunUntilAsync(LoadQuota quota, CancellationToken enough)
    {
        var sending = _openLoop?.RunAsync(quota, enough) ?? stop.ShareAsync(
            quota, _lanes.Count, (index, count) => ClosedLoop.RunAsync(_lanes[index], count, quota.UntilNs, enough));
        await sending.ConfigureAwait(false);
        using CancellationTokenSource flushing = new();
        using var ending = stop.Token.Register(() => flushing.CancelAfter(InterruptedFlush));
        try
        {
            await Task.WhenAll(_lanes.Select(lane => lane.Producer.FlushAsync(flushing.Token))).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (flushing.IsCancellationRequested)
        {
            // What is acknowledged by now is what was measured.
        }

        stop.ThrowIfFailed();
    }

    /// <summary>A batch came back; each record's token is the time that its latency counts from.</summary>
    public void OnDelivered(in DeliveryReport report)
    {
        if (report.ErrorCode != ErrorCode.None)
        {
            // What was given up because the load ends early is no failure of the broker.
            stop.Fail(new LoadFailedException(
                $"{report.RecordsCount} records of {report.Topic}-{report.Partition} were not stored: "
                + (report.ErrorMessage ?? report.ErrorCode.Message())));
            return;
        }

        Latency.RecordSince(report.Tokens, MonotonicClock.NowNs);
        Add(report.RecordsCount);
    }

    public override void BeginAnew()
    {
        base.BeginAnew();
        _recordsBefore = _lanes.Sum(lane => lane.AppendedCount);
        _bytesBefore = _lanes.Sum(lane => lane.AppendedBytes);
        _refusalsBefore = _lanes.Sum(lane => lane.RefusalsCount);
    }

    public override FlowResult Flow(long startNs)
    {
        var flow = base.Flow(startNs);
        return flow with { BytesCount = (long)Math.Round(flow.RecordsCount * MeanValueBytes) };
    }

    /// <summary>Adds to a result what only the producers know.</summary>
    public LoadResult Complete(LoadResult result) => result with
    {
        PartitionsCount = _partitionsCount,
        RecordSizeBytes = (int)Math.Round(MeanValueBytes),
        Pacing = _openLoop?.Summary(_lanes.Sum(lane => lane.RefusalsCount) - _refusalsBefore),
    };

    public async ValueTask DisposeAsync()
    {
        foreach (ProducerLane lane in _lanes)
        {
            await lane.DisposeAsync().ConfigureAwait(false);
        }
    }
}
