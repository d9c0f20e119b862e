using System.Buffers;
using FastLog.Platform.Sharing;
using FastLog.Records;
using Microsoft.Win32.SafeHandles;

namespace FastLog.Storage.Segments;

/// <summary>
/// Reads a closed segment once, from some batch to its end, and checks each batch. An upload reads its segment twice,
/// so the bytes go through the page cache. It holds the segment's file until it is disposed, which any thread may do.
/// </summary>
public sealed class SegmentCopy : IDisposable
{
    private readonly Lock _lock = new();
    private readonly SegmentSet _set;
    private readonly SegmentView _view;
    private readonly Window _window;
    private int _position;
    private long _nextOffset;
    private bool _isDisposed;

    /// <summary>Takes over the caller's reference to the segment's file.</summary>
    internal SegmentCopy(SegmentSet set, in SegmentView view, int position, long offset)
    {
        (_set, _view, _position, _nextOffset) = (set, view, position, offset);
        _window = new Window(view.Segment.Log.File, position);
    }

    /// <summary>The next whole batches, at least one; they are good until the next call.</summary>
    /// <exception cref="IOException">The segment is damaged, has ended, or cannot be read.</exception>
    public ReadOnlyMemory<byte> Next(int bytesMax)
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            var (start, leftBytes) = (_position, _view.SizeInBytes - _position);
            _window.Fill(start, Math.Min(leftBytes, Math.Max(bytesMax, RecordBatchHeader.SizeInBytes)));
            if (RecordBatchHeader.TryRead(_window.Bytes.Span, out var first) && first.TotalSizeInBytes <= leftBytes)
            {
                _window.Fill(start, (int)first.TotalSizeInBytes);
            }

            using var batches = new CheckedBatches(_view, start, _window);
            while (batches.MoveNext()
                && batches.NextPosition - start <= _window.Bytes.Length
                && (_position == start || batches.NextPosition - start <= bytesMax)
                && batches.IsSound()
                && batches.Header.LastOffset >= _nextOffset)
            {
                (_position, _nextOffset) = (batches.NextPosition, batches.Header.NextOffset);
            }

            if (_position == start
            || (_position == _view.SizeInBytes && _set.IsRefusedAtEndOf(_view.Segment, _nextOffset)))
            {
                _set.ReportDamage(_view.Segment, _position, _nextOffset);
                throw new IOException($"{_set.Partition} is damaged at offset {_nextOffset}");
            }

            return _window.Bytes[..(_position - start)];
        }
    }

    /// <summary>What <see cref="Next"/> needs from a disk that commits share; null for nothing.</summary>
    public PageLoad? FindLoad(int bytesMax)
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            return PageLoad.Find(
                _view.Segment.Log, BacklogKind.Uploads, _position, (long)_position + bytesMax, _view.SizeInBytes);
        }
    }

    /// <summary>Lets go of the file.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            if (!_isDisposed)
            {
                _isDisposed = true;
                _window.Dispose();
                _view.Segment.Log.Dispose();
            }
        }
    }

    /// <summary>The part of a file that is in memory. It only moves forward, so no byte is read twice.</summary>
    private sealed class Window(IReadableFile file, long start) : IReadableFile, IDisposable
    {
        private byte[] _bytes = [];
        private long _start = start;
        private int _length;

        public string Path => file.Path;

        public SafeFileHandle? Handle => null;

        public ReadOnlyMemory<byte> Bytes => _bytes.AsMemory(0, _length);

        public void Fill(long position, int bytesMin)
        {
            var kept = Bytes.Span[(int)(position - _start)..];
            var next = _bytes.Length < bytesMin ? ArrayPool<byte>.Shared.Rent(bytesMin) : _bytes;
            kept.CopyTo(next);
            if (next != _bytes)
            {
                Dispose();
            }

            (_bytes, _start, _length) = (next, position, kept.Length);
            if (_length < bytesMin)
            {
                _length += file.Read(position + _length, _bytes.AsSpan(_length..bytesMin));
            }
        }

        public int Read(long position, Span<byte> buffer)
        {
            var rest = Bytes.Span[(int)Math.Min(position - _start, _length)..];
            rest = rest[..Math.Min(rest.Length, buffer.Length)];
            rest.CopyTo(buffer);
            return rest.Length;
        }

        public void Dispose()
        {
            if (_bytes.Length > 0)
            {
                ArrayPool<byte>.Shared.Return(_bytes);
            }
        }
    }
}
