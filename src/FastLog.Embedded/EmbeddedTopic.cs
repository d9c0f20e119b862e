namespace FastLog.Embedded;

/// <summary>A topic to create.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Partitions">How many partitions; -1 for <c>num.partitions</c>, which is 1.</param>
/// <param name="Replicas">How many replicas; -1 for one on each node, up to three.</param>
public sealed record EmbeddedTopic(string Name, int Partitions = -1, short Replicas = -1)
{
    /// <summary>Kafka's topic keys, such as <c>cleanup.policy</c>.</summary>
    public IDictionary<string, string> Configs { get; } = new Dictionary<string, string>();
}
