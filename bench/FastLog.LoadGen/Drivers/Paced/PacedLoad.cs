using FastLog.Load.Loads;
using FastLog.Load.Measuring;
using FastLog.Load.Pacing;
using FastLog.Load.Replay;

namespace FastLog.LoadGen.Drivers.Paced;

/// <summary>The replayed requests of the scenario <c>usual</c> at a fixed rate, and their readers. Nothing is retried,
/// so a change of leader ends it.</summary>
internal sealed class PacedLoad(
    string topic, ReplayedProduce produce, IReadOnlyList<ReplayLeader> leaders, int requestBatches)
{
    public const int PartitionsCount = 96;
    public const int ClientsPerLeader = 4;

    private const int BatchRecords = 16;
    private const int RequestBatches = 8;
    private const int InFlightMax = 5;

    private readonly List<(ReplayLeader Leader, ReplayedProducer Producer, ReplayTally Tally)> _lanes = [];
    private long _measuredFromNs = long.MaxValue;

    private static ReplaySettings Requests =>
        new() { BatchRecords = BatchRecords, RequestPartitionsMax = RequestBatches, RecordSizeBytes = 1000 };

    /// <summary>Of acknowledgements. To be read once the producers have ended.</summary>
    public LatencyHistogram Latency { get; } = new();

    public double BytesPerRecord => (double)produce.Batch.Length / BatchRecords;

    public double AcknowledgedMegabytes => _lanes.Sum(lane => MegabytesOf(lane.Tally));

    public static Task<PacedLoad> PrepareAsync(string address, string topic, CancellationToken cancellation) =>
        PrepareAsync(address, topic, PartitionsCount, ClientsPerLeader, cancellation);

    /// <summary>One producer for a topic of one partition, so with one batch in a request.</summary>
    public static Task<PacedLoad> PrepareSingleAsync(string address, string topic, CancellationToken cancellation) =>
        PrepareAsync(address, topic, partitionsCount: 1, clientsPerLeader: 1, cancellation);

    public double MegabytesOf(ReplayTally tally) => tally.RecordsCount * BytesPerRecord / 1e6;

    public void BeginMeasuring() => Volatile.Write(ref _measuredFromNs, MonotonicClock.NowNs);

    public Task ProduceAsync(double megabytesPerSecond, CancellationToken ending) => ConnectionSet.RunAsync(
        _lanes.Select(lane => new ReplayConnection(lane.Leader, lane.Producer.Next, produce, lane.Tally, InFlightMax)),
        connections => Produce(connections, megabytesPerSecond, ending));

    /// <summary>Reads from the load's first record on, and then stays at the tail.</summary>
    public (Task Reading, ReplayTally Tally) StartReading(int readersPerLeader, CancellationToken ending)
    {
        var tally = new ReplayTally(readersPerLeader * leaders.Count) { IsAtTail = true };
        var readers =
            from leader in leaders
            from some in leader.Partitions.Index().GroupBy(one => one.Index % readersPerLeader, one => one.Item)
            let reader = new TailReader(topic, some)
            select new ReplayConnection(leader, reader.Next, reader, tally, inFlightMax: 1);
        return (ConnectionSet.RunAsync(readers, Read), tally);

        void Read(ConnectionSet connections)
        {
            while (!ending.IsCancellationRequested)
            {
                connections.Send();
                connections.Receive();
            }
        }
    }

    private static async Task<PacedLoad> PrepareAsync(
        string address, string topic, int partitionsCount, int clientsPerLeader, CancellationToken cancellation)
    {
        var target = new LoadTarget { BootstrapServers = address, Topic = topic, PartitionsCount = partitionsCount };
        var produce = new ReplayedProduce(topic, Requests);
        var (leaders, _) = await ReplayLeader.FindAsync(target, produce, cancellation);
        var load = new PacedLoad(topic, produce, leaders, Math.Min(RequestBatches, partitionsCount));
        foreach (var leader in Enumerable.Repeat(leaders, clientsPerLeader).SelectMany(all => all))
        {
            var producer = await ReplayedProducer.CreateAsync(target, leader, produce, cancellation);
            load._lanes.Add((leader, producer, new(1)));
        }

        return load;
    }

    private void Produce(ConnectionSet connections, double megabytesPerSecond, CancellationToken ending)
    {
        PreciseSleep.Prepare();
        var gapNs = (long)Math.Ceiling(requestBatches * produce.Batch.Length * 1e3 / megabytesPerSecond);
        var nowNs = MonotonicClock.NowNs;
        var lanes = _lanes
            .Select((lane, i) => (lane.Tally, new Timetable(nowNs + (i * gapNs), _lanes.Count * gapNs, Latency)))
            .ToArray();
        while (!ending.IsCancellationRequested)
        {
            var nextNs = long.MaxValue;
            foreach (var (tally, timetable) in lanes)
            {
                timetable.Settle(tally.AnsweredCount, nowNs, Volatile.Read(ref _measuredFromNs));
                tally.Quota = LoadQuota.Of(timetable.DueCountAt(nowNs) * requestBatches * BatchRecords);
                nextNs = Math.Min(nextNs, timetable.NextAfter(nowNs));
            }

            connections.Send();
            connections.Receive(nextNs - MonotonicClock.NowNs);
            nowNs = MonotonicClock.NowNs;
        }

        // A backlog could take minutes to drain, so its requests count with what they have waited until now.
        foreach (var (_, timetable) in lanes)
        {
            timetable.Settle(timetable.DueCountAt(nowNs), nowNs, Volatile.Read(ref _measuredFromNs));
        }
    }
}
