using static FastLog.Configs.Catalogue.Keys;
using static FastLog.Configs.ConfigImportance;
using static FastLog.Configs.ConfigUpdateMode;
using static FastLog.Configs.ConfigValidator;

namespace FastLog.Configs.Catalogue;

/// <summary>The metadata quorum (KRaft) and its log.</summary>
internal static class QuorumKeys
{
    public static ConfigDefinition[] All { get; } =
    [
        ListKey("controller.quorum.voters", "", Any, High, ReadOnly,
            "The voters of a static quorum: id@host:port, separated by commas.").Used(),
        ListKey("controller.quorum.bootstrap.servers", "", Any, High, ReadOnly,
            "Addresses for discovering the metadata quorum: host:port, separated by commas (KIP-853).").Used(),
        BooleanKey("controller.quorum.auto.join.enable", "false", Low, ReadOnly,
            "A controller that is no voter of a dynamic quorum asks to become one (KIP-853).").Used(),
        IntKey("controller.quorum.append.linger.ms", "25", Any, Medium, ReadOnly,
            "How long the leader batches metadata records before it writes them.")
            .WithoutEffect("records are written immediately"),
        IntKey("controller.quorum.election.backoff.max.ms", "1000", Any, High, ReadOnly,
            "Maximum random backoff after a lost election.").Used(),
        IntKey("controller.quorum.election.timeout.ms", "1000", Any, High, ReadOnly,
            "How long a candidate waits for votes.").Used(),
        IntKey("controller.quorum.fetch.timeout.ms", "2000", Any, High, ReadOnly,
            "How long a follower may go without hearing from the leader, or the leader from a majority, before a new "
            + "election.").Used(),
        IntKey("controller.quorum.request.timeout.ms", "2000", Any, Medium, ReadOnly,
            "Timeout of quorum requests.").Used(),
        IntKey("controller.quorum.retry.backoff.ms", "20", Any, Low, ReadOnly,
            "Backoff between retries of a quorum request.").Used(),
        IntKey("controller.socket.timeout.ms", "30000", Any, Medium, ReadOnly,
            "Timeout of a broker's requests to the controller.").Used(),
        IntKey("controller.quota.window.num", "11", AtLeast(1), Low, ReadOnly,
            "Samples kept for the controller mutation quota.").Used(),
        IntKey("controller.quota.window.size.seconds", "1", AtLeast(1), Low, ReadOnly,
            "Length of one quota sample, in seconds.").Used(),
        TextKey("metadata.log.dir", null, Any, High, ReadOnly,
            "Directory of the metadata log, when it is not the first of log.dirs.").Used(),
        LongKey("metadata.log.max.record.bytes.between.snapshots", "20971520", AtLeast(1), High, ReadOnly,
            "Bytes of metadata records after which a snapshot is taken.").Used(),
        LongKey("metadata.log.max.snapshot.interval.ms", "3600000", AtLeast(0), High, ReadOnly,
            "Maximum time between two snapshots, if the metadata has changed.").Used(),
        IntKey("metadata.log.segment.bytes", "1073741824", AtLeast(12), High, ReadOnly,
            "Size at which the metadata log rolls.").Used(),
        IntKey("metadata.log.segment.min.bytes", "8388608", AtLeast(12), Internal, ReadOnly,
            "The smallest allowed size of a metadata segment."),
        LongKey("metadata.log.segment.ms", "604800000", Any, High, ReadOnly,
            "Age at which the metadata log rolls.").Used(),
        IntKey("metadata.max.idle.interval.ms", "500", AtLeast(0), Low, ReadOnly,
            "How often an idle controller writes a no-op record; 0 means never."),
        LongKey("metadata.max.retention.bytes", "104857600", Any, High, ReadOnly,
            "Retention by size for the metadata log and its snapshots.").Used(),
        LongKey("metadata.max.retention.ms", "604800000", Any, High, ReadOnly,
            "Retention by time for the metadata log and its snapshots.").Used(),
        IntKey("controller.quorum.fetch.max.bytes", "1048576", AtLeast(1), Low, ReadOnly,
            "Bytes of the metadata log that one fetch asks for."),
        IntKey("controller.quorum.fetch.snapshot.max.bytes", "1048576", AtLeast(1), Low, ReadOnly,
            "Bytes of a metadata snapshot that one fetch asks for."),
    ];
}
