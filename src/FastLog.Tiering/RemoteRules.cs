using FastLog.Metadata.Images;
using FastLog.Storage;
using FastLog.Storage.Logs;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Restore;

namespace FastLog.Tiering;

/// <summary>What a sweep does with the objects of an upload.</summary>
public enum UploadFate
{
    /// <summary>They are read, may be recorded yet, or may be the last copy of their offsets.</summary>
    Keep,

    /// <summary>Their records are deleted, or are in recorded segments.</summary>
    Delete,

    /// <summary>Recorded segments have the same offsets, but maybe other records: only their batches tell.</summary>
    DeleteIfDuplicate,
}

/// <summary>What follows from a partition's two tiers. Pure.</summary>
public static class RemoteRules
{
    /// <summary>The first offset that either tier has.</summary>
    public static long StartOffset(RemoteLog remote, long localStartOffset) =>
        remote.Segments.IsEmpty ? Math.Max(remote.StartOffset, localStartOffset) : remote.StartOffset;

    /// <summary>Where retention lets the partition start. Every byte counts once, wherever it lies.</summary>
    /// <param name="remote">What is uploaded.</param>
    /// <param name="waiting">What lies behind that, on the leader's disk.</param>
    /// <param name="stableOffset">Nothing at or beyond it goes.</param>
    /// <param name="expiredBeforeMs">A segment without a younger record goes.</param>
    /// <param name="retentionBytes">So much stays at least; negative for no limit.</param>
    public static long StartAfterRetention(
        RemoteLog remote,
        IReadOnlyList<SegmentRange> waiting,
        long stableOffset,
        long expiredBeforeMs,
        long retentionBytes)
    {
        var start = remote.StartOffset;
        var sizeInBytes = remote.SizeInBytes + waiting.Sum(range => (long)range.SizeInBytes);
        var uploaded = remote.Segments.Select(segment => new SegmentRange(
            segment.FirstOffset, segment.EndOffset, segment.SizeInBytes, segment.MaxTimestampMs, IsActive: false));
        foreach (var range in uploaded.Concat(waiting))
        {
            sizeInBytes -= range.SizeInBytes;
            var isTooMuch = retentionBytes >= 0 && sizeInBytes >= retentionBytes;
            if (range is { MaxTimestampMs: < 0, IsActive: false } && (range.SizeInBytes == 0 || !isTooMuch))
            {
                // Nobody knows the age of a gap, or of a rebuilt segment without timestamps: it goes with the next one.
                continue;
            }

            if (range.IsActive || range.EndOffset > stableOffset
                || !(isTooMuch || range.MaxTimestampMs < expiredBeforeMs))
            {
                break;
            }

            start = range.EndOffset;
        }

        return start;
    }

    /// <summary>Where an epoch ended that is older than all which the local log knows.</summary>
    /// <param name="remote">What is uploaded.</param>
    /// <param name="epoch">The epoch.</param>
    /// <param name="local">What the local log answers: where its first epoch begins.</param>
    public static EpochEndOffset EndOffsetForEpoch(RemoteLog remote, int epoch, EpochEndOffset local) => new(
        remote.Epochs.LastOrDefault(entry => entry.Epoch <= epoch, new(local.Epoch, 0)).Epoch,
        Math.Min(
            local.EndOffset,
            remote.Epochs.FirstOrDefault(entry => entry.Epoch > epoch, new(0, local.EndOffset)).StartOffset));

    /// <summary>Whether a segment's object is recorded, and so is read.</summary>
    public static bool IsRecorded(RemoteLog remote, in ObjectName name) =>
        remote.IndexOf(name.FirstOffset) is var index
        && index < remote.Segments.Count
        && remote.Segments[index].Id == name.SegmentId;

    /// <summary>
    /// Whether a leader may delete an upload. The controller records nothing below the remote log's end except in a
    /// gap, so this holds however old the leader's image is.
    /// </summary>
    public static UploadFate FateOf(StoredSegment upload, RemoteLog remote, StoredPartition stored, int leaderEpoch)
    {
        var name = upload.Name;
        if (name.EndOffset > remote.EndOffset || name.LeaderEpoch > leaderEpoch || IsRecorded(remote, name)
            || name.FirstOffset > stored.LastOffset)
        {
            return UploadFate.Keep;
        }

        var recorded = remote.SegmentsIn(name.FirstOffset, name.EndOffset).ToList();
        var wasGivenUp = !upload.IsFinished
            && (!upload.IsWhole || recorded.TrueForAll(segment => segment.LeaderEpoch == name.LeaderEpoch));
        return name.EndOffset <= remote.StartOffset ? UploadFate.Delete
            : !recorded.TrueForAll(segment => stored.Find(segment).IsWhole) ? UploadFate.Keep
            : wasGivenUp || !upload.Has(ObjectNames.Log) ? UploadFate.Delete
            : UploadFate.DeleteIfDuplicate;
    }
}
