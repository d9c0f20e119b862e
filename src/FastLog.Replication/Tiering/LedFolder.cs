using System.Collections.Concurrent;
using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Replication.Partitions;
using FastLog.Storage;
using FastLog.Storage.Logs;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Restore;
using FastLog.Tiering.Stores;

namespace FastLog.Replication.Tiering;

/// <summary>A partition's folder in the store, as its leader of one epoch has it.</summary>
/// <param name="Tiering">The broker's tiered storage.</param>
/// <param name="Partition">The partition.</param>
/// <param name="LeaderEpoch">The epoch.</param>
/// <param name="Names">The names in the folder.</param>
/// <param name="End">Says that the epoch is over.</param>
internal sealed record LedFolder(
    TieringContext Tiering, IUploadSource Partition, int LeaderEpoch, ObjectNames Names, CancellationToken End)
{
    /// <summary>What the metadata says of it now; null when it was given up.</summary>
    public RemoteLog? Remote => Replica.Remote is { } remote && remote.Folder == Names.Folder ? remote : null;

    /// <summary>The local replica, which outlasts the epoch.</summary>
    public required Replica Replica { get; init; }

    public IObjectStore Store => Tiering.Store;

    public PartitionLog Log => Replica.Log;

    public StoreFaults Faults { get; } = new();

    public UploadBacklog Backlog { get; } = new(Tiering.Context.Time);

    /// <summary>The uploads that have failed a read, in this epoch or an earlier one.</summary>
    public required DamagedUploads Damaged { get; init; }

    /// <summary>The lost segments that an operator has given up, until the controller has recorded that.</summary>
    public required ConcurrentDictionary<RemoteSegment, bool> GivenUp { get; init; }

    /// <summary>Lists what begins up to an offset.</summary>
    public Task<StoredPartition> ListAsync(long lastOffset = long.MaxValue) =>
        StoredPartition.ListAsync(Store, Names, firstOffset: 0, lastOffset, End);

    /// <summary>What the disk has from an offset on; see <see cref="SegmentRanges.From"/>.</summary>
    public Task<List<SegmentRange>> ReadRangesAsync(long offset, long expiredBeforeMs = long.MinValue) =>
        Log.Disk.RunAsync(DiskClass.Maintenance, () => Log.Ranges.From(offset, expiredBeforeMs));

    /// <summary>Stores a range's batches and their indexes, and gives its manifest.</summary>
    public Task<SegmentManifest> UploadAsync(SegmentRange range, RemoteSegment segment)
    {
        var upload = new SegmentUpload(Log, range, Tiering.Options.ChunkBytes)
        {
            Progress = Tiering.Uploads,
        };
        Backlog.NoteBegun(range, upload);
        return upload.RunAsync(Store, Names, segment, Tiering.Quota, End);
    }

    public Task PutAsync(SegmentManifest manifest) =>
        Store.PutAsync(Names.Of(manifest.Segment, ObjectNames.Manifest), manifest.Encode(), End);

    /// <summary>Has the controller add segments and raise the start; with a floor, also the leader epoch.</summary>
    public Task AppendAsync(
        IReadOnlyList<RemoteSegment> segments,
        IEnumerable<EpochEntry> epochs,
        long startOffset = 0,
        int epochFloor = -1,
        IEnumerable<RemoteSegment>? fillings = null) => Tiering.RecordAsync(
            RemoteRecords.Of(Replica.TopicId, Names.Folder, Names.Partition, startOffset, segments, epochs)
                .WithFillings(fillings ?? []),
            LeaderEpoch,
            () => Remote is not { } remote || (Replica.Image.LeaderEpoch > epochFloor
                && remote.StartOffset >= startOffset && segments.All(one => one.EndOffset <= remote.EndOffset)),
            epochFloor,
            End);

    /// <summary>Has the controller put segments in place of gaps, or gaps in place of segments.</summary>
    public Task FillAsync(IReadOnlyList<RemoteSegment> segments, IEnumerable<EpochEntry> epochs) => Tiering.RecordAsync(
        RemoteRecords.Of(Replica.TopicId, Names.Folder, Names.Partition, startOffset: 0, [], epochs)
            .WithFillings(segments),
        LeaderEpoch,
        () => Remote is not { } remote
            || segments.All(one => remote.SegmentsIn(one.FirstOffset, one.EndOffset).All(now => now == one)),
        epochFloor: -1,
        End);
}
