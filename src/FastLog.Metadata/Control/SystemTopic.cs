using FastLog.Metadata.Images;

namespace FastLog.Metadata.Control;

/// <summary>A topic in which the cluster keeps its own state. The controller sees to its copies.</summary>
/// <param name="Name">The topic's name.</param>
/// <param name="FactorKey">The key that sets its replication factor; null if none does.</param>
/// <param name="MinimumKey">The key that sets its <c>min.insync.replicas</c>; null if none does.</param>
internal sealed record SystemTopic(string Name, string? FactorKey, string? MinimumKey)
{
    public static IReadOnlyList<SystemTopic> All { get; } =
    [
        new(InternalTopics.ConsumerOffsets, ReplicaKeys.OffsetsFactor, ReplicaKeys.Minimum),
        new(InternalTopics.TransactionState, ReplicaKeys.TransactionsFactor, ReplicaKeys.TransactionsMinimum),
        new(InternalTopics.ShareGroupState, ReplicaKeys.SharesFactor, ReplicaKeys.SharesMinimum),

        // A schema that is lost leaves its id to another one, so a lower minimum for all topics does not apply.
        new(InternalTopics.Schemas, ReplicaKeys.OffsetsFactor, MinimumKey: null),
        new(InternalTopics.Tables, FactorKey: null, ReplicaKeys.Minimum),
    ];

    /// <summary>Whether brokers give it a minimum when they create it, also if nobody chose one.</summary>
    public bool GetsOwnMinimum => MinimumKey != ReplicaKeys.Minimum;

    public static SystemTopic? Find(string name) => All.FirstOrDefault(topic => topic.Name == name);
}
