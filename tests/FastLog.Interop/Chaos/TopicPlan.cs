using FastLog.Client;

namespace FastLog.Interop.Chaos;

/// <summary>How a topic and its writer are configured.</summary>
internal sealed record TopicPlan(int ReplicasCount, int InSyncMin, Acks Acks, bool IsSynced)
{
    /// <summary>Draws all but the number of replicas.</summary>
    public static TopicPlan Draw(int replicasCount, Random random) => new(
        replicasCount,
        InSyncMin: random.Next(replicasCount) + 1,
        random.Next(3) == 0 ? Acks.Leader : Acks.All,
        IsSynced: random.Next(3) > 0);

    /// <summary>A topic of this kind.</summary>
    public NewTopic NewTopic(string name, int partitions) => new(name, partitions, (short)ReplicasCount)
    {
        Configs = new Dictionary<string, string>
        {
            ["min.insync.replicas"] = $"{InSyncMin}",
            ["flush.messages"] = IsSynced ? "1" : $"{long.MaxValue}",
        },
    };

    /// <inheritdoc/>
    public override string ToString() => $"replicas {ReplicasCount}, minimum {InSyncMin}, "
        + $"acks={(Acks == Acks.All ? "all" : "1")}, {(IsSynced ? "synced" : "unsynced")}";
}
