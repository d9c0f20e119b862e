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
        using var copy = log.OpenCopy(range);
        await store.PutAsync(names.Of(segment, ObjectNames.Log), range.SizeInBytes, NextPartAsync, cancellation)
            .ConfigureAwait(false);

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
            await background.Run(() =>
            {
                part = copy.Next(Math.Min(PartBytesMax, chunkBytes));
                Index(part.Span);
                return paceAsync(part.Length);
            }).ConfigureAwait(false);
            return part;
        }
    }

    private void Index(ReadOnlySpan<byte> part)
    {
        if (_chunks is not [.., var last] || (long)last.SizeInBytes + part.Length > chunkBytes)
        {
            _chunks.Add(new Chunk(_position, 0, _nextOffset, RecordBatchHeader.NoTimestamp, Crc: 0));
        }

        var chunk = _chunks[^1];
        var timestampMs = chunk.MaxTimestampMs;
        for (var rest = part; RecordBatchHeader.TryRead(rest, out var header);)
        {
            (_nextOffset, timestampMs) = (header.NextOffset, Math.Max(timestampMs, header.MaxTimestamp));
            rest = rest[(int)header.TotalSizeInBytes..];
        }

        (_position, _maxTimestampMs) = (_position + part.Length, Math.Max(_maxTimestampMs, timestampMs));
        _chunks[^1] = new Chunk(
            chunk.Position, chunk.SizeInBytes + part.Length, _nextOffset, timestampMs, Crc32C.Append(chunk.Crc, part));
    }
}
