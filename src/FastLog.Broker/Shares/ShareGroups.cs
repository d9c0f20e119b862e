using FastLog.Broker.Coordinators;
using FastLog.Coordination;
using FastLog.Coordination.Runtime;
using FastLog.Coordination.Share;
using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Protocol;

namespace FastLog.Broker.Shares;

/// <summary>
/// Stands between the group coordinator and the share coordinators: creates and deletes the state that a group's record
/// says is pending. What is cut short is taken up by the group's next heartbeat, reset or deletion.
/// </summary>
public sealed class ShareGroups(CoordinatorContext context, GroupCoordinator groups, ShareStateStore store)
{
    private readonly Dictionary<string, Task<ErrorCode>> _underWay = new(StringComparer.Ordinal);
    private bool _usedKafkaRecords = FeatureLevels.UsesKafkaShareRecords(context.Node.Image);

    /// <summary>An error of a share coordinator, as the clients of a group coordinator know it.</summary>
    public static ErrorCode ForClients(ErrorCode error) =>
        error == ErrorCode.RequestTimedOut ? ErrorCode.CoordinatorNotAvailable : error;

    /// <summary>Why share groups cannot be used in this cluster; null when they can.</summary>
    public string? WhyUnsupported() =>
        context.Node.Image.Brokers.ToArray().FirstOrDefault(LacksShareGroups) is { } broker
            ? $"Broker {broker.Id} does not support share groups ({FeatureLevels.ShareVersion} 1); all brokers must."
            : null;

    /// <summary>One turn of the shard that keeps a group.</summary>
    public Task<ShareTopicsAnswer> AskAsync(string groupId, Func<ShareProtocol, Turn, ShareTopicsAnswer> decide) =>
        groups.Shards.AskAsync<ShareTopicsAnswer>(
            groupId,
            (shard, turn, reply) => turn.Answer(reply, decide(shard.ShareProtocol, turn)),
            ShardAnswer.Failed<ShareTopicsAnswer>);

    public Task<ShareTopicsAnswer> TopicsOfAsync(string groupId) =>
        AskAsync(groupId, (protocol, _) => protocol.TopicsOf(groupId));

    /// <summary>Completes when nothing is pending for a group, or with the error that prevents it.</summary>
    public async Task<ErrorCode> ReconcileAsync(string groupId)
    {
        while (true)
        {
            var answer = await TopicsOfAsync(groupId).ConfigureAwait(false);
            if (answer.Error != ErrorCode.None || !answer.Topics.Any(topic => topic.IsPending))
            {
                return answer.Error;
            }

            if (await JoinRoundAsync(groupId).ConfigureAwait(false) is not ErrorCode.None and var error)
            {
                return error;
            }
        }
    }

    /// <summary>Deletes the state that a group without members has for some topics.</summary>
    /// <returns>The topics that it had before.</returns>
    public async Task<ShareTopicsAnswer> DeleteStateAsync(string groupId, Func<Guid, bool> isToGo)
    {
        var answer = await AskAsync(groupId, (protocol, turn) => protocol.BeginDeletion(turn, groupId, isToGo))
            .ConfigureAwait(false);
        if (answer.Error == ErrorCode.None)
        {
            answer.Error = await ReconcileAsync(groupId).ConfigureAwait(false);
        }

        return answer;
    }

    /// <summary>Deletes, in the background, the state that any group has for topics that are gone, and hands
    /// that of restored topics on.</summary>
    public void DeleteTopics(IReadOnlySet<Guid> topicIds) => groups.Shards.RunForAll((shard, turn, groupId) =>
    {
        if (shard.ShareProtocol.MarkDeleting(turn, groupId, topicIds.Contains)
            || shard.ShareProtocol.FollowRestores(turn, groupId))
        {
            turn.Answer(_ => NodeEnvironment.Current.Run(() => ReconcileAsync(groupId)), new ShardAnswer());
        }
    });

    /// <summary>Has the groups migrated whose records are not those that the cluster asks for now.</summary>
    public void FollowShareVersion()
    {
        if (FeatureLevels.UsesKafkaShareRecords(context.Node.Image) != _usedKafkaRecords)
        {
            _usedKafkaRecords = !_usedKafkaRecords;
            groups.Shards.RunForAll((shard, turn, groupId) => shard.ShareProtocol.FollowShareVersion(turn, groupId));
        }
    }

    private bool LacksShareGroups(BrokerImage broker) =>
        !broker.IsFenced && broker.Id != context.Node.NodeId
        && !broker.Features.Any(feature => feature is { Name: FeatureLevels.ShareVersion, MaxLevel: > 0 });

    // One round at a time for a group, so that a deletion does not overtake the creation that follows it.
    private Task<ErrorCode> JoinRoundAsync(string groupId)
    {
        lock (_underWay)
        {
            return _underWay.GetValueOrDefault(groupId)
                ?? (_underWay[groupId] = NodeEnvironment.Current.Run(() => RunRoundAsync(groupId)));
        }
    }

    private async Task<ErrorCode> RunRoundAsync(string groupId)
    {
        try
        {
            var answer = await TopicsOfAsync(groupId).ConfigureAwait(false);
            var pending = answer.Topics.Where(topic => topic.IsPending).ToHashSet();
            if (answer.Error != ErrorCode.None)
            {
                return answer.Error;
            }

            var steps = await Task.WhenAll(pending.SelectMany(topic => Begin(groupId, topic))).ConfigureAwait(false);
            if (Array.Find(steps, error => error != ErrorCode.None) is not ErrorCode.None and var failure)
            {
                return ForClients(failure);
            }

            answer = await AskAsync(groupId, (protocol, turn) =>
            {
                protocol.Complete(turn, groupId, pending);
                return new();
            }).ConfigureAwait(false);
            if (pending.Any(topic => context.Node.Image.Deletions.Before(topic.Id).Any()))
            {
                DeleteTopics(new HashSet<Guid>());
            }

            return answer.Error;
        }
        finally
        {
            lock (_underWay)
            {
                _underWay.Remove(groupId);
            }
        }
    }

    private IEnumerable<Task<ErrorCode>> Begin(string groupId, ShareTopic topic)
    {
        // Kafka's record of a topic that is being deleted does not have its partitions.
        var count = topic.IsDeleting
            ? Math.Max(topic.PartitionsCount, context.Node.Image.FindTopic(topic.Id)?.PartitionsCount ?? 0)
            : topic.PartitionsCount;
        return Enumerable.Range(0, count)
            .Skip(topic.IsDeleting ? 0 : topic.InitializedCount)
            .Select(index => StepAsync(new(groupId, topic.Id, index), topic));
    }

    /// <summary>Gives a restored topic's partition the state that it had; null if it had none.</summary>
    private async Task<ShareStateAnswer?> TakeOverAsync(SharePartitionKey key, int stateEpoch)
    {
        foreach (var deletion in context.Node.Image.Deletions.Before(key.TopicId))
        {
            // The highest epoch fences a leader that has yet to hear of the deletion.
            var old = await store.ReadAsync(key with { TopicId = deletion.Id }, int.MaxValue).ConfigureAwait(false);
            if (old.Error is not (ErrorCode.None or ErrorCode.InvalidRequest))
            {
                return old;
            }

            if (old.State.StartOffset != ShareState.NoOffset)
            {
                var made = await store.InitializeAsync(key, stateEpoch, old.State.StartOffset).ConfigureAwait(false);
                var state = old.State with { StateEpoch = stateEpoch, LeaderEpoch = 0 };
                return made.Error == ErrorCode.None ? await store.WriteAsync(key, state).ConfigureAwait(false) : made;
            }
        }

        return null;
    }

    private async Task<ErrorCode> StepAsync(SharePartitionKey key, ShareTopic topic)
    {
        // A pending partition keeps an offset that it has: Kafka initializes single partitions when they are reset.
        var asked = topic.IsDeleting ? store.DeleteAsync(key) : store.SummarizeAsync(key);
        var answer = await asked.ConfigureAwait(false);
        if (!topic.IsDeleting && answer is { Error: ErrorCode.None, State.StartOffset: ShareState.NoOffset })
        {
            // Partitions that are added to a topic start at their beginning: "latest" would skip their first records.
            var startOffset = topic.InitializedCount > 0 ? 0 : ShareState.NoOffset;
            answer = await TakeOverAsync(key, topic.StateEpoch).ConfigureAwait(false)
                ?? await store.InitializeAsync(key, topic.StateEpoch, startOffset).ConfigureAwait(false);
        }

        return answer.Error switch
        {
            // It was reset meanwhile, so it has its state.
            ErrorCode.FencedStateEpoch => ErrorCode.None,
            // Kafka's share coordinators refuse a deleted topic, and delete its state themselves.
            ErrorCode.UnknownTopicOrPartition when context.Node.Image.FindTopic(key.TopicId) is null => ErrorCode.None,
            _ => answer.Error,
        };
    }
}
