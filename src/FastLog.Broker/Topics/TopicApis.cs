using FastLog.Broker.Forwarding;
using FastLog.Broker.Listeners;
using FastLog.Broker.Mirrors;
using FastLog.Broker.Nodes;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using static FastLog.Broker.Authorization.Needs;
using static FastLog.Security.Authorization.AclOperation;

namespace FastLog.Broker.Topics;

/// <summary>The APIs that describe, create and delete topics.</summary>
internal static class TopicApis
{
    public static Api[] All =>
    [
        Api.OfBrokers(
            ApiKey.Metadata,
            Parts(Topic(Describe)),
            broker => new MetadataHandler(broker.View, broker.Topics)
            {
                IsOutOfDate = () => broker.Node.IsOutOfDate,
                FindRivals = () => broker.Node.Rivals,
            }),
        Api.OfBrokers(
            ApiKey.DescribeTopicPartitions,
            Parts(Topic(Describe)),
            broker => new DescribeTopicPartitionsHandler(broker.View, broker.Config.RequestPartitionsMax)
            {
                IsOutOfDate = () => broker.Node.IsOutOfDate,
            }),
        Api.OfBrokers(
            ApiKey.DeleteRecords,
            Parts(Topic(Delete)),
            broker => new DeleteRecordsHandler(broker.Node.Replicas, broker.Wheel, broker.Changes)),

        // The strict versions are those from which clients know THROTTLING_QUOTA_EXCEEDED (KIP-599).
        Api.Forwarded(
            ApiKey.CreateTopics,
            Parts(Topic(Create, Create)),
            active => active.PartitionQuotas.Before(
                new CreateTopicsHandler(active.Node.Controller, active.Node.LiveConfig, active.Time),
                strictVersionMin: 6),
            first: service => service is ClientService broker
                ? new ForwardingHandler<CreateTopicsRequest, CreateTopicsResponse>(
                    new TopicSizeGate(broker.Controller, broker.View, broker.Config).AskAsync)
                : null),
        Api.Forwarded(
            ApiKey.DeleteTopics,
            Parts(Topic(Delete, Delete)),
            active => active.PartitionQuotas.Before(
                new DeleteTopicsHandler(active.Node.Controller), strictVersionMin: 5),
            first: service => service is ClientService broker
                ? new ForwardingHandler<DeleteTopicsRequest, DeleteTopicsResponse>(
                    new KeepingGate(broker.Controller, broker.Node).AskAsync)
                : null),
        Api.Forwarded(
            ApiKey.CreatePartitions,
            Parts(Topic(Alter)),
            active => active.PartitionQuotas.Before(
                new CreatePartitionsHandler(active.Node.Controller), strictVersionMin: 3),
            first: service => service is ClientService broker ? new MirroredPartitionsHandler(broker) : null),

        Api.OfBrokers(
            ApiKey.DescribeDeletedTopics,
            Parts(Topic(Describe), OnCluster(ClusterAction)),
            broker => new DescribeDeletedTopicsHandler(broker.Node, new(broker.Node, broker.Time))),
        Api.Forwarded(
            ApiKey.AlterDeletedTopic,
            Parts(Topic(Delete, Delete)),
            active => new AlterDeletedTopicHandler(active.Node.Controller),
            first: service => service is ClientService broker
                ? new ForwardingHandler<AlterDeletedTopicRequest, AlterDeletedTopicResponse>(
                    new RestorePreparation(broker.Node, new(broker.Node, broker.Time), broker.Controller).AskAsync)
                : null),
        Api.OfControllers(
            ApiKey.EndDeletedTransaction,
            Whole(ClusterAction),
            controller => new NodeRequestHandler<EndDeletedTransactionRequest, EndDeletedTransactionResponse>(
                (request, _) => controller.Node.Controller.EndDeletedTransactionAsync(request))),
    ];
}
