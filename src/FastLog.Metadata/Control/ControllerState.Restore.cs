using FastLog.Configs;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Metadata.Control;

/// <content>Topics that are made from what a lost cluster has left in the object store.</content>
public sealed partial class ControllerState
{
    // Epochs, offsets and producer ids go on counting from what is restored, and must never overflow.
    private const int RestoredEpochMax = int.MaxValue / 2;
    private const long RestoredNumberMax = long.MaxValue / 2;

    // TOPIC_ALREADY_EXISTS says that this very topic is restored, so that a restore can be repeated.
    private static Refusal? CheckRestored(MetadataImage image, NewTopic topic, List<MetadataRecord> decided)
    {
        if (topic.Restored is not { } restored)
        {
            return null;
        }

        var (folderId, existing) = (restored.FolderId, image.FindTopic(topic.Name));
        if (existing?.Remote?.Folder.Id == folderId)
        {
            return new Refusal(ErrorCode.TopicAlreadyExists, $"Topic '{topic.Name}' is restored already.");
        }

        var isTaken = image.ClusterFolder?.Id == folderId
            || image.Topics.Any(other => other.Remote?.Folder.Id == folderId)
            || decided.Exists(one => one.Record is RemoteFolderRecord begun && begun.FolderId == folderId);
        var fault = existing is not null
                ? $"Another topic is called '{topic.Name}'. Delete it to restore this one."
            : image.RetiredFolders.Any(folder => folder.Id == folderId)
                ? "The topic's folder in the object store is being deleted."
            : isTaken || folderId == Guid.Empty
                ? "The topic's folder in the object store is not free: another topic uses it, or its id is invalid."
            : restored.Logs.Count != topic.PartitionsCount
                ? "The restore request must describe one log for each partition of the topic."
            : restored.NextProducerId is < 0 or > RestoredNumberMax
                ? "The restored topic's next producer id is out of range."
            : restored.LeaderEpoch is < 0 or > RestoredEpochMax ? "The restored topic's leader epoch is out of range."
            : restored.Logs.Select(log => WhyNotRestored(log, restored.LeaderEpoch)).FirstOrDefault(why => why != null);
        return fault is null ? null : new Refusal(ErrorCode.InvalidRequest, fault);
    }

    private static string? WhyNotRestored(RemoteLog log, int leaderEpoch) =>
        log.EndOffset > RestoredNumberMax ? "The restored topic's offsets are out of range."
        : log.Segments.Any(segment => segment.LeaderEpoch >= leaderEpoch)
            || log.Epochs.Any(entry => entry.Epoch >= leaderEpoch)
            ? "The restored topic's leader epoch must be above those of its segments."
        : log.Epochs.Any(entry => entry.Epoch < 0 || entry.StartOffset < 0 || entry.StartOffset > log.EndOffset)
            || log.Epochs.Zip(log.Epochs.Skip(1)).Any(pair => pair.First.StartOffset > pair.Second.StartOffset)
            ? "The leader epochs of the restored topic's records do not fit its segments."
        : null;

    private static Refusal? CheckRestoredIsTiered(NewTopic topic, Dictionary<string, string> overrides) =>
        topic.Restored is null || TieringRules.IsAskedBy(overrides)
            ? null
            : new Refusal(ErrorCode.InvalidConfig, "A restored topic needs remote.storage.enable=true.");

    private void AddRestored(
        List<MetadataRecord> records, MetadataImage image, string topic, Guid topicId, RestoredTopic restored)
    {
        BeginFolder(records, image, new RemoteFolder(restored.FolderId, restored.FolderName ?? topic), topicId);
        records.AddRange(restored.ToRecords(topicId));
        var next = records.Select(one => one.Record).OfType<ProducerIdsRecord>().LastOrDefault()?.NextProducerId;
        if (restored.NextProducerId > (next ?? image.NextProducerId))
        {
            records.Add(RecordVersions.Versioned(
                new ProducerIdsRecord { BrokerId = -1, NextProducerId = restored.NextProducerId }));
        }
    }
}
