using FastLog.Configs;
using FastLog.Metadata.Configs;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Replication;
using FastLog.Replication.Partitions;

namespace FastLog.Cluster.Node;

/// <summary>What coordinators use of the broker that they run on: a <see cref="ClusterNode"/>, or a simulated
/// one.</summary>
public interface IBrokerNode
{
    /// <inheritdoc cref="ClusterNode.NodeId"/>
    int NodeId { get; }

    /// <inheritdoc cref="ClusterNode.Metadata"/>
    MetadataPublisher Metadata { get; }

    /// <inheritdoc cref="ClusterNode.Replicas"/>
    ReplicaRegistry Replicas { get; }

    /// <inheritdoc cref="ClusterNode.LiveConfig"/>
    LiveBrokerConfig LiveConfig { get; }

    /// <inheritdoc cref="ClusterNode.Channel"/>
    IControllerChannel Channel { get; }

    /// <inheritdoc cref="ClusterNode.Image"/>
    MetadataImage Image => Metadata.Current;

    /// <inheritdoc cref="ClusterNode.Config"/>
    BrokerConfig Config => LiveConfig.In(Image);

    /// <inheritdoc cref="ClusterNode.Rivals"/>
    Rivals Rivals => Rivals.None;

    /// <inheritdoc cref="ClusterNode.AskBrokerAsync"/>
    Task<TResponse> AskBrokerAsync<TResponse>(int brokerId, IRequest<TResponse> request, CancellationToken cancellation)
        where TResponse : class, IResponse, new();
}
