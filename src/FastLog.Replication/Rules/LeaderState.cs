using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Records;

namespace FastLog.Replication;

/// <summary>
/// What the leader of a replicated partition decides: how far the high watermark goes, which followers are in sync, and
/// what its <see cref="LeaderLease"/> goes by. A state machine without clock, lock or log;
/// <see cref="Partitions.LeaderReplication"/> is the shell around it.
/// </summary>
internal sealed partial class LeaderState
{
    // A follower that joins is waited for only while it shows that it keeps up: it may have gone again.
    private const int JoiningLagMsMax = 1_000;

    private readonly int _nodeId;
    private readonly long _lagMsMax;
    private readonly Func<int, BrokerStanding> _standingOf;
    private readonly IsrState _isr;
    private readonly Dictionary<int, FollowerProgress> _followers = [];
    private readonly long _startedMs;
    private PartitionImage _image;
    private long _durableEnd;
    private long _deletedEnd = -1;
    private long _formerSinceMs;
    private long _aloneEnd;
    private int _handoverEpoch = -1;

    /// <summary>This broker begins to lead.</summary>
    /// <param name="nodeId">This broker.</param>
    /// <param name="lagMsMax">replica.lag.time.max.ms.</param>
    /// <param name="standingOf">What the metadata says of a broker.</param>
    /// <param name="image">The partition as the controller has it.</param>
    /// <param name="highWatermark">How far it was known when this broker began to lead.</param>
    /// <param name="logEndOffset">Where its log ended then: its epoch starts there.</param>
    /// <param name="nowMs">The time.</param>
    public LeaderState(
        int nodeId,
        long lagMsMax,
        Func<int, BrokerStanding> standingOf,
        PartitionImage image,
        long highWatermark,
        long logEndOffset,
        long nowMs)
    {
        _nodeId = nodeId;
        _lagMsMax = lagMsMax;
        _standingOf = standingOf;
        _image = image;
        _isr = new IsrState(image.LeaderEpoch, image.PartitionEpoch, image.Isr, image.Succession.FormerIsr);
        _startedMs = _formerSinceMs = nowMs;
        EpochStartOffset = logEndOffset;
        HighWatermark = highWatermark;
        FollowReplicas(image.Replicas);
        GiveTime(nowMs);
        NoteHandover(image, nowMs);
    }

    /// <summary>How far writes with acks=1 are acknowledged.</summary>
    public LeaderLease Lease { get; } = new();

    /// <summary>Whether answers to durable writes are held back; <see cref="Advance"/> is then to be called as time
    /// passes.</summary>
    public bool IsHolding => Lease.AcknowledgedEnd < _durableEnd;

    /// <summary>All below is on the disk of every in-sync replica. Never goes back.</summary>
    public long HighWatermark
    {
        get;
        private set
        {
            Invariant.Check(value >= field, "a leader's high watermark never goes back");
            field = value;
        }
    }

    /// <summary>Where the log ended when the leader's epoch began.</summary>
    public long EpochStartOffset { get; private set; }

    /// <summary>min.insync.replicas as it is now.</summary>
    public int InsyncReplicasMin { get; set; } = 1;

    /// <summary>What is wrong with the brokers now.</summary>
    public Ailments Ailments { get; set; } = Ailments.None;

    /// <summary>The in-sync replicas.</summary>
    public IsrState Isr => _isr;

    /// <summary>What is known of the followers, by broker id.</summary>
    public IReadOnlyDictionary<int, FollowerProgress> Followers => _followers;

    /// <summary>Whether acks=all may be answered: never more is asked for than there are replicas.</summary>
    public bool HasEnoughInSync => IsEnough(_isr.Committed.Length);

    /// <summary>Whether all in-sync followers still fetch from here, so that none of them leads.</summary>
    public bool IsFollowed(long nowMs) => _isr.Committed.All(id => Follows(id, nowMs));

    /// <summary>Whether the followers may never get what only this leader has.</summary>
    public bool HasLostFollowers(long nowMs) => _isr.IsFenced || Lease.FetchesMayBeOld || !IsFollowed(nowMs);

    /// <summary>Whether the controller has refused this epoch, or a rival that can be elected does not fetch.</summary>
    public bool MayBeReplaced(Rivals rivals, long nowMs, bool allowsUnclean) => _isr.IsFenced
        || _image.Replicas.Any(id => rivals.Includes(id) && !Follows(id, nowMs)
            && (allowsUnclean || _isr.IsInMaximal(id) || _image.Holders.Contains(id)));

    /// <summary>Notes who may be elected without this leader learning it.</summary>
    public void NoteRivals(Rivals rivals)
    {
        Lease.HasRival = false;
        foreach (var id in _image.Replicas)
        {
            Lease.HasRival |= rivals != Rivals.None && id != _nodeId && rivals.Includes(id) && _isr.IsInMaximal(id);
        }
    }

    /// <summary>Notes the requests with which followers have fetched this partition without naming it.</summary>
    public void NoteSessions(long logEndOffset)
    {
        foreach (var (_, follower) in _followers)
        {
            follower.NoteSessions(logEndOffset);
        }
    }

    /// <summary>Whether a handover has begun, and each replica that may succeed has all that is acknowledged.</summary>
    public bool IsReadyToHandOver(long nowMs) =>
        Lease.IsHandingOver(nowMs) && CopiedEnd(nowMs) >= Lease.AcknowledgedEnd;

    /// <summary>The partition epoch that asked for the handover, once the leader is ready for it; else -1.</summary>
    public int ReadyHandoverEpoch(long nowMs) => IsReadyToHandOver(nowMs) ? _handoverEpoch : -1;

    /// <summary>Commits and acknowledges what may be by now.</summary>
    public void Advance(long nowMs)
    {
        AdvanceHighWatermark(nowMs);
        if (!Lease.IsSettled(_durableEnd))
        {
            Lease.Advance(_durableEnd, CopiedEnd(nowMs), IsInDoubt(nowMs), nowMs);
        }

        NoteWaits(nowMs);
    }

    /// <summary>The controller changed the partition, and this broker leads on.</summary>
    public void Follow(PartitionImage image, long logEndOffset, long nowMs)
    {
        NoteHandover(image, nowMs);
        if (image.PartitionEpoch < _isr.PartitionEpoch)
        {
            // An answer of the controller told of a newer state already.
            return;
        }

        Invariant.Check(image.LeaderEpoch >= _image.LeaderEpoch, "a leader's epoch never goes back");
        _image = image;
        var isNewEpoch = image.LeaderEpoch > _isr.LeaderEpoch;
        var before = (_isr.Committed, _isr.Former);
        _isr.Follow(image.LeaderEpoch, image.PartitionEpoch, image.Isr, image.Succession.FormerIsr);
        NoteWhoLeft(before, nowMs);
        FollowReplicas(image.Replicas);
        if (isNewEpoch)
        {
            // A mirror may have cut the log below its start.
            (EpochStartOffset, _deletedEnd) = (logEndOffset, -1);
            GiveTime(nowMs);
        }

        Advance(nowMs);
    }

    /// <summary>
    /// This broker had the only replica until now. What it took so far is committed by its disk alone, as its
    /// producers were promised, and no follower joins without it.
    /// </summary>
    public void WasAloneUntil(long logEndOffset) => EpochStartOffset = _aloneEnd = logEndOffset;

    /// <summary>Records of this broker became durable.</summary>
    public void OnDurable(long durableEnd, long nowMs)
    {
        _durableEnd = Math.Max(_durableEnd, durableEnd);
        Advance(nowMs);
    }

    /// <summary>A follower fetched.</summary>
    /// <returns>NONE, or why its fetch is refused.</returns>
    public ErrorCode OnFetch(in FollowerFetch fetch, long logEndOffset, long nowMs)
    {
        if (!_followers.TryGetValue(fetch.ReplicaId, out var follower))
        {
            // The follower knows of its assignment before this broker does: it is to come again.
            return ErrorCode.UnknownLeaderEpoch;
        }

        var known = Math.Max(follower.BrokerEpoch, _standingOf(fetch.ReplicaId).Epoch);
        if (fetch.BrokerEpoch >= 0 && fetch.BrokerEpoch < known)
        {
            return ErrorCode.NotLeaderOrFollower;
        }

        if (IsLate(fetch.ReplicaId, follower, nowMs) && HasQuickFailover())
        {
            Lease.NoteLateFetch(logEndOffset);
        }

        follower.OnFetch(fetch, logEndOffset, nowMs);
        Advance(nowMs);
        return ErrorCode.None;
    }

    /// <summary>A follower that has caught up joins the in-sync replicas; null when there is nothing to ask
    /// for.</summary>
    public IsrChange? TryExpand(int replicaId)
    {
        if (_isr.Pending is not null || _isr.IsInMaximal(replicaId)
            || !_followers.TryGetValue(replicaId, out var follower)
            || follower.DurableEnd < HighWatermark || follower.DurableEnd < EpochStartOffset
            || !IsEligible(replicaId, follower))
        {
            return null;
        }

        var nowMs = follower.LastFetchMs;
        if (Array.IndexOf(_image.RemovingReplicas, _nodeId) >= 0)
        {
            // This may complete the reassignment that takes the leader away.
            Lease.BeginHandover(nowMs);
        }

        return !Lease.IsHandingOver(nowMs) || Math.Min(follower.DurableEnd, CopiedEnd(nowMs)) >= Lease.AcknowledgedEnd
            ? _isr.Propose([.. _isr.Committed.Select(Member), Member(replicaId)], isExpansion: true)
            : null;
    }

    /// <summary>
    /// Asks to commit without those who left the in-sync replicas; null when there is no need to. Until there is
    /// something to commit they are left their claim, which helps if all go down next. But a controller may not be
    /// there later, least of all when one of them stops, and then records would wait for it.
    /// </summary>
    /// <remarks>The replicas are named in reverse, which is a change to any controller.</remarks>
    public IsrChange? TryGoOn(long logEndOffset, long nowMs) =>
        _isr is { Pending: null, Former.Length: > 0, IsGoingOnIgnored: false }
        && HasEnoughInSync
        && IsTimeToGoOn(logEndOffset, nowMs)
            ? _isr.Propose([.. _isr.Committed.Select(Member).Reverse()], isExpansion: false, _durableEnd)
            : null;

    /// <summary>Followers that have not kept up leave the in-sync replicas; null when all have.</summary>
    public IsrChange? TryShrink(long logEndOffset, long nowMs)
    {
        if (_isr.Pending is not null)
        {
            return null;
        }

        // Another controller may be active by now.
        _isr.IsGoingOnIgnored = false;
        var kept = _isr.Committed.Where(id => id == _nodeId
            || (_followers.TryGetValue(id, out var follower) && follower.IsCaughtUp(logEndOffset, nowMs, _lagMsMax)));
        var isr = kept.Select(Member).ToArray();
        return isr.Length < _isr.Committed.Length
            ? _isr.Propose(isr, isExpansion: false, IsEnough(isr.Length) ? _durableEnd : null)
            : null;
    }

    /// <summary>The controller answered; see <see cref="IsrState.OnAnswer"/>.</summary>
    public bool OnAnswer(IsrChange change, in IsrAnswer answer, long nowMs)
    {
        var before = (_isr.Committed, _isr.Former);
        var asksAgain = _isr.OnAnswer(change, answer);
        NoteWhoLeft(before, nowMs);
        Advance(nowMs);
        return asksAgain;
    }

    /// <summary>Of the in-sync followers in a rack that have an offset, the one that is furthest; -1 for
    /// none.</summary>
    public int FindReadableInRack(string rack, long offset)
    {
        var (found, furthest) = (-1, (EndOffset: -1L, CaughtUpMs: long.MinValue));
        foreach (var (id, follower) in _followers)
        {
            // One outside of the ISR may be behind for good, and so would its readers be. A faulty one may send
            // them back.
            var state = (EndOffset: follower.DurableEnd, follower.CaughtUpMs);
            if (Array.IndexOf(_isr.Committed, id) >= 0 && _standingOf(id).Rack == rack
                && Ailments.Find(_image, id) is null
                && follower.DurableEnd >= offset && follower.LogStartOffset <= offset
                && state.CompareTo(furthest) > 0)
            {
                (found, furthest) = (id, state);
            }
        }

        return found;
    }

    /// <summary>The lowest start of the logs of all that are alive; -1 before one of them has told its own.</summary>
    /// <param name="logStartOffset">Where this broker's log starts.</param>
    /// <remarks>DeleteRecords answers with it, so from now on no follower joins that has records below it.</remarks>
    public long LowWatermark(long logStartOffset)
    {
        foreach (var (id, follower) in _followers)
        {
            if (_standingOf(id).MayBeInSync)
            {
                logStartOffset = Math.Min(logStartOffset, follower.LogStartOffset);
            }
        }

        _deletedEnd = Math.Max(_deletedEnd, logStartOffset);
        return logStartOffset;
    }

    /// <summary>How far all replicas have compacted, but for those that have been away for too long.</summary>
    /// <param name="cleanedOffset">How far this broker has.</param>
    /// <param name="absentMsMax">log.cleaner.replica.wait.max.ms.</param>
    /// <param name="nowMs">The time.</param>
    public long CleanedEverywhere(long cleanedOffset, long absentMsMax, long nowMs)
    {
        foreach (var (id, follower) in _followers)
        {
            if (nowMs - Math.Max(follower.LastFetchMs, _startedMs) <= absentMsMax || _isr.IsInMaximal(id))
            {
                cleanedOffset = Math.Min(cleanedOffset, follower.CleanedOffset);
            }
        }

        return Math.Min(cleanedOffset, HighWatermark);
    }

    private bool Follows(int id, long nowMs) => id == _nodeId
        || (_followers.TryGetValue(id, out var follower)
            && nowMs - follower.NextFetchDueMs <= FollowerRequest.LateMsMax);

    private bool IsEnough(int inSyncCount) => inSyncCount >= (_image.PartitionEpoch < _isr.PartitionEpoch
        // The controller's answer does not tell whether it has named eligible leader replicas.
        ? Math.Min(InsyncReplicasMin, _image.Replicas.Length)
        : _image.InSyncCountMin(InsyncReplicasMin));

    private void NoteHandover(PartitionImage image, long nowMs)
    {
        if (image.HandoverEpoch > _handoverEpoch)
        {
            _handoverEpoch = image.HandoverEpoch;
            Lease.BeginHandover(nowMs);
        }
    }

    // A failover takes an in-sync replica without a fault, but a leader with a rival cannot tell who has one.
    // A follower that stays in sync because it may only have paused can lead as soon as it is back.
    private bool MayTakeOver(int id) =>
        _isr.IsInMaximal(id) && (Lease.HasRival || Ailments.Find(_image, id) is null or { IsBrief: true });

    private bool IsInDoubt(long nowMs)
    {
        var isInDoubt = Ailments.Find(_image, _nodeId) is not null;
        foreach (var (id, follower) in _followers)
        {
            isInDoubt |= IsLate(id, follower, nowMs);
        }

        return isInDoubt && HasQuickFailover();
    }

    private bool IsLate(int id, FollowerProgress follower, long nowMs) =>
        FollowerRequest.IsNextLate(Math.Max(follower.LastFetchMs, _startedMs), follower.NextFetchDueMs, nowMs)
        && MayTakeOver(id);

    // Beside a registered broker without pulses there is no quick failover.
    private bool HasQuickFailover() =>
        !Array.Exists(_image.Replicas, id => _standingOf(id) is { Epoch: >= 0, SendsPulses: false });

    private long CopiedEnd(long nowMs)
    {
        var lowest = _durableEnd;
        foreach (var (id, follower) in _followers)
        {
            var maySucceed = Lease.IsHandingOver(nowMs)
                ? IsAwaited(id, follower, nowMs) || (Array.IndexOf(_isr.Former, id) >= 0 && _standingOf(id).MayBeInSync)
                : MayTakeOver(id);
            lowest = maySucceed ? Math.Min(lowest, follower.DurableEnd) : lowest;
        }

        return Math.Max(lowest, Math.Min(HighWatermark, _durableEnd));
    }

    // One that has caught up is about to join, and never could if the high watermark ran ahead of it.
    private bool IsAwaited(int id, FollowerProgress follower, long nowMs) =>
        _isr.IsInMaximal(id)
        || (nowMs - follower.CaughtUpMs <= Math.Min(_lagMsMax, JoiningLagMsMax) && IsEligible(id, follower));

    private bool IsTimeToGoOn(long logEndOffset, long nowMs) =>
        logEndOffset > HighWatermark
        || nowMs - _formerSinceMs >= _lagMsMax
        || _isr.Former.Any(id => _standingOf(id).IsStopping);

    private void NoteWhoLeft((int[] Isr, int[] Former) before, long nowMs)
    {
        if (before.Former.Length == 0)
        {
            _formerSinceMs = nowMs;
        }

        foreach (var id in before.Isr.Except(_isr.Committed))
        {
            _followers.GetValueOrDefault(id)?.FallBehind();
        }
    }

    private void AdvanceHighWatermark(long nowMs)
    {
        HighWatermark = Math.Max(HighWatermark, Math.Min(_durableEnd, _aloneEnd));
        if (!HasEnoughInSync || _isr.Former.Length > 0)
        {
            // What is committed must be on as many disks as min.insync.replicas says (KIP-966), and on the disk of
            // everybody who may be elected.
            return;
        }

        var lowest = _durableEnd;
        foreach (var (id, follower) in _followers)
        {
            if (IsAwaited(id, follower, nowMs))
            {
                lowest = Math.Min(lowest, follower.DurableEnd);
            }
        }

        HighWatermark = Math.Max(HighWatermark, lowest);
    }

    private void FollowReplicas(int[] replicas)
    {
        foreach (var id in _followers.Keys.Except(replicas).ToList())
        {
            _followers.Remove(id);
        }

        foreach (var id in replicas)
        {
            if (id != _nodeId)
            {
                _followers.TryAdd(id, new FollowerProgress());
            }
        }
    }

    private void GiveTime(long nowMs)
    {
        foreach (var (id, follower) in _followers)
        {
            if (_isr.IsInMaximal(id))
            {
                follower.GiveTime(nowMs);
            }
        }
    }

    private bool IsEligible(int id, FollowerProgress follower) =>
        _standingOf(id) is { MayBeInSync: true } standing
        && (follower.BrokerEpoch < 0 || follower.BrokerEpoch == standing.Epoch)
        && follower.LogStartOffset >= _deletedEnd
        && !(Ailments.KeepOut(_image, id) && CanDoWithout(id));

    private bool CanDoWithout(int replicaId)
    {
        var wellCount = 0;
        foreach (var id in _isr.Committed)
        {
            wellCount += Ailments.Find(_image, id) is null ? 1 : 0;
        }

        // A replica that is only on probation is better than no second copy.
        return IsEnough(wellCount) && (wellCount > 1 || Ailments.Find(_image, replicaId) is not null);
    }

    private IsrMember Member(int id) =>
        new(id, _followers.TryGetValue(id, out var follower) ? follower.BrokerEpoch : -1);
}
