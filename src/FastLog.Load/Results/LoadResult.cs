using System.Text.Json.Serialization;
using FastLog.Load.Conditions;
using FastLog.Load.Local;
using FastLog.Load.Measuring;
using FastLog.Load.Sustaining;

namespace FastLog.Load.Results;

/// <summary>The result of one load: what was moved, how fast, and at what cost. This is what <c>--json</c> prints.</summary>
/// <remarks>Bytes and gigabytes (10^9) are those of the values alone, without what the protocol adds. A replay
/// never looks into batches, so it counts their bytes as they are sent and stored.</remarks>
internal sealed record LoadResult
{
    /// <summary>The name that a report shows.</summary>
    public string Scenario { get; init; } = "";

    /// <summary>The command line that made it.</summary>
    public string Command { get; init; } = "";

    /// <summary>What it did.</summary>
    public required LoadKind Kind { get; init; }

    /// <summary>When the clock started.</summary>
    public required DateTimeOffset StartedAt { get; init; }

    /// <summary>The topic's partitions.</summary>
    public required int PartitionsCount { get; init; }

    /// <summary>The mean size of a value.</summary>
    public required int RecordSizeBytes { get; init; }

    /// <summary>Records moved while the clock ran: acknowledged by a load that produces, commits or heartbeats
    /// acknowledged to groups, read by all others; a mixed load adds up both directions.</summary>
    public required long RecordsCount { get; init; }

    /// <summary>Bytes of their values.</summary>
    public required long BytesCount { get; init; }

    /// <summary>Requests answered while the clock ran; only a replay counts them.</summary>
    public long? RequestsCount { get; init; }

    /// <summary>Records moved before the clock started.</summary>
    public required long WarmupRecordsCount { get; init; }

    /// <summary>The load was ended before its time; the figures are of what was done until then.</summary>
    public bool IsInterrupted { get; init; }

    /// <summary>The topic's <c>flush.messages</c> as the broker says; 1 means an acknowledgement waits for the disk.
    /// Null when not known or not asked.</summary>
    public string? TopicFlushMessages { get; init; }

    /// <summary>Wall time, and what the processes used.</summary>
    public required Measured Measured { get; init; }

    /// <summary>What was stored; null when nothing was to be.</summary>
    public FlowResult? Produced { get; init; }

    /// <summary>What was read; null when nothing was to be.</summary>
    public FlowResult? Consumed { get; init; }

    /// <summary>From handing a record to the client (closed loop), or from the time it was meant to be sent (open loop),
    /// to its acknowledgement; with acks=0, only until it was sent. Null where nothing is produced.</summary>
    public LatencySummary? AcknowledgementLatency { get; init; }

    /// <summary>From the time a record was meant to be sent until a consumer had it. Null where not measured.</summary>
    public LatencySummary? EndToEndLatency { get; init; }

    /// <summary>How well the open loop kept its times; null for a closed loop.</summary>
    public PacingSummary? Pacing { get; init; }

    /// <summary>Of a load that commits; null for all others.</summary>
    public CommitsSummary? Commits { get; init; }

    /// <summary>Of a load of groups; null for all others.</summary>
    public GroupsSummary? Groups { get; init; }

    /// <summary>Of a load of transactions; null for all others.</summary>
    public TransactionsSummary? Transactions { get; init; }

    /// <summary>The load over time, one sample an interval.</summary>
    public IReadOnlyList<TimelineSample> Timeline { get; init; } = [];

    /// <summary>Records moved a second.</summary>
    public double RecordsPerSecond => Measured.Seconds > 0 ? RecordsCount / Measured.Seconds : 0;

    /// <summary>How many CPUs the broker kept busy; null when its process was not looked at.</summary>
    public double? BrokerCpus => PerUnit(Measured.Broker?.CpuSeconds, Measured.Seconds);

    /// <summary>Megabytes (10^6) of values a second.</summary>
    public double MegabytesPerSecond => Measured.Seconds > 0 ? BytesCount / 1e6 / Measured.Seconds : 0;

    /// <summary>Null when the broker's process was not looked at, or nothing was moved.</summary>
    public double? BrokerCpuSecondsPerGigabyte => PerUnit(Measured.Broker?.CpuSeconds, BytesCount / 1e9);

    /// <summary>Microseconds of the broker's CPU for a record; null as above.</summary>
    public double? BrokerCpuMicrosecondsPerRecord => PerUnit(Measured.Broker?.CpuSeconds, RecordsCount / 1e6);

    /// <summary>Microseconds of the broker's CPU for a produced batch (see <see cref="FlowResult.BatchesCount"/> for when
    /// that is a request); null as above, and where nothing was produced.</summary>
    public double? BrokerCpuMicrosecondsPerBatch =>
        PerUnit(Measured.Broker?.CpuSeconds, (Produced?.BatchesCount ?? 0) / 1e6);

    /// <summary>0 when nothing was moved.</summary>
    public double GeneratorCpuSecondsPerGigabyte => PerUnit(Measured.Generator.CpuSeconds, BytesCount / 1e9) ?? 0;

    /// <summary>Null in a result that an older version saved.</summary>
    [JsonInclude]
    internal RunConditions? Conditions { get; init; }

    /// <summary>Null unless the warm-up waited for level figures.</summary>
    [JsonInclude]
    internal WarmupSummary? Warmup { get; init; }

    /// <summary>Null unless the load searched for the sustainable rate.</summary>
    [JsonInclude]
    internal SearchSummary? Search { get; init; }

    /// <summary>Null unless the load started its own nodes.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal LocalSummary? Local { get; init; }

    /// <summary>Why the figures may show the generator's limit instead of the cluster's; null if they do not.</summary>
    [JsonInclude]
    internal string? GeneratorLimit { get; init; }

    /// <summary>The quota by which brokers throttled the run; null if they did not.</summary>
    [JsonInclude]
    internal string? Quota { get; init; }

    /// <summary>Records of other producers that arrived among the timed ones, and are in no figure.</summary>
    [JsonInclude]
    internal long ForeignRecordsCount { get; init; }

    /// <summary>Offsets at which the readers of a whole topic got no record.</summary>
    [JsonInclude]
    internal long EmptyOffsetsCount { get; init; }

    /// <summary>Whether the readers knew of more records when the run ended.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal bool HasBacklog { get; init; }

    /// <summary>The rate that sentences and tables show. Of a search it is the confirmed one: the measured rate is a
    /// little lower, because its time includes the wait for the last record.</summary>
    internal double ShownRecordsPerSecond => Search?.SustainedRecordsPerSecond ?? RecordsPerSecond;

    /// <summary>The megabytes at <see cref="ShownRecordsPerSecond"/>.</summary>
    internal double ShownMegabytesPerSecond => ShownRecordsPerSecond * (PerUnit(BytesCount / 1e6, RecordsCount) ?? 0);

    /// <summary>The size that stands beside a rate; null for a load that moves no records.</summary>
    internal string? ShownRecordSize => Conditions?.Producers switch
    {
        { RecordBytesMax: > 0 } sent when sent.RecordBytesMin == sent.RecordBytesMax =>
            Wording.Bytes(sent.RecordBytesMax),
        _ => RecordSizeBytes > 0 ? $"{Wording.Bytes(RecordSizeBytes)} on average" : null,
    };

    /// <summary>False with acks=0, where a record counts as soon as it is sent.</summary>
    internal bool IsAcknowledged => Conditions?.Producers?.Acks != "0";

    /// <summary>What is known of the produced records.</summary>
    internal string ProducedVerb => IsAcknowledged ? "acknowledged" : "sent";

    /// <summary>The latency that the run is judged by.</summary>
    internal LatencySummary? MainLatency => EndToEndLatency ?? AcknowledgementLatency;

    /// <summary>JSON knows no infinity, and a load that moved nothing has no such figure.</summary>
    private static double? PerUnit(double? amount, double units) => units > 0 ? amount / units : null;
}
