using FastLog.Protocol;
using FastLog.Security.Authorization;
using static FastLog.Security.Authorization.AclOperation;

namespace FastLog.Broker.Authorization;

/// <summary>
/// The table of what each API needs, as Kafka has it. A handler whose API has no row cannot be served. One table is for
/// the listeners of clients and one for those of controllers, where some APIs mean something else.
/// </summary>
internal sealed class ApiRights
{
    private static readonly Dictionary<ApiKey, ApiRight> ForBoth = new()
    {
        // Topics and their records.
        [ApiKey.Produce] = Parts(Topic(Write), TransactionalId(Write)),
        [ApiKey.ListOffsets] = Parts(Topic(Describe, ClusterAction)),
        [ApiKey.OffsetForLeaderEpoch] = Parts(Topic(Describe, ClusterAction)),
        [ApiKey.DeleteRecords] = Parts(Topic(Delete)),
        [ApiKey.Metadata] = Parts(Topic(Describe)),
        [ApiKey.DescribeTopicPartitions] = Parts(Topic(Describe)),
        [ApiKey.DescribeProducers] = Parts(Topic(Read)),
        [ApiKey.CreateTopics] = Parts(Topic(Create, Create)),
        [ApiKey.DeleteTopics] = Parts(Topic(Delete, Delete)),
        [ApiKey.CreatePartitions] = Parts(Topic(Alter)),

        // Groups and their offsets.
        [ApiKey.FindCoordinator] = Parts(Group(Describe), TransactionalId(Describe), Cluster(ClusterAction)),
        [ApiKey.JoinGroup] = Parts(Group(Read)),
        [ApiKey.SyncGroup] = Parts(Group(Read)),
        [ApiKey.Heartbeat] = Parts(Group(Read)),
        [ApiKey.LeaveGroup] = Parts(Group(Read)),
        [ApiKey.ConsumerGroupHeartbeat] = Parts(Group(Read), Topic(Describe)),
        [ApiKey.OffsetCommit] = Parts(Group(Read), Topic(Read)),
        [ApiKey.OffsetFetch] = Parts(Group(Describe), Topic(Describe)),
        [ApiKey.OffsetDelete] = Parts(Group(Delete), Topic(Read)),
        [ApiKey.ListGroups] = Parts(Group(Describe, Describe)),
        [ApiKey.DescribeGroups] = Parts(Group(Describe)),
        [ApiKey.ConsumerGroupDescribe] = Parts(Group(Describe), Topic(Describe)),
        [ApiKey.DeleteGroups] = Parts(Group(Delete)),

        // Share groups, and what brokers ask their coordinators.
        [ApiKey.ShareGroupHeartbeat] = Parts(Group(Read), Topic(Describe)),
        [ApiKey.ShareGroupDescribe] = Parts(Group(Describe), Topic(Describe)),
        [ApiKey.ShareFetch] = Parts(Group(Read), Topic(Read)),
        [ApiKey.ShareAcknowledge] = Parts(Group(Read), Topic(Read)),
        [ApiKey.DescribeShareGroupOffsets] = Parts(Group(Describe), Topic(Describe)),
        [ApiKey.AlterShareGroupOffsets] = Parts(Group(Read), Topic(Read)),
        [ApiKey.DeleteShareGroupOffsets] = Parts(Group(Delete), Topic(Read)),
        [ApiKey.InitializeShareGroupState] = Parts(Cluster(ClusterAction)),
        [ApiKey.ReadShareGroupState] = Parts(Cluster(ClusterAction)),
        [ApiKey.WriteShareGroupState] = Parts(Cluster(ClusterAction)),
        [ApiKey.DeleteShareGroupState] = Parts(Cluster(ClusterAction)),
        [ApiKey.ReadShareGroupStateSummary] = Parts(Cluster(ClusterAction)),

        // Transactions.
        [ApiKey.InitProducerId] = Parts(TransactionalId(Write), Cluster(IdempotentWrite)),
        [ApiKey.AddPartitionsToTxn] = Parts(TransactionalId(Write), Topic(Write), Cluster(ClusterAction)),
        [ApiKey.AddOffsetsToTxn] = Parts(TransactionalId(Write), Group(Read)),
        [ApiKey.TxnOffsetCommit] = Parts(TransactionalId(Write), Group(Read), Topic(Read)),
        [ApiKey.EndTxn] = Parts(TransactionalId(Write)),
        [ApiKey.WriteTxnMarkers] = Whole(Alter, ClusterAction),
        [ApiKey.DescribeTransactions] = Parts(TransactionalId(Describe), Topic(Describe)),
        [ApiKey.ListTransactions] = Parts(TransactionalId(Describe)),

        // Configurations and quotas.
        [ApiKey.DescribeConfigs] = Parts(Topic(DescribeConfigs), Group(DescribeConfigs), Cluster(DescribeConfigs)),
        [ApiKey.AlterConfigs] = Parts(Topic(AlterConfigs), Group(AlterConfigs), Cluster(AlterConfigs)),
        [ApiKey.IncrementalAlterConfigs] = Parts(Topic(AlterConfigs), Group(AlterConfigs), Cluster(AlterConfigs)),
        [ApiKey.ListClientMetricsResources] = Whole(DescribeConfigs),
        [ApiKey.DescribeClientQuotas] = Whole(DescribeConfigs),
        [ApiKey.AlterClientQuotas] = Whole(AlterConfigs),

        // The cluster.
        [ApiKey.DescribeCluster] = Nothing,
        [ApiKey.DescribeQuorum] = Whole(Describe),
        [ApiKey.AddRaftVoter] = Whole(Alter),
        [ApiKey.RemoveRaftVoter] = Whole(Alter),
        [ApiKey.UnregisterBroker] = Whole(Alter),
        [ApiKey.UpdateFeatures] = Whole(Alter),
        [ApiKey.ElectLeaders] = Whole(Alter),
        [ApiKey.AlterPartitionReassignments] = Whole(Alter),
        [ApiKey.ListPartitionReassignments] = Whole(Describe),
        [ApiKey.AlterReplicaLogDirs] = Whole(Alter),
        [ApiKey.DescribeLogDirs] = Whole(Describe),

        // Who may do what, and who is who.
        [ApiKey.DescribeAcls] = Whole(Describe),
        [ApiKey.CreateAcls] = Whole(Alter),
        [ApiKey.DeleteAcls] = Whole(Alter),
        [ApiKey.DescribeUserScramCredentials] = Whole(Describe),
        [ApiKey.AlterUserScramCredentials] = Whole(Alter),
        [ApiKey.CreateDelegationToken] = Parts(User(CreateTokens)),
        [ApiKey.RenewDelegationToken] = Nothing,
        [ApiKey.ExpireDelegationToken] = Nothing,
        [ApiKey.DescribeDelegationToken] = Parts(DelegationToken(Describe), User(DescribeTokens)),

        // Whoever can connect may ask.
        [ApiKey.ApiVersions] = Nothing,
        [ApiKey.SaslHandshake] = Nothing,
        [ApiKey.SaslAuthenticate] = Nothing,
        [ApiKey.GetTelemetrySubscriptions] = Nothing,
        [ApiKey.PushTelemetry] = Nothing,
    };

    private readonly Dictionary<ApiKey, ApiRight> _byApi;

    private ApiRights(Dictionary<ApiKey, ApiRight> own) =>
        _byApi = new(own.Concat(ForBoth.Where(row => !own.ContainsKey(row.Key))));

    /// <summary>On listeners for clients.</summary>
    public static ApiRights OfBrokers { get; } = new(new()
    {
        // Followers are nodes, consumers are not.
        [ApiKey.Fetch] = Parts(Topic(Read), Cluster(ClusterAction)),
    });

    /// <summary>On listeners of controllers: mostly what nodes ask each other.</summary>
    public static ApiRights OfControllers { get; } = new(new()
    {
        [ApiKey.DescribeCluster] = Whole(Alter),
        [ApiKey.Envelope] = Whole(ClusterAction),
        [ApiKey.Fetch] = Whole(ClusterAction),
        [ApiKey.FetchSnapshot] = Whole(ClusterAction),
        [ApiKey.Vote] = Whole(ClusterAction),
        [ApiKey.BeginQuorumEpoch] = Whole(ClusterAction),
        [ApiKey.EndQuorumEpoch] = Whole(ClusterAction),
        [ApiKey.UpdateRaftVoter] = Whole(ClusterAction),
        [ApiKey.BrokerRegistration] = Whole(ClusterAction),
        [ApiKey.BrokerHeartbeat] = Whole(ClusterAction),
        [ApiKey.ControllerRegistration] = Whole(ClusterAction),
        [ApiKey.AlterPartition] = Whole(ClusterAction),
        [ApiKey.AssignReplicasToDirs] = Whole(ClusterAction),
        [ApiKey.AllocateProducerIds] = Whole(ClusterAction),
    });

    private static ApiRight Nothing => new(null, []);

    /// <summary>What an API needs; null for one that the table does not know.</summary>
    public ApiRight? Find(ApiKey api) => _byApi.GetValueOrDefault(api);

    private static ApiRight Whole(AclOperation operation, AclOperation? or = null) =>
        new(new Right(AclResourceType.Cluster, operation, or), []);

    private static ApiRight Parts(params Right[] parts) => new(null, parts);

    private static Right Topic(AclOperation operation, AclOperation? orOnCluster = null) =>
        new(AclResourceType.Topic, operation, orOnCluster);

    private static Right Group(AclOperation operation, AclOperation? orOnCluster = null) =>
        new(AclResourceType.Group, operation, orOnCluster);

    private static Right TransactionalId(AclOperation operation) => new(AclResourceType.TransactionalId, operation);

    private static Right Cluster(AclOperation operation) => new(AclResourceType.Cluster, operation);

    private static Right DelegationToken(AclOperation operation) => new(AclResourceType.DelegationToken, operation);

    private static Right User(AclOperation operation) => new(AclResourceType.User, operation);
}
