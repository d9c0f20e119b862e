using System.Globalization;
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
    private readonly Dictionary<string, int?> _inFiles = [];
    private Lazy<int?>? _inPlaceOfBrokers;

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

    // Controllers store a 1 for all brokers by themselves when they enable eligible leader replicas.
    private bool IsMinimumChosenForAll =>
        StoredForAll is not (null or "1") || image.ChosenMinimums.Contains(ConfigResource.AllBrokers);

    private string? StoredForAll => image.FindConfigs(ConfigResource.AllBrokers).GetValueOrDefault(ReplicaKeys.Minimum);

    // Only a choice for all brokers lowers a topic that exists. The file of one broker that joins must not.
    private string? KeptMinimum =>
        IsMinimumChosenForAll ? null : Text(Math.Max(UsualMinimum, InFiles(ReplicaKeys.Minimum) ?? 0));

    /// <summary>Whether neither the creator of a topic nor a file chose its number of replicas.</summary>
    public bool IsFactorOpen(NewTopic topic) =>
        (topic.HasDefaultFactor || topic is { ReplicationFactor: -1, Assignments.Count: 0 }) && ChosenFactor is null;

    /// <summary>How many replicas a new topic would get if the cluster had enough brokers.</summary>
    public int FactorWanted(NewTopic topic) =>
        SystemTopic.Find(topic.Name) is { } system ? FactorOf(system)
        : topic is { ReplicationFactor: -1, Assignments.Count: 0 } ? ChosenFactor ?? UsualFactor
        : 0;

    /// <summary>How many replicas a topic is to grow to as brokers join; 0 if somebody chose its number. A
    /// restored topic keeps its number: a drain did not move it while it was deleted, so its brokers may be gone.
    /// </summary>
    public int FactorToReach(TopicImage topic) =>
        SystemTopic.Find(topic.Name) is { } system ? FactorOf(system)
        : topic.HasDefaultFactor ? Math.Min(ChosenFactor ?? UsualFactor, UsualFactor)
        : image.Deletions.Before(topic.Id).Any() ? topic.Partitions.ToArray().Min(one => one.TargetReplicasCount)
        : 0;

    /// <summary>The <c>min.insync.replicas</c> that is stored for a topic when it gets three replicas.</summary>
    /// <returns>Null if somebody chose the one that it has from the brokers.</returns>
    public string? MinimumOf(string topic) => Text(
        !KnowsFiles ? null
        : SystemTopic.Find(topic) is { GetsOwnMinimum: true } system ? InFiles(system.MinimumKey) ?? UsualMinimum
        : (_inPlaceOfBrokers ??= new(MinimumInPlaceOfBrokers)).Value);

    /// <summary>The minimum that is stored for a topic when a request removes the one that is stored now.</summary>
    public string? MinimumAfterRemoval(TopicImage topic) =>
        topic.HasDefaultMinimum ? topic.Overrides.GetValueOrDefault(ReplicaKeys.Minimum)
        : topic.Partitions.ToArray().Any(partition => partition.TargetReplicasCount < UsualFactor) ? null
        : KnowsFiles ? MinimumOf(topic.Name)
        : KeptMinimum;

    /// <summary>The minimum that is to be stored for a topic now.</summary>
    /// <param name="topic">The topic.</param>
    /// <param name="newFactor">How many replicas it begins to grow to, if it does.</param>
    public string? NextMinimum(TopicImage topic, int? newFactor)
    {
        var (stored, system) = (topic.Overrides.GetValueOrDefault(ReplicaKeys.Minimum), SystemTopic.Find(topic.Name));
        if (topic.HasDefaultMinimum && stored is not null)
        {
            return KeptMinimum;
        }

        var isFromBrokers = system is { GetsOwnMinimum: true }
            && !image.ChosenMinimums.Contains(new(ConfigResourceType.Topic, topic.Name));

        // Kafka and earlier releases store a 2 also for one replica. With two, either broker's stop would end writes.
        if (isFromBrokers && newFactor == 2 && stored == "2" && InFiles(system!.MinimumKey) is null)
        {
            return "1";
        }

        var isOpen = stored is null ? topic.HasDefaultMinimum || system is not null : isFromBrokers && stored == "1";
        return isOpen && topic.Partitions.ToArray().All(HasThree) ? MinimumOf(topic.Name) ?? stored : stored;

        // A default that comes back after a value for all brokers is removed must not wait for a broker that is down.
        bool HasThree(PartitionImage partition) => UsualFactor <= Math.Min(
            topic.HasDefaultMinimum ? partition.ReplicationFactor : partition.Isr.Length,
            partition.TargetReplicasCount);
    }

    /// <summary>The highest value of a key in the files of this node and of all brokers; null if none sets it.
    /// </summary>
    public int? InFiles(string? key) =>
        key is null ? null
        : _inFiles.TryGetValue(key, out var known) ? known
        : _inFiles[key] = _brokers.Select(broker => ReplicaKeys.ValueOf(broker, key))
            .Append(ReplicaKeys.ValueIn(options.Config.Given, key))
            .Max();

    private static string? Text(int? number) => number?.ToString(CultureInfo.InvariantCulture);

    private int FactorOf(SystemTopic topic) => InFiles(topic.FactorKey) ?? UsualFactor;

    private int? MinimumInPlaceOfBrokers()
    {
        if (IsMinimumChosenForAll
            || _brokers.Any(one => image.FindConfigs(Cordons.ResourceOf(one.Id)).ContainsKey(ReplicaKeys.Minimum)))
        {
            return null;
        }

        // A file's value does not reach the topic behind that 1, or on a broker whose own file lacks it.
        var inFiles = InFiles(ReplicaKeys.Minimum);
        var isInForce = StoredForAll is null
            && _brokers.All(broker => ReplicaKeys.ValueOf(broker, ReplicaKeys.Minimum) is not null);
        return inFiles is null ? UsualMinimum : inFiles > 1 && !isInForce ? inFiles : null;
    }
}
