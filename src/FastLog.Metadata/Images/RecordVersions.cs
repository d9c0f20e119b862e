using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Metadata.Images;

/// <summary>Which version of each record Kafka writes from metadata.version 23 (4.0-IV1) to 29 (4.2-IV1).</summary>
internal static class RecordVersions
{
    public static MetadataRecord Versioned(IMetadataRecord record) => new(record, VersionOf(record));

    private static short VersionOf(IMetadataRecord record) => record switch
    {
        RegisterBrokerRecord => 3,
        PartitionRecord or PartitionChangeRecord => 2,
        BrokerRegistrationChangeRecord { LogDirs.Count: > 0 } => 2,
        BrokerRegistrationChangeRecord { InControlledShutdown: not 0 } => 1,
        // What a registration change sets decides: the newer fields are tags that are left out here.
        _ => 0,
    };
}
