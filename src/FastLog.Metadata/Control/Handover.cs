using FastLog.Metadata.Images;
using FastLog.Protocol.Messages;

namespace FastLog.Metadata.Control;

/// <summary>
/// Puts off a decision that replaces working leaders until their followers have all that was acknowledged with acks=1.
/// It asks the leaders in the metadata, and they answer in their heartbeats. A state machine for one decision, which is
/// made again until it passes.
/// </summary>
/// <param name="startedMs">When the decision was first wanted.</param>
public sealed class Handover(long startedMs)
{
    /// <summary>A leader that is not ready by then is replaced all the same: it may be the reason for the
    /// change.</summary>
    public const int WaitMsMax = 5_000;

    private readonly Dictionary<(Guid TopicId, int Index, int LeaderEpoch), int> _askedEpochs = [];

    /// <summary>Whether the decision was put off last time.</summary>
    public bool IsWaiting { get; private set; }

    /// <summary>The decision itself when its leaders are ready; else the records that ask them.</summary>
    public Decision<TResult> Prepare<TResult>(
        Decision<TResult> decision, MetadataImage image, BrokerSessions sessions, long nowMs)
    {
        IsWaiting = false;
        if (nowMs - startedMs >= WaitMsMax)
        {
            return decision;
        }

        List<MetadataRecord> requests = [];
        foreach (var change in decision.Records.Select(record => record.Record).OfType<PartitionChangeRecord>())
        {
            var (topicId, index) = (change.TopicId, change.PartitionId);
            var partition = image.FindTopic(topicId)!.Partitions[index];
            if (change.Leader < 0
                || change.Leader == partition.Leader
                || image.FindBroker(partition.Leader) is not { HandsOver: true } leader)
            {
                continue;
            }

            var key = (topicId, index, partition.LeaderEpoch);
            if (_askedEpochs.TryAdd(key, partition.PartitionEpoch + 1))
            {
                var request = new PartitionChangeRecord { TopicId = topicId, PartitionId = index };
                request.AsksForHandover = true;
                PartitionRecords.SetSuccession(request, partition.Succession);
                requests.Add(RecordVersions.Versioned(request));
            }

            var readyEpoch = sessions.FindReport(leader, topicId, index, partition.LeaderEpoch)?.HandoverEpoch ?? -1;
            IsWaiting |= readyEpoch < _askedEpochs[key];
        }

        return IsWaiting ? new(requests, decision.Result) : decision;
    }
}
