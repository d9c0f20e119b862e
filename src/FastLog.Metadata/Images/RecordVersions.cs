using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Metadata.Images;

/// <summary>Which version of each record Kafka writes from metadata.version 23 (4.0-IV1) on. The versions with cordons
/// are used only where there are cordons, which takes metadata.version 30.</summary>
public static class RecordVersions
{
    public static MetadataRecord Versioned(IMetadataRecord record) => new(record, VersionOf(record));

    private static short VersionOf(IMetadataRecord record) => record switch
    {
        RegisterBrokerRecord { CordonedLogDirs: not null } => 4,
        RegisterBrokerRecord or BrokerRegistrationChangeRecord { CordonedLogDirs: not null } => 3,
        PartitionRecord or PartitionChangeRecord => 2,
        BrokerRegistrationChangeRecord { LogDirs.Count: > 0 } => 2,
        BrokerRegistrationChangeRecord { InControlledShutdown: not 0 } => 1,
        // What a registration change sets decides: the newer fields are tags that are left out here.
        _ => 0,
    };
}
