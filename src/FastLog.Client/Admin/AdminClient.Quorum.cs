using FastLog.Client.Errors;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Client;

/// <content>The metadata quorum, and who belongs to it and to the cluster.</content>
public sealed partial class AdminClient
{
    private const string MetadataTopic = "__cluster_metadata";

    /// <summary>The quorum that keeps the metadata.</summary>
    /// <exception cref="KafkaException">The broker cannot say: UnsupportedVersion, NotLeaderOrFollower, ...</exception>
    public Task<QuorumDescription> DescribeQuorumAsync(CancellationToken cancellationToken = default)
    {
        var request = new DescribeQuorumRequest();
        var topic = request.Topics.Add();
        topic.TopicName = MetadataTopic;
        topic.Partitions.Add();
        return RetryAsync(
            AdminErrors.Read,
            async () =>
            {
                var connection = await _cluster.InformedAsync(cancellationToken).ConfigureAwait(false);
                var response = await connection.RequestAsync(request, cancellationToken).ConfigureAwait(false);
                ThrowOnError(response.ErrorCode, "quorum", response.ErrorMessage);
                var quorum = response.Topics[0].Partitions[0];
                ThrowOnError(quorum.ErrorCode, "quorum", quorum.ErrorMessage);
                return new QuorumDescription(
                    quorum.LeaderId,
                    quorum.LeaderEpoch,
                    quorum.HighWatermark,
                    [.. quorum.CurrentVoters.Select(ToReplica)],
                    [.. quorum.Observers.Select(ToReplica)])
                {
                    Nodes = [.. response.Nodes.Select(ToNode)],
                };
            },
            cancellationToken);
    }

    /// <summary>Makes a controller that follows the metadata log a voter of the quorum (KIP-853).</summary>
    /// <param name="nodeId">Its node id.</param>
    /// <param name="directoryId">The id of the directory with its metadata log.</param>
    /// <param name="listeners">Where the other controllers reach it.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="KafkaException">DuplicateVoter, RequestTimedOut when it does not catch up or another change is
    /// under way, UnsupportedVersion when the quorum's voters are fixed, ...</exception>
    public async Task AddRaftVoterAsync(
        int nodeId,
        Guid directoryId,
        IReadOnlyCollection<ControllerListener> listeners,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(listeners);
        var request = new AddRaftVoterRequest
        {
            ClusterId = null,
            TimeoutMs = _options.RequestTimeoutMs,
            VoterId = nodeId,
            VoterDirectoryId = directoryId,
        };
        foreach (var (name, endpoint) in listeners)
        {
            var listener = request.Listeners.Add();
            listener.Name = name;
            listener.Host = endpoint.Host;
            listener.Port = (ushort)endpoint.Port;
        }

        await ChangeAsync(
            request, static answer => (answer.ErrorCode, answer.ErrorMessage), $"controller {nodeId}",
            cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Takes a voter out of the quorum; it goes on as one that only follows (KIP-853).</summary>
    /// <param name="nodeId">Its node id.</param>
    /// <param name="directoryId">The id of the directory with its metadata log.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="KafkaException">VoterNotFound, RequestTimedOut when another change is under way,
    /// UnsupportedVersion when the quorum's voters are fixed, ...</exception>
    public Task RemoveRaftVoterAsync(int nodeId, Guid directoryId, CancellationToken cancellationToken = default) =>
        ChangeAsync(
            new RemoveRaftVoterRequest { ClusterId = null, VoterId = nodeId, VoterDirectoryId = directoryId },
            static answer => (answer.ErrorCode, answer.ErrorMessage),
            $"controller {nodeId}",
            cancellationToken);

    /// <summary>Forgets a broker that does not come back. One that runs registers again.</summary>
    /// <param name="brokerId">Its node id.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="KafkaException">BrokerIdNotRegistered, ...</exception>
    public Task UnregisterBrokerAsync(int brokerId, CancellationToken cancellationToken = default) => ChangeAsync(
        new UnregisterBrokerRequest { BrokerId = brokerId },
        static answer => (answer.ErrorCode, answer.ErrorMessage),
        $"broker {brokerId}",
        cancellationToken);

    private static QuorumReplica ToReplica(DescribeQuorumResponse.ReplicaState replica) => new(
        replica.ReplicaId,
        replica.ReplicaDirectoryId,
        replica.LogEndOffset,
        replica.LastFetchTimestamp,
        replica.LastCaughtUpTimestamp);

    private static QuorumNode ToNode(DescribeQuorumResponse.Node node) => new(
        node.NodeId,
        [
            .. node.Listeners.Select(listener =>
                new ControllerListener(listener.Name, new BrokerEndpoint(listener.Host, listener.Port))),
        ]);
}
