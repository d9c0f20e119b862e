using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Replication.Partitions;
using FastLog.Tiering.Objects;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication.Tiering;

/// <summary>
/// What a replica of a tiered topic does in one leader epoch: it lets its disk go of what is in the store, and as a
/// follower skips what is. <see cref="Look"/> has one caller at a time.
/// </summary>
internal sealed class TieredReplica : IDisposable
{
    private readonly CancellationTokenSource _ended = new();
    private readonly TieredStorage _tiering;
    private readonly Replica _replica;
    private readonly RemoteFolder _folder;
    private readonly Partition? _leading;
    private readonly int _leaderEpoch;
    private readonly CancellationToken _end;
    private readonly Chore _check;
    private readonly Chore _skip;
    private readonly Chore _drop;
    private byte[]? _damagedIndexes;
    private long _seenEndOffset;

    public TieredReplica(TieredStorage tiering, Replica replica, RemoteFolder folder, TieredReplica? before)
    {
        (_tiering, _replica, _folder, _end) = (tiering, replica, folder, _ended.Token);
        (_leading, _leaderEpoch) = (replica.Leading, replica.Image.LeaderEpoch);
        _seenEndOffset = before?._folder == folder ? Volatile.Read(ref before._seenEndOffset) : 0;
        _check = new Chore($"Finding {replica} in the store", CheckAsync, _end);
        _skip = new Chore($"Starting {replica} from the store", SkipAsync, _end);
        _drop = new Chore($"Deleting local segments of {replica}", DropAsync, _end);
        Leader = _leading is null ? null : new TieredLeader(tiering, _leading, _leaderEpoch, folder, _end);
    }

    /// <summary>What it does beyond that as the leader; null for a follower.</summary>
    public TieredLeader? Leader { get; }

    public string? Problem => Leader?.Problem ?? _check.Problem ?? _skip.Problem ?? _drop.Problem;

    private ObjectNames Names => new(_folder, _replica.Index);

    private RemoteLog? Remote => _replica.Remote is { } remote && remote.Folder == _folder ? remote : null;

    /// <summary>Whether the replica still has the role and the folder that this was made for.</summary>
    public bool IsCurrent =>
        Remote is not null && _replica.Leading == _leading && _replica.Image.LeaderEpoch == _leaderEpoch;

    /// <summary>Begins what is due.</summary>
    public void Look()
    {
        if (Remote is not { } remote)
        {
            return;
        }

        _tiering.Followers.Offer(_check, FindUnseen(remote) is not null);
        _tiering.Followers.Offer(
            _skip, _replica.Following is not null && _replica.Log.LogEndOffset < remote.EndOffset);
        _tiering.Trimmers.Offer(_drop, DroppableEnd(remote) > _replica.Log.LogStartOffset);
        _replica.ReleaseUploaded(_folder, SpareEnd(remote));
        Leader?.Look(remote, hasSeenStore: FindUnseen(remote) is null);
    }

    public void Dispose()
    {
        _ended.Cancel();
        _ended.Dispose();
    }

    // The disk needs nothing below it: that is deleted, or this broker has found it in the store.
    private long SpareEnd(RemoteLog remote) => Math.Max(remote.StartOffset, Volatile.Read(ref _seenEndOffset));

    // What is deleted goes at once. So does damage that the store has a whole copy of: other replicas may have none.
    private long DroppableEnd(RemoteLog remote) => Math.Min(
        _replica.HighWatermark,
        SpareEnd(remote) is var end && _replica.Log.Damage.Offset < end ? end : remote.StartOffset);

    private RemoteSegment? FindUnseen(RemoteLog remote) =>
        Math.Max(SpareEnd(remote), _replica.Log.LogStartOffset) is var offset && offset < remote.EndOffset
            ? remote.Segments[remote.IndexOf(offset)]
            : null;

    // Each segment, since any leader may have been given another store than this broker.
    private async Task<bool> CheckAsync()
    {
        if (Remote is not { } remote || FindUnseen(remote) is not { } segment)
        {
            return false;
        }

        await _tiering.Store.GetAsync(Names.Of(segment, ObjectNames.Manifest), _end).ConfigureAwait(false);
        Volatile.Write(ref _seenEndOffset, segment.EndOffset);
        return true;
    }

    private async Task<bool> SkipAsync()
    {
        if (Remote is not { } remote || _replica.Following is not { } follower)
        {
            return false;
        }

        // A restored leader does not know the lost cluster's producers either, and new ones may have their ids.
        ReadOnlyMemory<byte> producers = default;
        if (remote.Segments is [.., var newest] && _leaderEpoch - newest.LeaderEpoch < RestoredTopic.LeaderEpochMargin)
        {
            var bytes = await _tiering.Store.GetAsync(Names.Of(newest, ObjectNames.Indexes), _end)
                .ConfigureAwait(false);
            producers = DecodeOrNothing(bytes, newest);
        }

        await _tiering.OffSocketAsync(() =>
        {
            if (Remote is not null)
            {
                follower.SkipTo(remote.EndOffset, producers);
            }
        }).ConfigureAwait(false);
        return false;
    }

    // A download may be wrong once. An object that stays wrong must not keep the replica out of sync for good.
    private ReadOnlyMemory<byte> DecodeOrNothing(byte[] indexes, in RemoteSegment segment)
    {
        try
        {
            return SegmentIndexes.Decode(indexes).ProducerSnapshot;
        }
        catch (InvalidDataException damage)
        {
            // The pause alone does not tell: an outage makes it long too.
            var isSame = indexes.AsSpan().SequenceEqual(_damagedIndexes);
            _damagedIndexes = indexes;
            if (!isSame || _skip.BackoffMs < _tiering.Options.BackoffMsMax)
            {
                throw;
            }

            _tiering.Logger.LogError(
                "{Partition} starts without knowing its producers: {Object} is damaged: {Problem}",
                _replica,
                Names.Of(segment, ObjectNames.Indexes),
                damage.Message);
            return default;
        }
    }

    private Task<bool> DropAsync()
    {
        if (Remote is { } remote && DroppableEnd(remote) is var end && end <= _replica.Log.LogEndOffset)
        {
            _replica.Log.AdvanceLogStart(end);
        }

        return Task.FromResult(false);
    }
}
