using System.Buffers;
using FastLog.Records;

namespace FastLog.Storage;

/// <summary>
/// Walks the batches of a segment and tells of each whether it is as it was written. The CRC covers neither the base
/// offset nor the leader epoch, so these are held against the batch's neighbours and the log's table of epochs.
/// </summary>
internal ref struct CheckedBatches : IDisposable
{
    // Fits the processor's cache, so that the CRC does not wait for memory.
    private const int WindowBytes = 64 * 1024;

    private readonly SegmentView _view;
    private readonly byte[] _window;
    private BatchScanner _scanner;
    private RecordBatchHeader? _before;
    private bool _hasMoved;
    private (int Epoch, long From, long End) _epoch;

    /// <param name="view">The segment.</param>
    /// <param name="position">Where a batch begins.</param>
    /// <param name="file">Another way to the segment's bytes; null for the usual one.</param>
    public CheckedBatches(in SegmentView view, int position, IReadableFile? file = null)
    {
        _view = view;
        _window = ArrayPool<byte>.Shared.Rent(WindowBytes);
        _scanner = new BatchScanner(file ?? view.Segment.Log.File, _window, position, view.SizeInBytes)
        {
            Loaded = view.Kept,
        };
    }

    public readonly RecordBatchHeader Header => _scanner.Header;

    public readonly int Position => (int)_scanner.Position;

    public readonly int NextPosition => (int)_scanner.NextPosition;

    /// <summary>What lies at <see cref="NextPosition"/> is not a whole batch.</summary>
    public readonly bool IsBroken => _scanner.IsBroken;

    public bool MoveNext()
    {
        _before = _hasMoved ? _scanner.Header : null;
        return _hasMoved = _scanner.MoveNext();
    }

    /// <summary>Goes on at another batch.</summary>
    public void JumpTo(int position)
    {
        _scanner.JumpTo(position);
        _hasMoved = false;
    }

    /// <summary>Checks the current batch, which reads all of it.</summary>
    public bool IsSound() => _scanner.HasValidCrc() && IsInPlace();

    /// <summary>Checks what the CRC does not cover.</summary>
    public bool IsInPlace()
    {
        var after = _scanner.Peek();
        return HasRightOffsets(after) && HasRightEpoch(after);
    }

    /// <summary>Copies the current batch.</summary>
    public void CopyTo(Span<byte> destination) => _scanner.CopyTo(destination);

    public readonly void Dispose() => ArrayPool<byte>.Shared.Return(_window);

    // Of two batches that overlap, the one that joins its other neighbour is right.
    private readonly bool HasRightOffsets(in RecordBatchHeader? after)
    {
        var header = _scanner.Header;
        var from = Position == 0 ? _view.Segment.BaseOffset : _before?.NextOffset;
        var end = NextPosition == _view.SizeInBytes ? _view.NextOffset : after?.BaseOffset;
        return header.BaseOffset >= _view.Segment.BaseOffset
            && header.BaseOffset < _view.NextOffset
            && header.NextOffset <= _view.NextOffset
            && (!(header.BaseOffset < from) || header.NextOffset == end)
            && (!(header.NextOffset > end) || header.BaseOffset == from);
    }

    // The table has no checksum either, so two batches that agree outvote it. Where no other replica can settle it, any
    // epoch that may be right is served.
    private bool HasRightEpoch(in RecordBatchHeader? after)
    {
        var header = _scanner.Header;
        if (header.LastOffset < _epoch.From || header.LastOffset >= _epoch.End)
        {
            _epoch = _view.Epochs.SpanOf(header.LastOffset);
        }

        var epoch = header.PartitionLeaderEpoch;
        return epoch == _epoch.Epoch
            || epoch == RecordBatchHeader.NoPartitionLeaderEpoch
            || _epoch.Epoch < 0
            || (_before?.PartitionLeaderEpoch == epoch && _before?.LastOffset >= _epoch.From)
            || (after?.PartitionLeaderEpoch == epoch && after?.LastOffset < _epoch.End)
            || (!_view.HasOtherCopies
                && epoch >= (_before?.PartitionLeaderEpoch ?? 0)
                && epoch <= (after?.PartitionLeaderEpoch ?? _view.Epochs.LatestEpoch));
    }
}
