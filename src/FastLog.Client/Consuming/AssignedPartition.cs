using FastLog.Client.Consuming;

namespace FastLog.Client;

/// <summary>What was asked of one partition: an answer that finds the partition elsewhere is dropped.</summary>
internal readonly record struct FetchAsk(
    AssignedPartition Partition, int Generation, Guid TopicId, long Offset, int LeaderEpoch)
{
    public bool IsCurrent => this == Partition.Ask;
}

/// <summary>Where a consumer is in one partition. Guarded by the consumer's lock.</summary>
internal sealed class AssignedPartition(TopicAndPartition name, PartitionProgress? progress)
{
    private const long Unknown = -1;

    // What the reader has and has not given back, in the order of offsets.
    private readonly List<FetchedRecords> _lent = [];

    private readonly DeliveredEpochs _epochs = new();

    // The leader epoch in which the log was last known to reach FetchOffset.
    private int _validatedEpoch = -1;

    // The leader epoch that all replicas have confirmed, although it is older than FetchEpoch.
    private int _confirmedEpoch = -1;

    // The fetch offset that the log did not have, before the last reset.
    private long _missedOffset = Unknown;

    public TopicAndPartition Name => name;

    /// <summary>What to commit, when there is a group to commit for.</summary>
    public PartitionProgress? Progress => progress;

    /// <summary>Starts at what the group has committed, as long as that has to be asked for.</summary>
    public bool NeedsCommitted { get; private set; }

    /// <summary>The topic that is read; zero when the broker does not say. Stays when the topic is gone.</summary>
    public Guid TopicId { get; set; }

    /// <summary>The broker that leads it, or -1.</summary>
    public int LeaderId { get; set; } = -1;

    public int LeaderEpoch { get; set; } = -1;

    /// <summary>The follower in the consumer's rack that the leader has named (KIP-392), and when; null for none.</summary>
    public (int NodeId, long NamedAt)? Follower { get; set; }

    /// <summary>The broker to fetch from, or -1.</summary>
    public int SourceId => Follower?.NodeId ?? LeaderId;

    /// <summary>Whether the consumer has said that nobody leads it.</summary>
    public bool IsOffline { get; set; }

    /// <summary>Grows with every jump: what was fetched before it is dropped.</summary>
    public int Generation { get; private set; }

    /// <summary>Where to start, as long as the offset has to be asked for.</summary>
    public StartPosition? Start { get; private set; }

    /// <summary>Where the application wanted to read from last.</summary>
    public required StartPosition Wanted { get; set; }

    /// <summary>The next offset to fetch.</summary>
    public long FetchOffset { get; private set; } = Unknown;

    /// <summary>The leader epoch of the record before <see cref="FetchOffset"/>, or -1.</summary>
    public int FetchEpoch { get; private set; } = -1;

    /// <summary>Whether the leader has to say first that it has what was read from another one (KIP-320).</summary>
    public bool NeedsValidation =>
        FetchOffset >= 0 && FetchEpoch >= 0 && LeaderEpoch >= 0 && LeaderEpoch != FetchEpoch
        && LeaderEpoch != _validatedEpoch;

    /// <summary>Whether the leader is older than the record before the position, so that its word does not count.
    /// </summary>
    public bool HasOlderLeader => NeedsValidation && LeaderEpoch < FetchEpoch && LeaderEpoch != _confirmedEpoch;

    /// <summary>What a request that is made now asks.</summary>
    public FetchAsk Ask => new(this, Generation, TopicId, FetchOffset, LeaderEpoch);

    /// <summary>The offset after the last record that was handed to the reader, or -1 when not known yet.</summary>
    public long Position { get; private set; } = Unknown;

    /// <summary><see cref="Position"/>, or the first record before it of which the reader says that it is not taken.</summary>
    public long Taken
    {
        get
        {
            foreach (FetchedRecords records in _lent)
            {
                if (records.IsPartlyTaken)
                {
                    return records.TakenUntil;
                }
            }

            return Position;
        }
    }

    /// <summary>The leader epoch of the record before <see cref="Position"/>, or -1.</summary>
    public int PositionEpoch => _epochs.Before(Position);

    /// <summary>The end as of the last fetch, or -1.</summary>
    public long HighWatermark { get; set; } = Unknown;

    public bool IsPaused { get; private set; }

    /// <summary>The reader has enough for now. Unlike a pause, this drops nothing that was fetched.</summary>
    public bool IsBacklogFull { get; set; }

    /// <summary>Reading failed for good; a jump makes it go on.</summary>
    public bool HasFailed { get; set; }

    /// <summary>The last fetch found the log damaged at <see cref="FetchOffset"/>.</summary>
    public bool IsDamaged { get; set; }

    /// <summary>Where the log parts from what was read, if that is why reading failed. If the leader cannot say, it is
    /// the position without its epoch.</summary>
    public OffsetAndMetadata? TruncatedTo { get; set; }

    /// <summary>No fetch before this timestamp of the clock, after a failure.</summary>
    public long NotBefore { get; set; }

    public int Failures { get; set; }

    /// <summary>A position among the delivered records, with the leader epoch of the record before it.</summary>
    public OffsetAndMetadata At(long position) => new(position, _epochs.Before(position));

    /// <summary>Goes where the application wants to read from.</summary>
    public void SeekTo(StartPosition start, int leaderEpoch = -1)
    {
        Wanted = start;
        progress?.ForgetExplicit();
        JumpTo(start, leaderEpoch);
    }

    public void JumpTo(StartPosition start, int leaderEpoch = -1)
    {
        Generation++;
        _lent.Clear();
        HasFailed = false;
        IsDamaged = false;
        TruncatedTo = null;
        NeedsCommitted = false;
        Start = start.Offset is null ? start : null;
        FetchOffset = start.Offset ?? Unknown;
        Position = FetchOffset;
        _epochs.Clear();
        _epochs.Assign(Position - 1, leaderEpoch);
        FetchEpoch = leaderEpoch;
        _validatedEpoch = -1;
        _confirmedEpoch = -1;
        progress?.MoveTo(Position, leaderEpoch);
    }

    /// <summary>Another topic has the name now: nothing that is known of the old one's offsets holds there.</summary>
    public void StartAnew()
    {
        JumpTo(Wanted.InNewTopic());
        HighWatermark = Unknown;
        if (progress is not null)
        {
            progress.Committed = PartitionProgress.Unknown;
            progress.ForgetExplicit();
        }
    }

    /// <summary>Goes to what the group has committed, once that is known.</summary>
    public void JumpToCommitted()
    {
        JumpTo(StartPosition.Latest);
        Start = null;
        NeedsCommitted = true;
        progress?.ForgetExplicit();
    }

    /// <summary>Goes back to an offset among those handed out; what was fetched behind it is dropped.</summary>
    public void CutBackTo(long offset)
    {
        Generation++;
        Start = null;
        FetchOffset = offset;
        Position = offset;
        FetchEpoch = PositionEpoch;
    }

    /// <summary>No replica knows a later leader.</summary>
    public void OnLeaderConfirmed() => _confirmedEpoch = LeaderEpoch;

    /// <summary>The leader has all that was read.</summary>
    public void OnValidated() => _validatedEpoch = LeaderEpoch;

    /// <summary>The leader's log has other records from an offset on than those that were fetched: reading goes on there.
    /// </summary>
    public void OnTruncated(long endOffset, int leaderEpoch)
    {
        if (endOffset < Position)
        {
            _epochs.Assign(endOffset - 1, leaderEpoch);
            _lent.ForEach(records => records.ValidUntil = Math.Min(records.ValidUntil, endOffset));
            progress?.Truncate(endOffset, leaderEpoch);
        }

        CutBackTo(Math.Min(endOffset, Position));
        OnValidated();
    }

    /// <summary>Lent records come back; true when reading goes back to those of them that were not taken.</summary>
    public bool TakeBack(FetchedRecords records)
    {
        int index = _lent.IndexOf(records);
        if (index < 0)
        {
            // Reading was moved elsewhere meanwhile.
            return false;
        }

        bool isCut = records.IsPartlyTaken;
        _lent.RemoveRange(index, isCut ? _lent.Count - index : 1);
        if (isCut)
        {
            CutBackTo(records.TakenUntil);
        }

        return isCut;
    }

    /// <summary>The log no longer has what comes next. What was fetched before is still good and stays.</summary>
    public void ResetTo(StartPosition start)
    {
        Start = start;
        _missedOffset = FetchOffset;
        FetchOffset = Unknown;
        progress?.ForgetExplicit();
    }

    /// <summary>The offset that was asked for came.</summary>
    public void Resolve(long offset, int leaderEpoch)
    {
        Start = null;
        FetchOffset = offset;
        FetchEpoch = leaderEpoch;
        if (Position == Unknown)
        {
            Position = offset;
            progress?.MoveTo(offset, PositionEpoch);
        }
        else if (offset < _missedOffset)
        {
            // Commits must go back too, or they would pass the records that the log gets from here on.
            OnTruncated(offset, leaderEpoch);
        }
    }

    public void Pause()
    {
        IsPaused = true;
        // What was fetched ahead is dropped, and fetched again after the pause.
        Generation++;
        FetchOffset = Position;
        FetchEpoch = PositionEpoch;
        Start = Position == Unknown ? Start : null;
    }

    public void Resume() => IsPaused = false;

    public bool IsFetchableFrom(int nodeId, long now) =>
        SourceId == nodeId && !IsPaused && !HasFailed && Start is null && FetchOffset >= 0 && now >= NotBefore
        && !NeedsValidation && !IsBacklogFull;

    public void OnFetched(long nextOffset, int leaderEpoch)
    {
        FetchOffset = nextOffset;
        FetchEpoch = leaderEpoch;
        OnValidated();
    }

    public void OnDelivered(FetchedRecords records)
    {
        _lent.Add(records);
        _epochs.Add(Position, records.Bytes, records.LeaderEpoch);
        Position = records.NextOffset;
    }
}
