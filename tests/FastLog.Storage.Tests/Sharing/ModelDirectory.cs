using FastLog.Platform.Sharing;

namespace FastLog.Storage.Tests.Sharing;

/// <summary>
/// The real <see cref="DiskDevice"/> and the real schedule of commits on a <see cref="ModelVolume"/>, in simulated
/// time. Four producers write to a topic. Backlogs and bystanders may share the volume with them.
/// </summary>
internal sealed class ModelDirectory
{
    private const long PageCacheBytes = 4_000_000_000;
    private const int ProducersCount = 4;
    private const int RequestsInFlight = 5;

    private readonly ModelTime _time = new();
    private readonly ModelFlusher _flusher;
    private readonly Random _random;
    private readonly List<ModelBacklog> _backlogs = [];
    private readonly List<ModelClient> _bystanders = [];
    private ModelClient[] _producers = [];
    private ModelLog[] _logs = [];

    /// <summary>Begins with a few small commits on the idle volume, as the creation of a topic makes them.</summary>
    public ModelDirectory(ModelVolume volume, int seed = 1)
    {
        (Volume, _random) = (volume, new(seed));
        Device = new(_time, DiskSettings.Default with { PageCacheBytes = PageCacheBytes });
        _flusher = new(_time, Device, volume);
        for (var i = 0; i < 5; i++)
        {
            _flusher.Append(new ModelLog(Device) { IsMetadata = true, MayUseJournal = false }, 100, () => { });
            Pass(seconds: 0.04);
        }

        NoteBacklogs();
    }

    public ModelVolume Volume { get; }

    public ModelVolume? JournalVolume
    {
        get => _flusher.JournalVolume;
        init => _flusher.JournalVolume = value;
    }

    public DiskDevice Device { get; }

    public int LogsCount { get; init; } = 96;

    /// <summary>Whether half of the producers write to only a tenth of the logs.</summary>
    public bool IsSkewed { get; init; }

    public int BatchBytes { get; init; } = 16_300;

    /// <summary>What the producers want to send. By default they send again as soon as they are answered.</summary>
    public double OfferedMegabytes { get; set; } = 1e5;

    /// <summary>About the most that the producers have in flight.</summary>
    public int InFlightBytes { get; init; } = 2_600_000;

    /// <summary>The share of the seconds in which the machine stands still for 0.3 seconds.</summary>
    public double StallShare { get; init; }

    /// <summary>Sets the two keys of the disk's limit.</summary>
    public void Configure(DiskLimit keys) => Device.Assume(keys, keys);

    public ModelBacklog AddBacklog(BacklogKind kind, double inflowMegabytes, double sizeInBytes = 1e10)
    {
        var backlog = new ModelBacklog(_time, Device, Volume, kind);
        backlog.Run();
        (backlog.SizeInBytes, backlog.InflowMegabytes) = (sizeInBytes, inflowMegabytes);
        _backlogs.Add(backlog);
        return backlog;
    }

    /// <summary>Adds four ordinary applications, each on logs of its own.</summary>
    /// <param name="scale">The share of their usual rates that they want.</param>
    public Bystanders AddBystanders(double scale = 1) => new(
        AddBystander(300 * scale, batchBytes: 16_000, inFlightMax: 5),
        AddBystander(200 * scale),

        // A transaction adds its partition, writes, prepares, and writes a marker.
        AddBystander(50 * scale, commitsInSeries: 4),
        AddBystander(100 * scale));

    /// <summary>Adds one application with a log of its own.</summary>
    public ModelClient AddBystander(
        double perSecond, int batchBytes = 200, int inFlightMax = 1, int commitsInSeries = 1)
    {
        _bystanders.Add(new(_time, _flusher, [new ModelLog(Device)], _random)
        {
            RequestsPerSecond = perSecond,
            BatchBytes = batchBytes,
            InFlightMax = inFlightMax,
            CommitsInSeries = commitsInSeries,
        });
        return _bystanders[^1];
    }

    public Outcome Run(double seconds)
    {
        var (committed, journaled) = (_flusher.CommittedBytes, _flusher.JournaledBytes);
        var (read, backlog) = (_backlogs.Sum(one => one.ReadBytes), _backlogs.Sum(one => one.SizeInBytes));
        var requestBytes = StartProducers();
        _bystanders.ForEach(bystander => bystander.Start());

        Pass(seconds);

        var latencies = _producers.SelectMany(producer => producer.Latencies).Order().ToList();
        return new Outcome(
            requestBytes * latencies.Count / seconds / 1e6,
            (double)(_flusher.JournaledBytes - journaled) / (_flusher.CommittedBytes - committed),
            (_backlogs.Sum(one => one.ReadBytes) - read) / seconds / 1e6,
            (_backlogs.Sum(one => one.SizeInBytes) - backlog) / seconds / 1e6,
            1000 * latencies.ElementAtOrDefault(latencies.Count * 99 / 100));
    }

    /// <returns>The bytes of each of their requests.</returns>
    private double StartProducers()
    {
        var batchesCount = Math.Max(1, (double)InFlightBytes / ProducersCount / BatchBytes);
        var perRequest = (int)Math.Clamp(Math.Round(batchesCount / RequestsInFlight), 1, 1 + (128_000 / BatchBytes));
        if (_producers.Length == 0)
        {
            _logs = [.. Enumerable.Range(0, LogsCount).Select(_ => new ModelLog(Device))];
            _producers = [.. Enumerable.Range(0, ProducersCount).Select(number =>
                new ModelClient(_time, _flusher, IsSkewed && number < 2 ? _logs[..(LogsCount / 10)] : _logs, _random)
                {
                    BatchBytes = BatchBytes,
                    BatchesPerRequest = perRequest,
                    InFlightMax = (int)Math.Round(batchesCount / perRequest),
                })];
        }

        foreach (var producer in _producers)
        {
            producer.RequestsPerSecond = OfferedMegabytes * 1e6 / ProducersCount / perRequest / BatchBytes;
            producer.Start();
        }

        return perRequest * BatchBytes;
    }

    private void Pass(double seconds)
    {
        var end = _time.Now + seconds;
        do
        {
            _flusher.Run();
            _backlogs.ForEach(static backlog => backlog.Run());
        }
        while (_time.TryStep(end));
    }

    private void NoteBacklogs()
    {
        _backlogs.ForEach(backlog => Device.NoteBacklog(backlog.Kind, (long)backlog.SizeInBytes, backlog.IsHarmNear));
        Device.Advance();
        var readers = _backlogs.Select(backlog => backlog.Readers).Append(Readers.AtTail).Max();
        Array.ForEach(_logs, log => log.Readers = readers);
        Volume.StandStillUntil(_random.NextDouble() < StallShare ? _time.Now + 0.3 : 0);
        _time.After(1, NoteBacklogs);
    }

    /// <param name="Megabytes">The producers' committed MB/s.</param>
    /// <param name="JournalShare">The share of all commits' bytes that went through the journal.</param>
    /// <param name="ReadMegabytes">What background work read in a second.</param>
    /// <param name="GrowthMegabytes">By how much its backlogs grew in a second.</param>
    /// <param name="LatencyMs">The producers' 99th percentile.</param>
    internal sealed record Outcome(
        double Megabytes, double JournalShare, double ReadMegabytes, double GrowthMegabytes, double LatencyMs);

    /// <param name="FiveBatches">A producer with five batches of 16 KB in flight to one partition.</param>
    /// <param name="Waiting">A producer that waits for each answer.</param>
    /// <param name="Transactions">A producer that runs one small transaction after the other.</param>
    /// <param name="Offsets">A consumer that waits for each of its offset commits.</param>
    internal sealed record Bystanders(
        ModelClient FiveBatches, ModelClient Waiting, ModelClient Transactions, ModelClient Offsets)
    {
        public override string ToString() => $"five batches {FiveBatches.KeptShare:F2}, waiting {Waiting.KeptShare:F2}"
            + $", transactions {Transactions.KeptShare:F2}, offsets {Offsets.KeptShare:F2}";
    }
}
