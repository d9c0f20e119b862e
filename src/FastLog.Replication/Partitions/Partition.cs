using FastLog.Configs;
using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Replication.Context;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication.Partitions;

/// <summary>
/// One partition that this broker serves, and the only door to its records: how far they count, and who waits for them.
/// Lives from the moment this broker leads (or follows) until another one does, the topic is removed or the node stops;
/// lookups that hold on to it longer find it failed. All members may be called by any thread.
/// </summary>
/// <remarks>
/// A consumer sees a record when it is on the disk of every in-sync replica, and not before. Where this broker has the
/// only replica, that is the log's durable end, and nothing else is asked. Else <see cref="LeaderReplication"/> or
/// <see cref="IFollowerRole"/> hears of the log and says how far the high watermark goes.
/// </remarks>
public sealed partial class Partition : ILogListener
{
    private readonly ILogger _logger;
    private OffsetWaiters _durableWaiters;
    private OffsetWaiters _highWatermarkWaiters;
    private OffsetWaiters _lastStableWaiters;
    private OffsetWaiters _watchers;

    private int _leaderEpoch;
    private long _highWatermark;
    private long _lastStableOffset;
    private long _consumedBytes;
    private long _replicatedBytes;
    private int _failure;
    private int _inSyncReplicasCount;
    private LeaderReplication? _followers;

    /// <summary>This broker begins to lead.</summary>
    /// <param name="replica">Its replica.</param>
    /// <param name="logger">Where faults are told.</param>
    /// <param name="context">What the replicas of this broker share; null where it is the only broker.</param>
    internal Partition(Replica replica, ILogger logger, ReplicationContext? context = null)
        : this(replica, replica.Image.LeaderEpoch, logger)
    {
        BeginEpoch(replica.Image.LeaderEpoch);
        if (context is not null && ReplicasCount > 1)
        {
            LeadFollowers(context, replica.HighWatermark, wasAlone: false);
        }
        else
        {
            Log.Listener = this;
            Log.Compaction.ReleaseTombstonesBelow(null);
            AdvanceDurableEnd(Log.DurableEndOffset);
        }
    }

    private Partition(Replica replica, int leaderEpoch, ILogger logger)
    {
        (Replica, Log) = (replica, replica.Log);
        _leaderEpoch = leaderEpoch;
        _logger = logger;
        _inSyncReplicasCount = replica.Image.Isr.Length;
        _durableWaiters = new OffsetWaiters(this);
        _highWatermarkWaiters = new OffsetWaiters(this);
        _lastStableWaiters = new OffsetWaiters(this);
        _watchers = new OffsetWaiters(this);
    }

    /// <summary>This broker's copy.</summary>
    public Replica Replica { get; }

    /// <summary>Name of the topic.</summary>
    public string Topic => Replica.Topic;

    /// <summary>Index of the partition in the topic.</summary>
    public int Index => Replica.Index;

    /// <summary>The topic's configuration as it is now.</summary>
    public TopicSettings Settings => Replica.Settings;

    /// <summary>The epoch this broker leads in; batches appended carry it.</summary>
    public int LeaderEpoch => Volatile.Read(ref _leaderEpoch);

    /// <summary>How many replicas are in sync, this one among them.</summary>
    public int InSyncReplicasCount
    {
        get => Volatile.Read(ref _inSyncReplicasCount);
        internal set => Volatile.Write(ref _inSyncReplicasCount, value);
    }

    /// <summary>How many replicas there are.</summary>
    public int ReplicasCount => Replica.ReplicasCount;

    /// <summary>Records below this offset are on the disk of every in-sync replica; consumers read up to it.</summary>
    public long HighWatermark => Volatile.Read(ref _highWatermark);

    /// <summary>Records below this offset belong to no open transaction; read_committed reads up to it.</summary>
    public long LastStableOffset
    {
        get
        {
            // The log's start may have moved since, over what holds it back.
            var stable = Math.Max(Volatile.Read(ref _lastStableOffset), Log.LogStartOffset);
            return Math.Min(stable, HighWatermark);
        }
    }

    /// <summary>Whether all that leaders before this one committed is known to be: its high watermark has reached the
    /// start of its epoch.</summary>
    public bool HasCommittedEpoch => Followers?.HasCommittedEpoch ?? true;

    /// <summary>Offset of the first record that is kept.</summary>
    public long LogStartOffset => Replica.LogStartOffset;

    /// <summary>The lowest start of the logs of all replicas that are alive: what is below is gone
    /// everywhere.</summary>
    public long LowWatermark => Followers?.LowWatermark ?? LogStartOffset;

    /// <summary>Whether acks=all may be answered: as many replicas in sync as min.insync.replicas asks for.</summary>
    public bool HasEnoughInSyncReplicas => InSyncReplicasCount >= Replica.InSyncCountMin;

    /// <summary>None while the partition can be written to and read; else the error that answers everything.</summary>
    public ErrorCode Failure => (ErrorCode)(short)Volatile.Read(ref _failure);

    public PartitionLog Log { get; }

    /// <summary>The threads that may wait for the partition's disk.</summary>
    public DiskExecutor Disk => Log.Disk;

    /// <summary>Whether records count as durable only after a commit.</summary>
    public bool SyncsBeforeAck => Log.Config.SyncsBeforeAck;

    /// <summary>The loss in the metadata that an operator has told this leader to accept.</summary>
    internal LostOffsets? AcceptedLoss { get; set; }

    /// <summary>The followers, where there are any and this broker leads them.</summary>
    internal LeaderReplication? Followers => Volatile.Read(ref _followers);

    /// <summary>Bytes of records that fetches were answered with.</summary>
    public long FetchedBytes => ConsumedBytes + ReplicatedBytes;

    /// <summary>The part of <see cref="FetchedBytes"/> that went to consumers and share groups.</summary>
    public long ConsumedBytes => Volatile.Read(ref _consumedBytes);

    /// <summary>The part of <see cref="FetchedBytes"/> that went to followers.</summary>
    public long ReplicatedBytes => Volatile.Read(ref _replicatedBytes);

    /// <summary>A fetch is answered with so many bytes of records.</summary>
    public void CountFetched(int sizeInBytes, bool isFollower) =>
        Interlocked.Add(ref isFollower ? ref _replicatedBytes : ref _consumedBytes, sizeInBytes);

    /// <summary>How many wait for the high watermark; for metrics and tests.</summary>
    public int HighWatermarkWaitersCount => _highWatermarkWaiters.Count + _watchers.Count;

    /// <summary>How many wait for the last stable offset; for metrics and tests.</summary>
    public int LastStableWaitersCount => _lastStableWaiters.Count;

    /// <summary>How many wait for the durable end; for metrics and tests.</summary>
    public int DurableWaitersCount => _durableWaiters.Count;

    /// <summary>Waits until the <see cref="LowWatermark"/> has reached an offset (DeleteRecords).</summary>
    /// <param name="w">Called once, unless false is returned.</param>
    /// <param name="offset">Where all logs are to start, or beyond.</param>
    /// <returns>False if it is so already: nothing was registered and nobody will be called.</returns>
    public bool TryWaitForLowWatermark(IOffsetWaiter w, long offset) =>
        Followers is { } followers && followers.TryWaitForLowWatermark(w, offset);

    /// <summary>A follower fetched: all below its offset is on its disk.</summary>
    /// <param name="fetch">What it said.</param>
    /// <returns>NONE, or why it is refused.</returns>
    public ErrorCode OnFollowerFetch(in FollowerFetch fetch) => Followers?.OnFetch(fetch) ?? ErrorCode.None;

    /// <summary>Whether a follower gets less of this partition (KIP-73).</summary>
    /// <param name="followerId">The follower's broker id.</param>
    public bool IsThrottledFor(int followerId) => Followers?.IsThrottledFor(followerId) ?? false;

    /// <summary>Whether such followers have had their share for now.</summary>
    public bool IsQuotaExceeded => Followers?.IsQuotaExceeded() ?? false;

    /// <summary>Such a follower is sent so many bytes of records.</summary>
    public void CountThrottled(int sizeInBytes) => Followers?.CountThrottled(sizeInBytes);

    /// <summary>The follower in a consumer's rack that it should read from (KIP-392); -1 when it is well
    /// here.</summary>
    /// <param name="rack">The consumer's rack.</param>
    /// <param name="offset">Where it reads.</param>
    public int FindPreferredReplica(string rack, long offset)
    {
        var followerId = Followers?.FindPreferredReplica(rack, offset) ?? -1;
        if (followerId >= 0)
        {
            Replica.Tiering?.NoteRedirect(Log.Partition, offset);
        }

        return followerId;
    }

    /// <summary>
    /// Ends a wait, after a timeout as a rule. When this returns, the waiter will not be called any more or has been
    /// called. Waits for a call of it that is under way on another thread, so hold no lock that the waiter takes.
    /// </summary>
    /// <param name="w">The waiter.</param>
    /// <returns>How many of its registrations were taken out: so many calls will not come any more. A request that
    /// names the partition twice is registered twice.</returns>
    public int RemoveWaiter(IOffsetWaiter w) =>
        _durableWaiters.Remove(w) + _highWatermarkWaiters.Remove(w) + _lastStableWaiters.Remove(w) + _watchers.Remove(w)
        + (Followers?.RemoveWaiter(w) ?? 0) + (Volatile.Read(ref _downloads)?.Waiters.Remove(w) ?? 0);

    /// <inheritdoc/>
    public override string ToString() => Replica.ToString();

    void ILogListener.OnAppended(PartitionLog log, long logEndOffset)
    {
    }

    void ILogListener.OnDurableEndAdvanced(PartitionLog log, long durableEndOffset) =>
        AdvanceDurableEnd(durableEndOffset);

    void ILogListener.OnFailed(PartitionLog log, Exception failure)
    {
        // Its directory has failed, which said so once for the thousands that may lie in it.
        _logger.LogDebug(failure, "{Partition}: its log directory failed, the partition is offline", this);
        Fail(ErrorCode.KafkaStorageError);
    }

    /// <summary>The partition as consumers may read it from a follower.</summary>
    /// <param name="replica">This broker's replica.</param>
    /// <param name="logger">Where faults are told.</param>
    /// <param name="highWatermark">What is known to be committed.</param>
    internal static Partition OfFollower(Replica replica, ILogger logger, long highWatermark)
    {
        var partition = new Partition(replica, replica.Image.LeaderEpoch, logger);
        partition.AdvanceHighWatermark(highWatermark);
        return partition;
    }

    /// <summary>The controller changed the partition, and this broker leads on.</summary>
    /// <param name="context">What the replicas of this broker share; null where it is the only broker.</param>
    internal void GoOnLeading(ReplicationContext? context)
    {
        var image = Replica.Image;
        if (image.LeaderEpoch > LeaderEpoch)
        {
            BeginEpoch(image.LeaderEpoch);
        }

        if (Followers is { } followers)
        {
            followers.Follow(image);
            return;
        }

        InSyncReplicasCount = image.Isr.Length;
        if (context is not null && ReplicasCount > 1)
        {
            LeadFollowers(context, HighWatermark, wasAlone: true);
        }
    }

    /// <summary>Waits until all below an offset is on this broker's disk, and a leader's <see cref="LeaderLease"/>
    /// lets it say so; false if it is already.</summary>
    internal bool TryWaitForDurable(IOffsetWaiter w, long endOffset) => _durableWaiters.TryAdd(w, endOffset);

    /// <summary>Waits until the high watermark has reached an offset; false if it has already.</summary>
    public bool TryWaitForHighWatermark(IOffsetWaiter w, long offset) => _highWatermarkWaiters.TryAdd(w, offset);

    /// <summary>More of the log is on this broker's disk: those who wait for no more than that are called.</summary>
    internal void AdvanceDurableWaiters(long durableEnd) => _durableWaiters.Advance(durableEnd);

    /// <summary>More of the log is committed; an offset below what is known changes nothing.</summary>
    internal void AdvanceHighWatermark(long highWatermark)
    {
        if (highWatermark > HighWatermark)
        {
            // A second thread must not go on before the first has made its calls.
            _watchers.AdvanceInTurn(highWatermark);
        }

        // News may come out of order; the offsets move before those who wait for them are called.
        OffsetWaiters.Raise(ref _highWatermark, highWatermark);
        var lastStable = Log.LastStableOffset(HighWatermark);
        OffsetWaiters.Raise(ref _lastStableOffset, lastStable);
        _highWatermarkWaiters.Advance(highWatermark);
        _lastStableWaiters.Advance(lastStable);
    }

    /// <summary>The partition ends here; those who wait are told why. The first reason stays.</summary>
    internal void Fail(ErrorCode error)
    {
        var first = Interlocked.CompareExchange(ref _failure, (short)error, (short)ErrorCode.None);
        var reason = first == (short)ErrorCode.None ? error : (ErrorCode)(short)first;
        _watchers.Fail(reason);
        _durableWaiters.Fail(reason);
        _highWatermarkWaiters.Fail(reason);
        _lastStableWaiters.Fail(reason);
        Volatile.Read(ref _downloads)?.Waiters.Fail(reason);
        Followers?.Fail(reason);
        DismissAppends();
    }

    internal bool TryReportWaiterFault(Exception exception)
    {
        _logger.LogError(
            exception, "{Partition}: an unexpected error occurred while completing a delayed request", this);
        return true;
    }

    /// <summary>
    /// An epoch begins with its leadership, not with its first batch: clients are told the epoch at the log's end, and
    /// ask for it before anything is appended in it (KIP-320). A log that did not know it would look truncated to them.
    /// </summary>
    private void BeginEpoch(int epoch)
    {
        if (!Replica.IsEpochOutdated)
        {
            Log.BeginEpoch(epoch);
        }

        Log.CachedTailBytes = int.MaxValue;
        Volatile.Write(ref _leaderEpoch, epoch);
    }

    private void LeadFollowers(ReplicationContext context, long highWatermark, bool wasAlone)
    {
        var followers = new LeaderReplication(this, context, highWatermark);
        followers.Start(wasAlone);

        // Only now may a follower join: until the start, this broker's disk alone committed records.
        Volatile.Write(ref _followers, followers);

        // The session of a follower that came early watches the high watermark, which will now wait for that follower.
        _watchers.Dismiss(static _ => true, ErrorCode.NotLeaderOrFollower);
    }

    private void AdvanceDurableEnd(long durableEnd)
    {
        AdvanceHighWatermark(durableEnd);
        AdvanceDurableWaiters(durableEnd);
    }
}
