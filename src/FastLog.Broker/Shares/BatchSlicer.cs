using FastLog.Records;

namespace FastLog.Broker.Shares;

/// <summary>
/// Cuts some records out of a batch, so that a worker that takes one record is not sent the thousands around it. A
/// slice looks like a batch that compaction has thinned. The batch is unpacked once for all its slices.
/// </summary>
internal sealed class BatchSlicer : IDisposable
{
    private const int UnpackedBytesMax = 16 * 1024 * 1024;

    private readonly PooledBufferWriter _records = new();
    private readonly List<long> _offsets = [];
    private readonly List<int> _positions = [];
    private RecordBatchHeader _header;

    /// <summary>Takes a batch; false when it is damaged or too large, and has to be sent as it is.</summary>
    public bool TryOpen(RecordBatchView batch)
    {
        if (batch.Header != _header)
        {
            _header = batch.Header;
            _offsets.Clear();
            // A slice gets a checksum of its own, which must not hide damage.
            if (batch.IsCrcValid)
            {
                Index(batch);
            }
        }

        return _offsets.Count > 0;
    }

    /// <summary>The offset of the first record at an offset or behind it; null when there is none.</summary>
    public long? FindRecord(long offset) => offset <= _offsets[^1] ? _offsets[IndexOf(offset)] : null;

    /// <summary>How many bytes <see cref="Write"/> would write.</summary>
    public int SizeOf(long firstOffset, long lastOffset) =>
        RecordBatchHeader.SizeInBytes + _positions[IndexOf(lastOffset + 1)] - _positions[IndexOf(firstOffset)];

    /// <summary>Writes the records between two offsets as a batch without compression.</summary>
    public void Write(long firstOffset, long lastOffset, PooledBufferWriter output)
    {
        var (from, to) = (IndexOf(firstOffset), IndexOf(lastOffset + 1));
        var records = _records.WrittenSpan[_positions[from].._positions[to]];
        var sizeInBytes = RecordBatchHeader.SizeInBytes + records.Length;
        var slice = output.GetSpan(sizeInBytes)[..sizeInBytes];
        var header = _header with
        {
            Attributes = (short)(_header.Attributes & ~RecordBatchHeader.CompressionMask),
            BatchLength = sizeInBytes - RecordBatchHeader.LogOverheadBytes,
            LastOffsetDelta = (int)(lastOffset - _header.BaseOffset),
            RecordsCount = to - from,
        };
        header.WriteTo(slice);
        records.CopyTo(slice[RecordBatchHeader.SizeInBytes..]);
        RecordBatchHeader.RecomputeCrc(slice);
        output.Advance(sizeInBytes);
    }

    public void Dispose() => _records.Dispose();

    private void Index(RecordBatchView batch)
    {
        _records.Clear();
        _positions.Clear();
        _positions.Add(0);
        try
        {
            if (batch.IsCompressed)
            {
                batch.Decompress(_records, UnpackedBytesMax);
            }
            else
            {
                _records.Write(batch.RecordBytes);
            }

            foreach (var record in new RecordEnumerator(_header, _records.WrittenSpan))
            {
                _offsets.Add(record.Offset);
                _positions.Add(_positions[^1] + record.SizeInBytes);
            }
        }
        catch (RecordFormatException)
        {
            _offsets.Clear();
        }
    }

    private int IndexOf(long offset)
    {
        var index = _offsets.BinarySearch(offset);
        return index < 0 ? ~index : index;
    }
}
