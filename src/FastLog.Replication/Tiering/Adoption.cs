using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Records;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Restore;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication.Tiering;

/// <summary>
/// A new leader's attempt to record what the store has beyond the remote log: the last upload of the leader before, or
/// all that metadata from an older copy has forgotten. It gives up no record that was written since.
/// </summary>
/// <param name="led">The folder.</param>
/// <param name="remote">What is recorded.</param>
/// <param name="stored">What the folder holds.</param>
internal sealed class Adoption(LedFolder led, RemoteLog remote, StoredPartition stored)
{
    /// <summary>So many segments go into one metadata record.</summary>
    public const int SegmentsAtOnce = 10_000;

    // Clients and followers remember epochs that have left no record. A restore's margin is larger, to tell it apart.
    private const int EpochMargin = 100;

    private readonly long _localStart = led.Log.LogStartOffset;
    private readonly long _localEnd = led.Log.LogEndOffset;
    private readonly long _start = Math.Max(remote.StartOffset, stored.MarkedStart);

    // A leader stores a manifest only when the segment before is recorded, and no epoch has two leaders.
    private bool IsMetadataOld => _start > remote.StartOffset
        || stored.LeaderEpochMax >= led.LeaderEpoch
        || Unrecorded.Where(one => one.IsFinished).Skip(1).Any();

    private IEnumerable<StoredSegment> Unrecorded =>
        stored.Current().Where(one => one.Name.FirstOffset >= remote.EndOffset);

    /// <returns>Whether the leader may go on. If not, more is to be adopted, or its epoch is over.</returns>
    /// <exception cref="IOException">The store or the controller fails, or objects are missing.</exception>
    public async Task<bool> RunAsync()
    {
        // DeleteRecords or retention may have moved the start into a segment that is not recorded.
        var firstMin = remote.Segments.IsEmpty && IsMetadataOld ? 0 : remote.EndOffset;
        var chain = await stored.ReadChainAsync(
            led.Store, Math.Max(_start, remote.EndOffset), name => name.FirstOffset >= firstMin, led.End)
            .ConfigureAwait(false);

        // The disk has let go only of what was uploaded or deleted. Its epochs may be the only sign of old metadata.
        var isOld = IsMetadataOld || led.Replica.IsEpochOutdated;
        var found = (isOld && chain.Log.EndOffset > remote.EndOffset ? chain.Through(_localStart) : chain).Log;
        var (segments, isInConflict) = await ChooseAsync(found).ConfigureAwait(false);
        var end = segments is [.., var last] ? last.EndOffset : remote.EndOffset;
        var start = isInConflict ? await SetAsideAsync(end).ConfigureAwait(false) : _start;
        if (segments is [var first, ..] && first.FirstOffset > remote.EndOffset && !remote.Segments.IsEmpty)
        {
            // Retention has taken what lay between, and the new start takes this gap.
            segments.Insert(0, RemoteSegment.Gap(remote.EndOffset, first.FirstOffset));
        }

        // The remote log grows only at its end, so the segment that holds the start takes the place of a gap.
        var fillings = segments.FindAll(segment => segment.FirstOffset < remote.EndOffset);
        if (fillings is [var inside])
        {
            segments[0] = RemoteSegment.Gap(remote.EndOffset, inside.EndOffset);
        }

        var floor = FindEpochFloor(found, Math.Max(start, end));
        if (segments.Count > 0 || start > remote.StartOffset || floor >= 0)
        {
            led.Tiering.Logger.Log(
                IsMetadataOld && end > remote.EndOffset ? LogLevel.Warning : LogLevel.Information,
                "{Partition} adopts what the store has: the offsets {Start} to {End} in the object store are added to "
                + "the cluster metadata, which listed uploads only up to offset {Known}",
                led.Partition,
                start,
                Math.Max(start, end),
                remote.EndOffset);
            var epochs = found.Epochs.Where(entry => entry.StartOffset < end);
            await led.AppendAsync(segments, epochs, start, floor, fillings).ConfigureAwait(false);
        }

        return floor < 0 && segments.Count < SegmentsAtOnce;
    }

    private async Task<(List<RemoteSegment> Segments, bool IsInConflict)> ChooseAsync(RemoteLog found)
    {
        List<RemoteSegment> chosen = [];
        if (!found.Segments.Exists(IsOnDisk) && await HasNewRecordsBelowStartAsync(found).ConfigureAwait(false))
        {
            return (chosen, true);
        }

        foreach (var segment in found.Segments.Take(SegmentsAtOnce))
        {
            if (segment.IsGap && IsOnDisk(segment))
            {
                // A log that reaches the store's end uploads the rest again. A shorter one would have to be dropped.
                return _localEnd >= found.EndOffset || !IsMetadataOld ? (chosen, false) : throw new IOException(
                    $"the object store ends at offset {found.EndOffset} but lacks the offsets from "
                    + $"{segment.FirstOffset} on, which exist only on the brokers' disks, so the partition takes no "
                    + "writes. Put the objects back, or delete the records before offset "
                    + $"{Math.Min(segment.EndOffset, _localEnd)}");
            }

            if (IsOnDisk(segment) && !await FitsLogAsync(segment, found).ConfigureAwait(false))
            {
                return (chosen, true);
            }

            // A partition's first upload begins wherever its leader's disk does.
            if (!segment.IsGap || IsMetadataOld || chosen.Count + remote.Segments.Count > 0)
            {
                chosen.Add(segment.IsGap ? segment with { LeaderEpoch = led.LeaderEpoch } : segment);
            }
        }

        return (chosen, false);
    }

    private bool IsOnDisk(RemoteSegment segment) =>
        Math.Max(Math.Max(segment.FirstOffset, _start), _localStart) < Math.Min(segment.EndOffset, _localEnd);

    // No batch is left to compare, and the marked start must not delete what was written after it was marked.
    private async Task<bool> HasNewRecordsBelowStartAsync(RemoteLog found) =>
        Math.Max(_localStart, remote.EndOffset) < Math.Min(_start, _localEnd)
        && await MayHaveNewRecordsAsync(found).ConfigureAwait(false);

    // A restart forgets that writes went on without the store, so their times count too.
    private Task<bool> MayHaveNewRecordsAsync(RemoteLog found) => led.Log.Disk.RunAsync(DiskClass.Replica, () =>
        led.Replica.Probe?.WasPassedBy(_localEnd) == true
        || led.Log.MaxTimestampMs > found.Segments.Max(segment => (long?)segment.MaxTimestampMs));

    // Epochs repeat when the metadata goes back, so the last batch that both have is compared.
    private async Task<bool> FitsLogAsync(RemoteSegment segment, RemoteLog found)
    {
        var end = Math.Min(segment.EndOffset, _localEnd);
        RecordBatchHeader? uploaded = null, own = null;
        try
        {
            await stored.Find(segment).ReadBatchesAsync(led.Store, end - 1, end, batch => uploaded = batch, led.End)
                .ConfigureAwait(false);
        }
        catch (InvalidDataException)
        {
            return false;
        }

        await led.Log.Disk.RunAsync(DiskClass.Replica, () =>
        {
            using var batches = led.Log.ReadBatches(end - 1, _localEnd, readBytesMax: 0);
            own = batches.MoveNext() && batches.Header.BaseOffset < end ? batches.Header : null;
        }).ConfigureAwait(false);

        // A copy of a disk may end with records that were never committed, and that a later leader has replaced.
        // Without an unclean election since that leader, only such a copy can lead with them.
        var isCopy = IsMetadataOld || led.Replica.Image.UncleanEpoch <= uploaded?.PartitionLeaderEpoch;
        return uploaded == own || (own?.PartitionLeaderEpoch < uploaded?.PartitionLeaderEpoch
            && _localEnd < found.EndOffset && isCopy && !await MayHaveNewRecordsAsync(found).ConfigureAwait(false));
    }

    /// <returns>The start that takes none of the log's own records.</returns>
    private async Task<long> SetAsideAsync(long agreedEnd)
    {
        foreach (var other in Unrecorded.Where(one => one.Name.EndOffset > agreedEnd && one.IsWhole))
        {
            led.Faults.Conflicting[other.Name] = other.Stem;
        }

        // A later leader or a restore would take such a mark for this log's.
        var start = Math.Min(_start, Math.Max(agreedEnd, _localStart));
        var marks = stored.Marks.Where(mark => mark.Name.FirstOffset > start);
        await led.Store.DeleteAsync([.. marks.SelectMany(mark => mark.Objects)], led.End).ConfigureAwait(false);
        return start;
    }

    // Uploads of later epochs count before others, and only a leader that begins again goes on behind the store.
    private int FindEpochFloor(RemoteLog found, long end)
    {
        if (_localEnd < end && led.Log.LogEndOffset != _localEnd)
        {
            throw new IOException("records were appended to the log while the object store was being checked");
        }

        var own = led.Replica is { IsEpochOutdated: true, Probe: { } probe } ? probe.EpochMax : -1;
        var used = found.Epochs.Select(entry => entry.Epoch).Append(stored.LeaderEpochMax).Append(own).Max();
        return used >= led.LeaderEpoch ? used + EpochMargin : _localEnd < end ? led.LeaderEpoch : -1;
    }
}
