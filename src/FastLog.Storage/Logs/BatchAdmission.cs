using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using FastLog.Records;

namespace FastLog.Storage;

/// <summary>
/// What can be said about records before the log is asked: pure, and done before its lock is taken, so that the CRCs of
/// several appends are computed side by side.
/// </summary>
public readonly struct BatchAdmission
{
    private static readonly BatchCheckOptions ClientOptions = BatchCheckOptions.Client with { ToleratesMisnumbered = true };
    private static readonly BatchCheckOptions LargeOptions = ClientOptions with { IsLarge = true };

    private readonly RecordBatchHeader _first;
    private readonly Refusal? _refusal;

    private BatchAdmission(Refusal? refusal) => (_refusal, IsPutOff) = (refusal, refusal is null);

    private BatchAdmission(in RecordBatchHeader first, TransactionGuard? guard) => (_first, Guard) = (first, guard);

    /// <summary>Why the records are refused; None when they are not.</summary>
    public AppendError Error => _refusal?.Error ?? AppendError.None;

    public string? Message => _refusal?.Message;

    public IReadOnlyList<AppendRecordError>? RecordErrors => _refusal?.RecordErrors;

    /// <summary>How the batch is packed anew before it is written; null when it is written as it came.</summary>
    public BatchReencoding? Reencoding { get; private init; }

    /// <summary>Whether the batch is not judged yet, because unpacking or repacking it would keep a thread for long.
    /// <see cref="PartitionLog.Prepare"/> does that.</summary>
    public bool IsPutOff { get; }

    /// <summary>What lets a transactional batch in; null when nobody asks.</summary>
    public TransactionGuard? Guard { get; init; }

    /// <summary>The only or first batch.</summary>
    [UnscopedRef]
    public ref readonly RecordBatchHeader First => ref _first;

    public int BatchesCount { get; private init; }

    /// <summary>Whether a batch aborts a transaction, which is noted in a file of its own.</summary>
    public bool HasAbort { get; private init; }

    public long LastOffset { get; private init; }

    /// <summary>Bytes of whole batches; a replica's fetch may end within one.</summary>
    public long SizeInBytes { get; private init; }

    public long MaxTimestampMs { get; private init; }

    /// <summary>Judges a producer's records: exactly one sound batch of magic 2 within the topic's rules.</summary>
    public static BatchAdmission OfClient(
        in ReadOnlySequence<byte> records,
        LogConfig config,
        long nowMs,
        TransactionGuard? guard = null,
        bool wasPutOff = false)
    {
        if (FindRefusal(records, config, out RecordBatchHeader header) is { } refusal)
            return new(refusal);
        BatchError error = RecordBatchValidator.Check(
            records, header, wasPutOff ? LargeOptions : ClientOptions, LimitsOf(config, nowMs), out var summary);
        bool isLarge = error == BatchError.DecompressedTooLarge;
        refusal = FindRefusal(error, header, summary, config, nowMs);
        BatchReencoding? reencoding =
            refusal is null ? BatchReencoding.Of(header, summary, config.CompressionType) : null;
        if ((isLarge || reencoding is { IsLarge: true }) && !wasPutOff)
            return new(refusal: null) { Guard = guard };
        refusal ??= reencoding?.PlainBytes > Unpacking.BytesMax ? RefusalOf(BatchError.DecompressedTooLarge)
            : reencoding is null && header.TotalSizeInBytes > config.SegmentBytes ? TooLargeForSegment
            : null;
        if (refusal is not null)
            return new(refusal);
        return new(header, guard)
        {
            BatchesCount = 1,
            LastOffset = header.LastOffset,
            SizeInBytes = header.TotalSizeInBytes,
            MaxTimestampMs = summary.MaxTimestamp,
            Reencoding = reencoding,
        };
    }

    /// <summary>What holds of the batch when it was packed anew: its size is another one, and so are the bounds' answers.</summary>
    public BatchAdmission AfterReencoding(in ReadOnlySequence<byte> reencoded, LogConfig config)
    {
        if (reencoded.Length > config.MaxMessageBytes)
            return new(new Refusal(
                AppendError.MessageTooLarge,
                "The batch is larger than max.message.bytes after recompression with the topic's compression.type."));
        if (reencoded.Length > config.SegmentBytes)
            return new(TooLargeForSegment);
        bool isHeader = RecordBatchHeader.TryRead(reencoded, out RecordBatchHeader header);
        Invariant.Check(isHeader && header.TotalSizeInBytes == reencoded.Length, "a reencoded batch is whole");
        return new(header, Guard)
        {
            BatchesCount = 1,
            LastOffset = LastOffset,
            SizeInBytes = reencoded.Length,
            MaxTimestampMs = MaxTimestampMs,
        };
    }

    /// <summary>Judges batches of this process or of a leader: whole, sound, in rising order. A cut last one is left out.</summary>
    public static BatchAdmission OfTrusted(
        in ReadOnlySequence<byte> records, bool mayEndWithinBatch, TransactionGuard? guard = null)
    {
        RecordBatchHeader first = default;
        int count = 0;
        bool hasAbort = false;
        long lastOffset = -1;
        long maxTimestampMs = RecordBatchHeader.NoTimestamp;
        ReadOnlySequence<byte> rest = records;
        while (!rest.IsEmpty)
        {
            bool isWhole = RecordBatchHeader.TryRead(rest, out RecordBatchHeader header) && header.TotalSizeInBytes <= rest.Length;
            if (!isWhole && mayEndWithinBatch)
                break;
            if (!isWhole || !BatchScanner.IsPlausible(header))
                return new(new Refusal(AppendError.CorruptMessage, "The records are not complete batches."));
            ReadOnlySequence<byte> batch = rest.Slice(0, header.TotalSizeInBytes);
            BatchError error = RecordBatchValidator.Check(batch, header, BatchCheckOptions.Replicated, out _);
            if (error != BatchError.None && error != BatchError.UnsupportedCompression)
                return new(RefusalOf(error));
            if (count == 0)
                first = header;
            else if (mayEndWithinBatch && header.BaseOffset <= lastOffset)
                return new(new Refusal(AppendError.UnexpectedOffset, "The batches' offsets do not increase."));
            count++;
            hasAbort |= header.IsControl
                && EndMarker.Read(header, batch.Slice(RecordBatchHeader.SizeInBytes)) is { IsAbort: true };
            lastOffset = header.LastOffset;
            maxTimestampMs = Math.Max(maxTimestampMs, header.MaxTimestamp);
            rest = rest.Slice(header.TotalSizeInBytes);
        }
        return new(first, guard)
        {
            BatchesCount = count,
            HasAbort = hasAbort,
            LastOffset = lastOffset,
            SizeInBytes = records.Length - rest.Length,
            MaxTimestampMs = maxTimestampMs,
        };
    }

    private static Refusal? FindRefusal(
        in ReadOnlySequence<byte> records, LogConfig config, out RecordBatchHeader header)
    {
        if (!RecordBatchHeader.TryRead(records, out header))
            return new(AppendError.CorruptMessage, "The records are shorter than a batch header.");
        if (header.Magic != RecordBatchHeader.CurrentMagic)
            return new(AppendError.InvalidRecord, "Only record batches of magic 2 are accepted.");
        if (header.TotalSizeInBytes > config.MaxMessageBytes)
            return new(AppendError.MessageTooLarge, "The batch is larger than max.message.bytes.");
        if (header.TotalSizeInBytes < records.Length && header.TotalSizeInBytes >= RecordBatchHeader.SizeInBytes)
            return new(AppendError.InvalidRecord, "There must be exactly one batch per partition.");
        if (header.IsControl)
            return new(AppendError.InvalidRecord, "Clients are not allowed to write control records.");
        if (header.BaseOffset != 0)
            return new(AppendError.InvalidRecord, "The base offset of a producer's batch must be 0.");
        if (header.HasProducerId && (header.BaseSequence < 0 || header.ProducerEpoch < 0))
            return new(
                AppendError.InvalidRecord, "A batch with a producer id needs a producer epoch and a base sequence.");
        if (header.IsTransactional && !header.HasProducerId)
            return new(AppendError.InvalidRecord, "A transactional batch needs a producer id.");
        if (header.HasDeleteHorizon)
            return new(
                AppendError.InvalidRecord,
                "A producer must not set the delete horizon flag of a batch; only log compaction sets it.");
        return null;
    }

    private static Refusal? FindRefusal(
        BatchError error, in RecordBatchHeader header, in BatchSummary summary, LogConfig config, long nowMs)
    {
        if (error != BatchError.None)
            return new(ErrorOf(error), MessageOf(error), RecordRefusals.OfMalformed(summary.BadRecordIndex));
        if (header.TimestampType == TimestampType.LogAppendTime)
            return new(
                AppendError.InvalidTimestamp,
                RecordRefusals.TimestampsMessage,
                RecordRefusals.OfAppendTime(header.RecordsCount));
        return summary.Faults is { } faults ? RefuseRecords(faults, config, nowMs) : null;
    }

    private static Refusal RefusalOf(BatchError error) => new(ErrorOf(error), MessageOf(error));

    private static Refusal TooLargeForSegment =>
        new(AppendError.RecordListTooLarge, "The batch is larger than segment.bytes.");

    // Where the log stamps, a producer's timestamps do not matter. The sums saturate: the limits may be long.MaxValue.
    private static RecordLimits LimitsOf(LogConfig config, long nowMs)
    {
        RecordLimits limits = RecordLimits.None with { RequiresKeys = config.IsCompacted };
        return config.MessageTimestampType == TimestampType.LogAppendTime
            ? limits
            : limits with
            {
                TimestampMinMs = config.MessageTimestampBeforeMaxMs == long.MaxValue ? long.MinValue : nowMs - config.MessageTimestampBeforeMaxMs,
                TimestampMaxMs = nowMs + Math.Min(config.MessageTimestampAfterMaxMs, long.MaxValue - nowMs),
            };
    }

    private static Refusal RefuseRecords(IReadOnlyList<RecordFault> faults, LogConfig config, long nowMs)
    {
        bool isTimestamp = faults.Any(fault => fault.Kind == RecordFaultKind.TimestampOutOfRange);
        return new(
            isTimestamp ? AppendError.InvalidTimestamp : AppendError.InvalidRecord,
            isTimestamp ? RecordRefusals.TimestampsMessage : RecordRefusals.KeysMessage(faults.Count),
            RecordRefusals.Of(faults, LimitsOf(config, nowMs)));
    }

    private static AppendError ErrorOf(BatchError error) => error switch
    {
        // A client tries CORRUPT_MESSAGE again. Where the CRC is right, that would bring the same bytes once more.
        BatchError.BadCrc or BatchError.BadLength => AppendError.CorruptMessage,
        BatchError.UnsupportedCompression => AppendError.UnsupportedCompressionType,
        BatchError.DecompressedTooLarge => AppendError.MessageTooLarge,
        _ => AppendError.InvalidRecord,
    };

    private static string MessageOf(BatchError error) => error switch
    {
        BatchError.BadMagic => "The batch's magic is not 2.",
        BatchError.BadLength => "The batch's length field does not match its size.",
        BatchError.BadCrc => "The batch's CRC does not match its bytes.",
        BatchError.BadRecordCount => "The batch's record count does not match its records.",
        BatchError.BadOffsetDelta => "The records' offset deltas are not 0, 1, 2, and so on.",
        BatchError.BadCompressedData => "The batch's records cannot be decompressed.",
        BatchError.DecompressedTooLarge => "The batch's records are too large when decompressed.",
        BatchError.UnsupportedCompression => "The batch's compression type is not supported by this broker.",
        _ => "A record is malformed.",
    };

    // An object, so that the many ways to refuse cost a sound batch no large temporary values.
    private sealed record Refusal(
        AppendError Error, string Message, IReadOnlyList<AppendRecordError>? RecordErrors = null);
}
