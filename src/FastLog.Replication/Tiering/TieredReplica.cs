using System.Collections.Concurrent;
using FastLog.Configs;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Replication.Partitions;
using FastLog.Storage;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Restore;
using FastLog.Tiering.Stores;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication.Tiering;

/// <summary>
/// What a replica of a tiered topic does in one leader epoch: it lets its disk go of what is in the store, and as a
/// follower skips what is. <see cref="Look"/> has one caller at a time.
/// </summary>
internal sealed class TieredReplica : IDisposable
{
    private readonly CancellationTokenSource _ended = new();
    private readonly TieringContext _tiering;
    private readonly Replica _replica;
    private readonly RemoteFolder _folder;
    private readonly Partition? _leading;
    private readonly int _leaderEpoch;
    private readonly CancellationToken _end;
    private readonly (StoreClaim Claim, bool MayChange) _ownership;
    private readonly ConcurrentDictionary<RemoteSegment, bool> _givenUp;
    private readonly DamagedUploads _damaged;
    private readonly Chore _probe;
    private readonly Chore _check;
    private readonly Chore _skip;
    private readonly Chore _drop;
    private byte[]? _damagedIndexes;
    private bool _isLookedAt;
    private long _seenEndOffset;
    private volatile int _seenLeaderEpoch;

    public TieredReplica(TieringContext tiering, Replica replica, RemoteFolder folder, TieredReplica? before)
    {
        (_tiering, _replica, _folder, _end) = (tiering, replica, folder, _ended.Token);
        _leading = replica.Leading;

        // The image changes before the role does, and a deposed leader must not upload in its successor's epoch.
        _leaderEpoch = _leading?.LeaderEpoch ?? replica.Image.LeaderEpoch;
        _seenEndOffset = before?._folder == folder ? Volatile.Read(ref before._seenEndOffset) : 0;
        _seenLeaderEpoch = before?._folder == folder ? before._seenLeaderEpoch : -1;
        _givenUp = before?._folder == folder ? before._givenUp : new(concurrencyLevel: 1, capacity: 0);
        _damaged = before?._folder == folder ? before._damaged : new();
        _ownership = Ownership;
        _probe = new Chore($"Finding the end of {replica} in the object store", ProbeAsync, _end);
        _check = new Chore($"Finding {replica} in the object store", CheckAsync, _end) { Log = replica.Log };
        _skip = new Chore($"Starting {replica} from the object store", SkipAsync, _end) { Log = replica.Log };
        _drop = new Chore($"Deleting local segments of {replica}", DropAsync, _end) { Log = replica.Log };
        Leader = _leading is null
            ? null
            : new TieredLeader(new(tiering, _leading, _leaderEpoch, Names, _end)
            {
                Replica = replica,
                GivenUp = _givenUp,
                Damaged = _damaged,
            });
    }

    /// <summary>What it does beyond that as the leader; null for a follower.</summary>
    public TieredLeader? Leader { get; }

    public string? Problem => Leader?.Problem ?? _probe.Problem ?? _check.Problem ?? _skip.Problem ?? _drop.Problem;

    public ObjectNames Names => new(_folder, _replica.Index);

    private (StoreClaim, bool) Ownership => (_tiering.Ownership.Claim, _tiering.Ownership.MayChange);

    private RemoteLog? Remote => _replica.Remote is { } remote && remote.Folder == _folder ? remote : null;

    /// <summary>Whether the replica still has the role, the folder and the rights that this was made for.</summary>
    public bool IsCurrent =>
        Remote is not null && _replica.Leading == _leading && _replica.Image.LeaderEpoch == _leaderEpoch
        && Ownership == _ownership;

    /// <summary>Begins what is due, as far as memory tells.</summary>
    public void Look()
    {
        if (Remote is not { } remote)
        {
            return;
        }

        LookAtProbe(remote);
        _tiering.Followers.Offer(
            _skip, _replica.Following is not null && _replica.Log.LogEndOffset < remote.EndOffset);
        _tiering.Trimmers.Offer(_drop, DroppableEnd(remote) > _replica.Log.LogStartOffset);
        _replica.ReleaseUploaded(_folder, SpareEnd(remote));
        Leader?.Look(remote);
    }

    /// <summary>Begins what is due by the ages and sizes of the segments. It runs on a thread of their disk.</summary>
    public void LookAtSegments()
    {
        // The threads of two disks may come for a log that moves.
        if (_end.IsCancellationRequested || Remote is not { } remote || Interlocked.Exchange(ref _isLookedAt, true))
        {
            return;
        }

        try
        {
            _tiering.Followers.Offer(_check, IsCheckDue(remote));
            Leader?.LookAtSegments(remote);
        }
        catch (Exception failure) when (failure is IOException or LogUnavailableException)
        {
            // A log that is damaged or offline has said so itself.
            _tiering.Logger.LogDebug(
                failure,
                "{Partition}: tiered storage skips this partition for now, because its local log cannot be read",
                _replica);
        }
        finally
        {
            Volatile.Write(ref _isLookedAt, false);
        }
    }

    public void Dispose()
    {
        _ended.Cancel();
        _ended.Dispose();
    }

    // The disk needs nothing below it: that is deleted, or this broker has found it in the store.
    private long SpareEnd(RemoteLog remote) =>
        Math.Max(remote.StartOffset, Math.Min(Volatile.Read(ref _seenEndOffset), Leader?.KeptOffset ?? long.MaxValue));

    // What is deleted goes at once. So does damage that the store has a whole copy of: other replicas may have none.
    // A log can only be shortened from its start, so the segments before the damage go with it.
    private long DroppableEnd(RemoteLog remote) => Math.Min(
        _replica.HighWatermark, Math.Max(remote.StartOffset, _replica.Log.Repair.DamagedEndBefore(SpareEnd(remote))));

    private void LookAtProbe(RemoteLog remote)
    {
        var probe = _replica.Probe;
        probe?.NoteTime(_tiering.Context.NowMs, _tiering.ProbeAnsweredMs, _tiering.Options.ProbeMsMax);
        if (!_ownership.MayChange || (probe is { IsAnswered: true } && !_replica.IsEpochOutdated
            && probe.StoreEndOffset <= Math.Min(remote.EndOffset, _replica.Log.LogEndOffset)))
        {
            _replica.EndProbe(probe);
        }

        _tiering.Followers.Offer(_probe, _replica.Probe is { IsAnswered: false });
    }

    // Followers ask too, so that no failover waits for the store.
    private async Task<bool> ProbeAsync()
    {
        if (Remote is { } remote && _replica.Probe is { } probe)
        {
            probe.Answer(await ListAsync(remote.EndOffset, long.MaxValue).ConfigureAwait(false), remote.EndOffset);
            _tiering.ProbeAnsweredMs = _tiering.Context.NowMs;
        }

        return false;
    }

    private long FirstUnseen(RemoteLog remote) =>
        Math.Max(Math.Max(remote.StartOffset, Volatile.Read(ref _seenEndOffset)), _replica.Log.LogStartOffset);

    private long UnwantedEnd(RemoteLog remote, long firstOffset, long endOffset) =>
        _replica.Log.Repair.DamagedEndBefore(remote.EndOffset) is var damagedEnd && damagedEnd > firstOffset
            ? Math.Min(damagedEnd, endOffset)
            : _replica.Log.FindExpiredEnd(firstOffset, endOffset);

    // An object may be lost at any time, so it is looked for when its local copy is about to go. A new leader's first
    // one is looked for at once, since that leader may have been given another store than this broker.
    private bool IsCheckDue(RemoteLog remote) => FirstUnseen(remote) is var first && first < remote.EndOffset
        && (remote.Segments[^1].LeaderEpoch != _seenLeaderEpoch || UnwantedEnd(remote, first, first + 1) > first);

    private async Task<bool> CheckAsync()
    {
        if (Remote is not { } remote || FirstUnseen(remote) is var first && first >= remote.EndOffset)
        {
            return false;
        }

        var end = await _replica.Log.Disk
            .RunAsync(DiskClass.Maintenance, () => UnwantedEnd(remote, first, remote.EndOffset)).ConfigureAwait(false);
        var epoch = remote.Segments[^1].LeaderEpoch;
        var segments = remote.SegmentsIn(first, epoch == _seenLeaderEpoch ? Math.Max(end, first + 1) : long.MaxValue)
            .ToList();

        // The page that reaches the last segment holds all of it as a rule, which saves asking for an empty one.
        var stored = await ListAsync(segments[0].FirstOffset, segments[^1].FirstOffset - 1).ConfigureAwait(false);
        if (!stored.Find(segments[^1]).IsWhole)
        {
            stored = await ListAsync(segments[0].FirstOffset, segments[^1].FirstOffset).ConfigureAwait(false);
        }

        foreach (var segment in segments)
        {
            if (StoreFaults.WhyLacking(segment, stored) is { } why)
            {
                Leader?.Comparison.Ask();
                throw new FileNotFoundException(why);
            }

            Volatile.Write(ref _seenEndOffset, Math.Min(end, segment.EndOffset));
        }

        _seenLeaderEpoch = epoch;
        return false;
    }

    private Task<StoredPartition> ListAsync(long firstOffset, long lastOffset) =>
        StoredPartition.ListAsync(_tiering.Store, Names, firstOffset, lastOffset, _end);

    private async Task<bool> SkipAsync()
    {
        if (Remote is not { } remote || _replica.Following is not { } follower)
        {
            return false;
        }

        // A restored leader does not know the lost cluster's producers either, and new ones may have their ids.
        ReadOnlyMemory<byte> producers = default;
        if (remote.Segments is [.., { IsGap: false } newest]
            && _leaderEpoch - newest.LeaderEpoch < RestoredTopic.LeaderEpochMargin)
        {
            producers = await ReadProducersAsync(Names.Of(newest, ObjectNames.Indexes)).ConfigureAwait(false);
        }

        await _replica.Log.Writes.RunAsync(DiskClass.Replica, () =>
        {
            if (Remote is not null)
            {
                follower.SkipTo(remote.EndOffset, producers);
            }
        }).ConfigureAwait(false);
        return false;
    }

    // A download may be wrong once. An object that stays wrong must not keep the replica out of sync for good.
    private async Task<ReadOnlyMemory<byte>> ReadProducersAsync(string name)
    {
        byte[] indexes = [];
        try
        {
            indexes = await _tiering.Store.GetAsync(name, _end).ConfigureAwait(false);
            return SegmentIndexes.Decode(indexes).ProducerSnapshot;
        }
        catch (Exception damage) when (damage is InvalidDataException or UnreadableObjectException)
        {
            // The pause alone does not tell: an outage makes it long too.
            var isSame = indexes.AsSpan().SequenceEqual(_damagedIndexes);
            _damagedIndexes = indexes;
            if (!isSame || _skip.BackoffMs < _tiering.Options.BackoffMsMax)
            {
                throw;
            }

            _tiering.Logger.LogError(
                "{Partition} may store duplicates when a producer retries, because the producer state in {Object} is "
                + "damaged or unreadable: {Problem}",
                _replica,
                name,
                damage.Message);
            return default;
        }
    }

    private Task<bool> DropAsync() => _replica.Log.Disk.RunAsync(DiskClass.Maintenance, () =>
    {
        if (!_drop.HasEnded && Remote is { } remote && DroppableEnd(remote) is var end
            && end <= _replica.Log.LogEndOffset)
        {
            if (end > Math.Max(remote.StartOffset, _replica.Log.LogStartOffset))
            {
                _tiering.Logger.LogWarning(
                    "{Partition}: a local segment is damaged, so this broker deletes its copy of the offsets below "
                    + "{End} and reads them from the object store",
                    _replica,
                    end);
            }

            _replica.Log.AdvanceLogStart(end);
        }

        return false;
    });
}
