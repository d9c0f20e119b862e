using System.Text.Json.Serialization;
using FastLog.Load.Measuring;
using FastLog.Load.Results;
using FastLog.LoadGen.Scenarios;
using static FastLog.LoadGen.Results.KnownFigures;

namespace FastLog.LoadGen.Results;

/// <summary>What one run came to, whoever made it.</summary>
internal sealed class Sample
{
    /// <summary>By <see cref="Figure.Key"/>.</summary>
    public Dictionary<string, double> Figures { get; } = [];

    /// <summary>How to do it again.</summary>
    public string? Command { get; set; }

    /// <summary>What the figures do not say.</summary>
    public string? Remark { get; set; }

    /// <summary>As the broker answered; null when it was not asked.</summary>
    public string? TopicFlushMessages { get; set; }

    /// <summary>All that our generator printed, which is kept with the raw output.</summary>
    [JsonIgnore]
    public LoadResult? Result { get; private set; }

    /// <summary>Null when it was not measured, as after a division by zero.</summary>
    public double? this[Figure figure]
    {
        get => Figures.TryGetValue(figure.Key, out var value) ? value : null;
        set
        {
            if (value is { } known && double.IsFinite(known))
            {
                Figures[figure.Key] = known;
            }
        }
    }

    /// <summary>A load program's own clock may leave out its start and end, which the watch cannot.</summary>
    public static Sample Of(Measured watched, double records, double bytes, double? ownSeconds = null)
    {
        var (seconds, broker, load) = (ownSeconds ?? watched.Seconds, watched.Broker, watched.Generator);
        var machineCpus = ((broker?.CpuSeconds ?? 0) + load.CpuSeconds + watched.OthersCpuSeconds) / watched.Seconds;
        return new()
        {
            [Seconds] = seconds,
            [RecordsPerSecond] = records / seconds,
            [MegabytesPerSecond] = bytes / 1e6 / seconds,
            [BrokerCpuSecondsPerGigabyte] = broker?.CpuSeconds * 1e9 / bytes,
            [BrokerCpuMicrosecondsPerRecord] = broker?.CpuSeconds * 1e6 / records,
            [BrokerCpus] = broker?.CpuSeconds / seconds,
            [ResidentMegabytes] = broker?.ResidentBytes / 1e6,
            [GeneratorCpus] = load.CpuSeconds / seconds,
            [GeneratorCpuSecondsPerGigabyte] = load.CpuSeconds * 1e9 / bytes,
            [OthersCpuShare] = watched.OthersCpuSeconds / watched.Seconds,
            [MachineCpus] = machineCpus,
            [CoresShare] = machineCpus / Environment.ProcessorCount,
            [WrittenMegabytes] = watched.DeviceWrittenBytes / 1e6,
            [DiskReadRate] = broker?.ReadBytes / 1e6 / watched.Seconds,
            [DeviceMegabytesPerSecond] = watched.DeviceWrittenBytes / 1e6 / watched.Seconds,
            [DeviceFlushesPerSecond] = watched.DeviceFlushesCount / watched.Seconds,
            [DeviceWritesPerMegabyte] = watched.DeviceWritesCount * 1e6 / bytes,
            [DeviceBusyShare] = watched.DeviceBusySeconds / watched.Seconds,
        };
    }

    public static Sample Of(LoadResult result)
    {
        var sample = Of(result.Measured, result.RecordsCount, result.BytesCount);
        (sample.Result, sample.Command, sample.TopicFlushMessages) =
            (result, result.Command, result.TopicFlushMessages);
        return sample
            .With(RequestsPerSecond, result.RequestsCount / result.Measured.Seconds)
            .With(BrokerCpuMicrosecondsPerRequest, result.Measured.Broker?.CpuSeconds * 1e6 / result.RequestsCount)
            .With(result.Transactions?.CommitLatency ?? result.MainLatency);
    }

    public Sample With(Figure figure, double? value)
    {
        this[figure] = value;
        return this;
    }

    public Sample With(LatencySummary? latency) =>
        With(P50Ms, latency?.P50Ms).With(P99Ms, latency?.P99Ms).With(MaxMs, latency?.MaxMs);

    /// <summary>Adds the time of a sync after the run, which gives the rate at which bytes reached the disk.</summary>
    public Sample SyncedIn(TimeSpan time) =>
        With(SyncedMegabytesPerSecond, this[MegabytesPerSecond] * this[Seconds] / (this[Seconds] + time.TotalSeconds));

    /// <summary>Holds the run against the sustained rate of the disks that its nodes had.</summary>
    public Sample OnDisks(Scenario scenario, double? megabytesPerSecond, int disksCount)
    {
        var replicas = scenario.Cluster.NodesCount;
        var rate = megabytesPerSecond * Math.Min(disksCount, replicas);
        var isFlatOut = scenario.Load is { WritesForATime: true, Rate: null };
        return With(DeviceShare, this[DeviceMegabytesPerSecond] / rate)
            .With(DiskShare, isFlatOut ? this[MegabytesPerSecond] * replicas / rate : null);
    }
}
