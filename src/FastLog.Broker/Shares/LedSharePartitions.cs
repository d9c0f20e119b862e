using System.Collections.Concurrent;
using FastLog.Broker.Authorization;
using FastLog.Broker.Coordinators;
using FastLog.Broker.Requests;
using FastLog.Broker.Topics;
using FastLog.Coordination.Share;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Shares;

/// <summary>
/// The share partitions that this broker serves. One is loaded by its first fetch, and stays until its partition is led
/// elsewhere or its state is reset or deleted.
/// </summary>
public sealed class LedSharePartitions(CoordinatorContext context, ShareStateStore store)
{
    private readonly ConcurrentDictionary<SharePartitionKey, LedSharePartition> _led = [];
    private readonly Lock _opening = new();

    public IEnumerable<LedSharePartition> All => _led.Select(entry => entry.Value);

    /// <summary>Why the sender of a request cannot use a partition here; None when it can.</summary>
    public ErrorCode Check(in RequestContext request, SharePartitionKey key)
    {
        var node = context.Node;
        if (node.Image.FindTopic(key.TopicId) is not { } topic)
        {
            return ErrorCode.UnknownTopicId;
        }

        var refusal = request.Check(AclResourceType.Topic, topic.Name);
        var led = node.Replicas.Find(key.TopicId, key.Partition);
        if (refusal == ErrorCode.None && led is { IsLeftBehind: true })
        {
            LeaderHints.CloseIfTurnedAway(led, request);
            return ErrorCode.NotLeaderOrFollower;
        }

        return refusal != ErrorCode.None ? refusal
            : context.Stopping.IsCancellationRequested ? ErrorCode.NotLeaderOrFollower
            : led?.Failure ?? node.Replicas.WhyMissing(key.TopicId, key.Partition);
    }

    /// <summary>The share partition; null when it is not led here, or no share group has any state.</summary>
    public LedSharePartition? Open(SharePartitionKey key)
    {
        lock (_opening)
        {
            // One of an earlier leadership closes, and makes room.
            _led.GetValueOrDefault(key)?.Refresh();
            return context.Node.Replicas.Find(key.TopicId, key.Partition) is { } partition
                && context.Node.Image.FindTopic(InternalTopics.ShareGroupState) is not null
                && !context.Stopping.IsCancellationRequested
                    ? _led.GetOrAdd(key, _ => new LedSharePartition(key, partition, context, store, Forget))
                    : null;
        }
    }

    /// <summary>Takes acknowledgements before it returns, and completes when they are durable.</summary>
    /// <param name="request">The request that has them.</param>
    /// <param name="key">Their share partition.</param>
    /// <param name="memberId">Their sender.</param>
    /// <param name="acknowledgements">Null for malformed ones.</param>
    public Task<ErrorCode> AcknowledgeAsync(
        in RequestContext request, SharePartitionKey key, string memberId, List<Acknowledgement>? acknowledgements)
    {
        var error = acknowledgements is null ? ErrorCode.InvalidRequest : Check(request, key);
        return error != ErrorCode.None || acknowledgements!.Count == 0
            ? Task.FromResult(error)
            : _led.GetValueOrDefault(key)?.AcknowledgeAsync(memberId, acknowledgements)
                ?? Task.FromResult(ErrorCode.InvalidRecordState);
    }

    /// <summary>Releases all that the member of a session holds.</summary>
    public void Release(ShareSession session, bool isOrderly)
    {
        foreach (var led in All.Where(led => led.Key.GroupId == session.GroupId))
        {
            led.Release(session.MemberId, isOrderly);
        }
    }

    /// <summary>Closes all, when the broker stops.</summary>
    public void CloseAll()
    {
        lock (_opening)
        {
            foreach (var led in All)
            {
                led.Dispose();
            }
        }
    }

    private void Forget(LedSharePartition led) => _led.TryRemove(KeyValuePair.Create(led.Key, led));
}
