using FastLog.Coordination.Runtime;
using FastLog.Platform.Memory;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Coordination.Share;

/// <summary>
/// The share coordinator of one partition of <c>__share_group_state</c>: keeps what the leaders of share partitions
/// have to remember. The topic may be compacted, so an update holds all changes since its snapshot: the last snapshot
/// and the last update of a share partition are its whole state. Kafka's updates hold one change each.
/// </summary>
/// <param name="usesKafkaRecords">Whether Kafka must be able to read what is written now.</param>
/// <param name="knowsDeadLetters">Whether that Kafka knows the state of a dead letter; null for never.</param>
public sealed class ShareStateShard(
    Func<bool> usesKafkaRecords, Func<bool>? knowsDeadLetters = null) : IShard
{
    private readonly Dictionary<SharePartitionKey, Entry> _entries = [];
    private readonly HashSet<SharePartitionKey> _orphans = [];
    private bool _hasUpdateTombstones;
    private bool _hasPlainDeadLetters;
    private bool _hasMarkedDeadLetters;

    /// <summary>The share partitions that have state.</summary>
    public IReadOnlyCollection<SharePartitionKey> Keys => _entries.Keys;

    /// <summary>Whether the log has records that Kafka cannot use.</summary>
    public bool HasOwnRecords => _hasUpdateTombstones || (_hasPlainDeadLetters && !KnowsDeadLetters);

    /// <summary>Whether the log has records that only another level of share.version writes.</summary>
    public bool IsToMigrate => (usesKafkaRecords() && HasOwnRecords) || (_hasMarkedDeadLetters && !MarksDeadLetters);

    /// <inheritdoc/>
    public DeadlineQueue Deadlines { get; } = new();

    /// <summary>What they take of the heap.</summary>
    public StateTally Tally { get; } = new();

    private bool KnowsDeadLetters => knowsDeadLetters?.Invoke() == true;

    private bool MarksDeadLetters => usesKafkaRecords() && !KnowsDeadLetters;

    /// <inheritdoc/>
    public static (IMessage Key, IMessage Value)? NewMessages(short keyVersion) => keyVersion switch
    {
        0 => (new ShareSnapshotKey(), new ShareSnapshotValue()),
        1 => (new ShareUpdateKey(), new ShareUpdateValue()),
        _ => null,
    };

    /// <summary>Sets the state anew. A late repetition changes nothing, and an older one is fenced.</summary>
    public ShareStateAnswer Initialize(Turn turn, SharePartitionKey key, int stateEpoch, long startOffset)
    {
        if (key.GroupId.Length == 0 || key.Partition < 0 || stateEpoch < 0 || startOffset < ShareState.NoOffset)
        {
            return new() { Error = ErrorCode.InvalidRequest };
        }

        var entry = _entries.GetValueOrDefault(key);
        // Kafka uses one epoch for all resets until the group has had a member again.
        if (entry is null || entry.State.StateEpoch < stateEpoch
            || (entry.State.StateEpoch == stateEpoch && entry.State.LeaderEpoch < 0))
        {
            WriteSnapshot(turn, key, new ShareState(stateEpoch, -1, startOffset, []));
        }

        return new() { Error = entry?.State.StateEpoch > stateEpoch ? ErrorCode.FencedStateEpoch : ErrorCode.None };
    }

    /// <summary>Gives the state to a leader. Earlier leaders cannot write from then on.</summary>
    public ShareStateAnswer Read(Turn turn, SharePartitionKey key, int leaderEpoch)
    {
        if (!_entries.TryGetValue(key, out var entry) || leaderEpoch < entry.State.LeaderEpoch)
        {
            return new() { Error = entry is null ? ErrorCode.InvalidRequest : ErrorCode.FencedLeaderEpoch };
        }

        var state = entry.State with { LeaderEpoch = leaderEpoch };
        if (leaderEpoch > entry.State.LeaderEpoch)
        {
            WriteSnapshot(turn, key, state);
        }

        return new() { State = state };
    }

    /// <summary>Stores a leader's changes. Without any, it only tells whether the leader is fenced.</summary>
    public ShareStateAnswer Write(Turn turn, SharePartitionKey key, ShareState change)
    {
        if (!_entries.TryGetValue(key, out var entry) || !change.Batches.All(batch => batch.IsStorable))
        {
            return new() { Error = ErrorCode.InvalidRequest };
        }

        var stored = entry.State;
        if (change.LeaderEpoch < stored.LeaderEpoch)
        {
            return new() { Error = ErrorCode.FencedLeaderEpoch };
        }

        if (change.StateEpoch != stored.StateEpoch)
        {
            return new() { Error = ErrorCode.FencedStateEpoch };
        }

        if (change.Batches.Count == 0 && change.StartOffset <= stored.StartOffset)
        {
            return new();
        }

        var isUnread = stored.StartOffset == ShareState.NoOffset && change.Batches.Count == 0 && usesKafkaRecords();
        var after = Merge(stored, change) with { IsUnread = isUnread };
        // A snapshot is due when the updates since the last one have taken as much room as it would.
        if (entry.UpdatesSize + entry.Update.Length + change.Batches.Count >= after.Batches.Count)
        {
            WriteSnapshot(turn, key, after);
        }
        else
        {
            var update = StateBatchSet.Merge(entry.Update, change.Batches, after.StartOffset);
            var stated = MarksDeadLetters ? update.Select(batch => batch.ForKafka()) : update;
            turn.Write(ShareStateRecords.Update(key, entry.SnapshotEpoch, after, stated));
        }

        return new();
    }

    /// <summary>Tells how far a share partition is, and fences nobody. One that is unread has no offset.</summary>
    public ShareStateAnswer Summarize(SharePartitionKey key) => _entries.GetValueOrDefault(key)?.State switch
    {
        null => new(),
        { IsUnread: true } state => new() { State = state with { StartOffset = ShareState.NoOffset } },
        var state => new() { State = state with { Batches = [] }, FinishedCount = state.CountFinished() },
    };

    /// <summary>Forgets which kinds of records the log has, since all of them are going to be pruned.</summary>
    public void BeginPruning() => _hasUpdateTombstones = _hasPlainDeadLetters = _hasMarkedDeadLetters = false;

    /// <summary>Writes a snapshot, so that no earlier record of the share partition is needed any more.</summary>
    public void Rewrite(Turn turn, SharePartitionKey key)
    {
        if (_entries.TryGetValue(key, out var entry))
        {
            WriteSnapshot(turn, key, entry.State);
        }
    }

    /// <summary>Deletes the state, if there is any.</summary>
    public ShareStateAnswer Delete(Turn turn, SharePartitionKey key)
    {
        if (_entries.ContainsKey(key))
        {
            // Compaction needs this tombstone to remove the last update. Kafka cannot load a partition that has one.
            if (!usesKafkaRecords())
            {
                turn.Write(CoordinatorRecord.Of(ShareStateRecords.UpdateKey(key), null));
            }

            turn.Write(CoordinatorRecord.Of(ShareStateRecords.SnapshotKey(key), null));
        }

        return new();
    }

    /// <summary>Deletes the state if its topic was missing at the last look too: new topics are known late.</summary>
    public void DeleteIfOrphaned(Turn turn, SharePartitionKey key, bool hasTopic)
    {
        if (hasTopic || !_entries.ContainsKey(key))
        {
            _orphans.Remove(key);
        }
        else if (!_orphans.Add(key))
        {
            Delete(turn, key);
        }
    }

    /// <inheritdoc/>
    public void OnRecord(in CoordinatorRecord record, long producerId)
    {
        var key = ShareStateRecords.KeyOf(record.Key);
        switch (record.Value)
        {
            case ShareSnapshotValue value:
                var state = ShareStateRecords.Read(value);
                NoteDeadLetters(state, value.StateBatches.Select(batch => batch.DeliveryState));
                Tally.Add(key.GroupId, _entries.ContainsKey(key) ? 0 : StateCosts.StoredSharePartitionBytes);
                _entries[key] = new(state, value.SnapshotEpoch, value.CreateTimestamp, [], 0);
                break;
            // An update without a snapshot was left behind by compaction, and a later snapshot follows.
            case ShareUpdateValue value when _entries.TryGetValue(key, out var entry):
                var update = ShareStateRecords.Read(value, entry.State.StateEpoch);
                NoteDeadLetters(update, value.StateBatches.Select(batch => batch.DeliveryState));
                _entries[key] = entry with
                {
                    State = Merge(entry.State, update),
                    Update = StateBatchSet.Merge(entry.Update, update.Batches, update.StartOffset),
                    UpdatesSize = entry.UpdatesSize + update.Batches.Count,
                };
                break;
            case null when record.Key is ShareSnapshotKey:
                Tally.Add(key.GroupId, _entries.Remove(key) ? -StateCosts.StoredSharePartitionBytes : 0);
                _orphans.Remove(key);
                break;
            case null:
                _hasUpdateTombstones = true;
                break;
        }
    }

    /// <inheritdoc/>
    public object? TakeView() => null;

    /// <inheritdoc/>
    public IReadOnlyList<string> AllIds() => [.. _entries.Keys.Select(key => key.ToString())];

    /// <summary>The shard has no deadlines to set.</summary>
    public void OnLoaded(Turn turn, string id)
    {
    }

    /// <summary>No request waits in the shard.</summary>
    public void OnUnloaded(Turn turn, ErrorCode error)
    {
    }

    /// <summary>What is kept here, in the words of a log.</summary>
    public override string ToString() => $"{_entries.Count} share partition(s)";

    private static ShareState Merge(ShareState stored, ShareState change)
    {
        var start = Math.Max(stored.StartOffset, change.StartOffset);
        return change with
        {
            LeaderEpoch = Math.Max(stored.LeaderEpoch, change.LeaderEpoch),
            StartOffset = start,
            Batches = StateBatchSet.Merge(stored.Batches, change.Batches, start),
        };
    }

    private void NoteDeadLetters(ShareState read, IEnumerable<sbyte> storedStates)
    {
        if (read.Batches.Any(batch => batch.State == DeliveryState.Archiving))
        {
            var isPlain = storedStates.Contains((sbyte)DeliveryState.Archiving);
            _hasPlainDeadLetters |= isPlain;
            _hasMarkedDeadLetters |= !isPlain;
        }
    }

    private void WriteSnapshot(Turn turn, SharePartitionKey key, ShareState state)
    {
        var (epoch, createdMs) = _entries.TryGetValue(key, out var entry)
            ? (unchecked(entry.SnapshotEpoch + 1), entry.CreatedMs)
            : (0, turn.WallMs);
        var stated = MarksDeadLetters ? state.ForKafka() : state;
        turn.Write(ShareStateRecords.Snapshot(key, epoch, stated, createdMs, turn.WallMs));
    }

    /// <param name="State">The whole state.</param>
    /// <param name="SnapshotEpoch">The number of its last snapshot.</param>
    /// <param name="CreatedMs">When its first snapshot was written.</param>
    /// <param name="Update">What changed since the last one.</param>
    /// <param name="UpdatesSize">How many batches all updates since then had together.</param>
    private sealed record Entry(
        ShareState State, int SnapshotEpoch, long CreatedMs, StateBatch[] Update, int UpdatesSize);
}
