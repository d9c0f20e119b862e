namespace FastLog.Configs;

/// <content>What this node is among others: its roles, the quorum, and how brokers are known to be alive.</content>
public sealed partial record BrokerConfig
{
    /// <summary>Automatic balancing.</summary>
    public required BalanceConfig Balance { get; init; }

    /// <summary>The rules for topics.</summary>
    public required TopicPolicy TopicPolicy { get; init; }

    /// <summary>Tiered storage.</summary>
    public required TieringConfig Tiering { get; init; }

    /// <summary>Whether <c>process.roles</c> has broker: the node serves clients.</summary>
    public required bool IsBroker { get; init; }

    /// <summary>Whether <c>process.roles</c> has controller, or nobody else is there to be it.</summary>
    public required bool IsController { get; init; }

    /// <summary>cluster.id, FastLog's own: what an empty directory is formatted with; null when it is not
    /// given.</summary>
    public required string? ClusterId { get; init; }

    /// <summary>The <c>controller.quorum</c> keys.</summary>
    public required QuorumConfig Quorum { get; init; }

    /// <summary>The <c>metadata</c> keys.</summary>
    public required MetadataLogConfig MetadataLog { get; init; }

    /// <summary>
    /// The <c>listeners</c> that <c>controller.listener.names</c> names, to be opened for nodes of the cluster. Empty
    /// on a broker that is no controller, and on a single node that names none.
    /// </summary>
    public required IReadOnlyList<Listener> ControllerListeners { get; init; }

    /// <summary>Where other nodes reach the <see cref="ControllerListeners"/>. Where the port is 0 the listener of the
    /// same name tells, once it is open.</summary>
    public required IReadOnlyList<Listener> AdvertisedControllerListeners { get; init; }

    /// <summary>The first of <c>controller.listener.names</c>, over which brokers reach the controllers; null when none
    /// is named.</summary>
    public required string? ControllerListenerName { get; init; }

    /// <summary><c>inter.broker.listener.name</c>, or else the first listener that speaks
    /// <c>security.inter.broker.protocol</c>; null on a controller that is not told.</summary>
    public required string? InterBrokerListenerName { get; init; }

    /// <summary>The <c>replica</c> keys.</summary>
    public required ReplicationConfig Replication { get; init; }

    /// <summary><c>broker.heartbeat.interval.ms</c>.</summary>
    public required int BrokerHeartbeatIntervalMs { get; init; }

    /// <summary><c>broker.session.timeout.ms</c>.</summary>
    public required int BrokerSessionTimeoutMs { get; init; }

    /// <summary><c>initial.broker.registration.timeout.ms</c>.</summary>
    public required int InitialBrokerRegistrationTimeoutMs { get; init; }

    /// <summary><c>controlled.shutdown.enable</c>.</summary>
    public required bool IsControlledShutdownEnabled { get; init; }

    /// <summary><c>controller.socket.timeout.ms</c>: how long a request to the controller waits for its
    /// answer.</summary>
    public required int ControllerSocketTimeoutMs { get; init; }

    /// <summary><c>auto.leader.rebalance.enable</c>.</summary>
    public required bool IsLeaderRebalanceEnabled { get; init; }

    /// <summary><c>leader.imbalance.check.interval.seconds</c>, in milliseconds.</summary>
    public required long LeaderImbalanceCheckIntervalMs { get; init; }

    /// <summary><c>unclean.leader.election.interval.ms</c>.</summary>
    public required long UncleanElectionIntervalMs { get; init; }
}
