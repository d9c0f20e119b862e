using FastLog.Broker.Requests;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;

namespace FastLog.Broker.Topics;

/// <summary>
/// Tells clients who leads the partitions that they came to the wrong broker for, and where that broker listens, so
/// that they need not ask for metadata first (KIP-951).
/// </summary>
/// <param name="view">Knows the leaders.</param>
public sealed class LeaderHints(IBrokerView view)
{
    private const short ProduceVersionMin = 10;
    private const short FetchVersionMin = 16;

    /// <summary>Whether an error is one that the client is helped out of by knowing the leader.</summary>
    public static bool Helps(ErrorCode error) => error is ErrorCode.NotLeaderOrFollower or ErrorCode.FencedLeaderEpoch;

    /// <summary>A leader that sends clients away without knowing its successor ends the connection too. Else they would
    /// ask it who leads, and be sent here again.</summary>
    public static void CloseIfTurnedAway(Partition? partition, in RequestContext context)
    {
        if (partition is { TurnedAway: not TurnedAway.Nobody, Failure: ErrorCode.None })
        {
            context.Connection.CloseWhenAnswered(
                "this broker has given up leadership of the partition and does not know the new leader, so the client "
                + "must ask another broker");
        }
    }

    /// <summary>Completes a response in which a partition is led elsewhere.</summary>
    /// <param name="response">The response.</param>
    /// <param name="context">Its request.</param>
    /// <param name="findNewer">What an entry's replica knows of the partition; null to go by the image.</param>
    public void AddTo(
        ProduceResponse response,
        in RequestContext context,
        Func<ProduceResponse.PartitionProduceResponse, PartitionImage?>? findNewer = null)
    {
        if (context.Version < ProduceVersionMin)
        {
            return;
        }

        var image = view.Image;
        foreach (var topic in response.Responses)
        {
            foreach (var partition in topic.PartitionResponses)
            {
                var known = findNewer?.Invoke(partition) ?? image.FindPartition(topic.Name, partition.Index);
                if (FindLeader(known, partition.ErrorCode) is not { } leader)
                {
                    continue;
                }

                (partition.CurrentLeader.LeaderId, partition.CurrentLeader.LeaderEpoch) = leader;
                if (response.NodeEndpoints.All(known => known.NodeId != leader.Id)
                    && ShownBrokers.Find(image, leader.Id, context.Connection.ListenerName) is var (broker, endPoint))
                {
                    var node = response.NodeEndpoints.Add();
                    (node.NodeId, node.Host, node.Port) = (broker.Id, endPoint.Host, endPoint.Port);
                    node.Rack = broker.Rack;
                }
            }
        }
    }

    /// <summary>Completes a response in which a partition is led elsewhere, or in another epoch.</summary>
    public void AddTo(FetchResponse response, in RequestContext context)
    {
        if (context.Version < FetchVersionMin)
        {
            return;
        }

        var image = view.Image;
        foreach (var topic in response.Responses)
        {
            foreach (var partition in topic.Partitions)
            {
                var known = image.FindTopic(topic.TopicId)?.FindPartition(partition.PartitionIndex);
                if (FindLeader(known, partition.ErrorCode) is not { } leader)
                {
                    continue;
                }

                (partition.CurrentLeader.LeaderId, partition.CurrentLeader.LeaderEpoch) = leader;
                if (response.NodeEndpoints.All(node => node.NodeId != leader.Id)
                    && ShownBrokers.Find(image, leader.Id, context.Connection.ListenerName) is var (broker, endPoint))
                {
                    var node = response.NodeEndpoints.Add();
                    (node.NodeId, node.Host, node.Port) = (broker.Id, endPoint.Host, endPoint.Port);
                    node.Rack = broker.Rack;
                }
            }
        }
    }

    /// <summary>Says of every partition of a ShareFetch who leads it, if that helps, and else -1.</summary>
    public void AddTo(ShareFetchResponse response, in RequestContext context)
    {
        var image = view.Image;
        foreach (var topic in response.Responses)
        {
            foreach (var partition in topic.Partitions)
            {
                var known = image.FindTopic(topic.TopicId)?.FindPartition(partition.PartitionIndex);
                var (id, epoch) = FindLeader(known, partition.ErrorCode)
                    ?? FindLeader(known, partition.AcknowledgeErrorCode) ?? (-1, -1);
                (partition.CurrentLeader.LeaderId, partition.CurrentLeader.LeaderEpoch) = (id, epoch);
                if (id >= 0 && response.NodeEndpoints.All(node => node.NodeId != id)
                    && ShownBrokers.Find(image, id, context.Connection.ListenerName) is var (broker, at))
                {
                    response.NodeEndpoints.Add(
                        new() { NodeId = id, Host = at.Host, Port = at.Port, Rack = broker.Rack });
                }
            }
        }
    }

    /// <summary>Says of every partition of a ShareAcknowledge who leads it, if that helps, and else -1.</summary>
    public void AddTo(ShareAcknowledgeResponse response, in RequestContext context)
    {
        var image = view.Image;
        foreach (var topic in response.Responses)
        {
            foreach (var partition in topic.Partitions)
            {
                var known = image.FindTopic(topic.TopicId)?.FindPartition(partition.PartitionIndex);
                var (id, epoch) = FindLeader(known, partition.ErrorCode) ?? (-1, -1);
                (partition.CurrentLeader.LeaderId, partition.CurrentLeader.LeaderEpoch) = (id, epoch);
                if (id >= 0 && response.NodeEndpoints.All(node => node.NodeId != id)
                    && ShownBrokers.Find(image, id, context.Connection.ListenerName) is var (broker, at))
                {
                    response.NodeEndpoints.Add(
                        new() { NodeId = id, Host = at.Host, Port = at.Port, Rack = broker.Rack });
                }
            }
        }
    }

    private (int Id, int Epoch)? FindLeader(PartitionImage? partition, ErrorCode error)
    {
        if (partition is not { Leader: >= 0 } || !Helps(error))
        {
            return null;
        }

        // A replica follows a change just before the image shows it: whoever led until then is no help.
        return error == ErrorCode.NotLeaderOrFollower && partition.Leader == view.NodeId
            ? null
            : (partition.Leader, partition.LeaderEpoch);
    }
}
