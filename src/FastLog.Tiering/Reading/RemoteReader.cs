using FastLog.Configs;
using FastLog.Platform;
using FastLog.Records;
using FastLog.Storage;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Stores;

namespace FastLog.Tiering.Reading;

/// <summary>Reads the store's segments through a cache, and never waits for it. Thread-safe.</summary>
/// <param name="store">The store.</param>
/// <param name="config">The bounds as they are now.</param>
/// <param name="background">Where downloads go on.</param>
/// <param name="time">The clock.</param>
/// <param name="onFailed">Hears which object could not be read, and why.</param>
public sealed class RemoteReader(
    IObjectStore store,
    Func<TieringConfig> config,
    BackgroundWork background,
    TimeProvider time,
    Action<string, Exception> onFailed) : IAsyncDisposable
{
    private const int AheadPiecesMax = 12;
    private const int AheadShareOfCache = 4;
    private const int DecompressedBytesMax = 100 * 1024 * 1024;

    private readonly DownloadCache _cache = new(store, config, background, time, onFailed);
    private readonly TokenBucket _quota = new(fillMs: 1000);

    /// <inheritdoc cref="DownloadCache.Damaged"/>
    public event Action<Piece>? Damaged
    {
        add => _cache.Damaged += value;
        remove => _cache.Damaged -= value;
    }

    /// <summary>Memory that downloads take.</summary>
    public long CachedBytes => _cache.SizeInBytes;

    private double NowMs => time.GetElapsedTime(0).TotalMilliseconds;

    /// <summary>Finds whole batches within one chunk, from the one that has an offset on.</summary>
    /// <param name="source">What is read.</param>
    /// <param name="offset">Where to start.</param>
    /// <param name="bytesMax">The most bytes wanted.</param>
    /// <param name="endOffset">Batches that reach it are left out.</param>
    /// <param name="atLeastOneBatch">The first batch comes even if it is larger than wanted.</param>
    public RemoteRead Read(in RemoteSource source, long offset, int bytesMax, long endOffset, bool atLeastOneBatch)
    {
        if (offset >= endOffset)
        {
            return new RemoteRead(RemoteStatus.Found, NextOffset: offset);
        }

        if (_quota.WaitMs(config().FetchBytesPerSecondMax, NowMs) > 0)
        {
            _cache.WakeSoon(source.Waiter);
            return new RemoteRead(RemoteStatus.Pending, NextOffset: offset);
        }

        var names = new ObjectNames(source.Log.Folder, source.Partition);
        for (var index = source.Log.IndexOf(offset); index < source.Log.Segments.Count; index++)
        {
            var piece = new Piece(names, source.Log.Segments[index]);
            if (piece.Segment.IsGap)
            {
                continue;
            }

            var found = _cache.Get(piece, source.Waiter);
            if (found.Indexes is not { } indexes)
            {
                return new RemoteRead(StatusOf(found), NextOffset: offset);
            }

            for (var number = 0; number < indexes.Chunks.Count; number++)
            {
                if (indexes.Chunks[number].EndOffset <= offset)
                {
                    continue;
                }

                piece = piece with { Chunk = indexes.Chunks[number] };
                if ((found = _cache.Get(piece, source.Waiter)).Chunk is not { } chunk)
                {
                    return new RemoteRead(StatusOf(found), NextOffset: offset);
                }

                var read = Slice(chunk, offset, bytesMax, endOffset, atLeastOneBatch);
                if (read.Position + read.SizeInBytes == chunk.Bytes.Length)
                {
                    _cache.Spend(piece);
                }

                if (read.SizeInBytes > 0)
                {
                    _quota.Take(read.SizeInBytes, config().FetchBytesPerSecondMax, NowMs);
                    ReadAhead(source, index, number + 1);
                    return read with { Chunk = chunk, Aborted = AbortedIn(indexes, offset, read.NextOffset) };
                }

                chunk.Dispose();
                if (read.Position < indexes.Chunks[number].SizeInBytes)
                {
                    return read;
                }
            }
        }

        return new RemoteRead(RemoteStatus.Beyond, NextOffset: offset);
    }

    /// <summary>Finds the first record at or behind the log's start whose timestamp is at or after a time.</summary>
    /// <exception cref="RecordFormatException">A batch cannot be unpacked.</exception>
    public RemoteStatus FindTime(in RemoteSource source, long timestampMs, out TimestampedOffset record)
    {
        record = TimestampedOffset.None;
        var (names, start) = (new ObjectNames(source.Log.Folder, source.Partition), source.Log.StartOffset);
        foreach (var segment in source.Log.Segments.Where(segment => segment.MaxTimestampMs >= timestampMs))
        {
            var found = _cache.Get(new Piece(names, segment), source.Waiter);
            if (found.Indexes is not { } indexes)
            {
                return StatusOf(found);
            }

            var candidates = indexes.Chunks.Where(one => one.MaxTimestampMs >= timestampMs && one.EndOffset > start);
            foreach (var entry in candidates)
            {
                var piece = new Piece(names, segment, entry);
                using var chunk = (found = _cache.Get(piece, source.Waiter)).Chunk;
                if (chunk is null)
                {
                    return StatusOf(found);
                }

                if ((record = FindTime(chunk, timestampMs, start)) != TimestampedOffset.None)
                {
                    // One request may search more partitions than the cache has room for.
                    _cache.Spend(piece);
                    return RemoteStatus.Found;
                }
            }
        }

        return RemoteStatus.Beyond;
    }

    /// <summary>Gives back what nobody has used for long, and has waiters try again. For every second.</summary>
    public void Tidy() => _cache.Tidy();

    /// <summary>Ends the downloads.</summary>
    public ValueTask DisposeAsync() => _cache.DisposeAsync();

    private static RemoteStatus StatusOf(in Downloaded missing) =>
        missing.IsDamaged ? RemoteStatus.Damaged : RemoteStatus.Pending;

    private static RemoteRead Slice(DownloadedChunk chunk, long offset, int bytesMax, long endOffset, bool atLeastOne)
    {
        // A topic that was compacted once may have batches without records, and many clients do not get past them.
        var start = chunk.PositionOf(offset);
        while (chunk.HeaderAt(start) is { RecordsCount: 0 } empty)
        {
            start += (int)empty.TotalSizeInBytes;
        }

        var end = start;
        while (chunk.HeaderAt(end) is { } header
            && header.LastOffset < endOffset
            && (end - start + header.TotalSizeInBytes <= bytesMax || (end == start && atLeastOne)))
        {
            (end, offset) = (end + (int)header.TotalSizeInBytes, header.NextOffset);
        }

        return new RemoteRead(RemoteStatus.Found, null, start, end - start, offset);
    }

    private static List<AbortedTransaction>? AbortedIn(SegmentIndexes indexes, long offset, long endOffset)
    {
        List<AbortedTransaction>? found = null;
        for (var i = 0; i < indexes.Aborted.Count; i++)
        {
            if (indexes.Aborted[i] is var aborted && aborted.LastOffset >= offset && aborted.FirstOffset < endOffset)
            {
                (found ??= []).Add(new AbortedTransaction(aborted.ProducerId, aborted.FirstOffset));
            }
        }

        return found;
    }

    private static TimestampedOffset FindTime(DownloadedChunk chunk, long timestampMs, long startOffset)
    {
        using PooledBufferWriter scratch = new();
        var first = chunk.PositionOf(startOffset);
        for (var at = first; chunk.HeaderAt(at) is { } header; at += (int)header.TotalSizeInBytes)
        {
            if (header.MaxTimestamp < timestampMs)
            {
                continue;
            }

            foreach (var record in new RecordBatchView(chunk.Bytes.Span[at..]).Records(scratch, DecompressedBytesMax))
            {
                if (record.Offset >= startOffset && record.TimestampMs >= timestampMs)
                {
                    return new TimestampedOffset(record.Offset, record.TimestampMs, header.PartitionLeaderEpoch);
                }
            }
        }

        return TimestampedOffset.None;
    }

    // It begins only when the first chunk has come, which so has the store to itself.
    private void ReadAhead(in RemoteSource source, int index, int number)
    {
        var names = new ObjectNames(source.Log.Folder, source.Partition);
        var (piecesLeft, bytesLeft) = (AheadPiecesMax, config().CacheBytes / AheadShareOfCache);
        for (; index < source.Log.Segments.Count && piecesLeft > 0 && bytesLeft > 0; (index, number) = (index + 1, 0))
        {
            var piece = new Piece(names, source.Log.Segments[index]);
            if (piece.Segment.IsGap || _cache.Prefetch(piece) is not { } indexes)
            {
                (piecesLeft, bytesLeft) = (piecesLeft - 1, bytesLeft - piece.Segment.SizeInBytes);
                continue;
            }

            for (; number < indexes.Chunks.Count && piecesLeft > 0 && bytesLeft > 0; number++)
            {
                (piecesLeft, bytesLeft) = (piecesLeft - 1, bytesLeft - indexes.Chunks[number].SizeInBytes);
                _cache.Prefetch(piece with { Chunk = indexes.Chunks[number] });
            }
        }
    }
}
