using System.Buffers.Binary;
using System.Security.Cryptography;
using FastLog.Client;
using FastLog.Records;

namespace FastLog.Operations.Mirrors;

/// <summary>Compares a partition with its copy, piece by piece in the order of their offsets. It asks nobody.</summary>
/// <remarks>Each side compacts when it likes. So a record that only one side has is no difference if compaction may
/// have removed it: a tombstone, a marker, an aborted record, or one whose key comes again later.</remarks>
/// <param name="isCompacted">Whether either side is compacted.</param>
internal sealed class CopyComparison(bool isCompacted)
{
    private const int DoubtsMax = 2_000_000;

    // By the hash of their keys: records that one side lacks, and that no later record has replaced yet.
    private readonly Dictionary<UInt128, (long Offset, bool IsAtSource)> _doubts = [];

    /// <summary>Records that both sides have alike, without markers.</summary>
    public long EqualCount { get; private set; }

    /// <summary>Records that only one side has, which are beyond the bound on those that are followed up.</summary>
    public long UncheckedCount { get; private set; }

    /// <summary>The first difference that no later record can explain.</summary>
    public string? Difference { get; private set; }

    /// <summary>Whether later records could still explain why one side lacks a record.</summary>
    public bool HasDoubts => Difference is null && _doubts.Count > 0;

    /// <summary>Compares the batches that the two sides have in the same range of offsets.</summary>
    public void Compare(IEnumerable<StoredBatch> source, IEnumerable<StoredBatch> copy)
    {
        // Compaction keeps the base offset of a batch.
        foreach (var (offset, there, here) in Pair(source, copy, batch => batch.Header.BaseOffset))
        {
            Difference ??= IsDamaged(there) ? $"the source's batch at offset {offset} does not match its checksum"
                : IsDamaged(here) ? $"the copy's batch at offset {offset} does not match its checksum"
                : CompareBatches(offset, there, here);
        }
    }

    /// <summary>Takes note of the keys of a batch: compaction may have removed their earlier records.</summary>
    public void Explain(StoredBatch batch)
    {
        if (HasDoubts)
        {
            EntriesOf(batch).ForEach(Explain);
        }
    }

    /// <summary>Forgets the doubts, since retention has removed the records that they are about.</summary>
    public void DropDoubts() => _doubts.Clear();

    /// <summary>Ends the comparison: what is not explained by now is a difference.</summary>
    public void Finish()
    {
        if (HasDoubts)
        {
            var (offset, isAtSource) = _doubts.Values.Min();
            Difference = $"{OnlyOneHas(offset, isAtSource)}, the last record of its key ({_doubts.Count} such key(s))";
        }
    }

    private static string OnlyOneHas(long offset, bool isAtSource) =>
        $"only the {(isAtSource ? "source" : "copy")} has offset {offset}";

    private static bool IsDamaged(StoredBatch? batch) =>
        batch is not null && !new RecordBatchView(batch.Bytes.Span).IsCrcValid;

    private static IEnumerable<(long Offset, T? There, T? Here)> Pair<T>(
        IEnumerable<T> source, IEnumerable<T> copy, Func<T, long> offsetOf)
    {
        var (there, here) = (source.ToDictionary(offsetOf), copy.ToDictionary(offsetOf));
        return there.Keys.Union(here.Keys).Order()
            .Select(offset => (offset, there.GetValueOrDefault(offset), here.GetValueOrDefault(offset)));
    }

    private static List<Entry> EntriesOf(StoredBatch? batch)
    {
        List<Entry> entries = [];
        if (batch is null)
        {
            return entries;
        }

        using var scratch = new PooledBufferWriter();
        var sizeMaxBytes = BatchCheckOptions.Client.DecompressedSizeMaxBytes;
        foreach (var record in new RecordBatchView(batch.Bytes.Span).Records(scratch, sizeMaxBytes))
        {
            var hasKey = !record.KeyIsNull && !batch.IsAborted && !batch.Header.IsControl;
            entries.Add(new Entry(
                record.Offset,
                hasKey ? BinaryPrimitives.ReadUInt128LittleEndian(SHA256.HashData(record.Key)) : null,
                record.ValueIsNull,
                record.TimestampMs,
                Crc32C.Append(Crc32C.Append(Crc32C.Compute(record.Key), record.Value), record.HeaderBytes)));
        }

        return entries;
    }

    private string? CompareBatches(long offset, StoredBatch? there, StoredBatch? here)
    {
        if (there is null || here is null)
        {
            return isCompacted ? CompareRecords(there, here) : OnlyOneHas(offset, here is null);
        }

        if (there.Header.Crc != here.Header.Crc)
        {
            return isCompacted ? CompareRecords(there, here) : $"the batches at offset {offset} differ";
        }

        if (there.IsAborted != here.IsAborted && here.Header.RecordsCount > 0)
        {
            return $"only the {(there.IsAborted ? "source" : "copy")} has aborted the transaction at offset {offset}";
        }

        EqualCount += here.Header.IsControl ? 0 : here.Header.RecordsCount;
        Explain(here);
        return null;
    }

    private string? CompareRecords(StoredBatch? source, StoredBatch? copy)
    {
        foreach (var (offset, there, here) in Pair(EntriesOf(source), EntriesOf(copy), entry => entry.Offset))
        {
            var either = (there ?? here)!;
            Explain(either);
            if (there == here)
            {
                EqualCount += copy!.Header.IsControl ? 0 : 1;
            }
            else if (there is not null && here is not null)
            {
                return $"the records at offset {offset} differ";
            }
            else if (either is { Key: { } key, IsTombstone: false })
            {
                UncheckedCount += _doubts.Count < DoubtsMax && _doubts.TryAdd(key, (offset, here is null)) ? 0 : 1;
            }
        }

        return null;
    }

    private void Explain(Entry later)
    {
        if (later.Key is { } key)
        {
            _doubts.Remove(key);
        }
    }

    // A record without a key here replaces no other, and compaction may remove it at any time.
    private sealed record Entry(long Offset, UInt128? Key, bool IsTombstone, long TimestampMs, uint Checksum);
}
