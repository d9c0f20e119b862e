using System.Collections.Concurrent;
using FastLog.Metadata.Images;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Restore;

namespace FastLog.Replication.Tiering;

/// <summary>Where a leader has found its metadata and the store to differ. Thread-safe.</summary>
internal sealed class StoreFaults
{
    private volatile IReadOnlyList<(RemoteSegment Segment, string Why)> _lacking = [];

    /// <summary>Uploads with other records than the partition has at their offsets, and their names.</summary>
    public ConcurrentDictionary<ObjectName, string> Conflicting { get; } = new();

    /// <summary>Recorded segments that cannot be served, and gaps that nobody has accepted, oldest first.</summary>
    public IEnumerable<RemoteSegment> Lacking => _lacking.Select(one => one.Segment);

    public bool IsEmpty => _lacking.Count == 0 && Conflicting.IsEmpty;

    /// <summary>Why a replica must keep its copy of a recorded segment; null when it need not.</summary>
    public static string? WhyLacking(RemoteSegment segment, StoredPartition stored) =>
        !segment.IsGap ? stored.Find(segment).Fault
        : segment.LeaderEpoch >= 0 ? $"{stored.Names.Prefix} has no valid segment from offset {segment.FirstOffset} on"
        : null;

    /// <summary>Takes in a listing of the whole folder, and segments that were recorded before it began.</summary>
    public void Note(IEnumerable<RemoteSegment> recorded, StoredPartition stored, DamagedUploads damaged)
    {
        var listed = stored.Segments.Where(one => one.Has(ObjectNames.Log)).Select(one => one.Name).ToHashSet();
        damaged.ForgetAll(name => !listed.Contains(name));
        foreach (var gone in Conflicting.Keys.Where(name => !listed.Contains(name)))
        {
            Conflicting.TryRemove(gone, out _);
        }

        _lacking =
        [
            .. from segment in recorded
               let why = WhyLacking(segment, stored) ?? damaged.WhyDamaged(ObjectName.Of(segment))
               where why is not null
               select (segment, why),
        ];
    }

    /// <summary>What an operator is told; null when nothing is wrong.</summary>
    public string? Describe(object partition) =>
        _lacking is [var (first, why), ..] lacking
            ? $"the store lacks {lacking.Count} segment(s) of {partition}, starting with the offsets "
                + $"{first.FirstOffset} to {first.EndOffset - 1}: {why.TrimEnd('.')}. Put the objects back in the "
                + "object store and run 'fastlog cluster verify --read-store'"
        : Conflicting.Values.Min(StringComparer.Ordinal) is { } stem
            ? $"the store has {Conflicting.Count} segment(s) with other records than {partition} has at the same "
                + $"offsets, starting with {stem}.*. They are kept but not served: save any records that you need, "
                + "then delete these objects"
        : null;
}
