using System.Collections.Immutable;
using FastLog.Storage;

namespace FastLog.Metadata.Images;

/// <summary>
/// The part of a partition's log that lies in the object store: segments that follow each other, some of which may be
/// gaps. It grows at its end and shrinks at its start; between them only gaps come and go. Immutable.
/// </summary>
/// <param name="Folder">Where its objects lie.</param>
public sealed record RemoteLog(RemoteFolder Folder)
{
    private static readonly Comparer<RemoteSegment> ByEnd =
        Comparer<RemoteSegment>.Create((one, other) => one.EndOffset.CompareTo(other.EndOffset));

    /// <summary>Records below it are deleted, on every tier. It may lie inside the first segment.</summary>
    public long StartOffset { get; private init; }

    /// <summary>All below it is in the store or deleted, so no broker's disk needs it.</summary>
    public long EndOffset { get; private init; }

    /// <summary>Bytes of all segments.</summary>
    public long SizeInBytes { get; private init; }

    /// <summary>The segments, oldest first.</summary>
    public ImmutableList<RemoteSegment> Segments { get; private init; } = [];

    /// <summary>The leader epochs of their records.</summary>
    public ImmutableArray<EpochEntry> Epochs { get; private init; } = [];

    /// <summary>The leader epoch of the record before the end, even if it is deleted; -1 when not known.</summary>
    public int LastEpoch => Segments.IsEmpty ? DeletedEpoch : EpochOf(EndOffset - 1);

    /// <summary>While no segment is left: the leader epoch of the last deleted record.</summary>
    internal int DeletedEpoch { get; private init; } = -1;

    /// <summary>Index of the first segment that ends behind an offset; the count of segments when none does.</summary>
    public int IndexOf(long offset) =>
        Segments.BinarySearch(new RemoteSegment { EndOffset = offset }, ByEnd) is var index && index >= 0
            ? index + 1
            : ~index;

    /// <summary>The leader epoch that an offset belongs to; -1 when that is not known.</summary>
    public int EpochOf(long offset) =>
        offset < EndOffset ? Epochs.LastOrDefault(entry => entry.StartOffset <= offset, new(-1, 0)).Epoch : -1;

    /// <summary>Whether segments may be added: the first ones anywhere ahead, later ones only at the end.</summary>
    public bool CanAppend(IReadOnlyList<RemoteSegment> segments)
    {
        var end = Segments.IsEmpty && segments.Count > 0 ? Math.Max(EndOffset, segments[0].FirstOffset) : EndOffset;
        foreach (var segment in segments)
        {
            if (segment.FirstOffset != end || segment.EndOffset <= end || segment.SizeInBytes < 0)
            {
                return false;
            }

            end = segment.EndOffset;
        }

        return true;
    }

    /// <summary>The log with more segments; see <see cref="CanAppend"/>.</summary>
    public RemoteLog Append(IReadOnlyList<RemoteSegment> segments, IEnumerable<EpochEntry> epochs)
    {
        return segments.Count == 0 ? this : this with
        {
            StartOffset = Segments.IsEmpty ? segments[0].FirstOffset : StartOffset,
            EndOffset = segments[^1].EndOffset,
            SizeInBytes = SizeInBytes + segments.Sum(segment => (long)segment.SizeInBytes),
            Segments = Segments.AddRange(segments),
            Epochs = Rising(Epochs, epochs),
        };
    }

    /// <summary>Whether all offsets of a range that are not deleted lie in one gap.</summary>
    public bool IsInGap(long firstOffset, long endOffset) =>
        Math.Max(firstOffset, StartOffset) is var first && first < endOffset && endOffset <= EndOffset
        && Segments[IndexOf(first)] is { IsGap: true } gap && endOffset <= gap.EndOffset;

    /// <summary>The log with segments in place of gaps, or gaps in place of whole segments. Others are left out.
    /// </summary>
    public RemoteLog Fill(IEnumerable<RemoteSegment> segments, IEnumerable<EpochEntry> epochs)
    {
        var log = segments.Aggregate(this, static (filled, segment) => filled.Fill(segment));
        return ReferenceEquals(log, this) ? this : log with
        {
            Epochs = Rising([], Epochs.Concat(epochs).OrderBy(entry => (entry.StartOffset, entry.Epoch))),
        };
    }

    /// <summary>The segments that hold any offset of a range.</summary>
    public IEnumerable<RemoteSegment> SegmentsIn(long firstOffset, long endOffset)
    {
        for (var i = IndexOf(firstOffset); i < Segments.Count && Segments[i].FirstOffset < endOffset; i++)
        {
            yield return Segments[i];
        }
    }

    /// <summary>The log without what lies below an offset, which may be beyond its end.</summary>
    /// <param name="offset">The new start.</param>
    /// <param name="deletedEpoch">The leader epoch of the record before that offset, if it is known.</param>
    public RemoteLog StartAt(long offset, int deletedEpoch = -1)
    {
        if (offset <= StartOffset)
        {
            return this;
        }

        var goneCount = IndexOf(offset);
        return this with
        {
            StartOffset = offset,
            DeletedEpoch = deletedEpoch,
            EndOffset = Math.Max(EndOffset, offset),
            SizeInBytes = SizeInBytes - Segments.Take(goneCount).Sum(segment => (long)segment.SizeInBytes),
            Segments = Segments.RemoveRange(0, goneCount),
            Epochs = offset >= EndOffset
                ? []
                : Epochs[Math.Max(0, Epochs.Count(entry => entry.StartOffset <= offset) - 1)..],
        };
    }

    private static ImmutableArray<EpochEntry> Rising(ImmutableArray<EpochEntry> known, IEnumerable<EpochEntry> more) =>
        more.Aggregate(known, static (all, entry) => all.IsEmpty || entry.Epoch > all[^1].Epoch ? all.Add(entry) : all);

    private RemoteLog Fill(RemoteSegment segment)
    {
        var index = IndexOf(segment.EndOffset - 1);
        var old = Segments.ElementAtOrDefault(index);
        var fits = segment.IsGap
            ? index < Segments.Count && (old.FirstOffset, old.EndOffset) == (segment.FirstOffset, segment.EndOffset)
            : IsInGap(segment.FirstOffset, segment.EndOffset);
        if (!fits || segment is { FirstOffset: < 0 } or { SizeInBytes: < 0 })
        {
            return this;
        }

        RemoteSegment[] parts =
            [old with { EndOffset = segment.FirstOffset }, segment, old with { FirstOffset = segment.EndOffset }];
        return this with
        {
            SizeInBytes = SizeInBytes - old.SizeInBytes + segment.SizeInBytes,
            Segments = Segments.RemoveAt(index)
                .InsertRange(index, parts.Where(part => Math.Max(part.FirstOffset, StartOffset) < part.EndOffset)),
        };
    }
}
