using static FastLog.Configs.Catalogue.Keys;
using static FastLog.Configs.ConfigImportance;
using static FastLog.Configs.ConfigUpdateMode;
using static FastLog.Configs.ConfigValidator;

namespace FastLog.Configs.Catalogue;

/// <summary>Transactions and __transaction_state.</summary>
internal static class TransactionKeys
{
    public static ConfigDefinition[] All { get; } =
    [
        IntKey("transaction.max.timeout.ms", "900000", AtLeast(1), High, ReadOnly,
            "Maximum transaction timeout that a producer may ask for.").Used(),
        IntKey("transaction.abort.timed.out.transaction.cleanup.interval.ms", "10000", AtLeast(1), Low, ReadOnly,
            "How often to check for timed-out transactions and abort them."),
        IntKey("transaction.remove.expired.transaction.cleanup.interval.ms", "3600000", AtLeast(1), Low, ReadOnly,
            "How often to check for expired transactional ids."),
        IntKey("transactional.id.expiration.ms", "604800000", AtLeast(1), High, ReadOnly,
            "A transactional id expires after it has been idle for this long.").Used(),
        BooleanKey("transaction.partition.verification.enable", "true", Low, ClusterWide,
            "Check with the coordinator that a partition belongs to the transaction (KIP-890).").Used(),
        IntKey("transaction.state.log.load.buffer.size", "5242880", AtLeast(1), High, ReadOnly,
            "Bytes read at once when transaction state is loaded.").Used(),
        IntKey("transaction.state.log.min.isr", "2", AtLeast(1), High, ReadOnly,
            "In-sync replicas that a write to __transaction_state needs. "
            + "The default holds from three replicas on.").Used(),
        IntKey("transaction.state.log.num.partitions", "50", AtLeast(1), High, ReadOnly,
            "Partitions of __transaction_state.").Used(),
        ShortKey("transaction.state.log.replication.factor", "3", AtLeast(1), High, ReadOnly,
            "Replication factor of __transaction_state. A smaller cluster adds replicas as brokers join.").Used(),
        IntKey("transaction.state.log.segment.bytes", "104857600", AtLeast(1), High, ReadOnly,
            "Segment size of __transaction_state.").Used(),
        BooleanKey("transaction.two.phase.commit.enable", "false", Low, ReadOnly,
            "Let producers take part in the two-phase commit of an outside coordinator (KIP-939).")
            .WithoutEffect("no stable version of the protocol asks for it"),
        IntKey("add.partitions.to.txn.retry.backoff.ms", "20", AtLeast(1), High, ReadOnly,
            "Longest pause between a broker's attempts to add a partition to a transaction.").Used(),
        IntKey("add.partitions.to.txn.retry.backoff.max.ms", "100", AtLeast(0), High, ReadOnly,
            "How long a request waits for the markers of its producer's previous transaction.").Used(),
    ];
}
