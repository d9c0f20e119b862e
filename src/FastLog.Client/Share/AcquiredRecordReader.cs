using System.Buffers;
using FastLog.Protocol.Messages;
using FastLog.Records;
using Microsoft.Extensions.Logging;

namespace FastLog.Client.Share;

/// <summary>Picks the acquired records out of the whole batches that a fetch brought, and acknowledges the acquired
/// offsets for which the application gets no record.</summary>
internal sealed class AcquiredRecordReader(ShareConsumerOptions options) : IDisposable
{
    private readonly PooledBufferWriter _joined = new();
    private readonly PooledBufferWriter _unpacked = new();

    public void Read(Acquisition acquisition, ShareFetchResponse.PartitionData data, List<ShareRecord> into)
    {
        var ranges = new Ranges(acquisition, [.. data.AcquiredRecords.OrderBy(range => range.FirstOffset)]);
        var rest = data.Records.Bytes;
        FetchedBatches.TryCut(ref rest, out _, out _);
        // Behind a corrupt batch, whose header may be wrong too, nobody knows which offsets are empty.
        var missing = Acknowledgement.Gap;
        while (!ranges.IsAtEnd && RecordBatchHeader.TryRead(rest, out var header))
        {
            try
            {
                ReadBatch(InOnePiece(rest.Slice(0, header.TotalSizeInBytes)), ranges, missing, into);
            }
            catch (RecordFormatException e)
            {
                options.Logger.LogWarning(
                    "{Partition}: releasing the corrupt batch at offset {Offset}: {Reason}",
                    acquisition.Partition, header.BaseOffset, e.Message);
                missing = (sbyte)AcknowledgeType.Release;
            }

            rest = rest.Slice(header.TotalSizeInBytes);
        }

        // A gap is never delivered again, so offsets whose batch did not arrive must not pass for one.
        ranges.SkipTo(long.MaxValue, (sbyte)AcknowledgeType.Release);
    }

    public void Dispose()
    {
        _joined.Dispose();
        _unpacked.Dispose();
    }

    private void ReadBatch(ReadOnlySpan<byte> bytes, Ranges ranges, sbyte missing, List<ShareRecord> into)
    {
        var batch = new RecordBatchView(bytes);
        if (!batch.IsCrcValid)
        {
            throw new RecordFormatException("its CRC does not match");
        }

        if (!batch.Header.IsControl)
        {
            var records = batch.Records(_unpacked, options.DecompressedBatchBytesMax);
            while (!ranges.IsAtEnd && records.MoveNext())
            {
                var record = records.Current;
                ranges.SkipTo(record.Offset, missing);
                if (ranges.Take(record) is { } acquired)
                {
                    into.Add(acquired);
                }
            }
        }

        ranges.SkipTo(batch.Header.NextOffset, missing);
    }

    private ReadOnlySpan<byte> InOnePiece(ReadOnlySequence<byte> batch)
    {
        if (batch.IsSingleSegment)
        {
            return batch.FirstSpan;
        }

        _joined.Clear();
        foreach (var piece in batch)
        {
            _joined.Write(piece.Span);
        }

        return _joined.WrittenSpan;
    }

    /// <summary>Walks the acquired offsets in ascending order.</summary>
    private sealed class Ranges(Acquisition acquisition, ShareFetchResponse.AcquiredRecords[] ranges)
    {
        private int _index;
        private long _next = ranges.Length > 0 ? ranges[0].FirstOffset : long.MaxValue;

        public bool IsAtEnd => _index == ranges.Length;

        /// <summary>Acknowledges all that are left below an offset.</summary>
        public void SkipTo(long offset, sbyte type)
        {
            while (_next < offset)
            {
                var last = Math.Min(ranges[_index].LastOffset, offset - 1);
                acquisition.Pending.Add(new Acknowledgement(acquisition, _next, last, type));
                MovePast(last);
            }
        }

        /// <summary>A copy of the record, or null when it is not acquired.</summary>
        public ShareRecord? Take(in RecordView record)
        {
            if (record.Offset != _next)
            {
                return null;
            }

            var taken = new ShareRecord(acquisition, ranges[_index].DeliveryCount, record);
            MovePast(_next);
            return taken;
        }

        private void MovePast(long offset) => _next = offset < ranges[_index].LastOffset ? offset + 1
            : ++_index < ranges.Length ? ranges[_index].FirstOffset
            : long.MaxValue;
    }
}
