using FastLog.Broker.Authorization;
using FastLog.Broker.Requests;
using FastLog.Broker.Topics;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication;
using FastLog.Replication.Partitions;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Fetching;

/// <summary>
/// ListOffsets: earliest, latest, the record with the highest timestamp, or the first record at or after a time.
/// Offsets at or past the high watermark (or the last stable offset, read_committed) are not shown.
/// </summary>
internal sealed class ListOffsetsHandler(ReplicaRegistry replicas, Func<Rivals> rivals)
    : RequestHandler<ListOffsetsRequest, ListOffsetsResponse>
{
    private const sbyte ReadCommitted = 1;
    private const short LeaderEpochVersionMin = 4;
    private const short NotAvailableVersionMin = 5;

    protected override RequestPhase WaitsIn => RequestPhase.Disk;

    protected override bool IsOfNode(ListOffsetsRequest request) => request.ReplicaId >= 0;

    internal override async ValueTask<ListOffsetsResponse> HandleAsync(
        RequestContext context, ListOffsetsRequest request)
    {
        context.NoteConsumer();
        var response = new ListOffsetsResponse();
        List<Task> searches = [];
        var askedTwice = DuplicatesOf(request);
        foreach (var topic in request.Topics)
        {
            var topicEntry = response.Topics.Add();
            topicEntry.Name = topic.Name;
            var refusal = context.Check(AclResourceType.Topic, topic.Name);
            foreach (var asked in topic.Partitions)
            {
                var entry = topicEntry.Partitions.Add();
                entry.PartitionIndex = asked.PartitionIndex;
                entry.ErrorCode = refusal != ErrorCode.None ? refusal
                    : askedTwice.Contains((topic.Name, asked.PartitionIndex))
                        ? ErrorCode.InvalidRequest
                    : ErrorCode.None;
                if (entry.ErrorCode == ErrorCode.None)
                {
                    // Those that need a disk or the object store wait side by side.
                    searches.Add(AnswerAsync(topic.Name, asked, request, context, entry));
                }
            }
        }

        await Task.WhenAll(searches).ConfigureAwait(false);
        return response;
    }

    private async Task AnswerAsync(
        string topic,
        ListOffsetsRequest.ListOffsetsPartition asked,
        ListOffsetsRequest request,
        RequestContext context,
        ListOffsetsResponse.ListOffsetsPartitionResponse entry)
    {
        var version = context.Version;
        var partition = replicas.Find(topic, asked.PartitionIndex);
        entry.ErrorCode = partition is null
            ? replicas.WhyMissing(topic, asked.PartitionIndex)
            : Check(partition, asked, request, version);
        if (entry.ErrorCode == ErrorCode.NotLeaderOrFollower)
        {
            // A consumer that starts at the end never fetches here, so it is sent away now.
            LeaderHints.CloseIfTurnedAway(partition, context);
        }

        if (entry.ErrorCode != ErrorCode.None)
        {
            return;
        }

        var isolation = request.ReplicaId >= 0 ? ReadIsolation.Follower
            : request.IsolationLevel == ReadCommitted ? ReadIsolation.ReadCommitted
            : ReadIsolation.ReadUncommitted;
        (entry.ErrorCode, var found) =
            await partition!.FindOffsetAsync(asked.Timestamp, isolation, request.TimeoutMs).ConfigureAwait(false);
        entry.Timestamp = found.TimestampMs;
        entry.Offset = found.Offset;
        if (version >= LeaderEpochVersionMin)
        {
            entry.LeaderEpoch = found.LeaderEpoch;
        }
    }

    private ErrorCode Check(
        Partition partition, ListOffsetsRequest.ListOffsetsPartition asked, ListOffsetsRequest request, short version)
    {
        var error = partition.CheckLeaderEpoch(asked.CurrentLeaderEpoch);
        if (error != ErrorCode.None)
        {
            return error;
        }

        if (!IsKnownInVersion(asked.Timestamp, version))
        {
            return ErrorCode.UnsupportedVersion;
        }

        var isStart = asked.Timestamp is OffsetQueries.Earliest or OffsetQueries.EarliestLocal;
        if (request.ReplicaId < 0 && !isStart && partition.MayBeReplaced(rivals()))
        {
            return ErrorCode.NotLeaderOrFollower;
        }

        if (request.ReplicaId < 0 && !isStart && !partition.HasCommittedEpoch)
        {
            // A new leader: a lower offset than the one before told would look like lost records.
            return version >= NotAvailableVersionMin ? ErrorCode.OffsetNotAvailable : ErrorCode.LeaderNotAvailable;
        }

        return ErrorCode.None;
    }

    private static bool IsKnownInVersion(long timestamp, short version) => timestamp switch
    {
        >= OffsetQueries.Earliest => true,
        OffsetQueries.MaxTimestamp => version >= 7,
        OffsetQueries.EarliestLocal => version >= 8,
        OffsetQueries.LatestTiered => version >= 9,
        OffsetQueries.EarliestPendingUpload => version >= 11,
        _ => false,
    };

    private static HashSet<(string, int)> DuplicatesOf(ListOffsetsRequest request)
    {
        var seen = new HashSet<(string, int)>();
        var twice = new HashSet<(string, int)>();
        foreach (var topic in request.Topics)
        {
            foreach (var partition in topic.Partitions)
            {
                if (!seen.Add((topic.Name, partition.PartitionIndex)))
                {
                    twice.Add((topic.Name, partition.PartitionIndex));
                }
            }
        }

        return twice;
    }
}
