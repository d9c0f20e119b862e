using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Records;
using FastLog.Storage;
using FastLog.Storage.Logs;
using FastLog.Storage.Segments;
using FastLog.Tiering.Stores;

namespace FastLog.Tiering.Objects;

/// <summary>One attempt to copy a closed range of a log to the store. It reads the range twice, because the store
/// wants the checksum before the bytes. The disk is read part by part, so none of its threads waits for the store.
/// </summary>
/// <param name="log">The log, which checks what it gives.</param>
/// <param name="range">The range, below the last stable offset.</param>
/// <param name="chunkBytes">How large a <see cref="Chunk"/> may get.</param>
public sealed class SegmentUpload(PartitionLog log, SegmentRange range, int chunkBytes)
{
    private const int PartBytesMax = 1024 * 1024;

    private readonly List<Chunk> _chunks = [];
    private long _nextOffset = range.FirstOffset;
    private int _position;
    private uint _crc;
    private int _sentBytes;
    private long _maxTimestampMs = RecordBatchHeader.NoTimestamp;

    private delegate Task<ReadOnlyMemory<byte>> ReadPart();

    /// <summary>Hears of each part. A wait for the quota is wanted, so it does not count.</summary>
    public QueueProgress? Progress { get; init; }

    /// <summary>How much of the range is done. Each of the two passes counts for half.</summary>
    public long DoneBytes => ((long)_position + _sentBytes) / 2;

    /// <summary>Stores the batches and their indexes.</summary>
    /// <param name="store">The store.</param>
    /// <param name="names">The partition's names.</param>
    /// <param name="segment">What the range is to be called.</param>
    /// <param name="quota">Says when it may begin.</param>
    /// <param name="cancellation">Gives up.</param>
    /// <returns>The manifest, which is still to be stored.</returns>
    /// <exception cref="IOException">The store failed, or the log is damaged or has changed.</exception>
    public async Task<SegmentManifest> RunAsync(
        IObjectStore store,
        ObjectNames names,
        RemoteSegment segment,
        UploadQuota quota,
        CancellationToken cancellation)
    {
        var all = log.EpochEntries();
        EpochEntry[] epochs =
        [
            .. all.Where((entry, index) => entry.StartOffset < range.EndOffset
                && (index + 1 == all.Length || all[index + 1].StartOffset > range.FirstOffset)),
        ];

        // The quota is asked without waiting for the disk, so that segments get it in their order.
        var state = OnDiskAsync(() =>
            (log.AbortedRanges(range.FirstOffset, range.EndOffset), log.ProducerSnapshotAt(range.EndOffset)));
        await quota.TakeAsync(range.SizeInBytes, cancellation).ConfigureAwait(false);
        using var ticket = Progress?.Begin(log.Partition.ToString());
        try
        {
            var name = names.Of(segment, ObjectNames.Log);
            await state.ConfigureAwait(false);
            await CopyAsync(readAsync => IndexAsync(readAsync, cancellation), ticket).ConfigureAwait(false);
            await CopyAsync(readAsync => SendAsync(readAsync, store, name, cancellation), ticket).ConfigureAwait(false);
        }
        finally
        {
            quota.Refund(range.SizeInBytes - _sentBytes);
        }

        // Retention takes the start away before it takes the aborted transactions behind it.
        if (_position != range.SizeInBytes || log.LogStartOffset > range.FirstOffset)
        {
            throw new IOException(
                $"the log of {log.Partition} changed at offset {_nextOffset} while its segment was being uploaded");
        }

        var (aborted, snapshot) = await state.ConfigureAwait(false);
        var indexes = new SegmentIndexes(_chunks, aborted, snapshot).Encode();
        await store.PutAsync(names.Of(segment, ObjectNames.Indexes), indexes, cancellation).ConfigureAwait(false);
        var timestampMs = _maxTimestampMs < 0 ? range.MaxTimestampMs : _maxTimestampMs;
        return new(SegmentManifest.CurrentVersion, segment with { MaxTimestampMs = timestampMs }, epochs);
    }

    private Task<T> OnDiskAsync<T>(Func<T> work) => log.Disk.RunAsync(DiskClass.Maintenance, work);

    private async Task CopyAsync(Func<ReadPart, Task> useAsync, QueueProgress.Ticket? ticket)
    {
        // The copy keeps its file on this disk, also when the log moves to another one.
        var (copy, disk) = await OnDiskAsync(() => (log.Ranges.OpenCopy(range), log.Disk)).ConfigureAwait(false);
        try
        {
            await useAsync(ReadAsync).ConfigureAwait(false);
        }
        finally
        {
            await disk.RunAsync(DiskClass.Maintenance, copy.Dispose).ConfigureAwait(false);
        }

        Task<ReadOnlyMemory<byte>> ReadAsync()
        {
            ticket?.Renew();
            var bytesMax = Math.Min(PartBytesMax, chunkBytes);
            return PageLoad.RunBeforeAsync(
                disk, DiskClass.Maintenance, () => copy.FindLoad(bytesMax), () => copy.Next(bytesMax));
        }
    }

    private async Task IndexAsync(ReadPart readAsync, CancellationToken cancellation)
    {
        while (_position < range.SizeInBytes)
        {
            cancellation.ThrowIfCancellationRequested();
            Index((await readAsync().ConfigureAwait(false)).Span);
        }
    }

    private async Task SendAsync(ReadPart readAsync, IObjectStore store, string name, CancellationToken cancellation)
    {
        await store.PutAsync(name, range.SizeInBytes, _crc, NextPartAsync, cancellation).ConfigureAwait(false);

        async Task<ReadOnlyMemory<byte>> NextPartAsync()
        {
            var part = await readAsync().ConfigureAwait(false);
            _sentBytes += part.Length;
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
        _crc = Crc32C.Append(_crc, part);
        _chunks[^1] = new Chunk(
            chunk.Position, chunk.SizeInBytes + part.Length, _nextOffset, timestampMs, Crc32C.Append(chunk.Crc, part));
    }
}
