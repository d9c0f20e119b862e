namespace FastLog.Protocol;

/// <summary>Where a request spends its time in a broker. The numbers travel in DescribeCluster.</summary>
public enum RequestPhase : sbyte
{
    /// <summary>It waits to be read until other requests have freed memory.</summary>
    Memory = 0,

    /// <summary>Its client is throttled.</summary>
    Quota = 1,

    /// <summary>A thread works on it.</summary>
    Handling = 2,

    /// <summary>It waits for this broker's disk, or for the object store.</summary>
    Disk = 3,

    /// <summary>Its records are on this broker's disk, and it waits for a follower.</summary>
    Replicas = 4,

    /// <summary>It waits for a coordinator, the controller or the schema registry.</summary>
    Coordinator = 5,

    /// <summary>It is still arriving, or its answer is leaving.</summary>
    Socket = 6,

    /// <summary>It waits as its client expects: for new records, for the members of a group, or for an earlier request
    /// of its connection. This time does not make it slow, and is not measured.</summary>
    Idle = 7,
}
