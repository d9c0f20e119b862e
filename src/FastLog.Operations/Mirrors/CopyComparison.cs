using System.Buffers.Binary;
using System.Security.Cryptography;
using FastLog.Client;
using FastLog.Records;

namespace FastLog.Operations.Mirrors;

/// <summary>Compares a partition with its copy, piece by piece in the order of their offsets. It asks nobody.</summary>
/// <remarks>Each side compacts when it likes. So a compacted side may lack records, as long as both read as the same
/// table: the last record of each key is the same on both, or neither has a value for the key.</remarks>
/// <param name="sourceCompacts">Whether the source's own settings let it remove records.</param>
/// <param name="copyCompacts">The same for the copy.</param>
/// <param name="watched">The <see cref="LoneTombstones"/> of an earlier comparison of the same logs.</param>
internal sealed class CopyComparison(bool sourceCompacts, bool copyCompacts, IReadOnlySet<UInt128>? watched = null)
{
    private const int DoubtsMax = 2_000_000;

    // By the hash of their keys: where the tables of the two sides differ so far.
    private readonly Dictionary<UInt128, Doubt> _doubts = [];

    // The offsets of the values that both sides have of the watched keys.
    private readonly Dictionary<UInt128, long> _common = [];

    /// <summary>The keys that end in a tombstone on one side only, and were not watched. The other side may still have
    /// a value that both had, which only another comparison can show: remembering all keys would take too much memory.
    /// </summary>
    public HashSet<UInt128> LoneTombstones { get; } = [];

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

    /// <summary>Takes note of a batch that one side has after the compared range. That side may have compacted the
    /// earlier records of its keys away.</summary>
    public void Explain(StoredBatch batch, bool isAtSource)
    {
        foreach (var later in HasDoubts ? EntriesOf(batch) : [])
        {
            if (later.Key is { } key && _doubts.TryGetValue(key, out var doubt) && doubt.IsAtSource != isAtSource)
            {
                _doubts.Remove(key);
            }
        }
    }

    /// <summary>Forgets the doubts, since retention has removed the records that they are about.</summary>
    public void DropDoubts()
    {
        _doubts.Clear();
        _common.Clear();
    }

    /// <summary>Ends the comparison: what is not explained by now is a difference.</summary>
    public void Finish()
    {
        if (HasDoubts)
        {
            var (offset, isAtSource, _) = _doubts.Values.MinBy(doubt => doubt.Offset);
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
            var mayLack = here is null ? copyCompacts : sourceCompacts;
            return mayLack ? CompareRecords(there, here) : OnlyOneHas(offset, here is null);
        }

        if (there.Header.Crc != here.Header.Crc)
        {
            var mayDiffer = sourceCompacts || copyCompacts;
            return mayDiffer ? CompareRecords(there, here) : $"the batches at offset {offset} differ";
        }

        if (there.IsAborted != here.IsAborted && here.Header.RecordsCount > 0)
        {
            return $"only the {(there.IsAborted ? "source" : "copy")} has aborted the transaction at offset {offset}";
        }

        EqualCount += here.Header.IsControl ? 0 : here.Header.RecordsCount;
        if (_doubts.Count + LoneTombstones.Count > 0 || watched is { Count: > 0 })
        {
            EntriesOf(here).ForEach(AddCommon);
        }

        return null;
    }

    private string? CompareRecords(StoredBatch? source, StoredBatch? copy)
    {
        foreach (var (offset, there, here) in Pair(EntriesOf(source), EntriesOf(copy), entry => entry.Offset))
        {
            if (there == here)
            {
                EqualCount += copy!.Header.IsControl ? 0 : 1;
                AddCommon(here!);
            }
            else if (there is not null && here is not null)
            {
                return $"the records at offset {offset} differ";
            }
            else if (here is null ? copyCompacts : sourceCompacts)
            {
                AddLone((there ?? here)!, isAtSource: here is null);
            }
            else
            {
                return OnlyOneHas(offset, here is null);
            }
        }

        return null;
    }

    private void AddCommon(Entry entry)
    {
        if (entry.Key is { } key)
        {
            _doubts.Remove(key);
            _common.Remove(key);
            LoneTombstones.Remove(key);
            if (!entry.IsTombstone && watched?.Contains(key) == true)
            {
                _common[key] = entry.Offset;
            }
        }
    }

    private void AddLone(Entry entry, bool isAtSource)
    {
        if (entry.Key is not { } key)
        {
            return;
        }

        var otherHasValue = _doubts.Remove(key, out var doubt)
            ? (doubt.IsAtSource == isAtSource ? doubt.OtherHasValue : doubt.HasValue)
            : _common.ContainsKey(key);
        _common.Remove(key);
        if (_doubts.Count + LoneTombstones.Count >= DoubtsMax)
        {
            UncheckedCount++;
        }
        else if (otherHasValue || !entry.IsTombstone)
        {
            _doubts[key] = new(entry.Offset, isAtSource, otherHasValue) { HasValue = !entry.IsTombstone };
        }
        else if (watched?.Contains(key) != true)
        {
            LoneTombstones.Add(key);
        }
    }

    /// <summary>The last record of a key, which only one side has.</summary>
    private readonly record struct Doubt(long Offset, bool IsAtSource, bool OtherHasValue)
    {
        public bool HasValue { get; init; }
    }

    // A record without a key here replaces no other, and compaction may remove it at any time.
    private sealed record Entry(long Offset, UInt128? Key, bool IsTombstone, long TimestampMs, uint Checksum);
}
