using System.Buffers;
using FastLog.Broker.Authorization;
using FastLog.Broker.FetchSessions;
using FastLog.Broker.Requests;
using FastLog.Configs;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Replication;
using FastLog.Replication.Partitions;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Delayed;

/// <summary>The partitions of one fetch and what was read of each; reused from fetch to fetch.</summary>
public sealed class FetchReads
{
    // Any pooled fetch may get the next sweep of a large session, so they share the large arrays.
    private const int ReadsKeptMax = 256;
    private const int ReadsInitially = 16;

    private PartitionRead[] _reads = [];
    private int _count;
    private int _checkedCount;
    private Pass _pass;

    /// <summary>All partitions in serving order.</summary>
    public ReadOnlySpan<PartitionRead> All => _reads.AsSpan(0, _count);

    /// <summary><see cref="ReadAll"/> has stopped at a partition whose disk reads, and will go on there.</summary>
    public bool IsWithinPass => _pass.IsStopped;

    /// <summary>Whether partitions were left out because their disk is slow or hangs.</summary>
    public bool HasPassedOver => _pass.HasPassedOver;

    /// <summary>Whether there are no records yet, but a slow disk is expected to bring some.</summary>
    public bool ExpectsFirstRecords => _pass is { Bytes: 0, HasLateRead: true };

    /// <summary>Whether a follower has more to fetch than was read for it.</summary>
    public bool HasMoreForFollower => _pass.HasMoreForFollower;

    /// <summary>Whether a follower has asked for what was read.</summary>
    public bool IsOfFollower { get; private set; }

    /// <summary>The class of the disks' work for these reads.</summary>
    public DiskClass DiskClass => _pass.DiskClass;

    /// <summary>How many bytes of records were read.</summary>
    public long RecordsBytes
    {
        get
        {
            var bytes = 0L;
            foreach (ref readonly var read in All)
            {
                bytes += read.Records.SizeInBytes;
            }

            return bytes;
        }
    }

    /// <summary>Adds a partition to fetch from.</summary>
    /// <param name="target">What is wanted.</param>
    /// <param name="inSession">The session's entry for it; null outside a session.</param>
    public void Add(in FetchTarget target, SessionPartition? inSession)
    {
        if (_count == _reads.Length)
        {
            var larger = ArrayPool<PartitionRead>.Shared.Rent(Math.Max(ReadsInitially, _count * 2));
            All.CopyTo(larger);
            GiveBack();
            _reads = larger;
        }

        _reads[_count++] = new PartitionRead
        {
            Target = target,
            InSession = inSession,
            Refusal = inSession?.Refusal ?? ErrorCode.None,
            ToldHighWatermark = inSession?.HighWatermark ?? long.MaxValue,
        };
    }

    /// <summary>Notes which of the newly added partitions the sender may not read: a follower all or none, a consumer
    /// by their topics.</summary>
    public void Check(in RequestContext context, in FetchLimits limits)
    {
        if (_checkedCount == _count || limits.Access is not { } access)
        {
            return;
        }

        var added = _reads.AsSpan(_checkedCount.._count);
        _checkedCount = _count;
        var isForbidden = limits.IsFollower && context.CheckCluster() != ErrorCode.None;
        string? checkedTopic = null;
        foreach (ref var read in added)
        {
            if (!limits.IsFollower)
            {
                var topic = read.Target.Topic ?? access.Authorizer.Image.FindTopic(read.Target.TopicId)?.Name;
                if (topic is null)
                {
                    // A topic that is being made may have logs already, but no name yet to have a right to.
                    read.Refusal = ErrorCode.UnknownTopicId;
                    continue;
                }

                // The partitions of a topic mostly stand together.
                isForbidden = topic == checkedTopic
                    ? isForbidden
                    : context.Check(AclResourceType.Topic, topic) != ErrorCode.None;
                checkedTopic = topic;
            }

            read.IsForbidden = isForbidden;
        }
    }

    /// <summary>Forgets everything; leases must have been released or handed on.</summary>
    public void Clear()
    {
        if (_reads.Length > ReadsKeptMax)
        {
            GiveBack();
        }
        else
        {
            Array.Clear(_reads, 0, _count);
        }

        _count = _checkedCount = 0;
        _pass = default;
    }

    /// <summary>
    /// A follower's offsets say what is on its disk: the partitions' leaders hear of it, once for each request and
    /// before it is read, so that the answer has the high watermark that comes of it.
    /// </summary>
    public void TellLeaders(ReplicaRegistry replicas, in FetchLimits limits)
    {
        for (var i = 0; i < _count; i++)
        {
            TellLeader(ref _reads[i], replicas, limits, sentOffset: _reads[i].Target.FetchOffset);
        }
    }

    /// <summary>Tells one partition's leader, if the follower knows its epoch and their logs agree.</summary>
    /// <param name="read">What the follower has asked for; gets the leader's refusal.</param>
    /// <param name="replicas">Where the partitions are.</param>
    /// <param name="limits">Those of the fetch.</param>
    /// <param name="sentOffset">Where the next answer begins. It says nothing about the follower's disk.</param>
    public static void TellLeader(
        ref PartitionRead read, ReplicaRegistry replicas, in FetchLimits limits, long sentOffset)
    {
        var presence = read.InSession?.Presence;
        presence?.End();
        Locate(ref read, replicas, limits);
        if (read.Error != ErrorCode.None || read.Partition is not { } partition)
        {
            return;
        }

        read.LogStartOffset = partition.LogStartOffset;
        ref readonly var target = ref read.Target;
        // What is not part of this log says nothing about it.
        if (!Diverges(ref read, isFollower: true) && target.FetchOffset >= read.LogStartOffset
            && target.FetchOffset <= partition.EndOffsetFor(ReadIsolation.LogEnd))
        {
            var durableEnd = target.DurableOffset < 0
                ? target.FetchOffset
                : Math.Min(target.DurableOffset, target.FetchOffset);
            var fetch = new FollowerFetch(
                limits.FollowerId, limits.FollowerEpoch, durableEnd, target.LogStartOffset, target.CleanedOffset)
            {
                FetchOffset = sentOffset,
                WaitMsMax = limits.MaxWaitMs,
                Presence = presence,
            };
            read.Refusal = partition.OnFollowerFetch(fetch);
            if (read.Refusal == ErrorCode.None)
            {
                presence?.Begin();
            }
        }
    }

    /// <summary>
    /// Reads every partition anew within the limits. True when the answer need not wait: enough bytes, or news that the
    /// client must hear at once (an error, a diverging epoch, a high watermark for its consumers), or more records
    /// than one read gives, since it ends with its segment: more would come to no fetch that waited.
    /// </summary>
    /// <param name="replicas">Where the partitions are.</param>
    /// <param name="limits">Those of the fetch.</param>
    /// <param name="cold">Reads what is not in memory: see <see cref="IsWithinPass"/>.</param>
    public bool ReadAll(ReplicaRegistry replicas, in FetchLimits limits, ColdReads cold)
    {
        IsOfFollower = limits.IsFollower;
        if (!_pass.IsStopped)
        {
            _pass = new Pass { DiskClass = limits.DiskClass, FirstIndex = FindFirst(cold.NextInTurn), End = _count };
            cold.BeginPass();
        }

        for (_pass.IsStopped = false; _pass.ReadCount < _count; _pass.ReadCount++)
        {
            // Also after a wait for the disk, during which the partition may have got another leader.
            ref var read = ref _reads[_pass.Index];
            Locate(ref read, replicas, limits);
            if (read.Error == ErrorCode.None)
            {
                ReadRecords(ref read, limits, cold);
                if (read.State == ReadState.Awaited)
                {
                    _pass.IsStopped = true;
                    return false;
                }

                // After the read, so that no record of the answer lies beyond what it tells.
                read.LastStableOffset = read.Partition!.LastStableOffset;
                read.HighWatermark = read.Partition.HighWatermark;
            }

            _pass.Count(read, limits.IsFollower);
        }

        // Clients take turns themselves when an answer is full, but they cannot know that it ran out of time.
        cold.NextInTurn = _pass.FirstDeferred ?? _pass.FirstLate;
        return _pass.IsUrgent || _pass.Bytes >= limits.MinBytes;
    }

    /// <summary>Lets go of the segments that the last <see cref="ReadAll"/> holds.</summary>
    public void ReleaseLeases()
    {
        for (var i = 0; i < _count; i++)
        {
            _reads[i].Records.Release();
            _reads[i].Records = default;
        }
    }

    /// <summary>The records are handed on to a response, which releases them.</summary>
    public LogRead TakeRecords(int index)
    {
        var records = _reads[index].Records;
        _reads[index].Records = default;
        return records;
    }

    private static void Locate(ref PartitionRead read, ReplicaRegistry replicas, in FetchLimits limits)
    {
        ref readonly var target = ref read.Target;
        read.Partition = read.IsForbidden ? null : Find(target, replicas, mayFollow: limits.RackId is not null);
        read.Error = read.IsForbidden ? ErrorCode.TopicAuthorizationFailed
            : read.Partition is null ? WhyMissing(target, replicas)
            : read.Refusal != ErrorCode.None ? read.Refusal
            : read.Partition.TurnedAway == TurnedAway.Everybody && !limits.IsFollower ? ErrorCode.NotLeaderOrFollower
            : read.Partition.IsInDoubt ? ErrorCode.NotLeaderOrFollower
            : read.Partition.CheckLeaderEpoch(target.CurrentLeaderEpoch);
        read.HighWatermark = -1;
        read.LastStableOffset = -1;
        read.LogStartOffset = -1;
        read.DivergingEpoch = null;
        read.PreferredReplica = -1;
        read.UpperBound = -1;
        read.IsThrottled = false;
        read.State = ReadState.Done;
        read.Records = default;
    }

    /// <summary>The partition where it is led; a consumer that may read from followers takes one too.</summary>
    private static Partition? Find(in FetchTarget target, ReplicaRegistry replicas, bool mayFollow)
    {
        var (topic, id, index) = (target.Topic, target.TopicId, target.PartitionIndex);
        var led = topic is null ? replicas.Find(id, index) : replicas.Find(topic, index);
        return led is not null || !mayFollow ? led
            : topic is null ? replicas.FindReadable(id, index)
            : replicas.FindReadable(topic, index);
    }

    private static ErrorCode WhyMissing(in FetchTarget target, ReplicaRegistry replicas) => target.Topic is { } topic
        ? replicas.WhyMissing(topic, target.PartitionIndex)
        : replicas.WhyMissing(target.TopicId, target.PartitionIndex);

    private void GiveBack()
    {
        Array.Clear(_reads, 0, _count);
        ArrayPool<PartitionRead>.Shared.Return(_reads);
        _reads = [];
    }

    private int FindFirst(FetchTarget? inTurn)
    {
        for (var i = 0; inTurn is { } wanted && i < _count; i++)
        {
            ref readonly var target = ref _reads[i].Target;
            if (target.PartitionIndex == wanted.PartitionIndex && target.TopicId == wanted.TopicId
                && target.Topic == wanted.Topic)
            {
                return i;
            }
        }

        return 0;
    }

    private void ReadRecords(ref PartitionRead read, in FetchLimits limits, ColdReads cold)
    {
        var partition = read.Partition!;
        read.LogStartOffset = partition.LogStartOffset;
        if (!limits.MayHaveZstd && partition.Settings.Compression == TopicCompression.Zstd)
        {
            read.Error = ErrorCode.UnsupportedCompressionType;
            return;
        }

        if (partition.IsLeftBehind && !limits.IsFollower
            && read.Target.FetchOffset >= partition.EndOffsetFor(limits.Isolation))
        {
            SendToLeader(ref read, limits);
            return;
        }

        if (Diverges(ref read, limits.IsFollower))
        {
            return;
        }

        if (!string.IsNullOrEmpty(limits.RackId))
        {
            read.PreferredReplica = partition.FindPreferredReplica(limits.RackId, read.Target.FetchOffset);
            if (read.PreferredReplica >= 0)
            {
                return;
            }
        }

        read.IsThrottled = limits.IsFollower && partition.IsThrottledFor(limits.FollowerId);
        if (read.IsThrottled && partition.IsQuotaExceeded)
        {
            // As if there were nothing, until the fetch's time is up.
            return;
        }

        var bytesMax = Math.Min((int)Math.Max(limits.MaxBytes - _pass.Bytes, 0), read.Target.PartitionMaxBytes);
        bytesMax = read.IsThrottled ? Math.Min(bytesMax, ReplicationConfig.ThrottledFetchBytesMax) : bytesMax;
        var query = new ReadQuery(
            partition, partition.LeaderEpoch, read.Target.FetchOffset, bytesMax, limits.Isolation, _pass.Bytes == 0)
        {
            FollowerId = limits.FollowerId,
        };
        var mayAskDisk = _pass.Bytes == 0 || !(_pass.IsFull || cold.HasWaitedEnough(limits.DiskClass));
        read.State = cold.Read(query, limits.DiskClass, mayAskDisk, out read.Records);
        if (read.State == ReadState.Hanging && !partition.IsLeading)
        {
            SendToLeader(ref read, limits);
        }

        if (read.State is not (ReadState.Done or ReadState.DoneLate))
        {
            return;
        }

        read.UpperBound = read.Records.EndOffset;
        read.AwaitedDownload = read.Records.AwaitedDownload;
        read.Error = read.Records.Error;
        _pass.IsFull |= bytesMax == limits.MaxBytes - _pass.Bytes && read.HasMore && read.AwaitedDownload == 0;

        // A consumer would reset its offset for this error, and read records twice or skip them.
        if (read.Error == ErrorCode.OffsetOutOfRange && !limits.IsFollower
            && read.Target.FetchOffset >= partition.LogStartOffset && MayLackRecordsOfLeader(read, limits))
        {
            SendToLeader(ref read, limits);
        }
    }

    // After an error a consumer stays with its preferred replica for minutes, so it is given another one instead.
    private static void SendToLeader(ref PartitionRead read, in FetchLimits limits)
    {
        var hasPreference = !string.IsNullOrEmpty(limits.RackId) && !read.Partition!.IsLeading;
        read.PreferredReplica = hasPreference ? read.Partition!.Replica.Image.Leader : -1;
        read.Error = read.PreferredReplica >= 0 ? ErrorCode.None : ErrorCode.NotLeaderOrFollower;
    }

    // A consumer that sends its follower's epoch knows who leads, and asks there before it resets (KIP-392).
    private static bool MayLackRecordsOfLeader(in PartitionRead read, in FetchLimits limits) =>
        read.Partition is { IsLeading: true } led
            ? !led.IsFollowed || led.MayLackRecords(limits.Rivals?.Invoke() ?? Rivals.None)
            : read.Target.CurrentLeaderEpoch < 0;

    /// <summary>
    /// Fetch 12 and later carry the epoch of the last record the fetcher has; when our log went another way at that
    /// epoch the fetcher is told where, and gets no records (KIP-595).
    /// </summary>
    private static bool Diverges(ref PartitionRead read, bool isFollower)
    {
        if (read.Target.LastFetchedEpoch < 0)
        {
            return false;
        }

        var end = read.Partition!.EndOffsetForEpoch(read.Target.LastFetchedEpoch);
        var differs = end.Epoch < read.Target.LastFetchedEpoch || end.EndOffset < read.Target.FetchOffset;
        if (differs && read.Partition.MayAdoptEpochs())
        {
            read.Error = ErrorCode.NotLeaderOrFollower;
            return true;
        }

        if (end.Epoch < 0 || read.Target.FetchOffset < read.LogStartOffset)
        {
            var isMoved = isFollower && read.Target.FetchOffset < read.Partition.Replica.Remote?.EndOffset;
            read.Error = isMoved ? ErrorCode.OffsetMovedToTieredStorage : ErrorCode.OffsetOutOfRange;
            return true;
        }

        if (differs)
        {
            read.DivergingEpoch = (end.Epoch, end.EndOffset);
            return true;
        }

        return false;
    }

    /// <summary>How far one look at all partitions has come, and what it has found.</summary>
    private struct Pass
    {
        public DiskClass DiskClass;
        public int FirstIndex;
        public int End;
        public int ReadCount;
        public long Bytes;
        public bool IsStopped;
        public bool IsUrgent;
        public bool HasPassedOver;
        public bool HasLateRead;
        public bool HasMoreForFollower;
        public FetchTarget? FirstLate;
        public FetchTarget? FirstDeferred;

        /// <summary>The limit of the whole answer has cut a read short, so a further one would bring little.</summary>
        public bool IsFull;

        /// <summary>The pass wraps around at its end. Partitions that a session adds meanwhile come last.</summary>
        public readonly int Index => ReadCount < End ? (FirstIndex + ReadCount) % End : ReadCount;

        public void Count(in PartitionRead read, bool isFollower)
        {
            if (read.IsPassedOver)
            {
                HasPassedOver = true;
                HasLateRead |= read.State == ReadState.Late;
                IsUrgent |= read.State == ReadState.Deferred;
                FirstLate ??= read.State == ReadState.Late && !IsFull ? read.Target : null;
                FirstDeferred ??= read.State == ReadState.Deferred && !IsFull ? read.Target : null;
                return;
            }

            IsUrgent |= read.Error != ErrorCode.None || read.DivergingEpoch is not null || read.PreferredReplica >= 0
                || read.State == ReadState.DoneLate
                || (read.HighWatermark > read.ToldHighWatermark && read.AwaitsHighWatermark(isFollower));
            // Offsets without records are no news: a client that does not move on for them would ask without a pause.
            if (!read.Records.IsWithoutRecords)
            {
                Bytes += read.Records.SizeInBytes;
                IsUrgent |= read.Records.SizeInBytes > 0 && read.Records.NextOffset < read.UpperBound;
            }

            HasMoreForFollower |= isFollower && read.HasMore;
        }
    }
}
