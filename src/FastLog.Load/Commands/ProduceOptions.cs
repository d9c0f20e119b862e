using System.CommandLine;
using FastLog.Client;
using FastLog.Load.Loads;
using FastLog.Load.Payloads;
using FastLog.Records;

namespace FastLog.Load.Commands;

/// <summary>The options of every load that produces.</summary>
/// <param name="command">Gets them.</param>
/// <param name="rateDefault">The rate when none is given; null for a closed loop.</param>
/// <param name="lingerMsDefault">The linger when none is given.</param>
internal sealed class ProduceOptions(Command command, double? rateDefault = null, int lingerMsDefault = 5)
{
    private const int ProducersMax = 1024;

    private readonly Option<int> _producers = command.Positive(
        "--producers", "Number of producers, each with its own connection.", 1);

    private readonly Option<double?> _rate = command.PositiveIfAny<double>(
        "--rate",
        "Open loop: send this many records per second across all producers, on schedule, without waiting for earlier "
        + "ones; latency counts from the scheduled time. " + (rateDefault is { } rate
            ? FormattableString.Invariant($"Default: {rate:N0}.")
            : "Default: closed loop, as fast as the client accepts records."),
        "RECORDS_PER_SECOND");

    private readonly Option<bool> _closedLoop = command.Optional<bool>(
        "--closed-loop", "Send as fast as the client accepts records, at no fixed rate.");

    private readonly Option<RecordSizes> _sizes = command.Parsed(
        "--record-size-bytes",
        "The size of every value, or a range of sizes such as uniform:50-1500.",
        "N|uniform:MIN-MAX",
        RecordSizes.Fixed(100),
        RecordSizes.Parse);

    private readonly Option<PayloadKind> _payload = command.Payload();

    private readonly Option<KeyDistribution> _keys = command.Parsed(
        "--keys",
        "Keys: none, or N distinct keys that are equally likely (uniform) or in which the n-th has weight 1/n (zipf).",
        "none|uniform:N|zipf:N",
        KeyDistribution.None,
        KeyDistribution.Parse);

    private readonly Option<CompressionType> _compression = command.Compression();

    private readonly Option<Acks> _acks = command.Parsed(
        "--acks",
        "Whose acknowledgement to wait for: all in-sync replicas (all), the leader (1), or none (0).",
        "all|1|0",
        Acks.All,
        ParseAcks);

    private readonly Option<bool> _idempotent = command.Value(
        "--idempotent", "Whether the producer is idempotent. Requires acks=all, and is off otherwise.", true);

    private readonly Option<bool> _transactional = command.Optional<bool>(
        "--transactional", "Not supported: use the transactions command.");

    private readonly Option<int> _linger = command.NotNegative(
        "--linger-ms", "How long a record waits for others to share its batch (linger.ms).", lingerMsDefault);

    private readonly Option<int> _batchSize = command.Positive(
        "--batch-size-bytes", "Size, before compression, at which a batch is sent immediately.", 128 * 1024);

    private readonly Option<int?> _batchRecordsMax = command.PositiveIfAny<int>(
        "--batch-records-max", "Maximum records per batch; with 1, each request also carries one record.", "N");

    private readonly Option<int?> _requestSize = command.PositiveIfAny<int>(
        "--request-size-bytes", "Maximum size of a request (max.request.size).", "BYTES");

    private readonly Option<long> _bufferMemory = command.Positive(
        "--buffer-memory-bytes",
        "Maximum bytes buffered or in flight, across all producers; less with --batch-records-max 1.",
        32L * 1024 * 1024);

    private readonly Option<int> _inFlight = command.Positive(
        "--in-flight-max", "Maximum requests in flight per producer.", 5);

    private readonly Option<Spread?> _spread = command.Optional<Spread?>(
        "--spread",
        "How a producer spreads records over partitions: in turn (roundrobin, the default without keys), "
        + "batch by batch (sticky), one partition per producer (own), or by key (bykey, the default with keys).",
        "roundrobin|sticky|own|bykey");

    private readonly Option<int> _seed = command.Value(
        "--seed", "Random seed; the same seed gives the same values, sizes and keys.", 1);

    public double? RateOf(ParseResult parsed) =>
        parsed.GetValue(_rate) ?? (parsed.GetValue(_closedLoop) ? null : rateDefault);

    /// <summary>How to produce.</summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="carriesTime">Whether values begin with the time they were meant to be sent at.</param>
    /// <exception cref="UsageException">Options do not go together.</exception>
    public ProduceSettings SettingsOf(ParseResult parsed, bool carriesTime = false)
    {
        KeyDistribution keys = parsed.GetValue(_keys);
        bool hasKeys = keys.Choice != KeyChoice.None;
        Spread spread = parsed.GetValue(_spread) ?? (hasKeys ? Spread.ByKey : Spread.RoundRobin);
        Refuse(parsed.GetValue(_transactional), "--transactional: use the command transactions");
        Refuse(parsed.GetValue(_closedLoop) && RateOf(parsed) is not null, "--closed-loop has no --rate");
        Refuse(spread == Spread.ByKey && !hasKeys, "--spread bykey needs keys: give --keys uniform:N or zipf:N");
        Refuse(spread == Spread.Sticky && hasKeys, "--spread sticky is for records without keys: leave --keys or --spread out");
        Refuse(parsed.GetValue(_producers) > ProducersMax, $"--producers can be at most {ProducersMax}");
        Refuse(
            carriesTime && parsed.GetValue(_sizes).MinBytes < EndToEndLoad.RecordSizeBytesMin,
            $"--record-size-bytes must be {EndToEndLoad.RecordSizeBytesMin} or more here: each value holds its "
            + "scheduled send time");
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
