using FastLog.Records;

namespace FastLog.Storage;

/// <summary>
/// Walks the batch headers of a file between two positions, a window of bytes at a time, skipping the records.
/// Stops at the end, or at bytes that are no batch (<see cref="IsBroken"/>).
/// </summary>
internal ref struct BatchScanner
{
    public const int WindowBytes = 4096;

    private readonly IReadableFile _file;
    private readonly Span<byte> _window;
    private readonly long _end;
    private long _windowStart;
    private int _windowLength;

    public BatchScanner(IReadableFile file, Span<byte> window, long position, long end)
    {
        Invariant.Check(window.Length >= RecordBatchHeader.SizeInBytes, "a window holds a header");
        _file = file;
        _window = window;
        _end = end;
        NextPosition = position;
    }

    /// <summary>
    /// A scanner that starts at or before the batch that contains an offset: where the index says, or at the very start when
    /// no batch of such an offset lies there. Indexes carry no checksum, and a bit that turned must cost time, not records.
    /// </summary>
    public static BatchScanner From(
        LogSegment segment, Span<byte> window, long offset, long end, IReadableFile? file = null)
    {
        file ??= segment.Log.File;
        int start = segment.Index.PositionAtOrBefore(offset);
        foreach (var hole in segment.Holes)
        {
            if (hole.Range.EndOffset <= offset && hole.EndPosition < end)
            {
                start = Math.Max(start, hole.EndPosition);
            }
        }

        BatchScanner scanner = new(file, window, start, end);
        return start == 0 || scanner.IsAtBatchOf(offset) ? scanner : new BatchScanner(file, window, 0, end);
    }

    /// <summary>A part of the file that need not be read again.</summary>
    public CheckedBytes? Loaded { get; init; }

    /// <summary>The header of the batch at <see cref="Position"/>.</summary>
    public RecordBatchHeader Header { get; private set; }

    /// <summary>Where the current batch starts.</summary>
    public long Position { get; private set; }

    /// <summary>Where the batch after the current one starts.</summary>
    public long NextPosition { get; private set; }

    /// <summary>What lies at <see cref="NextPosition"/> is not a whole batch.</summary>
    public bool IsBroken { get; private set; }

    public bool MoveNext()
    {
        if (NextPosition >= _end || IsBroken)
            return false;
        if (Peek() is not { } header)
        {
            IsBroken = true;
            return false;
        }
        Header = header;
        Position = NextPosition;
        NextPosition += header.TotalSizeInBytes;
        return true;
    }

    /// <summary>Goes to the next batch that lies in none of some holes.</summary>
    public bool MoveNext(ReadOnlySpan<SegmentHole> holes)
    {
        foreach (var hole in holes)
        {
            if (hole.Position <= NextPosition && NextPosition < hole.EndPosition)
            {
                JumpTo(hole.EndPosition);
            }
        }

        return MoveNext();
    }

    /// <summary>The header of the batch at <see cref="NextPosition"/>; null when no whole one lies there.</summary>
    public RecordBatchHeader? Peek() =>
        _end - NextPosition >= RecordBatchHeader.SizeInBytes
        && TryReadHeader(WindowAt(NextPosition), _end - NextPosition, out var header)
            ? header
            : null;

    /// <summary>Goes on at another batch.</summary>
    public void JumpTo(long position) => (NextPosition, IsBroken) = (position, false);

    /// <summary>Reads the current batch through the window, so small batches share a read.</summary>
    public bool HasValidCrc()
    {
        uint crc = 0;
        for (long from = Position + RecordBatchHeader.AttributesOffset; from < NextPosition;)
        {
            ReadOnlySpan<byte> bytes = WindowAt(from, bytesMin: 1);
            if (bytes.IsEmpty)
                return false;
            bytes = bytes[..(int)Math.Min(bytes.Length, NextPosition - from)];
            crc = Crc32C.Append(crc, bytes);
            from += bytes.Length;
        }
        return crc == Header.Crc;
    }

    /// <summary>Copies the current batch, as far as the file has it.</summary>
    public readonly void CopyTo(Span<byte> destination)
    {
        long inside = Position - _windowStart;
        if (inside >= 0 && inside + destination.Length <= _windowLength)
            _window.Slice((int)inside, destination.Length).CopyTo(destination);
        else
            _file.Read(Position, destination);
    }

    /// <summary>The step of every walk: whether the bytes begin a batch that ends within what is left.</summary>
    public static bool TryReadHeader(ReadOnlySpan<byte> bytes, long leftBytes, out RecordBatchHeader header) =>
        RecordBatchHeader.TryRead(bytes, out header) && IsPlausible(header) && header.TotalSizeInBytes <= leftBytes;

    /// <summary>What every batch of a log satisfies, whatever its records hold.</summary>
    public static bool IsPlausible(in RecordBatchHeader header) =>
        header.Magic == RecordBatchHeader.CurrentMagic
        && header.TotalSizeInBytes >= RecordBatchHeader.SizeInBytes
        && header.BaseOffset >= 0
        && header.LastOffsetDelta >= 0
        && header.RecordsCount >= 0;

    private bool IsAtBatchOf(long offset) =>
        NextPosition >= 0
        && _end - NextPosition >= RecordBatchHeader.SizeInBytes
        && TryReadHeader(WindowAt(NextPosition), leftBytes: long.MaxValue, out var header)
        && header.BaseOffset <= offset;

    private ReadOnlySpan<byte> WindowAt(long position, int bytesMin = RecordBatchHeader.SizeInBytes)
    {
        if (Loaded is not null && Loaded.From(position) is var loaded && loaded.Length >= bytesMin)
        {
            return loaded;
        }

        long inside = position - _windowStart;
        if (_windowLength == 0 || inside < 0 || inside + bytesMin > _windowLength)
        {
            int wanted = (int)Math.Min(_window.Length, _end - position);
            // Empty, should the read fail.
            (_windowStart, _windowLength) = (position, 0);
            _windowLength = _file.Read(position, _window[..wanted]);
            inside = 0;
        }
        return _window[(int)inside.._windowLength];
    }
}
