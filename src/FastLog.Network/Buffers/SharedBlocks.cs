using System.Buffers;
using FastLog.Records;

namespace FastLog.Network;

/// <summary>
/// Keeps received bytes without a copy while their reader goes on: it owns a share of their blocks. It can be used
/// again, and then allocates nothing. One thread at a time.
/// </summary>
public sealed class SharedBlocks
{
    private readonly List<BlockSegment> _segments = [];
    private int _used;

    /// <summary>The same bytes, valid until <see cref="Release"/>.</summary>
    /// <param name="bytes">A slice of what <see cref="TransportPipeReader"/> returned. Other memory is returned as it
    /// is.</param>
    public ReadOnlySequence<byte> Share(in ReadOnlySequence<byte> bytes)
    {
        var segment = bytes.Start.GetObject() as BlockSegment;
        if (segment is null)
        {
            return bytes;
        }

        var (first, start, size) = (_used, bytes.Start.GetInteger(), bytes.Length);
        BlockSegment? last = null;
        for (var index = 0L; index < size;)
        {
            Invariant.Check(segment?.Block is not null, "a frame is longer than its blocks");
            var length = (int)Math.Min(size - index, segment.Memory.Length - start);
            if (length > 0)
            {
                last = Append(segment.Block, segment.Memory.Slice(start, length), index, last);
                index += length;
            }

            start = 0;
            segment = segment.NextSegment;
        }

        return last is null ? ReadOnlySequence<byte>.Empty : new(_segments[first], 0, last, last.Memory.Length);
    }

    /// <summary>Gives all blocks up.</summary>
    public void Release()
    {
        for (var i = 0; i < _used; i++)
        {
            _segments[i].Release();
        }

        _used = 0;
    }

    private BlockSegment Append(PooledBlock block, ReadOnlyMemory<byte> memory, long index, BlockSegment? last)
    {
        if (_used == _segments.Count)
        {
            _segments.Add(new BlockSegment());
        }

        var segment = _segments[_used++];
        block.Retain();
        segment.Take(block, memory, index);
        last?.LinkTo(segment);
        return segment;
    }
}
