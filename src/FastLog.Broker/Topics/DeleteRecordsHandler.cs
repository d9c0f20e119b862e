using FastLog.Broker.Authorization;
using FastLog.Broker.Changes;
using FastLog.Broker.Delayed;
using FastLog.Broker.Requests;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;
using FastLog.Security.Authorization;
using static System.FormattableString;

namespace FastLog.Broker.Topics;

/// <summary>
/// DeleteRecords: raises the log start offset. Answered when the new start is on disk here, and followers that are
/// alive have it too, or the time is up.
/// </summary>
internal sealed class DeleteRecordsHandler(ReplicaRegistry replicas, TimerWheel wheel, ChangeReporter? changes = null)
    : RequestHandler<DeleteRecordsRequest, DeleteRecordsResponse>
{
    private const long HighWatermark = -1;

    protected override RequestPhase WaitsIn => RequestPhase.Disk;

    internal override async ValueTask<DeleteRecordsResponse> HandleAsync(
        RequestContext context, DeleteRecordsRequest request)
    {
        var response = new DeleteRecordsResponse();
        List<Task<(string Topic, string? Deleted)>> waits = [];
        foreach (var topic in request.Topics)
        {
            var topicEntry = response.Topics.Add();
            topicEntry.Name = topic.Name;
            var refusal = context.Check(AclResourceType.Topic, topic.Name);
            if (refusal == ErrorCode.None && InternalTopics.IsInternal(topic.Name))
            {
                refusal = ErrorCode.InvalidTopicException;
            }

            foreach (var asked in topic.Partitions)
            {
                var entry = topicEntry.Partitions.Add();
                entry.PartitionIndex = asked.PartitionIndex;
                entry.LowWatermark = -1;
                entry.ErrorCode = refusal;
                if (refusal == ErrorCode.None)
                {
                    // All of them wait side by side.
                    waits.Add(DeleteAsync(topic.Name, asked, request.TimeoutMs, entry));
                }
            }
        }

        var made =
            from one in await Task.WhenAll(waits).ConfigureAwait(false)
            where one.Deleted is not null
            group one.Deleted! by one.Topic into topic
            let isOfStreams = topic.Key.EndsWith("-repartition", StringComparison.Ordinal)
            let kind = isOfStreams ? ChangeKinds.RepartitionTrimmed : ChangeKinds.RecordsDeleted
            select new Change(kind, Change.TopicType, topic.Key, [.. topic]);
        await (changes?.ReportAsync(context, made) ?? Task.CompletedTask).ConfigureAwait(false);
        return response;
    }

    // Tells the history what was deleted: a deletion that has timed out is under way all the same.
    private async Task<(string Topic, string? Deleted)> DeleteAsync(
        string topic,
        DeleteRecordsRequest.DeleteRecordsPartition asked,
        int timeoutMs,
        DeleteRecordsResponse.DeleteRecordsPartitionResult entry)
    {
        if (replicas.Find(topic, asked.PartitionIndex) is not { } partition)
        {
            entry.ErrorCode = replicas.WhyMissing(topic, asked.PartitionIndex);
            return (topic, null);
        }

        var start = asked.Offset == HighWatermark ? partition.HighWatermark : asked.Offset;
        var before = partition.LogStartOffset;
        entry.ErrorCode = await partition.DeleteRecordsAsync(start, timeoutMs).ConfigureAwait(false);
        var deleted = before < start && entry.ErrorCode is (ErrorCode.None or ErrorCode.RequestTimedOut)
            ? Invariant($"partition {asked.PartitionIndex}: offsets {before} to {start - 1}")
            : null;
        if (entry.ErrorCode != ErrorCode.None)
        {
            return (topic, deleted);
        }

        var wait = new LogStartWait();
        if (partition.TryWaitForLowWatermark(wait, start))
        {
            wheel.Schedule(wait, Math.Max(0, timeoutMs));
            entry.ErrorCode = await wait.Done.ConfigureAwait(false);
            wheel.Cancel(wait);
            partition.RemoveWaiter(wait);
        }

        entry.LowWatermark = partition.LowWatermark;
        return (topic, deleted);
    }
}
