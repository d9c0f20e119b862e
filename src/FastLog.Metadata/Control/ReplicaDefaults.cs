using FastLog.Metadata.Images;

namespace FastLog.Metadata.Control;

/// <summary>
/// How many copies a topic gets, and how many a write needs, where its creator does not say: what a file or an operator
/// chose, and otherwise three and two. Of several files that differ, the highest value counts.
/// </summary>
internal sealed class ReplicaDefaults(ControllerOptions options, MetadataImage image)
{
    public const int UsualFactor = 3;
    public const int UsualMinimum = 2;

    private readonly BrokerImage[] _brokers = image.Brokers.ToArray();

    /// <summary>The brokers that may get a replica of a new topic. One that is down counts, as it will be back.
    /// </summary>
    public int BrokersCount => _brokers.Count(broker => !image.IsCordoned(broker.Id));

    /// <summary>The replication factor of a new topic. One that was chosen is not lowered to fit the cluster.</summary>
    public int Factor => ChosenFactor ?? Math.Clamp(BrokersCount, 1, UsualFactor);

    /// <summary>Whether the file of any broker is known. A dedicated controller that is upgraded before the brokers
    /// knows none. It must store no default then, which would take the place of their choice for good.</summary>
    public bool KnowsFiles => options.Config.Given.IsBroker || _brokers.Any(ReplicaKeys.AreToldBy);

    private int? ChosenFactor =>
        options.DefaultReplicationFactor > 0 ? options.DefaultReplicationFactor : InFiles(ReplicaKeys.Factor);

    /// <summary>How many replicas a new topic would get if the cluster had enough brokers.</summary>
    public int FactorWanted(NewTopic topic) =>
        SystemTopic.Find(topic.Name) is { } system ? FactorOf(system)
        : topic is { ReplicationFactor: -1, Assignments.Count: 0 } ? ChosenFactor ?? UsualFactor
        : 0;

    public int FactorOf(SystemTopic topic) => InFiles(topic.FactorKey) ?? UsualFactor;

    /// <summary>The <c>min.insync.replicas</c> that a topic with three replicas gets as its own config.</summary>
    /// <returns>Null if somebody chose the one that it has from the brokers.</returns>
    public int? MinimumOf(string topic) =>
        !KnowsFiles ? null
        : SystemTopic.Find(topic) is { GetsOwnMinimum: true } system ? InFiles(system.MinimumKey) ?? UsualMinimum
        : MinimumInPlaceOfBrokers();

    /// <summary>Whether the minimum among a system topic's own configs may be a default that brokers stored.</summary>
    public bool IsDefault(SystemTopic topic) =>
        topic.GetsOwnMinimum && !image.ChosenMinimums.Contains(new(ConfigResourceType.Topic, topic.Name));

    /// <summary>The highest value of a key in the files of this node and of all brokers; null if none sets it.
    /// </summary>
    public int? InFiles(string? key) => key is null
        ? null
        : _brokers.Select(broker => ReplicaKeys.ValueOf(broker, key))
            .Append(ReplicaKeys.ValueIn(options.Config.Given, key))
            .Max();

    private int? MinimumInPlaceOfBrokers()
    {
        // Controllers store a 1 for all brokers by themselves when they enable eligible leader replicas.
        var stored = image.FindConfigs(ConfigResource.AllBrokers).GetValueOrDefault(ReplicaKeys.Minimum);
        if (stored is not (null or "1")
            || image.ChosenMinimums.Contains(ConfigResource.AllBrokers)
            || _brokers.Any(one => image.FindConfigs(Cordons.ResourceOf(one.Id)).ContainsKey(ReplicaKeys.Minimum)))
        {
            return null;
        }

        // A file's value does not reach the topic behind that 1, or on a broker whose own file lacks it.
        var inFiles = InFiles(ReplicaKeys.Minimum);
        var isInForce = stored is null
            && _brokers.All(broker => ReplicaKeys.ValueOf(broker, ReplicaKeys.Minimum) is not null);
        return inFiles is null ? UsualMinimum : inFiles > 1 && !isInForce ? inFiles : null;
    }
}
