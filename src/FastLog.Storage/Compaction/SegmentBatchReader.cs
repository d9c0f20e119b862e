using FastLog.Platform.Sharing;
using FastLog.Records;
using FastLog.Storage.Segments;

namespace FastLog.Storage;

/// <summary>
/// Reads a segment's batches one after another, whole and with their CRCs checked, through one buffer that grows only for
/// a batch larger than it. Offsets have to rise within the segment's: no CRC covers a base offset, and a wrong one would
/// make an old record of a key the newest.
/// </summary>
internal sealed class SegmentBatchReader(int bufferBytes, Action<long> onIo) : IDisposable
{
    private const int BufferBytesMin = 16 * 1024;

    private BatchBuffer _buffer;
    private SegmentFile? _files;
    private IReadableFile? _file;
    private int _size;
    private long _offsetMin;
    private long _offsetEnd;
    private int _next;

    /// <summary>Bytes of whole batches given so far, over all segments.</summary>
    public long BytesRead { get; private set; }

    /// <summary>The current batch is the segment's last.</summary>
    public bool IsAtEnd => _next >= _size;

    /// <summary>Where in the file the current batch starts.</summary>
    public int Position { get; private set; }

    /// <summary>The file.</summary>
    public string Path => _file?.Path ?? "";

    /// <summary>The current batch, valid until the next move.</summary>
    public RecordBatchView Batch => new(_buffer.Batch.Span);

    /// <summary>Goes to the start of a segment; the caller holds its file.</summary>
    public void Start(LogSegment segment)
    {
        (_files, _file) = (segment.Log, segment.Log.File);
        (_offsetEnd, _size) = segment.Tail;
        _offsetMin = segment.BaseOffset;
        _buffer.Ahead = default;
        _next = 0;
    }

    /// <summary>Moves to the next batch; false at the end.</summary>
    /// <exception cref="LogCorruptException">What comes is no sound batch.</exception>
    /// <exception cref="DiskException">It cannot be read.</exception>
    public bool MoveNext()
    {
        if (IsAtEnd)
            return false;
        if (!TryFill(RecordBatchHeader.SizeInBytes)
            || !BatchScanner.TryReadHeader(_buffer.Ahead.Span, _size - _next, out var header)
            || !TryFill((int)header.TotalSizeInBytes))
            throw new LogCorruptException(_file!.Path, _next, "this is not a complete batch");
        Position = _next;
        if (!_buffer.TryTake(out _))
            throw new LogCorruptException(_file!.Path, _next, "the CRC is wrong");
        if (header.BaseOffset < _offsetMin || header.NextOffset > _offsetEnd)
            throw new LogCorruptException(
                _file!.Path,
                _next,
                $"the batch has offsets {header.BaseOffset} to {header.LastOffset}, outside the expected range "
                + $"{_offsetMin} to {_offsetEnd - 1}");
        _offsetMin = header.NextOffset;
        _next += _buffer.Batch.Length;
        BytesRead += _buffer.Batch.Length;
        return true;
    }

    public void Dispose() => _buffer.Dispose();

    /// <summary>Sees that so many bytes from the next batch on are in the buffer.</summary>
    private bool TryFill(int wantedBytes)
    {
        var have = _buffer.Ahead.Length;
        if (have < wantedBytes)
        {
            var bytes = _buffer.MakeRoom(Math.Max(wantedBytes, Math.Max(bufferBytes, BufferBytesMin)));
            PageLoad.Find(_files!, BacklogKind.Compaction, _next + have, (long)_next + bytes.Length, _size)?.Run();
            var read = _file!.Read(_next + have, bytes.Span[have..Math.Min(bytes.Length, _size - _next)]);
            _buffer.Ahead = bytes[..(have + read)];
            onIo(read);
        }

        return _buffer.Ahead.Length >= wantedBytes;
    }
}
