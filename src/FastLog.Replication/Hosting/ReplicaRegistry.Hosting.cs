using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication.Partitions;

/// <content>A replica gets its log: the opening is planned, the disk does it, and the newest image applies.</content>
public sealed partial class ReplicaRegistry
{
    private void PlanOpening(TopicReplicas replicas, int index)
    {
        var (topic, _, config) = replicas.Newest;
        var (log, image) = (new NewLog(new(topic.Name, index), topic.Id, config), topic.Partitions[index]);
        try
        {
            var formerIds = Array.ConvertAll(DeletionsBefore(topic.Id, index), deletion => deletion.Id);
            var opening = PlaceUnlessLost(log, image, formerIds) is { } home
                ? new LogOpening(log, image, CauseOf(log), OnOpened)
                {
                    Home = home,
                    StandIn = StandInFor(image),
                    FormerIds = formerIds,
                    NeedsRecords = formerIds.Length > 0 && image.Holders.Contains(_nodeId),
                }
                : PlanRepair(log, image);
            if (opening is not null)
            {
                replicas.SetOpening(index, opening);
                _store.Open(opening);
            }
        }
        catch (LogUnavailableException failure)
        {
            NoteFailure(log, failure);
        }
    }

    private OpeningCause CauseOf(NewLog log) =>
        _underWay is not { } change || DeletionsBefore(log.TopicId, log.Partition.Partition) is [_, ..]
            ? OpeningCause.Assigned
        : change.Before.FindTopic(log.TopicId) is not { } before ? OpeningCause.NewTopic
        : before.FindPartition(log.Partition.Partition)?.HasReplica(_nodeId) == true ? OpeningCause.Assigned
        : OpeningCause.NewReplica;

    private void OnOpened(LogOpening opening)
    {
        var index = opening.Partition.Partition;
        lock (_changes)
        {
            // Otherwise the replica has gone meanwhile, and the directory's next round deletes its log.
            if (!_byId.TryGetValue(opening.Wanted.TopicId, out var replicas) || replicas.FindOpening(index) != opening)
            {
                return;
            }

            if (opening.Log is { } log)
            {
                Host(replicas, opening, log);
            }

            replicas.SetOpening(index, null);
            if (opening.Remains is { } remains)
            {
                Lose(opening.Partition, remains, opening.Failure?.Message);
                PlanOpening(replicas, index);
                _store.StartChanges();
            }
            else if (opening.Failure is { } failure)
            {
                NoteFailure(opening.Wanted, failure);
            }

            if (opening.IsRepair)
            {
                LostOrRepaired?.Invoke();
            }
        }
    }

    private void Host(TopicReplicas replicas, LogOpening opening, PartitionLog log)
    {
        var (topic, settings, config) = replicas.Newest;
        var index = log.Partition.Partition;
        var highWatermark = _store.HighWatermarkOf(log.Partition);
        var replica = new Replica(
            topic.Name, topic.Id, index, log, topic.Partitions[index], settings, highWatermark, opening.PromisedEnd)
        {
            Tiering = Tiering,
            Mirror = topic.Mirror,
            Deletions = DeletionsBefore(topic.Id, index),
            OnOwnAppend = (written, bytes, records) => OnOwnAppend?.Invoke(written, bytes, records),
        };
        log.RestoredEpoch = replica.Deletions is [var last, ..] ? last.FirstEpochs[index] : 0;
        replica.Update(settings, config);
        replica.Update(topic.Remote?.LogOf(index));

        // Only of a topic that is made just now is it certain that the store has nothing unknown.
        if (opening.Cause != OpeningCause.NewTopic)
        {
            replica.BeginProbe();
        }

        replicas.Set(index, replica);
        if (opening.IsRepair)
        {
            NoteRepaired(opening, log);
        }

        LeadOrFollow(replica);
    }

    private void NoteFailure(NewLog log, Exception failure)
    {
        if (failure is DiskException { IsOutOfSpace: true })
        {
            // Tried again every second; the directory says every minute that it is full.
            _incomplete[log.TopicId] = 0;
            _logger.LogDebug(
                failure,
                "{Partition}: there is no space on the disk to create its log; the broker will retry",
                log.Partition);
        }
        else if (failure is DiskException { IsRefused: true })
        {
            _logger.LogError("{Partition} stays offline: {Problem}", log.Partition, failure.Message);
        }
        else if (failure is LogUnavailableException)
        {
            // Thousands may lie in the directory that is offline, and that has been said.
            _logger.LogDebug(failure, "{Partition}: its log directory is offline", log.Partition);
        }
        else
        {
            _logger.LogError(failure, "{Partition}: its log cannot be opened", log.Partition);
        }
    }
}
