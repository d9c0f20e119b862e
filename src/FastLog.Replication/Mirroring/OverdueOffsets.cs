using System.Buffers;
using FastLog.Records;

namespace FastLog.Replication.Mirroring;

/// <summary>
/// What a compacted source got while its copy stood still for longer than tombstones and markers are kept. Without a
/// tombstone a deleted key lives on here. Without an abort, its producer's next commit would commit those records too.
/// </summary>
/// <param name="EndOffset">Where the source ended when copying went on; 0 when nothing is overdue.</param>
internal readonly record struct OverdueOffsets(long EndOffset)
{
    /// <summary>Whether the batches that follow an offset show that compaction has removed any of them.</summary>
    public bool AreThinnedIn(in ReadOnlySequence<byte> records, long nextOffset)
    {
        for (var rest = records; nextOffset < EndOffset && RecordBatchHeader.TryRead(rest, out var header);)
        {
            if (header.BaseOffset > nextOffset || header.RecordsCount <= header.LastOffsetDelta)
            {
                return true;
            }

            (rest, nextOffset) = (rest.Slice(header.TotalSizeInBytes), header.NextOffset);
        }

        return false;
    }
}
