using FastLog.Metadata.Images;
using FastLog.Replication.Partitions;
using FastLog.Storage.Logs;
using FastLog.Tiering;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Stores;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication.Tiering;

/// <summary>
/// What the leader of a tiered partition does in one epoch: it uploads closed segments and applies retention to both
/// tiers. The controller records each step, and refuses those of a leader that was replaced.
/// </summary>
internal sealed class TieredLeader
{
    // One stream to S3 carries less than a busy partition is written.
    private const int SegmentsAtOnce = 4;

    private readonly TieredStorage _tiering;
    private readonly Partition _partition;
    private readonly int _leaderEpoch;
    private readonly RemoteFolder _folder;
    private readonly CancellationToken _end;
    private readonly FolderSweeper _sweeper;
    private readonly Chore _upload;
    private readonly Chore _trim;
    private readonly Chore _roll;
    private readonly UploadBacklog _backlog;
    private SegmentManifest? _unrecorded;

    public TieredLeader(
        TieredStorage tiering, Partition partition, int leaderEpoch, RemoteFolder folder, CancellationToken end)
    {
        (_tiering, _partition, _leaderEpoch, _folder, _end) = (tiering, partition, leaderEpoch, folder, end);
        _sweeper = new FolderSweeper(tiering, Names, leaderEpoch, () => Remote, end);
        _backlog = new UploadBacklog(tiering.Context.Time);
        _upload = new Chore($"Uploading {partition}", UploadAsync, end);
        _trim = new Chore($"Retention of {partition}", TrimAsync, end);
        _roll = new Chore($"Rolling {partition}", RollAsync, end);
    }

    public string? Problem => _upload.Problem ?? _trim.Problem ?? _sweeper.Problem ?? _roll.Problem;

    public UploadLag Lag => _backlog.Lag;

    private ObjectNames Names => new(_folder, _partition.Index);

    private RemoteLog? Remote => _partition.Replica.Remote is { } remote && remote.Folder == _folder ? remote : null;

    private long ExpiredBeforeMs => _partition.Settings is { IsDeleted: true, RetentionMs: >= 0 and var retentionMs }
        ? _tiering.Context.Time.GetUtcNow().ToUnixTimeMilliseconds() - retentionMs
        : long.MinValue;

    /// <summary>Begins what is due. One caller at a time.</summary>
    /// <param name="remote">What the partition has in the store.</param>
    /// <param name="hasSeenStore">This broker finds it there, so its uploads will not go to another store.</param>
    public void Look(RemoteLog remote, bool hasSeenStore)
    {
        var waiting = _partition.Log.RangesFrom(remote.EndOffset);
        _backlog.Note(waiting, _partition.Settings);
        _tiering.Copiers.Offer(_upload, hasSeenStore && Uploadable(waiting).Any());
        _tiering.Trimmers.Offer(_trim, StartAfterRetention(remote, waiting) > remote.StartOffset);
        _tiering.Trimmers.Offer(
            _roll, _backlog.IsRollDue(waiting, _partition.Settings, _tiering.Config.TaskIntervalMs));
        _sweeper.Look(remote);
    }

    private IEnumerable<SegmentRange> Uploadable(List<SegmentRange> waiting) => waiting.TakeWhile(range =>
        !range.IsActive && range.EndOffset <= _partition.LastStableOffset && !_partition.Settings.IsRemoteCopyDisabled);

    private long StartAfterRetention(RemoteLog remote, List<SegmentRange> waiting) => RemoteRules.StartAfterRetention(
        remote,
        waiting,
        _partition.HighWatermark,
        ExpiredBeforeMs,
        _partition.Settings.IsDeleted ? _partition.Settings.RetentionBytes : -1);

    private Task<bool> RollAsync()
    {
        _partition.Log.Roll();
        return Task.FromResult(false);
    }

    private async Task<bool> TrimAsync()
    {
        if (Remote is { } remote
            && StartAfterRetention(remote, _partition.Log.RangesFrom(remote.EndOffset, ExpiredBeforeMs)) is var start
            && start > remote.StartOffset)
        {
            await _tiering.RaiseStartAsync(_partition, _leaderEpoch, _folder, start, _end).ConfigureAwait(false);
            _tiering.Logger.LogInformation(
                "{Partition}: retention has deleted the offsets below {Start}", _partition, start);
        }

        return false;
    }

    private async Task<bool> UploadAsync()
    {
        if (Remote is not { } remote)
        {
            return false;
        }

        // What a failed try has stored stays until the remote log passes it, so the next tries add little to it.
        if (_unrecorded is { } stored && remote.CanAppend([stored.Segment]))
        {
            await RecordAsync(stored).ConfigureAwait(false);
            return true;
        }

        // An upload begins by reading its whole segment. A store that is down is not worth that on every try.
        if (_upload.BackoffMs > 0)
        {
            await _tiering.Store.ListAsync(Names.OfStart(long.MaxValue), null, _end).ConfigureAwait(false);
        }

        var ranges = Uploadable(_partition.Log.RangesFrom(remote.EndOffset))
            .Take(_upload.BackoffMs > 0 ? 1 : SegmentsAtOnce)
            .ToList();
        List<Task<SegmentManifest>> uploads = [.. ranges.Select((range, index) => UploadAsync(
            range, index == 0 && !remote.Segments.IsEmpty ? remote.EndOffset : range.FirstOffset))];
        try
        {
            foreach (var upload in uploads)
            {
                await RecordAsync(await upload.ConfigureAwait(false)).ConfigureAwait(false);
            }
        }
        catch
        {
            await Task.WhenAll(uploads.Cast<Task>()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _sweeper.ExpectLeftovers();
            throw;
        }

        return uploads.Count > 0;
    }

    private Task<SegmentManifest> UploadAsync(SegmentRange range, long firstOffset)
    {
        if (firstOffset < range.FirstOffset)
        {
            _tiering.Logger.LogWarning(
                "{Partition}: neither the store nor this disk has the offsets from {First} to {End}; readers skip them",
                _partition,
                firstOffset,
                range.FirstOffset);
        }

        var segment = new RemoteSegment(
            _tiering.Options.NewId(), firstOffset, range.EndOffset, range.SizeInBytes, -1, _leaderEpoch);
        return new SegmentUpload(_partition.Log, range, _tiering.Options.ChunkBytes, _tiering.Context.Background)
            .RunAsync(_tiering.Store, Names, segment, _tiering.Quota, _end);
    }

    private async Task RecordAsync(SegmentManifest manifest)
    {
        var (segment, topicId) = (manifest.Segment, _partition.Replica.TopicId);
        _unrecorded = manifest;
        await _tiering.Store.PutAsync(Names.Of(segment, ObjectNames.Manifest), manifest.Encode(), _end)
            .ConfigureAwait(false);
        await _tiering.RecordAsync(
            RemoteRecords.Of(topicId, _folder, _partition.Index, startOffset: 0, [segment], manifest.Epochs),
            _leaderEpoch,
            () => !(Remote?.EndOffset < segment.EndOffset),
            _end).ConfigureAwait(false);
        _tiering.Logger.LogDebug(
            "{Partition}: offsets {First} to {End} are uploaded", _partition, segment.FirstOffset, segment.EndOffset);
    }
}
