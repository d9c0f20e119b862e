namespace FastLog.Load.Conditions;

/// <summary>What the cluster reported about itself and the topic. A value that it did not report is null.</summary>
internal sealed record ClusterConditions
{
    public required string BootstrapServers { get; init; }

    public string? ClusterId { get; init; }

    /// <summary>The product and its versions. Kafka's protocol has no such field, so only FastLog has one.</summary>
    public string? Software { get; init; }

    public int? BrokersCount { get; init; }

    public string? Security { get; init; }

    /// <summary>Null for a load that uses no topic.</summary>
    public string? Topic { get; init; }

    public int TopicsCount { get; init; } = 1;

    /// <summary>The partitions of each topic.</summary>
    public int? PartitionsCount { get; init; }

    public int? ReplicasCount { get; init; }

    public int? MinInSyncReplicas { get; init; }

    /// <summary>Partitions that lacked an in-sync replica at the start, and so waited for fewer copies.</summary>
    public int UnderReplicatedCount { get; init; }

    public string? FlushMessages { get; init; }

    /// <summary>False also where the cluster has no such topic config.</summary>
    public bool IsTiered { get; init; }

    public bool? IsSynced => FlushMessages is null ? null : FlushMessages == "1";
}
