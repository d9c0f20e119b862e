using FastLog.Broker.Listeners;
using FastLog.Protocol;
using static FastLog.Broker.Authorization.Needs;
using static FastLog.Security.Authorization.AclOperation;

namespace FastLog.Broker.Transactions;

/// <summary>The APIs that run transactions.</summary>
internal static class TransactionApis
{
    public static Api[] All =>
    [
        Api.OfBrokers(
            ApiKey.AddPartitionsToTxn,
            Parts(TransactionalId(Write), Topic(Write), OnCluster(ClusterAction)),
            broker => new AddPartitionsToTxnHandler(broker.Coordinators.Transactions.Partitions)),
        Api.OfBrokers(
            ApiKey.AddOffsetsToTxn,
            Parts(TransactionalId(Write), Group(Read)),
            broker => new AddOffsetsToTxnHandler(
                broker.View, broker.Topics, broker.Coordinators.Transactions.Partitions)),
        Api.OfBrokers(
            ApiKey.TxnOffsetCommit,
            Parts(TransactionalId(Write), Group(Read), Topic(Read)),
            broker => new TxnOffsetCommitHandler(
                broker.Node, broker.Coordinators.Groups, broker.Coordinators.Transactions.Partitions)),
        Api.OfBrokers(
            ApiKey.EndTxn,
            Parts(TransactionalId(Write)),
            broker => new EndTxnHandler(broker.Coordinators.Transactions)),
        Api.OfBrokers(
            ApiKey.WriteTxnMarkers,
            Whole(Alter, ClusterAction),
            broker => new WriteTxnMarkersHandler(broker.Coordinators.Transactions.MarkerWriter)),
        Api.OfBrokers(
            ApiKey.DescribeTransactions,
            Parts(TransactionalId(Describe), Topic(Describe)),
            broker => new DescribeTransactionsHandler(broker.View, broker.Coordinators.Transactions)),
        Api.OfBrokers(
            ApiKey.ListTransactions,
            Parts(TransactionalId(Describe)),
            broker => new ListTransactionsHandler(broker.Coordinators)),
    ];
}
