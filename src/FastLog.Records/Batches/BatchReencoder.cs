using System.Buffers;

namespace FastLog.Records;

/// <summary>
/// Packs a producer's batch anew: with another codec, or because its records are not numbered 0, 1, 2 and so on. Every
/// record stays as it is, and so do timestamps, producer, sequence and the transactional bit. Keeps its buffers' objects;
/// their arrays go back to the pool on <see cref="Release"/>. Not for several threads at once.
/// </summary>
public sealed class BatchReencoder : IDisposable
{
    // The buffers for batches that are packed one at a time. One large batch after another reuses them, and the
    // collector takes them when no more come. New ones for each batch would fill a small heap faster than it is swept.
    private static readonly WeakReference<BatchReencoder> OfLarge = new(new());

    // How many threads pack side by side. Each has several buffers, and more threads than CPUs would gain nothing.
    private static int _packingCount;

    private readonly PooledBufferWriter _numbered = new();
    private PooledBufferWriter _plain = new();
    private PooledBufferWriter _packed = new();

    /// <summary>Packs one batch anew.</summary>
    /// <param name="batch">The batch; <see cref="RecordBatchValidator"/> found its records sound.</param>
    /// <param name="header">Its header.</param>
    /// <param name="target">The codec to pack with.</param>
    /// <param name="level">Its effort, null for the default.</param>
    /// <param name="renumbers">Whether to number the records 0, 1, 2 and so on, which they are not.</param>
    /// <param name="sizeMaxBytes">Most bytes that the new batch may have.</param>
    /// <param name="isLarge">False packs beside other threads, within the common size. True packs one batch at a time,
    /// up to the largest size.</param>
    /// <param name="reencoded">The new batch, valid until <see cref="Release"/> or the next call.</param>
    /// <returns>None, or DecompressedTooLarge when it would be larger than allowed, plain or packed. Unless it is
    /// large, also when all CPUs pack already.</returns>
    public BatchError Reencode(
        in ReadOnlySequence<byte> batch,
        in RecordBatchHeader header,
        CompressionType target,
        int? level,
        bool renumbers,
        int sizeMaxBytes,
        bool isLarge,
        out ReadOnlySequence<byte> reencoded)
    {
        reencoded = default;
        _packed.Clear();
        var error = BatchError.DecompressedTooLarge;
        try
        {
            if (Interlocked.Increment(ref _packingCount) <= Environment.ProcessorCount && !isLarge)
            {
                error = Pack(batch, header, target, level, renumbers, Unpacking.SideBySideBytesMax, sizeMaxBytes);
                _plain.Release();
                _numbered.Release();
                ShrinkPacked();
            }
        }
        finally
        {
            Interlocked.Decrement(ref _packingCount);
        }

        if (isLarge)
        {
            lock (Unpacking.OneAtATime)
            {
                if (!OfLarge.TryGetTarget(out var large))
                {
                    OfLarge.SetTarget(large = new BatchReencoder());
                }

                error = large.Pack(batch, header, target, level, renumbers, Unpacking.BytesMax, sizeMaxBytes);
                if (error == BatchError.None)
                {
                    _packed.Write(large._packed.WrittenSpan);
                }
            }
        }

        if (error == BatchError.None)
        {
            reencoded = _packed.WrittenSequence;
        }
        else
        {
            Release();
        }

        return error;
    }

    /// <summary>Gives the arrays back; what was reencoded is no longer valid.</summary>
    public void Release()
    {
        _plain.Release();
        _numbered.Release();
        _packed.Release();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _plain.Dispose();
        _numbered.Dispose();
        _packed.Dispose();
    }

    private BatchError Pack(
        in ReadOnlySequence<byte> batch,
        in RecordBatchHeader header,
        CompressionType target,
        int? level,
        bool renumbers,
        int decompressedSizeMaxBytes,
        int sizeMaxBytes)
    {
        try
        {
            _plain.Clear();
            CompressionCodecs.For(header.CompressionType)
                .Decompress(batch.Slice(RecordBatchHeader.SizeInBytes), _plain, decompressedSizeMaxBytes);
        }
        catch (RecordFormatException e)
        {
            return e.IsSizeExceeded ? BatchError.DecompressedTooLarge : BatchError.BadCompressedData;
        }

        if (renumbers)
        {
            Renumber(header.RecordsCount);
        }

        _packed.Clear();
        _packed.GetSpan(RecordBatchHeader.SizeInBytes);
        _packed.Advance(RecordBatchHeader.SizeInBytes);
        CompressionCodecs.For(target).Compress((renumbers ? _numbered : _plain).WrittenSpan, _packed, level);
        if (_packed.WrittenCount > sizeMaxBytes)
        {
            return BatchError.DecompressedTooLarge;
        }

        RecordBatchHeader changed = header with
        {
            BatchLength = _packed.WrittenCount - RecordBatchHeader.LogOverheadBytes,
            Attributes = (short)((header.Attributes & ~RecordBatchHeader.CompressionMask) | (int)target),
        };
        changed.WriteTo(_packed.WrittenSpan);
        RecordBatchHeader.RecomputeCrc(_packed.WrittenSpan);
        return BatchError.None;
    }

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

    private void Renumber(int recordsCount)
    {
        _numbered.Clear();
        ReadOnlySpan<byte> plain = _plain.WrittenSpan;
        int position = 0;
        for (int i = 0; i < recordsCount; i++)
        {
            int length = RecordBytes.ReadInt(plain, ref position);
            WriteNumbered(plain.Slice(position, length), i);
            position += length;
        }
    }

    /// <summary>Copies a record, given without its length, and sets its offset delta.</summary>
    private void WriteNumbered(ReadOnlySpan<byte> record, int offsetDelta)
    {
        int position = 1;
        RecordBytes.ReadLong(record, ref position);
        ReadOnlySpan<byte> beforeDelta = record[..position];
        RecordBytes.ReadInt(record, ref position);
        ReadOnlySpan<byte> afterDelta = record[position..];
        WriteInt(beforeDelta.Length + Varint.SizeOfInt(offsetDelta) + afterDelta.Length);
        _numbered.Write(beforeDelta);
        WriteInt(offsetDelta);
        _numbered.Write(afterDelta);
    }

    private void WriteInt(int value) =>
        _numbered.Advance(Varint.WriteInt(_numbered.GetSpan(Varint.SizeMaxBytesOfInt), value));
}
