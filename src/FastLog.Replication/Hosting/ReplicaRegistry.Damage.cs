using System.Collections.Concurrent;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication.Partitions;

/// <content>
/// Replicas that have less than they promised. Such a replica is not served, and the controller is told that it lies in
/// <see cref="DirectoryIds.Lost"/>, which Kafka's controllers know too: it then neither leads nor is in sync. Its files
/// stay as they are until another broker leads. That is the way for what <see cref="Repair.ReplicaRepairs"/> cannot
/// replace in an open log.
/// </content>
public sealed partial class ReplicaRegistry
{
    private readonly ConcurrentDictionary<TopicPartition, ReplicaCondition> _lost = new();
    private long _damagedCount;

    /// <summary>A replica was lost, or has a log again: <see cref="DirectoryOf"/> says otherwise than before.</summary>
    public event Action? LostOrRepaired;

    /// <summary>How often a replica was found damaged or gone.</summary>
    public long DamagedCount => Volatile.Read(ref _damagedCount);

    // Where the controller cannot be told, a replica that was given up would stay the leader.
    private bool CanTellLoss => FeatureLevels.HasDirectories(_image!);

    /// <summary>The condition of a replica, lost or served; null when this broker has neither.</summary>
    public ReplicaCondition? ConditionOf(TopicPartition partition) =>
        _lost.TryGetValue(partition, out var remains) ? remains : FindReplica(partition)?.Condition;

    /// <summary>Tells the controller what is left of lost replicas, so that an unclean election takes the fullest.
    /// Only once it knows them to be lost: it would elect them as whole ones before.</summary>
    internal void ReportRemains(BrokerHeartbeatRequest heartbeat)
    {
        foreach (var (partition, left) in _lost)
        {
            if (left.TrustedEnd != LogEnd.None
                && FindOpening(partition) is null
                && Volatile.Read(ref _image)?.FindTopic(partition.Topic) is { } topic
                && topic.FindPartition(partition.Partition) is { Leader: PartitionImage.NoLeader } image
                && image.DirectoryOf(_nodeId) == DirectoryIds.Lost)
            {
                var report = heartbeat.Replicas.Add();
                (report.TopicId, report.PartitionIndex) = (topic.Id, partition.Partition);
                (report.LastEpoch, report.EndOffset) = left.TrustedEnd;
                report.HighWatermark = left.CommittedEnd;
                report.LeaderEpoch = image.LeaderEpoch;
            }
        }
    }

    /// <summary>Whether <see cref="GiveUpDamaged"/> is about to take a replica. It reports nothing until then, because
    /// the controller would take its end for that of an undamaged log.</summary>
    internal bool IsAboutToBeLost(Replica replica) =>
        replica.Condition.ContradictedOffset is not null && StandInFor(replica.Image) == StandIn.Holder;

    /// <summary>Gives up the replicas whose logs are in doubt. To be called every second.</summary>
    public void GiveUpDamaged()
    {
        foreach (var replica in Replicas)
        {
            if (replica is { IsSound: false, Condition.ContradictedOffset: { } offset })
            {
                TryGiveUp(replica, offset);
            }
        }
    }

    /// <summary>Has a damaged replica fetched again from an offset on.</summary>
    /// <returns>False when no other replica is known to have the records, or a move is just ending.</returns>
    internal bool TryGiveUp(Replica replica, long offset)
    {
        var isGivenUp = false;
        TryChange(replica, () =>
        {
            if (StandInFor(replica.Image) == StandIn.Holder && !_store.IsSwitching(replica.Log.Partition))
            {
                _byId[replica.TopicId].Set(replica.Index, null);
                Release(replica, ErrorCode.NotLeaderOrFollower);
                replica.NoteContradiction(offset);
                Lose(replica.Log.Partition, replica.Log.Condition);
                _store.Announce(replica.Log.Partition, null);
                isGivenUp = true;
            }
        });
        return isGivenUp;
    }

    // Kafka's controllers keep a lost replica eligible. It stays lost for them until it has all its records again.
    private bool IsEligibleThoughRepaired(TopicPartition partition) =>
        FindReplica(partition)?.Image is { Leader: >= 0 } image
        && image.DirectoryOf(_nodeId) == DirectoryIds.Lost
        && image.EligibleLeaderReplicas.Contains(_nodeId);

    // A leader does not step down for a replica that is away.
    private StandIn StandInFor(PartitionImage image) =>
        !CanTellLoss || image.Replicas.Length == 1 ? StandIn.Nobody
        : image.Holders.Any(id => id != _nodeId && (image.Leader != _nodeId || StandingOf(id).MayBeInSync))
            ? StandIn.Holder
            : StandIn.AnyReplica;

    /// <summary>Null when the replica is lost, as was known or has turned out.</summary>
    private LogDirectory? PlaceUnlessLost(NewLog log, PartitionImage image, Guid[] formerIds)
    {
        var partition = log.Partition;
        if (_lost.ContainsKey(partition))
        {
            return null;
        }

        // A log may have moved to another directory just before its topic was deleted.
        var keptIn = formerIds.Length == 0 ? null
            : _store.Directories.Where(one => one.Kept.Find(formerIds, partition.Partition) is not null)
                .MinBy(one => one.DirectoryId != image.DirectoryOf(_nodeId));
        var directoryId = keptIn?.DirectoryId ?? image.DirectoryOf(_nodeId);
        if (_store.IsGoneWithItsDirectory(partition, directoryId))
        {
            // Thousands may have lain there, and the start has said so.
            Lose(partition, LogCondition.Of(LogFindings.Missing), "its log directory is gone", LogLevel.Debug);
            return null;
        }

        try
        {
            if (image.AddingReplicas.Contains(_nodeId))
            {
                _store.ForgetMissing(partition);
            }

            return _store.Place(partition, log.TopicId, directoryId);
        }
        catch (LogCorruptException damage)
        {
            Lose(partition, LogCondition.Of(LogFindings.Of(damage)), damage.Message);
            return null;
        }
    }

    /// <summary>What gives a lost replica a log again, where the metadata allows it; else null.</summary>
    private LogOpening? PlanRepair(NewLog log, PartitionImage image)
    {
        var partition = log.Partition;
        var directory = image.DirectoryOf(_nodeId);
        var isSalvaged = image.Leader == _nodeId
            && image.UncleanEpoch == image.LeaderEpoch
            && directory == DirectoryIds.Unassigned;
        // Not before the controller knows: it must not elect what is left for the replica that was.
        var isKnownLost = _image?.FindBroker(_nodeId)?.HasOnlineDirectory(directory) == false
            || directory == DirectoryIds.Unassigned;
        var hasOthers = image.Leader >= 0 && image.Leader != _nodeId && !image.Isr.Contains(_nodeId);
        if (!isSalvaged && !(isKnownLost && hasOthers))
        {
            if (image.Leader == PartitionImage.NoLeader && directory == DirectoryIds.Lost)
            {
                _replication?.Context.ReportSoon();
            }

            return null;
        }

        // A repair lowers the checkpoint, and the leader that it counts on may have lost its unsynced end too.
        var promisedEnd = !isSalvaged && log.Config.FlushMessages > 1 ? _store.HighWatermarkOf(partition) : 0;
        return new LogOpening(log, image, isSalvaged ? OpeningCause.Salvage : OpeningCause.Refetch, OnOpened)
        {
            Home = _store.PlaceAnew(partition),
            PromisedEnd = promisedEnd,
        };
    }

    private void NoteRepaired(LogOpening repair, PartitionLog log)
    {
        var (partition, image, isSalvaged) = (repair.Partition, repair.Image, repair.Cause == OpeningCause.Salvage);
        _logger.Log(
            isSalvaged ? LogLevel.Error : LogLevel.Information,
            "{Partition} continues from offset {End}, and {Rest}",
            partition,
            log.LogEndOffset,
            isSalvaged ? "an unclean election has discarded the rest" : $"fetches the rest from broker {image.Leader}");
        _lost.TryRemove(partition, out _);
    }

    private void Lose(
        TopicPartition partition, LogCondition condition, string? problem = null, LogLevel level = LogLevel.Error)
    {
        problem ??= condition.Fault is LogFault.OlderCopy or LogFault.OlderCopyWithHoles
            ? "its log lacks a leader epoch that it had committed, so it may have been restored from an old backup"
            : $"its log is damaged from offset {condition.TrustedEnd} on";
        _logger.Log(
            level,
            ClusterEvents.Of("replica-damaged"),
            "{Partition} is offline here until another replica becomes the leader; this broker then fetches the log "
            + "from that leader. Cause: {Problem}",
            partition,
            problem);
        _lost[partition] = ReplicaCondition.OfLost(condition);
        Interlocked.Increment(ref _damagedCount);
        LostOrRepaired?.Invoke();
    }
}
