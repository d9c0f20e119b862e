using System.Numerics;
using FastLog.Raft.Quorum;
using FastLog.Records;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Raft.Log;

/// <summary>
/// Finds flipped bits in a run of batches: a snapshot, or the segments of a metadata log. The CRC locates one in what
/// it covers, and tells the true length. The magic is fixed, offsets follow each other, and the epoch rises exactly
/// where a leader begins. Nothing is written before <see cref="Repair"/>.
/// </summary>
internal sealed class BitSearch(IFileSystem files, long startOffset)
{
    private const int BatchBytesMax = 256 * 1024 * 1024;

    private readonly List<Place> _batches = [];
    private readonly List<(string Path, long Position, byte Value)> _repairs = [];

    /// <summary>Up to here the batches are sound, or can be made so.</summary>
    public long EndOffset { get; private set; } = startOffset;

    /// <summary>Repairs a snapshot's file if that makes all of its batches sound.</summary>
    public static void RepairSnapshot(IFileSystem files, string path, ILogger logger)
    {
        var search = new BitSearch(files, 0);
        if (search.Read(path))
        {
            search.CheckEpochs(default, int.MaxValue);
            search.Repair(logger);
        }
    }

    /// <summary>Reads the next file.</summary>
    /// <returns>False when it stopped early, at worse damage or a torn write.</returns>
    public bool Read(string path)
    {
        using var file = files.Open(path, FileOpenMode.Read);
        using var scratch = new PooledBufferWriter();
        for (long position = 0, size = file.Length; position < size;)
        {
            if (ReadBatch(file, position, size - position) is not var (stored, sound))
            {
                return false;
            }

            if (sound.AsSpan().CommonPrefixLength(stored) is var at && at < sound.Length)
            {
                _repairs.Add((path, position + at, sound[at]));
            }

            var batch = new RecordBatchView(sound);
            EndOffset = batch.Header.NextOffset;
            _batches.Add(
                new Place(path, position, EndOffset, batch.Header.PartitionLeaderEpoch, BeginsEpoch(batch, scratch)));
            position += sound.Length;
        }

        return true;
    }

    /// <summary>Looks for flipped bits in the epochs of all that was read.</summary>
    /// <param name="known">The end of one batch whose epoch is known.</param>
    /// <param name="epochMax">No batch has a later epoch.</param>
    public void CheckEpochs(OffsetAndEpoch known, int epochMax)
    {
        for (var i = 0; i < _batches.Count; i++)
        {
            // Of two neighbours that disagree, either may be wrong.
            if (!Fits(i) && !TryFlip(i) && !(i > 0 && TryFlip(i - 1)))
            {
                return;
            }
        }

        bool Fits(int i) => i == _batches.Count || (_batches[i] is { Epoch: >= 0 } batch
            && batch.Epoch <= epochMax
            && (batch.EndOffset != known.Offset || batch.Epoch == known.Epoch)
            && (i == 0 || batch.Epoch.CompareTo(_batches[i - 1].Epoch) == (batch.BeginsEpoch ? 1 : 0)));

        bool TryFlip(int i)
        {
            var batch = _batches[i];
            for (var bit = 0; bit < 32; bit++)
            {
                _batches[i] = batch with { Epoch = batch.Epoch ^ (1 << bit) };
                if (Fits(i) && Fits(i + 1))
                {
                    var at = RecordBatchHeader.PartitionLeaderEpochOffset + sizeof(int) - 1 - bit / 8;
                    _repairs.Add((batch.Path, batch.Position + at, (byte)(_batches[i].Epoch >> (bit / 8 * 8))));
                    return true;
                }
            }

            _batches[i] = batch;
            return false;
        }
    }

    /// <summary>Flips back the bits that were found.</summary>
    public void Repair(ILogger logger)
    {
        foreach (var (path, position, value) in _repairs)
        {
            using var file = files.Open(path, FileOpenMode.ReadWrite);
            file.Write(position, [value]);
            file.FlushData();
            logger.LogWarning("{Path} had a flipped bit at position {Position}, which is repaired", path, position);
        }
    }

    /// <summary>Whether two spans are the same but for one bit at most.</summary>
    public static bool AreWithinOneBit(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right) =>
        left.Length == right.Length
        && left.CommonPrefixLength(right) is var at
        && (at == left.Length
            || (BitOperations.IsPow2(left[at] ^ right[at]) && left[(at + 1)..].SequenceEqual(right[(at + 1)..])));

    private static bool BeginsEpoch(RecordBatchView batch, PooledBufferWriter scratch)
    {
        if (!batch.Header.IsControl)
        {
            return false;
        }

        foreach (var record in batch.Records(scratch, BatchBytesMax))
        {
            if (ControlRecord.TryReadKey(record.Key, out var type) && type == ControlRecordType.LeaderChange)
            {
                return true;
            }
        }

        return false;
    }

    // Null when no sound batch lies within one bit of what is stored.
    private (byte[] Stored, byte[] Sound)? ReadBatch(IFile file, long position, long bytesLeft)
    {
        Span<byte> head = stackalloc byte[RecordBatchHeader.SizeInBytes];
        if (!RecordBatchHeader.TryRead(head[..file.Read(position, head)], out var found))
        {
            return null;
        }

        foreach (var flip in Enumerable.Range(0, 32).Select(bit => 1 << bit).Prepend(0))
        {
            var header = found with
            {
                BaseOffset = EndOffset,
                BatchLength = found.BatchLength ^ flip,
                Magic = RecordBatchHeader.CurrentMagic,
            };
            if (header.TotalSizeInBytes < head.Length || header.TotalSizeInBytes > Math.Min(bytesLeft, BatchBytesMax))
            {
                continue;
            }

            var stored = new byte[header.TotalSizeInBytes];
            file.Read(position, stored);
            byte[] sound = [.. stored];
            header.WriteTo(sound);
            var crc = header.Crc;
            if (flip == 0 && FlippedBit.TryRepair(sound.AsSpan(RecordBatchHeader.AttributesOffset), ref crc))
            {
                RecordBatchHeader.WriteCrc(sound, crc);
            }

            if (new RecordBatchView(sound).IsCrcValid && AreWithinOneBit(stored, sound))
            {
                return (stored, sound);
            }
        }

        return null;
    }

    private readonly record struct Place(string Path, long Position, long EndOffset, int Epoch, bool BeginsEpoch);
}
