using FastLog.Broker.Listeners;
using FastLog.Broker.Transactions;
using FastLog.Protocol;
using static FastLog.Broker.Authorization.Needs;
using static FastLog.Security.Authorization.AclOperation;

namespace FastLog.Broker.Producers;

/// <summary>The APIs that write records.</summary>
internal static class ProducerApis
{
    public static Api[] All =>
    [
        Api.OfBrokers(
            ApiKey.Produce,
            Parts(Topic(Write), TransactionalId(Write)),
            broker => new ProduceHandler(
                broker.Node.Replicas,
                broker.Wheel,
                broker.Hints,
                new ProduceGate(broker.Node, broker.Coordinators.Transactions.Partitions),
                () => broker.Node.Rivals)
            {
                Registry = broker.Registry,
                HasSeveralDisks = broker.Node.Config.LogDirs.Count > 1,
                Intakes = new DiskIntakes(
                    broker.Wheel, broker.Node.Config.FlushBackoffMs, broker.Node.Config.LogDirs.Count > 1),
            }),
        Api.OfBrokers(
            ApiKey.InitProducerId,
            Parts(TransactionalId(Write), OnCluster(IdempotentWrite)),
            broker => new InitProducerIdHandler(broker.ProducerIds, broker.Coordinators.Transactions)),
        Api.OfBrokers(
            ApiKey.DescribeProducers,
            Parts(Topic(Read)),
            broker => new DescribeProducersHandler(broker.View, broker.Node.Replicas)),
    ];
}
