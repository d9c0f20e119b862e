using System.Buffers;

namespace FastLog.Records;

/// <summary>
/// Packs a producer's batch anew: with another codec, or because its records are not numbered 0, 1, 2 and so on. Every
/// record stays as it is, and so do timestamps, producer, sequence and the transactional bit. Keeps its buffers' objects;
/// their arrays go back to the pool on <see cref="Release"/>. Not for several threads at once.
/// </summary>
public sealed class BatchReencoder : IDisposable
{
    // Each thread that packs has several buffers, and more threads than CPUs would gain nothing.
    private static readonly SemaphoreSlim Cpus = new(Environment.ProcessorCount);

    private readonly PooledBufferWriter _numbered = new();
    private PooledBufferWriter _plain = new();
    private PooledBufferWriter _packed = new();
    private NativeBufferWriter? _large;

    /// <summary>Whether <see cref="Reencode"/> would wait for other threads, even with a batch of common size.
    /// </summary>
    public static bool IsBusy => Cpus.CurrentCount == 0;

    /// <summary>Packs one batch anew.</summary>
    /// <param name="batch">The batch; <see cref="RecordBatchValidator"/> found its records sound.</param>
    /// <param name="header">Its header.</param>
    /// <param name="how">What is to change.</param>
    /// <param name="level">The codec's effort, null for the default.</param>
    /// <returns>The new batch, valid until <see cref="Release"/> or the next call.</returns>
    public ReadOnlySequence<byte> Reencode(
        in ReadOnlySequence<byte> batch, in RecordBatchHeader header, in BatchReencoding how, int? level)
    {
        Release();
        if (how.IsLarge)
        {
            // Numbering and packing each add less than the batch's own size.
            var capacityBytes = 4 * how.PlainBytes;
            lock (Unpacking.OneAtATime)
            {
                _large = NativeBufferWriter.Rent(capacityBytes);
                using var plain = NativeBufferWriter.Rent(capacityBytes);
                using var numbered = how.Renumbers ? NativeBufferWriter.Rent(capacityBytes) : null;
                Pack(batch, header, how, level, plain, numbered, _large);
                return _large.WrittenSequence;
            }
        }

        Cpus.Wait();
        try
        {
            Pack(batch, header, how, level, _plain, how.Renumbers ? _numbered : null, _packed);
            _plain.Release();
            _numbered.Release();
            ShrinkPacked();
            return _packed.WrittenSequence;
        }
        finally
        {
            Cpus.Release();
        }
    }

    /// <summary>Gives the memory back; what was reencoded is no longer valid.</summary>
    public void Release()
    {
        _plain.Release();
        _numbered.Release();
        _packed.Release();
        ((IDisposable?)_large)?.Dispose();
        _large = null;
    }

    /// <inheritdoc/>
    public void Dispose() => Release();

    private static void Pack(
        in ReadOnlySequence<byte> batch,
        in RecordBatchHeader header,
        in BatchReencoding how,
        int? level,
        IContiguousWriter plain,
        IContiguousWriter? numbered,
        IContiguousWriter packed)
    {
        // With room for all records at once, nothing is copied while they are unpacked.
        var plainBytes = (int)how.PlainBytes;
        _ = plain.GetSpan(plainBytes + 1);
        CompressionCodecs.For(header.CompressionType)
            .Decompress(batch.Slice(RecordBatchHeader.SizeInBytes), plain, plainBytes);
        if (numbered is not null)
        {
            Renumber(plain.WrittenSpan, header.RecordsCount, numbered);
        }

        _ = packed.GetSpan(RecordBatchHeader.SizeInBytes);
        packed.Advance(RecordBatchHeader.SizeInBytes);
        CompressionCodecs.For(how.Target).Compress((numbered ?? plain).WrittenSpan, packed, level);
        RecordBatchHeader changed = header with
        {
            BatchLength = packed.WrittenSpan.Length - RecordBatchHeader.LogOverheadBytes,
            Attributes = (short)((header.Attributes & ~RecordBatchHeader.CompressionMask) | (int)how.Target),
        };
        changed.WriteTo(packed.WrittenSpan);
        RecordBatchHeader.RecomputeCrc(packed.WrittenSpan);
    }

    private static void Renumber(ReadOnlySpan<byte> plain, int recordsCount, IBufferWriter<byte> numbered)
    {
        int position = 0;
        for (int i = 0; i < recordsCount; i++)
        {
            int length = RecordBytes.ReadInt(plain, ref position);
            WriteNumbered(plain.Slice(position, length), i, numbered);
            position += length;
        }
    }

    /// <summary>Copies a record, given without its length, and sets its offset delta.</summary>
    private static void WriteNumbered(ReadOnlySpan<byte> record, int offsetDelta, IBufferWriter<byte> numbered)
    {
        int position = 1;
        RecordBytes.ReadLong(record, ref position);
        ReadOnlySpan<byte> beforeDelta = record[..position];
        RecordBytes.ReadInt(record, ref position);
        ReadOnlySpan<byte> afterDelta = record[position..];
        WriteInt(beforeDelta.Length + Varint.SizeOfInt(offsetDelta) + afterDelta.Length, numbered);
        numbered.Write(beforeDelta);
        WriteInt(offsetDelta, numbered);
        numbered.Write(afterDelta);
    }

    private static void WriteInt(int value, IBufferWriter<byte> numbered) =>
        numbered.Advance(Varint.WriteInt(numbered.GetSpan(Varint.SizeMaxBytesOfInt), value));

    // A codec asks for room for the worst case, and the caller keeps the batch while it waits for a disk.
    private void ShrinkPacked()
    {
        if (_packed.Capacity > Math.Max(ScratchArrays.SmallBytesMax, 4L * _packed.WrittenCount))
        {
            _plain.Write(_packed.WrittenSpan);
            _packed.Release();
            (_plain, _packed) = (_packed, _plain);
        }
    }
}
