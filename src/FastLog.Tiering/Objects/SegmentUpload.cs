using System.Buffers;
using FastLog.Metadata.Images;
using FastLog.Records;
using FastLog.Storage;
using FastLog.Storage.Logs;
using FastLog.Tiering.Stores;

namespace FastLog.Tiering.Objects;

/// <summary>One attempt to copy a closed range of a log to the store. It indexes the batches as they pass.</summary>
/// <param name="log">The log, which checks what it gives.</param>
/// <param name="range">The range, below the last stable offset.</param>
/// <param name="chunkBytes">How large a <see cref="Chunk"/> may get.</param>
/// <param name="background">Where the disk is read.</param>
public sealed class SegmentUpload(PartitionLog log, SegmentRange range, int chunkBytes, BackgroundWork background)
{
    private const int PartBytesMax = 1024 * 1024;

    private readonly List<Chunk> _chunks = [];
    private byte[] _part = [];
    private long _nextOffset = range.FirstOffset;
    private int _position;
    private long _maxTimestampMs = RecordBatchHeader.NoTimestamp;

    /// <summary>Stores the batches and their indexes.</summary>
    /// <param name="store">The store.</param>
    /// <param name="names">The partition's names.</param>
    /// <param name="segment">What the range is to be called.</param>
    /// <param name="paceAsync">Told of bytes before they are sent.</param>
    /// <param name="cancellation">Gives up.</param>
    /// <returns>The manifest, which is still to be stored.</returns>
    /// <exception cref="IOException">The store failed, or the log is damaged or has changed.</exception>
    public async Task<SegmentManifest> RunAsync(
        IObjectStore store,
        ObjectNames names,
        RemoteSegment segment,
        Func<int, Task> paceAsync,
        CancellationToken cancellation)
    {
        var all = log.EpochEntries();
        EpochEntry[] epochs =
        [
            .. all.Where((entry, index) => entry.StartOffset < range.EndOffset
                && (index + 1 == all.Length || all[index + 1].StartOffset > range.FirstOffset)),
        ];
        var (aborted, snapshot) =
            (log.AbortedRanges(range.FirstOffset, range.EndOffset), log.ProducerSnapshotAt(range.EndOffset));
        await store.PutAsync(names.Of(segment, ObjectNames.Log), range.SizeInBytes, NextPartAsync, cancellation)
            .ConfigureAwait(false);

        // Only after success: a request that was given up may still be reading it.
        ReplacePart([]);

        // Retention takes the start away before it takes the aborted transactions behind it.
        if (_position != range.SizeInBytes || log.LogStartOffset > range.FirstOffset)
        {
            throw new IOException($"{log.Partition} has changed at offset {_nextOffset}");
        }

        var indexes = new SegmentIndexes(_chunks, aborted, snapshot).Encode();
        await store.PutAsync(names.Of(segment, ObjectNames.Indexes), indexes, cancellation).ConfigureAwait(false);
        var timestampMs = _maxTimestampMs < 0 ? range.MaxTimestampMs : _maxTimestampMs;
        return new(SegmentManifest.CurrentVersion, segment with { MaxTimestampMs = timestampMs }, epochs);

        async Task<ReadOnlyMemory<byte>> NextPartAsync()
        {
            ReadOnlyMemory<byte> part = default;
            await background.Run(() => paceAsync((part = ReadPart()).Length)).ConfigureAwait(false);
            return part;
        }
    }

    private ReadOnlyMemory<byte> ReadPart()
    {
        var read = log.ReadOnce(_nextOffset, Math.Min(PartBytesMax, chunkBytes), range.EndOffset, true);
        var end = (long)_position + read.SizeInBytes;
        if (read.SizeInBytes == 0 || end > range.SizeInBytes
            || (end == range.SizeInBytes && read.NextOffset < range.EndOffset && !log.MayHaveGaps))
        {
            read.Lease?.Dispose();
            var problem = read.Status == ReadStatus.Corrupt ? "is damaged" : "cannot be read";
            throw new IOException($"{log.Partition} {problem} at offset {_nextOffset}");
        }

        if (_part.Length < read.SizeInBytes)
        {
            ReplacePart(ArrayPool<byte>.Shared.Rent(read.SizeInBytes));
        }

        read.ReadInto(_part);
        Index(_part.AsSpan(0, read.SizeInBytes));
        (_nextOffset, _position) = (read.NextOffset, (int)end);
        return _part.AsMemory(0, read.SizeInBytes);
    }

    private void Index(ReadOnlySpan<byte> part)
    {
        if (_chunks is not [.., var last] || (long)last.SizeInBytes + part.Length > chunkBytes)
        {
            _chunks.Add(new Chunk(_position, 0, _nextOffset, RecordBatchHeader.NoTimestamp, Crc: 0));
        }

        var (chunk, endOffset) = (_chunks[^1], _nextOffset);
        var timestampMs = chunk.MaxTimestampMs;
        for (var rest = part; !rest.IsEmpty;)
        {
            // A cut may have put other bytes there since the log looked.
            if (!RecordBatchHeader.TryRead(rest, out var header)
                || header.TotalSizeInBytes < RecordBatchHeader.SizeInBytes
                || header.TotalSizeInBytes > rest.Length)
            {
                throw new IOException($"{log.Partition} has changed at offset {endOffset}");
            }

            (endOffset, timestampMs) = (header.NextOffset, Math.Max(timestampMs, header.MaxTimestamp));
            rest = rest[(int)header.TotalSizeInBytes..];
        }

        _maxTimestampMs = Math.Max(_maxTimestampMs, timestampMs);
        _chunks[^1] = new Chunk(
            chunk.Position, chunk.SizeInBytes + part.Length, endOffset, timestampMs, Crc32C.Append(chunk.Crc, part));
    }

    private void ReplacePart(byte[] next)
    {
        if (_part.Length > 0)
        {
            ArrayPool<byte>.Shared.Return(_part);
        }

        _part = next;
    }
}
