using System.Buffers;
using System.Collections.Immutable;

namespace FastLog.Storage;

/// <summary>Old batches that were read to be checked, and stay in memory to be sent. To be disposed.</summary>
public sealed class CheckedBytes : IDisposable
{
    // For the whole process, since slow readers hold theirs. Beyond it the send reads again.
    private static readonly long HeldBytesMax =
        Math.Min(64L * 1024 * 1024, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 64);

    private static long _heldBytes;

    private readonly ISegmentsOwner _owner;
    private readonly ImmutableArray<LogSegment> _segments;
    private SegmentFile? _file;
    private byte[]? _buffer;
    private int _position;
    private int _length;

    internal CheckedBytes(ISegmentsOwner owner, ImmutableArray<LogSegment> segments) =>
        (_owner, _segments) = (owner, segments);

    /// <summary>The bytes of a later read of the same log; empty unless all of them are here.</summary>
    public ReadOnlyMemory<byte> Of(in ReadResult read) =>
        _buffer is not null && read.Lease == _file && read.Position == _position && read.SizeInBytes <= _length
        && _owner.IsUncutSince(_segments)
            ? _buffer.AsMemory(0, read.SizeInBytes)
            : default;

    /// <summary>Gives the memory back.</summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _buffer, null) is { } buffer)
        {
            Interlocked.Add(ref _heldBytes, -buffer.Length);
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    /// <summary>What is here from a position of the file on.</summary>
    internal ReadOnlySpan<byte> From(long position) =>
        _buffer is not null && position >= _position && position - _position < _length
            ? _buffer.AsSpan((int)(position - _position).._length)
            : default;

    /// <summary>Reads a range if there is room for it. The caller checks it, and disposes it if it is not sound.
    /// </summary>
    internal void Load(SegmentFile file, int start, int end)
    {
        if (end > start && Interlocked.Read(ref _heldBytes) + (end - start) <= HeldBytesMax)
        {
            (_file, _position, _buffer) = (file, start, ArrayPool<byte>.Shared.Rent(end - start));
            Interlocked.Add(ref _heldBytes, _buffer.Length);
            _length = file.File.Read(start, _buffer.AsSpan(0, end - start));
        }
    }
}
