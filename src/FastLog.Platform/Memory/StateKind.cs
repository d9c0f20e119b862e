namespace FastLog.Platform.Memory;

/// <summary>What clients can pile up in a broker's heap.</summary>
public enum StateKind
{
    /// <summary>A producer id in one replica.</summary>
    Producers,

    TransactionalIds,

    /// <summary>A group of any type.</summary>
    Groups,

    /// <summary>A group's committed offset in one partition.</summary>
    Offsets,

    /// <summary>What a share group has acknowledged in one partition, at its coordinator or its leader.</summary>
    SharePartitions,

    /// <summary>A partition in a fetch session.</summary>
    FetchSessions,

    /// <summary>A partition in a share session.</summary>
    ShareSessions,
}
