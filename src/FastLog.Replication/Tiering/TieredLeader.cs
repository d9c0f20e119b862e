using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Replication.Partitions;
using FastLog.Storage.Logs;
using FastLog.Tiering;
using FastLog.Tiering.Objects;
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

    private readonly TieringContext _tiering;
    private readonly IUploadSource _partition;
    private readonly LedFolder _led;
    private readonly FolderSweeper _sweeper;
    private readonly Chore _upload;
    private readonly Chore _trim;
    private readonly Chore _roll;
    private readonly UploadBacklog _backlog;
    private SegmentManifest? _unrecorded;

    public TieredLeader(LedFolder led)
    {
        (_tiering, _partition, _led) = (led.Tiering, led.Partition, led);
        Comparison = new StoreComparison(led);
        _sweeper = new FolderSweeper(led);
        _backlog = led.Backlog;
        _upload = new Chore($"Uploading {_partition}", UploadAsync, led.End) { Log = led.Log };
        _trim = new Chore($"Retention of {_partition}", TrimAsync, led.End) { Log = led.Log };
        _roll = new Chore($"Rolling {_partition}", RollAsync, led.End) { Log = led.Log };
    }

    public string? Problem => Comparison.Problem ?? _upload.Problem ?? _trim.Problem ?? _sweeper.Problem
        ?? _roll.Problem ?? _led.Faults.Describe(_partition);

    public UploadLag Lag => _backlog.Lag;

    /// <inheritdoc cref="UploadBacklog.LeftBytes"/>
    public long LeftBytes => _backlog.LeftBytes;

    /// <inheritdoc cref="UploadBacklog.IsAtBound"/>
    public bool IsAtBound => _backlog.IsAtBound;

    public StoreComparison Comparison { get; }

    /// <summary>From where on the disk has records that the store is known to lack.</summary>
    public long KeptOffset => _led.Faults.Lacking.Where(segment => segment.EndOffset > _led.Log.LogStartOffset)
        .Select(segment => segment.FirstOffset).FirstOrDefault(long.MaxValue);

    private RemoteLog? Remote => _led.Remote;

    private long ExpiredBeforeMs => _partition.Settings is { IsDeleted: true, RetentionMs: >= 0 and var retentionMs }
        ? _tiering.Context.Time.GetUtcNow().ToUnixTimeMilliseconds() - retentionMs
        : long.MinValue;

    /// <summary>Begins what is due in the store. One caller at a time.</summary>
    public void Look(RemoteLog remote)
    {
        Comparison.Look();
        if (Comparison.IsPassed)
        {
            _sweeper.Look(remote);
        }
    }

    /// <summary>Begins what is due for the segments. One caller at a time, on a thread of their disk.</summary>
    public void LookAtSegments(RemoteLog remote)
    {
        _led.Log.Gathering.NoteUploads();
        var waiting = _led.Log.Ranges.From(remote.EndOffset);
        _backlog.Note(_tiering.Ownership.IsReadOnly ? [] : waiting, _partition.Settings);
        _tiering.Copiers.Offer(_upload, Comparison.IsPassed && Uploadable(waiting).Any());
        var start = Math.Max(StartAfterRetention(remote, waiting, ExpiredBeforeMs), StartAfterDeletion(remote));
        _tiering.Trimmers.Offer(_trim, !_led.Replica.AwaitsStore && start > remote.StartOffset);
        _tiering.Trimmers.Offer(
            _roll, _backlog.IsRollDue(waiting, _partition.Settings, _tiering.Config.TaskIntervalMs));
    }

    public StoreScrub BeginScrub(bool readsObjects) => new(_led, Comparison, readsObjects);

    private IEnumerable<SegmentRange> Uploadable(List<SegmentRange> waiting) => waiting.TakeWhile(range =>
        !range.IsActive && range.EndOffset <= _partition.LastStableOffset && !_partition.Settings.IsRemoteCopyDisabled
        && _led.Replica.UnfinishedDeletionEnd < 0);

    // Without tiering this leader's start would be the partition's too. An open probe may yet close the gap.
    private long StartAfterDeletion(RemoteLog remote) =>
        _led.Replica.MayAdopt(remote.EndOffset) ? -1 : _led.Replica.UnfinishedDeletionEnd;

    private long StartAfterRetention(RemoteLog remote, List<SegmentRange> waiting, long expiredBeforeMs) =>
        RemoteRules.StartAfterRetention(
            remote,
            waiting,
            _partition.HighWatermark,
            expiredBeforeMs,
            _partition.Settings.IsDeleted ? _partition.Settings.RetentionBytes : -1);

    private async Task<bool> RollAsync()
    {
        await _led.Log.Disk.RunAsync(DiskClass.Maintenance, _led.Log.Roll).ConfigureAwait(false);
        return false;
    }

    private async Task<bool> TrimAsync()
    {
        if (Remote is not { } remote)
        {
            return false;
        }

        // One time for both: only timestamps before it are checked against their batches.
        var expiredBeforeMs = ExpiredBeforeMs;
        var waiting = await _led.ReadRangesAsync(remote.EndOffset, expiredBeforeMs).ConfigureAwait(false);
        var retained = StartAfterRetention(remote, waiting, expiredBeforeMs);
        if (Math.Max(retained, StartAfterDeletion(remote)) is var start && start > remote.StartOffset)
        {
            await _partition.RaiseRemoteStartAsync(_led.LeaderEpoch, remote.Folder, start, _led.End)
                .ConfigureAwait(false);
            _tiering.Logger.LogInformation(
                "{Partition}: {Cause} deleted the offsets below {Start}",
                _partition,
                start == retained ? "retention has" : "before tiering began, this replica",
                start);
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
            await _tiering.Store.ListAsync(_led.Names.OfStart(long.MaxValue), null, _led.End).ConfigureAwait(false);
        }

        var ranges = Uploadable(await _led.ReadRangesAsync(remote.EndOffset).ConfigureAwait(false))
            .Take(_upload.BackoffMs > 0 ? 1 : SegmentsAtOnce)
            .ToList();

        // The start may have passed records that were never uploaded. Without its mark they would look lost.
        if (remote.Segments.IsEmpty && ranges.Count > 0)
        {
            await _sweeper.MarkStartAsync(remote.StartOffset).ConfigureAwait(false);
        }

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
                "{Partition}: neither the store nor this disk has the offsets from {First} to {End}; those records are "
                + "lost, and consumers skip them",
                _partition,
                firstOffset,
                range.FirstOffset);
        }

        var segment = new RemoteSegment(
            _tiering.Options.NewId(), firstOffset, range.EndOffset, range.SizeInBytes, -1, _led.LeaderEpoch);
        return _led.UploadAsync(range, segment);
    }

    private async Task RecordAsync(SegmentManifest manifest)
    {
        var segment = manifest.Segment;
        _unrecorded = manifest;
        await _led.PutAsync(manifest).ConfigureAwait(false);
        await _led.AppendAsync([segment], manifest.Epochs).ConfigureAwait(false);
        _tiering.Logger.LogDebug(
            "{Partition}: offsets {First} to {End} are uploaded to the object store",
            _partition,
            segment.FirstOffset,
            segment.EndOffset);
    }
}
