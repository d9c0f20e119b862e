using FastLog.Records;

namespace FastLog.Storage;

/// <summary>
/// Reads a log's batches one after the other, each whole and with its CRC checked: for replays and for look-ups within
/// batches. Reads many batches at once into one buffer and holds no file open between moves. Not for the fetch path,
/// which never copies.
/// </summary>
public sealed class BatchCursor : IDisposable
{
    /// <summary>What is read at once by default.</summary>
    public const int ReadBytesMax = 128 * 1024;

    private readonly LogReader _reader;
    private readonly long _upperBoundOffset;
    private readonly int _readBytesMax;
    private BatchBuffer _buffer;
    private long _readEndOffset;

    internal BatchCursor(LogReader reader, long fromOffset, long upperBoundOffset, int readBytesMax)
    {
        _reader = reader;
        _upperBoundOffset = upperBoundOffset;
        _readBytesMax = readBytesMax;
        NextOffset = fromOffset;
    }

    /// <summary>The current batch's header.</summary>
    public RecordBatchHeader Header { get; private set; }

    /// <summary>The current batch, valid until the next move. The first one may start before the offset asked for.</summary>
    public ReadOnlyMemory<byte> Batch => _buffer.Batch;

    /// <summary>All records below it, from the offset asked for on, were given.</summary>
    public long NextOffset { get; private set; }

    /// <summary>Why the last move failed: Ok at the end of the log or the upper bound.</summary>
    public ReadStatus Status { get; private set; }

    /// <summary>Moves to the next batch; false at the end, or when the log cannot be read (<see cref="Status"/>).</summary>
    /// <exception cref="DiskException">The disk failed, or a cut took the bytes away meanwhile.</exception>
    public bool MoveNext()
    {
        if (_buffer.Ahead.IsEmpty && !TryReadAhead())
        {
            return false;
        }

        if (!_buffer.TryTake(out var header))
        {
            Status = ReadStatus.Corrupt;
            _reader.Set.Damage.Note(NextOffset);
            return false;
        }

        Header = header;
        NextOffset = header.NextOffset;
        return true;
    }

    /// <summary>Gives the buffer back.</summary>
    public void Dispose() => _buffer.Dispose();

    private bool TryReadAhead()
    {
        // Compaction may have removed what followed the last batch.
        NextOffset = Math.Max(NextOffset, _readEndOffset);
        var found = _reader.Read(NextOffset, _readBytesMax, _upperBoundOffset, atLeastOneBatch: true);
        Status = found.Status;
        if (found.SizeInBytes == 0)
        {
            return false;
        }

        var bytes = _buffer.MakeRoom(found.SizeInBytes)[..found.SizeInBytes];
        found.ReadInto(bytes.Span);
        _buffer.Ahead = bytes;
        _readEndOffset = found.NextOffset;
        return true;
    }
}
