using FastLog.Network;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Client.Tests.Fakes;

/// <content>The metadata quorum, led by the last node.</content>
internal sealed partial class FakeBroker
{
    private const sbyte ControllerEndpoints = 2;

    /// <summary>Null for a node that tells no versions, as one of Kafka.</summary>
    public string? SoftwareVersion { get; set; }

    private bool IsLeader => NodeId == _cluster.Brokers[^1].NodeId;

    private bool AnswerQuorum(RequestHeader header, IRequest request, PendingResponse response)
    {
        switch (request)
        {
            case DescribeClusterRequest describe:
                Complete(header, DescribeCluster(describe), response);
                break;
            case DescribeQuorumRequest:
                Complete(header, DescribeQuorum(), response);
                break;
            case AddRaftVoterRequest add:
                _cluster.AddedVoter = add;
                Complete(header, new AddRaftVoterResponse { ErrorCode = ErrorIfFollower() }, response);
                break;
            case RemoveRaftVoterRequest remove:
                _cluster.RemovedVoter = remove;
                Complete(header, new RemoveRaftVoterResponse { ErrorCode = ErrorIfFollower() }, response);
                break;
            case UnregisterBrokerRequest unregister:
                Complete(
                    header,
                    new UnregisterBrokerResponse
                    {
                        ErrorCode = _cluster.Brokers.Any(broker => broker.NodeId == unregister.BrokerId)
                            ? ErrorCode.None
                            : ErrorCode.BrokerIdNotRegistered,
                        ErrorMessage = "",
                    },
                    response);
                break;
            default:
                return false;
        }

        return true;
    }

    private ErrorCode ErrorIfFollower() => IsLeader ? ErrorCode.None : ErrorCode.NotController;

    private DescribeClusterResponse DescribeCluster(DescribeClusterRequest request)
    {
        if (request.EndpointType == ControllerEndpoints != _cluster.AreControllers)
        {
            return new DescribeClusterResponse { ErrorCode = ErrorCode.MismatchedEndpointType, ClusterId = "" };
        }

        var answer = new DescribeClusterResponse { ClusterId = "fake", ControllerId = _cluster.Brokers[^1].NodeId };
        foreach (var node in _cluster.Brokers)
        {
            var described = answer.Brokers.Add();
            (described.BrokerId, described.Host, described.Port) =
                (node.NodeId, node.EndPoint.Address.ToString(), node.EndPoint.Port);
        }

        if (request.IncludeBuilds && SoftwareVersion is not null)
        {
            answer.Builds.Add(new() { NodeId = NodeId, SoftwareVersion = SoftwareVersion });
        }

        return answer;
    }

    private DescribeQuorumResponse DescribeQuorum()
    {
        var answer = new DescribeQuorumResponse { ErrorMessage = "" };
        var topic = answer.Topics.Add();
        topic.TopicName = "__cluster_metadata";
        var partition = topic.Partitions.Add();
        partition.ErrorMessage = "";
        partition.ErrorCode = IsLeader ? ErrorCode.None : ErrorCode.NotLeaderOrFollower;
        partition.LeaderId = NodeId;
        foreach (var node in _cluster.Brokers)
        {
            partition.CurrentVoters.Add().ReplicaId = node.NodeId;
            var described = answer.Nodes.Add();
            described.NodeId = node.NodeId;
            var listener = described.Listeners.Add();
            (listener.Name, listener.Host, listener.Port) = ("CONTROLLER", "h", (ushort)(9000 + node.NodeId));
        }

        return answer;
    }
}
