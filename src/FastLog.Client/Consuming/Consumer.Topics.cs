using System.Collections.Immutable;
using FastLog.Client.Errors;
using FastLog.Protocol;
using Microsoft.Extensions.Logging;

namespace FastLog.Client;

/// <content>Which topics stand behind the names: one that was deleted and made anew begins anew, and one that was
/// restored goes on.</content>
public sealed partial class Consumer
{
    private const long TopicsCheckedAgeMsMax = 1_000;

    // By name, also of topics that are not assigned any more: the group may have given them up because they were
    // deleted.
    private ImmutableDictionary<string, Guid> _topicIds = ImmutableDictionary.Create<string, Guid>(
        StringComparer.Ordinal);
    private readonly HashSet<string> _topicsGone = new(StringComparer.Ordinal);
    private readonly HashSet<Guid> _topicIdsGone = [];
    private readonly HashSet<string> _topicsMadeAnew = new(StringComparer.Ordinal);
    private long? _topicsCheckedAt;

    private bool FollowsTopics => Options.FollowsRecreatedTopics && Options.OffsetReset != OffsetReset.None;

    /// <summary>Asks for leaders and ids of all assigned topics, and acts on what is new.</summary>
    /// <returns>False when some leaders are still not known.</returns>
    private async Task<bool> LearnTopicsAsync(CancellationToken cancellationToken)
    {
        string[] topics;
        lock (_gate)
        {
            topics = [.. _assigned.Keys.Select(partition => partition.Topic).Distinct()];
        }

        var askedAt = Options.TimeProvider.GetTimestamp();
        var errors =
            await _cluster.RefreshAsync(topics, allowAutoTopicCreation: false, cancellationToken).ConfigureAwait(false);
        var isUnknown = false;
        lock (_gate)
        {
            _areLeadersStale = false;
            _topicsCheckedAt = askedAt;
            foreach ((_, var partition) in _assigned)
            {
                TakeTopicLocked(partition, _cluster.Metadata);
                isUnknown |= partition.LeaderId < 0;
                var error = errors.GetValueOrDefault(partition.Name.Topic);
                if (error == ErrorCode.UnknownTopicOrPartition)
                {
                    OnTopicGoneLocked(partition);
                }
                else if (ClusterErrors.Metadata(error) == Reaction.Report)
                {
                    OnRetryLocked(partition, error, Reaction.Report);
                }
            }
        }

        _readable.Set();
        return !isUnknown;
    }

    /// <summary>Takes over what metadata say of a partition: its leader, and whether its topic is still the
    /// same.</summary>
    private void TakeTopicLocked(AssignedPartition partition, ClusterMetadata metadata)
    {
        var topic = metadata.Topic(partition.Name.Topic);
        if (topic is not null && _topicIdsGone.Contains(topic.Id))
        {
            // No id is used twice: this is an old answer.
            return;
        }

        var known = metadata.PartitionOf(partition.Name);
        TakeLeaderLocked(partition, known);
        if (topic is null)
        {
            return;
        }

        if (known is null)
        {
            _cluster.Retries.Add(partition.Name.ToString(), ErrorCode.LeaderNotAvailable, "there is no such partition");
        }

        var isAnother = partition.TopicId != Guid.Empty && topic.Id != Guid.Empty
            && !topic.HasOrHadId(partition.TopicId);
        RememberTopicLocked(topic);
        partition.TopicId = topic.Id;
        if (isAnother)
        {
            StartAnewLocked(partition, topic);
        }
    }

    private void TakeLeaderLocked(AssignedPartition partition, PartitionMetadata? known)
    {
        var isFollowerGood = partition.Follower is { } follower && known?.LeaderEpoch == partition.LeaderEpoch
            && known.Isr.Contains(follower.NodeId) && MsSince(follower.NamedAt) < Options.MetadataAgeMsMax;
        if (!isFollowerGood)
        {
            partition.Follower = null;
        }

        partition.LeaderId = known?.LeaderId ?? -1;
        partition.LeaderEpoch = known?.LeaderEpoch ?? -1;
        if (known is not null && partition.IsOffline != (known.LeaderId < 0))
        {
            partition.IsOffline = known.LeaderId < 0;
            Options.Logger.LogWarning(
                "{Partition} {State}",
                partition.Name,
                partition.IsOffline ? $"{OffsetLookup.WhyOffline(known)}; waiting for it" : "has a leader again");
        }
    }

    private void RememberTopicLocked(TopicMetadata topic)
    {
        _topicsGone.Remove(topic.Name);
        var before = _topicIds.GetValueOrDefault(topic.Name);
        if (topic.Id == Guid.Empty || topic.Id == before)
        {
            return;
        }

        _topicIds = _topicIds.SetItem(topic.Name, topic.Id);
        if (before == Guid.Empty)
        {
            return;
        }

        _topicIdsGone.Add(before);
        if (topic.HasOrHadId(before))
        {
            Options.Logger.LogInformation("topic {Topic} was deleted and restored", topic.Name);
        }
        else if (FollowsTopics)
        {
            _topicsMadeAnew.Add(topic.Name);
            Options.Logger.LogWarning(
                "topic {Topic} was deleted and recreated: reading continues in the new one", topic.Name);
        }
    }

    private void StartAnewLocked(AssignedPartition partition, TopicMetadata topic)
    {
        if (FollowsTopics)
        {
            partition.StartAnew();

            // A restored topic has got its name back from the one that was read, and with it the group's offsets.
            if (topic.FormerIds.Count > 0 && Options.GroupId is not null)
            {
                partition.JumpToCommitted();
            }
        }
        else if (!partition.HasFailed)
        {
            FailLocked(partition, KafkaException.For(
                ErrorCode.UnknownTopicId,
                partition.Name.ToString(),
                "the topic was deleted and recreated while it was read"));
        }
    }

    private void OnTopicGoneLocked(AssignedPartition partition)
    {
        var topic = partition.Name.Topic;
        if (partition.TopicId == Guid.Empty)
        {
            // It has never been there, and may yet come.
            _cluster.Retries.Add($"topic {topic}", ErrorCode.UnknownTopicOrPartition);
            return;
        }

        if (FollowsTopics)
        {
            if (_topicsGone.Add(topic))
            {
                Options.Logger.LogWarning("topic {Topic} was deleted: waiting for it to be recreated", topic);
            }
        }
        else if (!partition.HasFailed)
        {
            FailLocked(partition, KafkaException.For(
                ErrorCode.UnknownTopicOrPartition, partition.Name.ToString(),
                "the topic was deleted while it was read"));
        }
    }

    /// <summary>Where a partition starts that the group has committed nothing for. All records of a topic that was made
    /// anew are younger than this consumer, so that the end would leave out what it is here for.</summary>
    private StartPosition InitialPositionOfLocked(AssignedPartition partition, StartPosition wanted) =>
        _topicsMadeAnew.Contains(partition.Name.Topic) ? wanted.InNewTopic() : wanted;

    /// <summary>
    /// Leaves out offsets of topics that are no longer those that were read. Offsets are committed under a topic's
    /// name, and a group that starts where the old topic was would never see the first records of the new one.
    /// </summary>
    private async Task<IReadOnlyDictionary<TopicAndPartition, OffsetAndMetadata>> OfSameTopicsAsync(
        IReadOnlyDictionary<TopicAndPartition, OffsetAndMetadata> offsets,
        ImmutableDictionary<string, Guid> topicIds,
        bool isFreshNeeded,
        CancellationToken cancellationToken)
    {
        var isFresh = !isFreshNeeded && _topicsCheckedAt is { } checkedAt
            && MsSince(checkedAt) < TopicsCheckedAgeMsMax;
        if (!isFresh)
        {
            await LearnTopicsAsync(cancellationToken).ConfigureAwait(false);
            // What was learnt here is for the loop to act on: it looks for leaders and first offsets.
            _upkeepWake.Set();
        }

        var latest = _topicIds;
        return ReferenceEquals(latest, topicIds) ? offsets : offsets
            .Where(item => !topicIds.TryGetValue(item.Key.Topic, out var id) || latest[item.Key.Topic] == id
                || _cluster.Metadata.Topic(item.Key.Topic)?.FormerIds.Contains(id) == true)
            .ToDictionary();
    }
}
