using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.InteropServices;
using FastLog.Network;
using FastLog.Records;

namespace FastLog.Client;

/// <summary>
/// One batch on its way: being filled under its partition's lock, then built, sent and answered by the sender of its
/// broker. Pooled: after its delivery was reported it is filled with other records.
/// </summary>
internal sealed class ProducerBatch : IDisposable
{
    private readonly RecordBatchBuilder _builder = new();
    private long[] _tokens = [];
    private ReadOnlyMemory<byte> _bytes;
    private SequenceAssignment _builtWith;

    public PartitionQueue? Partition { get; private set; }

    public IDeliveryHandler? Handler { get; private set; }

    /// <summary>The batch's place among those of its partition.</summary>
    public long Number { get; set; }

    /// <summary>When its first record came, as a timestamp of the clock.</summary>
    public long OpenedAt { get; private set; }

    /// <summary>Whether it was sent under its sequence number without an answer that says what became of it.</summary>
    public bool MayBeStored { get; set; }

    /// <summary>Whether a sender has taken it. A part of a split batch has its sequence number before that.</summary>
    public bool WasSent { get; set; }

    /// <summary>How often it has come back to be sent again.</summary>
    public int RetriesCount { get; set; }

    /// <summary>Bytes of buffer memory held for it.</summary>
    public long ReservedBytes { get; set; }

    /// <summary>Under which producer id and sequence number it is sent; none before the first time.</summary>
    public SequenceAssignment Assignment { get; set; }

    /// <summary>Next in a partition's queue.</summary>
    public ProducerBatch? Next { get; set; }

    /// <summary>Those who wait for the end of this batch.</summary>
    public List<FlushWait> Flushes { get; } = [];

    public int RecordsCount => _builder.RecordsCount;

    public int EstimatedSizeInBytes => _builder.EstimatedSizeInBytes;

    public ReadOnlySpan<long> Tokens => _tokens.AsSpan(0, RecordsCount);

    /// <summary>The size as built; 0 before.</summary>
    public int SizeInBytes => _bytes.Length;

    /// <summary>The built bytes, to be sent from where they lie.</summary>
    public MemoryRecords Records { get; } = new(ReadOnlyMemory<byte>.Empty);

    public void Open(
        PartitionQueue partition,
        IDeliveryHandler handler,
        long number,
        long openedAt,
        CompressionType compression,
        int sizeMaxBytes,
        in SequenceAssignment planned,
        bool isTransactional = false)
    {
        Invariant.Check(Partition is null, "a batch in use was opened");
        Partition = partition;
        Handler = handler;
        Number = number;
        OpenedAt = openedAt;
        MayBeStored = false;
        WasSent = false;
        RetriesCount = 0;
        Assignment = SequenceAssignment.None;
        _builtWith = planned;
        _builder.Begin(
            compression: compression,
            producerId: planned.ProducerId,
            producerEpoch: planned.ProducerEpoch,
            baseSequence: planned.BaseSequence,
            isTransactional: isTransactional,
            sizeMaxBytes: sizeMaxBytes);
    }

    /// <summary>Adds a record; false when the batch is full.</summary>
    public bool TryAppend(
        long timestampMs,
        ReadOnlySpan<byte> key,
        bool keyIsNull,
        ReadOnlySpan<byte> value,
        bool valueIsNull,
        ReadOnlySpan<RecordHeader> headers,
        long token)
    {
        if (!_builder.TryAppend(timestampMs, key, keyIsNull, value, valueIsNull, headers))
        {
            return false;
        }

        KeepToken(token);
        return true;
    }

    /// <summary>
    /// Copies the records into batches of at most <paramref name="sizeMaxBytes"/> before compression, or of one record.
    /// The parts are numbered from this batch's number on. They take over its sequence numbers, its deadline, its buffer
    /// memory and the flushes that wait for it.
    /// </summary>
    public List<ProducerBatch> Split(int sizeMaxBytes, BatchPool pool)
    {
        Build();
        var view = new RecordBatchView(_bytes.Span);
        using var scratch = new PooledBufferWriter();
        List<ProducerBatch> parts = [];
        foreach (var record in view.Records(scratch, EstimatedSizeInBytes))
        {
            long token = _tokens[record.OffsetDelta];
            if (parts.Count > 0 && parts[^1].TryAppend(record, token))
            {
                continue;
            }

            var assignment = Assignment.IsAssigned ? Assignment.After(record.OffsetDelta) : Assignment;
            var part = pool.Rent();
            part.Open(
                Partition!,
                Handler!,
                Number + parts.Count,
                OpenedAt,
                view.Header.CompressionType,
                sizeMaxBytes,
                assignment,
                view.Header.IsTransactional);
            (part.Assignment, part.MayBeStored, part.RetriesCount) = (assignment, MayBeStored, RetriesCount);
            bool appended = part.TryAppend(record, token);
            Invariant.Check(appended, "an empty batch refused a record");
            parts.Add(part);
        }

        HandOver(parts);
        return parts;
    }

    /// <summary>Makes the bytes to send, with <see cref="Assignment"/> in their header.</summary>
    public void Build()
    {
        if (_bytes.IsEmpty)
        {
            _bytes = _builder.Build();
            Records.Set(new ReadOnlySequence<byte>(_bytes));
        }

        if (_builtWith != Assignment)
        {
            WriteAssignment(MemoryMarshal.AsMemory(_bytes).Span);
        }
    }

    /// <summary>Forgets everything but the buffers.</summary>
    public void Clear()
    {
        Invariant.Check(ReservedBytes == 0 && Flushes.Count == 0, "a batch was dropped while somebody counted on it");
        _builder.Reset();
        _bytes = default;
        Records.Set(ReadOnlySequence<byte>.Empty);
        Partition = null;
        Handler = null;
        Next = null;
    }

    public void Dispose() => _builder.Dispose();

    /// <summary>The batch was planned with another sequence number than it goes out with: before the producer id was
    /// there, or after a batch before it was given up.</summary>
    private void WriteAssignment(Span<byte> batch)
    {
        BinaryPrimitives.WriteInt64BigEndian(batch[RecordBatchHeader.ProducerIdOffset..], Assignment.ProducerId);
        BinaryPrimitives.WriteInt16BigEndian(batch[RecordBatchHeader.ProducerEpochOffset..], Assignment.ProducerEpoch);
        BinaryPrimitives.WriteInt32BigEndian(batch[RecordBatchHeader.BaseSequenceOffset..], Assignment.BaseSequence);
        RecordBatchHeader.RecomputeCrc(batch);
        _builtWith = Assignment;
    }

    private bool TryAppend(RecordView record, long token)
    {
        if (!_builder.TryAppend(record with { Offset = RecordsCount }))
        {
            return false;
        }

        KeepToken(token);
        return true;
    }

    private void KeepToken(long token)
    {
        int index = RecordsCount - 1;
        if (index == _tokens.Length)
        {
            GrowTokens();
        }

        _tokens[index] = token;
    }

    private void GrowTokens() => Array.Resize(ref _tokens, Math.Max(16, _tokens.Length * 2));

    private void HandOver(List<ProducerBatch> parts)
    {
        foreach (var part in parts)
        {
            part.ReservedBytes = part == parts[^1] ? ReservedBytes : Math.Min(ReservedBytes, part.EstimatedSizeInBytes);
            ReservedBytes -= part.ReservedBytes;
            part.Flushes.AddRange(Flushes);
        }

        Flushes.ForEach(flush => flush.OnBatchSplit(parts.Count));
        Flushes.Clear();
    }
}

/// <summary>The producer id, epoch and first sequence number that a batch goes out with.</summary>
internal readonly record struct SequenceAssignment(long ProducerId, short ProducerEpoch, int BaseSequence)
{
    public static readonly SequenceAssignment None = new(
        RecordBatchHeader.NoProducerId, RecordBatchHeader.NoProducerEpoch, RecordBatchHeader.NoSequence);

    public bool IsAssigned => ProducerId != RecordBatchHeader.NoProducerId;

    public bool IsOfSameEpoch(in SequenceAssignment other) =>
        ProducerId == other.ProducerId && ProducerEpoch == other.ProducerEpoch;

    /// <summary>What follows a batch of so many records.</summary>
    public SequenceAssignment After(int recordsCount) =>
        this with { BaseSequence = RecordBatchHeader.IncrementSequence(BaseSequence, recordsCount) };
}
