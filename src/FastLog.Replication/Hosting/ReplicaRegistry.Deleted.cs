using System.Collections.Concurrent;
using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Protocol.Messages;
using FastLog.Replication.Hosting;
using FastLog.Storage;
using FastLog.Storage.Directories;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication.Partitions;

/// <content>The replicas of deleted topics that can be restored: see UNDELETE.md in FastLog.Metadata.</content>
public sealed partial class ReplicaRegistry
{
    private readonly ConcurrentDictionary<Guid, long> _restoringUntilMs = new();

    /// <inheritdoc cref="MetadataImage.PurgedTopicIds"/>
    internal IEnumerable<Guid> PurgedTopicIds => Volatile.Read(ref _image)?.PurgedTopicIds ?? [];

    /// <summary>Whether a restore of this deleted topic has lately begun. Other brokers may already serve it.</summary>
    public bool IsBeingRestored(Guid topicId) => _restoringUntilMs.TryGetValue(topicId, out var ms) && NowMs < ms;

    /// <summary>Erases the kept logs that the metadata has no use for, and the oldest while the disk needs their room.
    /// To be called every second, on a thread of that disk.</summary>
    public void SweepKept(LogDirectory directory)
    {
        // The logs first: an image that is older than one of them would not know its topic.
        var topicIds = directory.Kept.TopicIds;
        if (topicIds.Count == 0 || directory.IsOffline || !Volatile.Read(ref _isOpen))
        {
            return;
        }

        var image = Volatile.Read(ref _image)!;
        List<(Guid TopicId, Deletion Latest)> restorable = [];
        foreach (var id in topicIds)
        {
            var latestId = image.Deletions.LatestIdOf(id);
            if (image.Deletions.Find(latestId) is { } latest)
            {
                restorable.Add((id, latest));
                continue;
            }

            var heir = image.FindTopic(latestId);
            directory.Kept.Of(id).FindAll(log => !AwaitsLog(heir, log.Index)).ForEach(directory.Kept.Erase);
        }

        var oldestFirst = restorable.OrderBy(one => one.Latest.DeletedMs);
        foreach (var (id, latest) in oldestFirst.TakeWhile(_ => directory.Kept.MustGiveWay()))
        {
            if (directory.Kept.TryEvict(id))
            {
                _logger.LogWarning(
                    "The logs of the deleted topic {Topic} in {Directory} are erased early, to keep space free",
                    latest.Name,
                    directory.DirectoryPath);
            }
        }
    }

    /// <summary>What each directory keeps of the deleted topics. A task ends when its disk has answered.</summary>
    /// <param name="heldId">The one topic to report, whose logs are checked and held for a restore; zero for all.
    /// </param>
    public List<Task<List<DescribeDeletedTopicsResponse.CopyData>>> ReportKept(Guid heldId)
    {
        if (heldId != Guid.Empty)
        {
            foreach (var over in _restoringUntilMs.Where(restore => restore.Value <= NowMs))
            {
                _restoringUntilMs.TryRemove(over);
            }

            _restoringUntilMs[heldId] = NowMs + KeptLogs.HoldMs;
        }

        return
        [
            .. _store.Directories.Where(directory => !directory.IsOffline)
                .Select(directory => directory.Disk.RunAsync(DiskClass.Replica, () => ReportKept(directory, heldId))),
        ];
    }

    private List<DescribeDeletedTopicsResponse.CopyData> ReportKept(LogDirectory directory, Guid heldId)
    {
        // So that nobody is promised what goes within the next second.
        SweepKept(directory);
        var deletions = Volatile.Read(ref _image)!.Deletions;
        var topicIds = directory.Kept.TopicIds
            .FindAll(id => heldId == Guid.Empty || deletions.LatestIdOf(id) == heldId);
        if (heldId != Guid.Empty)
        {
            topicIds.ForEach(directory.Kept.Hold);
        }

        return
        [
            .. from id in topicIds
               let latestId = deletions.LatestIdOf(id)
               from log in directory.Kept.Of(id)
               where heldId == Guid.Empty || directory.Kept.IsComplete(log)
               select new DescribeDeletedTopicsResponse.CopyData
               {
                   TopicId = latestId,
                   PartitionIndex = log.Index,
                   DirectoryId = directory.DirectoryId,
                   LastEpoch = log.LastEpoch,
                   EndOffset = log.EndOffset,
                   HighWatermark = log.HighWatermark,
                   SizeInBytes = log.SizeInBytes,

                   // The topic was restored and deleted again before this broker had brought the log back.
                   Trust = (sbyte)(id == latestId ? log.Trust : CopyTrust.Unproven),
               },
        ];
    }

    private bool AwaitsLog(TopicImage? heir, int index) =>
        heir?.FindPartition(index)?.HasReplica(_nodeId) == true
        && _byId.GetValueOrDefault(heir.Id)?.Find(index) is null;

    /// <summary>How this broker's log of a deleted topic is kept; null if it is not.</summary>
    private LogKeeping? KeepingOf(MetadataImage image, TopicPartition partition, Guid topicId, Replica? replica)
    {
        var latestId = image.Deletions.LatestIdOf(topicId);
        if (image.Deletions.Find(topicId)?.Name != partition.Topic
            || (image.Deletions.Find(latestId)?.Topic ?? image.FindTopic(latestId)) is not { } topic
            || topic.FindPartition(partition.Partition) is not { } last
            || !last.HasReplica(_nodeId)
            || _lost.ContainsKey(partition)
            || SettingsOf(image, topic) is not { } settings)
        {
            return null;
        }

        var config = LogConfigs.From(settings, isTiered: topic.Remote is not null, hasStore: Tiering is not null);
        return new(new(partition, topicId, config), last.LeaderEpoch, replica?.HighWatermark);
    }

    /// <summary>The deletions from which a partition was restored, the newest first.</summary>
    private Deletion[] DeletionsBefore(Guid topicId, int index) =>
        [.. _image!.Deletions.Before(topicId).Where(deletion => index < deletion.FirstEpochs.Length)];
}
