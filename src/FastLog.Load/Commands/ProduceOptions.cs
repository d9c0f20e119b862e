using System.CommandLine;
using FastLog.Client;
using FastLog.Load.Loads;
using FastLog.Load.Payloads;
using FastLog.Records;

namespace FastLog.Load.Commands;

/// <summary>The options of every load that produces.</summary>
/// <param name="rateDefault">The rate when none is given; null for a closed loop.</param>
/// <param name="lingerMsDefault">The linger when none is given.</param>
internal sealed class ProduceOptions(double? rateDefault = null, int lingerMsDefault = 5)
{
    private const int ProducersMax = 1024;

    private readonly Option<int> _producers = Options.Positive(
        "--producers", "Number of producers, each with its own connection.", 1);

    private readonly Option<double?> _rate = Options.PositiveIfAny<double>(
        "--rate",
        "Open loop: send this many records per second across all producers, on schedule, without waiting for earlier "
        + "ones; latency counts from the scheduled time. " + (rateDefault is { } rate
            ? FormattableString.Invariant($"Default: {rate:N0}.")
            : "Default: closed loop, as fast as the client accepts records."),
        "RECORDS_PER_SECOND");

    private readonly Option<bool> _closedLoop = new("--closed-loop")
    {
        Description = "Send as fast as the client accepts records, instead of at the default rate.",
        Hidden = rateDefault is null,
    };

    private readonly Option<int> _partitions = Options.Positive(
        "--partitions", "Number of partitions, if the topic has to be created.", 1);

    private readonly Option<long?> _flushMessages = Options.PositiveIfAny<long>(
        "--flush-messages",
        "flush.messages of the topic, if it has to be created; 1 syncs to disk before every acknowledgement. The "
        + "broker may reject it.",
        "N");

    private readonly Option<RecordSizes> _sizes = Options.Parsed(
        "--record-size-bytes",
        "The size of every value, or a range of sizes such as uniform:50-1500.",
        "N|uniform:MIN-MAX",
        RecordSizes.Fixed(100),
        RecordSizes.Parse);

    private readonly Option<PayloadKind> _payload = new("--payload")
    {
        Description = "The content of values: random characters, log lines or JSON objects, cut to size.",
        HelpName = "random|text|json",
        DefaultValueFactory = _ => PayloadKind.Random,
    };

    private readonly Option<KeyDistribution> _keys = Options.Parsed(
        "--keys",
        "Keys: none, or N distinct keys that are equally likely (uniform) or in which the n-th has weight 1/n (zipf).",
        "none|uniform:N|zipf:N",
        KeyDistribution.None,
        KeyDistribution.Parse);

    private readonly Option<CompressionType> _compression = new("--compression")
    {
        Description = "Compression codec of batches.",
        HelpName = "none|gzip|snappy|lz4|zstd",
        DefaultValueFactory = _ => CompressionType.None,
    };

    private readonly Option<Acks> _acks = Options.Parsed(
        "--acks",
        "Whose acknowledgement to wait for: all in-sync replicas (all), the leader (1), or none (0).",
        "all|1|0",
        Acks.All,
        ParseAcks);

    private readonly Option<bool> _idempotent = new("--idempotent")
    {
        Description = "Whether the producer is idempotent. Requires acks=all, and is off otherwise.",
        DefaultValueFactory = _ => true,
    };

    private readonly Option<bool> _transactional = new("--transactional")
    {
        Description = "Not supported: use the transactions command.",
    };

    private readonly Option<int> _linger = Options.NotNegative(
        "--linger-ms", "How long a record waits for others to share its batch (linger.ms).", lingerMsDefault);

    private readonly Option<int> _batchSize = Options.Positive(
        "--batch-size-bytes", "Size, before compression, at which a batch is sent immediately.", 128 * 1024);

    private readonly Option<int?> _batchRecordsMax = Options.PositiveIfAny<int>(
        "--batch-records-max", "Maximum records per batch; with 1, each request also carries one record.", "N");

    private readonly Option<int?> _requestSize = Options.PositiveIfAny<int>(
        "--request-size-bytes", "Maximum size of a request (max.request.size).", "BYTES");

    private readonly Option<long> _bufferMemory = Options.Positive(
        "--buffer-memory-bytes",
        "Maximum bytes buffered or in flight, across all producers; less with --batch-records-max 1.",
        32L * 1024 * 1024);

    private readonly Option<int> _inFlight = Options.Positive(
        "--in-flight-max", "Maximum requests in flight per producer.", 5);

    private readonly Option<Spread?> _spread = new("--spread")
    {
        Description = "How a producer spreads records over partitions: in turn (roundrobin, the default without keys), "
            + "batch by batch (sticky), one partition per producer (own), or by key (bykey, the default with keys).",
        HelpName = "roundrobin|sticky|own|bykey",
    };

    private readonly Option<int> _seed = new("--seed")
    {
        Description = "Random seed; the same seed gives the same values, sizes and keys.",
        DefaultValueFactory = _ => 1,
    };

    public void AddTo(Command command)
    {
        Option[] all =
        [
            _producers, _rate, _partitions, _flushMessages, _sizes, _payload, _keys, _compression, _acks, _idempotent,
            _transactional, _linger, _batchSize, _batchRecordsMax, _bufferMemory, _inFlight, _spread, _seed,
            _requestSize, _closedLoop,
        ];
        Array.ForEach(all, command.Options.Add);
    }

    public double? RateOf(ParseResult parsed) =>
        parsed.GetValue(_rate) ?? (parsed.GetValue(_closedLoop) ? null : rateDefault);

    /// <summary>The topic with what these options say of it.</summary>
    public LoadTarget Complete(LoadTarget target, ParseResult parsed) => target with
    {
        PartitionsCount = parsed.GetValue(_partitions),
        FlushMessages = parsed.GetValue(_flushMessages),
    };

    /// <summary>How to produce.</summary>
    /// <exception cref="UsageException">Options do not go together.</exception>
    public ProduceSettings SettingsOf(ParseResult parsed)
    {
        KeyDistribution keys = parsed.GetValue(_keys);
        bool hasKeys = keys.Choice != KeyChoice.None;
        Spread spread = parsed.GetValue(_spread) ?? (hasKeys ? Spread.ByKey : Spread.RoundRobin);
        Refuse(parsed.GetValue(_transactional), "--transactional: use the command transactions");
        Refuse(parsed.GetValue(_closedLoop) && RateOf(parsed) is not null, "--closed-loop has no --rate");
        Refuse(spread == Spread.ByKey && !hasKeys, "--spread bykey needs keys: give --keys uniform:N or zipf:N");
        Refuse(spread == Spread.Sticky && hasKeys, "--spread sticky is for records without keys: leave --keys or --spread out");
        Refuse(parsed.GetValue(_producers) > ProducersMax, $"--producers can be at most {ProducersMax}");
        return new ProduceSettings
        {
            ProducersCount = parsed.GetValue(_producers),
            RateRecordsPerSecond = RateOf(parsed),
            Sizes = parsed.GetValue(_sizes),
            Payload = parsed.GetValue(_payload),
            Keys = keys,
            Compression = parsed.GetValue(_compression),
            Acks = parsed.GetValue(_acks),
            IsIdempotent = parsed.GetValue(_idempotent),
            LingerMs = parsed.GetValue(_linger),
            BatchSizeBytes = parsed.GetValue(_batchSize),
            BatchRecordsMax = parsed.GetValue(_batchRecordsMax) ?? int.MaxValue,
            RequestSizeBytes = parsed.GetValue(_requestSize),
            BufferMemoryBytes = parsed.GetValue(_bufferMemory),
            RequestsInFlightMax = parsed.GetValue(_inFlight),
            Spread = spread,
            Seed = parsed.GetValue(_seed),
        };
    }

    private static void Refuse(bool isWrong, string reason)
    {
        if (isWrong)
        {
            throw new UsageException(reason);
        }
    }

    public static Acks ParseAcks(string text) => text switch
    {
        "all" or "-1" => Acks.All,
        "1" => Acks.Leader,
        "0" => Acks.None,
        _ => throw new FormatException($"'{text}' is not one of all, 1 and 0"),
    };
}
