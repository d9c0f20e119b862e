using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;

namespace FastLog.Metadata.Control;

/// <content>DeleteTopics.</content>
public sealed partial class ControllerState
{
    /// <summary>Removes topics, named by name or by id. Each is answered for itself.</summary>
    /// <param name="image">The cluster.</param>
    /// <param name="topics">The topics.</param>
    /// <param name="mayChange">Asked for each topic with the partitions that it is about; false refuses it with
    /// THROTTLING_QUOTA_EXCEEDED. Null for no quota.</param>
    /// <param name="unixMs">The time.</param>
    /// <param name="keepingMs">For how long they can be restored; 0 for not at all.</param>
    public Decision<IReadOnlyList<DeleteTopicResult>> DeleteTopics(
        MetadataImage image,
        IReadOnlyList<TopicReference> topics,
        Func<int, bool>? mayChange = null,
        long unixMs = 0,
        long keepingMs = 0)
    {
        ArgumentNullException.ThrowIfNull(image);
        ArgumentNullException.ThrowIfNull(topics);
        var records = new List<MetadataRecord>();
        var results = new List<DeleteTopicResult>(topics.Count);
        var duplicateNames = FindDuplicates(topics.Where(IsByName).Select(topic => topic.Name!));
        var duplicateIds = FindDuplicateIds(image, topics);
        foreach (var topic in topics.Distinct())
        {
            var found = Find(image, topic);
            var refusal = CheckReference(topic, found, duplicateNames, duplicateIds)
                ?? (mayChange?.Invoke(found!.PartitionsCount) == false ? TooFast : null);
            if (refusal is not null)
            {
                results.Add(new DeleteTopicResult(topic.Name, topic.Id, refusal.Error, refusal.Message));
                continue;
            }
            Invariant.Check(found is not null, "a topic that passed the checks exists");
            var removal = new RemoveTopicRecord { TopicId = found.Id };
            // Coordinators lose their state with their topics.
            if (keepingMs > 0 && !topic.IsPurged && !found.IsInternal)
            {
                removal.DeletedMs = unixMs;
                removal.ExpiresMs = unixMs + Math.Min(keepingMs, long.MaxValue - unixMs);
            }
            RetireSnapshots(records, image, found.Id);
            records.Add(RecordVersions.Versioned(removal));
            if (topic.IsPurged)
            {
                var ids = image.Deletions.AllIdsOf(found.Id);
                records.AddRange(ids.Select(id => RecordVersions.Versioned(DeletionRecords.Purge(id))));
            }

            // After the removal, so that a topic that is kept still has its folder.
            if (found.Remote is { Folder: var folder })
            {
                records.Add(RecordVersions.Versioned(RemoteRecords.Of(folder, Guid.Empty, RemoteFolderState.Retired)));
            }
            results.Add(new DeleteTopicResult(found.Name, found.Id, ErrorCode.None, null));
        }
        return new Decision<IReadOnlyList<DeleteTopicResult>>(records, results);
    }

    private static bool IsByName(TopicReference topic) => topic.Name is not null && topic.Id == Guid.Empty;

    private static TopicImage? Find(MetadataImage image, TopicReference topic) =>
        IsByName(topic) ? image.FindTopic(topic.Name!) : image.FindTopic(topic.Id);

    // A topic named by its name here and by its id there is asked for twice as well.
    private static HashSet<Guid> FindDuplicateIds(MetadataImage image, IReadOnlyList<TopicReference> topics) =>
        FindDuplicates(topics.Select(topic => Find(image, topic)?.Id ?? topic.Id).Where(id => id != Guid.Empty));

    private Refusal? CheckReference(
        TopicReference topic, TopicImage? found, HashSet<string> duplicateNames, HashSet<Guid> duplicateIds)
    {
        if (topic.Name is null && topic.Id == Guid.Empty)
        {
            return new Refusal(ErrorCode.InvalidRequest, "Neither topic name nor id were specified.");
        }
        if (topic.Name is not null && topic.Id != Guid.Empty)
        {
            return new Refusal(ErrorCode.InvalidRequest, "You may not specify both topic name and topic id.");
        }
        if (topic.Name is not null && duplicateNames.Contains(topic.Name))
        {
            return new Refusal(ErrorCode.InvalidRequest, "Duplicate topic name.");
        }
        if (duplicateIds.Contains(found?.Id ?? topic.Id))
        {
            return new Refusal(
                ErrorCode.InvalidRequest,
                topic.Name is null
                    ? "Duplicate topic id."
                    : "The provided topic name maps to an ID that was already supplied.");
        }
        if (!_options.DeleteTopicEnable)
        {
            return new Refusal(ErrorCode.TopicDeletionDisabled, null);
        }
        if (found is null)
        {
            return topic.Name is null
                ? new Refusal(ErrorCode.UnknownTopicId, null)
                : new Refusal(ErrorCode.UnknownTopicOrPartition, null);
        }
        return bool.TryParse(found.Overrides.GetValueOrDefault("delete.topic.enable"), out var isEnabled) && !isEnabled
            ? new Refusal(
                ErrorCode.TopicDeletionDisabled,
                "The topic's config delete.topic.enable=false protects it. Remove that config first.")
            : null;
    }
}
