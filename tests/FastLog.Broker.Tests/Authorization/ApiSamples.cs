using FastLog.Broker.Authorization;
using FastLog.Broker.Tests.Harness;
using FastLog.Broker.Tests.Streams;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Tests.Authorization;

/// <summary>For each API and each right that it needs a request that needs it.</summary>
internal static class ApiSamples
{
    public const string Topic = "there-topic";
    public const string Group = "there-group";
    public const string TransactionalId = "there-transaction";

    private const sbyte TopicConfigs = 2;
    private const sbyte BrokerConfigs = 4;
    private const sbyte GroupConfigs = 32;

    /// <summary>A request and its version.</summary>
    /// <param name="api">The API.</param>
    /// <param name="right">The right.</param>
    /// <param name="name">The name of the resource that it is a right to; all others are there.</param>
    public static (IRequest Request, short Version) For(ApiKey api, Right right, string name)
    {
        var topic = right.Resource == AclResourceType.Topic ? name : Topic;
        var group = right.Resource == AclResourceType.Group ? name : Group;
        var id = right.Resource == AclResourceType.TransactionalId ? name : TransactionalId;
        var ofCluster = right.Resource == AclResourceType.Cluster;
        switch (api)
        {
            case ApiKey.Produce:
                var isTransactional = right.Resource == AclResourceType.TransactionalId;
                var batch = isTransactional
                    ? TestBatch.Build(
                        builder => builder.TryAppend(TestBatch.NowMs, "k"u8, "v"u8),
                        producerId: 5, epoch: 0, baseSequence: 0, isTransactional: true)
                    : TestBatch.Of("v");
                var produce = RecordRequests.Produce(topic, 1, (0, batch));
                produce.TransactionalId = isTransactional ? id : null;
                return (produce, 9);
            case ApiKey.Fetch when right.Resource == AclResourceType.Topic:
                return (RecordRequests.Fetch().From(topic, 0), 12);
            case ApiKey.Fetch:
                var fetch = RecordRequests.Fetch().From(topic, 0);
                fetch.ReplicaId = 1;
                return (fetch, 12);
            case ApiKey.ListOffsets:
                var offsets = new ListOffsetsRequest { ReplicaId = -1 };
                var offsetsOfTopic = offsets.Topics.Add();
                offsetsOfTopic.Name = topic;
                offsetsOfTopic.Partitions.Add().Timestamp = -1;
                return (offsets, 9);
            case ApiKey.Metadata:
                var metadata = new MetadataRequest { AllowAutoTopicCreation = false, Topics = [] };
                metadata.Topics.Add().Name = topic;
                return (metadata, 12);
            case ApiKey.OffsetCommit:
                var commit = new OffsetCommitRequest { GroupId = group };
                var committed = commit.Topics.Add();
                committed.Name = topic;
                committed.Partitions.Add().CommittedMetadata = "";
                return (commit, 9);
            case ApiKey.OffsetFetch:
                var fetched = new OffsetFetchRequest();
                var ofGroup = fetched.Groups.Add();
                (ofGroup.GroupId, ofGroup.Topics) = (group, []);
                var wanted = ofGroup.Topics.Add();
                wanted.Name = topic;
                wanted.PartitionIndexes.Add(0);
                return (fetched, 9);
            case ApiKey.FindCoordinator when ofCluster:
                return (new FindCoordinatorRequest { KeyType = 2, CoordinatorKeys = { ShareSamples.Key } }, 6);
            case ApiKey.FindCoordinator:
                var isGroup = right.Resource == AclResourceType.Group;
                var find = new FindCoordinatorRequest { KeyType = (sbyte)(isGroup ? 0 : 1) };
                find.CoordinatorKeys.Add(isGroup ? group : id);
                return (find, 4);
            case ApiKey.JoinGroup:
                return (new JoinGroupRequest { GroupId = group, ProtocolType = "consumer", SessionTimeoutMs = 10_000 },
                    9);
            case ApiKey.Heartbeat:
                return (new HeartbeatRequest { GroupId = group, MemberId = "m" }, 4);
            case ApiKey.LeaveGroup:
                return (new LeaveGroupRequest { GroupId = group }, 5);
            case ApiKey.SyncGroup:
                return (new SyncGroupRequest { GroupId = group, MemberId = "m" }, 5);
            case ApiKey.DescribeGroups:
                var described = new DescribeGroupsRequest { IncludeAuthorizedOperations = true };
                described.Groups.Add(group);
                return (described, 5);
            case ApiKey.ListGroups:
                return (new ListGroupsRequest(), 5);
            case ApiKey.DeleteGroups:
                var deletedGroups = new DeleteGroupsRequest();
                deletedGroups.GroupsNames.Add(group);
                return (deletedGroups, 2);
            case ApiKey.CreateTopics:
                var creation = new CreateTopicsRequest { ValidateOnly = true };
                var created = creation.Topics.Add();
                (created.Name, created.NumPartitions, created.ReplicationFactor) = (topic, 1, 1);
                return (creation, 7);
            case ApiKey.DeleteTopics:
                var deletion = new DeleteTopicsRequest();
                deletion.Topics.Add().Name = topic;
                return (deletion, 6);
            case ApiKey.DeleteRecords:
                var records = new DeleteRecordsRequest();
                var recordsOfTopic = records.Topics.Add();
                recordsOfTopic.Name = topic;
                recordsOfTopic.Partitions.Add().Offset = -1;
                return (records, 2);
            case ApiKey.InitProducerId:
                return (
                    new InitProducerIdRequest
                    {
                        TransactionalId = ofCluster ? null : id,
                        TransactionTimeoutMs = 60_000
                    }, 4);
            case ApiKey.OffsetForLeaderEpoch:
                var epochs = new OffsetForLeaderEpochRequest { ReplicaId = -1 };
                var epochsOfTopic = epochs.Topics.Add();
                epochsOfTopic.Topic = topic;
                epochsOfTopic.Partitions.Add();
                return (epochs, 4);
            case ApiKey.AddPartitionsToTxn when ofCluster:
                var batched = new AddPartitionsToTxnRequest();
                batched.Transactions.Add().TransactionalId = id;
                return (batched, 5);
            case ApiKey.AddPartitionsToTxn:
                var adding = new AddPartitionsToTxnRequest { V3AndBelowTransactionalId = id };
                var added = adding.V3AndBelowTopics.Add();
                added.Name = topic;
                added.Partitions.Add(0);
                return (adding, 3);
            case ApiKey.AddOffsetsToTxn:
                return (new AddOffsetsToTxnRequest { TransactionalId = id, GroupId = group }, 4);
            case ApiKey.EndTxn:
                return (new EndTxnRequest { TransactionalId = id }, 4);
            case ApiKey.TxnOffsetCommit:
                var transactional = new TxnOffsetCommitRequest { TransactionalId = id, GroupId = group };
                var ofTransaction = transactional.Topics.Add();
                ofTransaction.Name = topic;
                ofTransaction.Partitions.Add().CommittedMetadata = "";
                return (transactional, 4);
            case ApiKey.DescribeTransactions:
                var transactions = new DescribeTransactionsRequest();
                transactions.TransactionalIds.Add(id);
                return (transactions, 0);
            case ApiKey.ListTransactions:
                return (new ListTransactionsRequest(), 1);
            case ApiKey.DescribeConfigs:
                var configs = new DescribeConfigsRequest();
                var configured = configs.Resources.Add();
                (configured.ResourceType, configured.ResourceName) = ConfigsOf(right, name);
                return (configs, 4);
            case ApiKey.AlterConfigs:
                var altering = new AlterConfigsRequest { ValidateOnly = true };
                var altered = altering.Resources.Add();
                (altered.ResourceType, altered.ResourceName) = ConfigsOf(right, name);
                return (altering, 2);
            case ApiKey.IncrementalAlterConfigs:
                var changing = new IncrementalAlterConfigsRequest { ValidateOnly = true };
                var changed = changing.Resources.Add();
                (changed.ResourceType, changed.ResourceName) = ConfigsOf(right, name);
                return (changing, 1);
            case ApiKey.CreatePartitions:
                var growth = new CreatePartitionsRequest { ValidateOnly = true };
                var grown = growth.Topics.Add();
                (grown.Name, grown.Count) = (topic, 7);
                return (growth, 3);
            case ApiKey.OffsetDelete:
                var forgetting = new OffsetDeleteRequest { GroupId = group };
                var forgotten = forgetting.Topics.Add();
                forgotten.Name = topic;
                forgotten.Partitions.Add();
                return (forgetting, 0);
            case ApiKey.DescribeProducers:
                var producers = new DescribeProducersRequest();
                var producersOfTopic = producers.Topics.Add();
                producersOfTopic.Name = topic;
                producersOfTopic.PartitionIndexes.Add(0);
                return (producers, 0);
            case ApiKey.ConsumerGroupHeartbeat:
                var heartbeat = new ConsumerGroupHeartbeatRequest { GroupId = group, MemberId = "m", MemberEpoch = 5 };
                heartbeat.SubscribedTopicNames = [];
                heartbeat.SubscribedTopicNames.Add(topic);
                return (heartbeat, 1);
            case ApiKey.ConsumerGroupDescribe:
                var groups = new ConsumerGroupDescribeRequest { IncludeAuthorizedOperations = true };
                groups.GroupIds.Add(group);
                return (groups, 1);
            case ApiKey.StreamsGroupHeartbeat:
                return (StreamsRequests.Join(group, "m", topic), 0);
            case ApiKey.StreamsGroupDescribe:
                return (new StreamsGroupDescribeRequest { GroupIds = { group } }, 0);
            case ApiKey.StreamsGroupTopologyDescriptionUpdate:
                return (new StreamsGroupTopologyDescriptionUpdateRequest { GroupId = group }, 0);
            case ApiKey.DescribeTopicPartitions:
                var partitions = new DescribeTopicPartitionsRequest();
                partitions.Topics.Add().Name = topic;
                return (partitions, 0);
            default:
                return ShareSamples.For(api, group, topic) is { } share
                    ? (share, ApiCatalog.Get(api).MaxVersion)
                    : ForCluster(api);
        }
    }

    /// <summary>Requests that are refused as a whole, with a part that the error can stand in.</summary>
    private static (IRequest Request, short Version) ForCluster(ApiKey api)
    {
        var request = ApiCatalog.CreateRequest(api);
        switch (request)
        {
            case WriteTxnMarkersRequest markers:
                var marked = markers.Markers.Add().Topics.Add();
                marked.Name = Topic;
                marked.PartitionIndexes.Add(0);
                break;
            case AlterReplicaLogDirsRequest moves:
                var moved = moves.Dirs.Add().Topics.Add();
                moved.Name = Topic;
                moved.Partitions.Add(0);
                break;
            case ActForRequest guest:
                (guest.PrincipalType, guest.PrincipalName, guest.Host) = ("User", "alice", "127.0.0.1");
                break;
            case DescribeDeletedTopicsRequest copies:
                copies.MetadataOffset = 0;
                break;
            case CreateAclsRequest acls:
                acls.Creations.Add();
                break;
            case DeleteAclsRequest acls:
                acls.Filters.Add();
                break;
            case AlterClientQuotasRequest quotas:
                quotas.Entries.Add();
                break;
            case AlterUserScramCredentialsRequest credentials:
                credentials.Deletions.Add().Name = "alice";
                break;
        }

        return (request, ApiCatalog.Get(api).MaxSentVersion);
    }

    private static (sbyte Type, string Name) ConfigsOf(Right right, string name) => right.Resource switch
    {
        AclResourceType.Topic => (TopicConfigs, name),
        AclResourceType.Group => (GroupConfigs, name),
        _ => (BrokerConfigs, ""),
    };
}
