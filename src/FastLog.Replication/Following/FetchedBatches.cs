using System.Buffers;
using FastLog.Records;

namespace FastLog.Replication;

/// <summary>What the headers of a leader's answer tell. The answer may end in a part of a batch.</summary>
internal static class FetchedBatches
{
    /// <summary>The batches before the first whose leader epoch goes back or lies outside a range.</summary>
    public static ReadOnlySequence<byte> InEpochs(in ReadOnlySequence<byte> records, int epochMin, int epochMax)
    {
        for (var rest = records; TryReadWhole(rest, out var header); rest = rest.Slice(header.TotalSizeInBytes))
        {
            if (header.PartitionLeaderEpoch < epochMin || header.PartitionLeaderEpoch > epochMax)
            {
                return records.Slice(0, rest.Start);
            }

            epochMin = header.PartitionLeaderEpoch;
        }

        return records;
    }

    /// <summary>Whether offsets are left out before a batch.</summary>
    public static bool HaveGap(in ReadOnlySequence<byte> records, long nextOffset)
    {
        for (var rest = records; TryReadWhole(rest, out var header); rest = rest.Slice(header.TotalSizeInBytes))
        {
            if (header.BaseOffset > nextOffset)
            {
                return true;
            }

            nextOffset = header.NextOffset;
        }

        return false;
    }

    /// <summary>Reads the first header, if all of its batch is there.</summary>
    public static bool TryReadWhole(in ReadOnlySequence<byte> records, out RecordBatchHeader header) =>
        RecordBatchHeader.TryRead(records, out header)
        && header.TotalSizeInBytes >= RecordBatchHeader.SizeInBytes
        && header.TotalSizeInBytes <= records.Length;
}
