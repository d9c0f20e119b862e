using FastLog.Raft;

namespace FastLog.Metadata.Images;

/// <summary>The features that a new cluster starts with, and those that this broker can work with.</summary>
public static class FeatureLevels
{
    /// <summary>Name of the feature that stands for the format of metadata records.</summary>
    public const string MetadataVersion = "metadata.version";

    /// <summary>Name of the feature that stands for the consumer group protocol of KIP-848.</summary>
    public const string GroupVersion = "group.version";

    /// <summary>Name of the feature that stands for transactions; 2 is KIP-890.</summary>
    public const string TransactionVersion = "transaction.version";

    /// <summary>Name of the feature that lets replicas lead that left the in-sync ones below min.insync.replicas
    /// (KIP-966).</summary>
    public const string EligibleLeaderReplicasVersion = "eligible.leader.replicas.version";

    /// <summary>
    /// Name of the feature that stands for changeable voters. A quorum that has them says so in its log's control
    /// records, and goes by no other.
    /// </summary>
    public const string KRaftVersion = "kraft.version";

    /// <summary>
    /// Name of the feature that stands for share groups. They are served at any level once all brokers support it, and
    /// only an operator raises it: at 1 they are kept as Kafka 4.2 keeps them, and Kafka 4.0 cannot join. At 2 all
    /// brokers know the state of a dead letter.
    /// </summary>
    public const string ShareVersion = "share.version";

    /// <summary>Name of the feature that stands for streams groups (KIP-1071).</summary>
    public const string StreamsVersion = "streams.version";

    /// <summary>
    /// Name of the feature that stands for the records of tiered storage. The first tiered topic raises it, and from
    /// then on neither Kafka nor an older FastLog can join.
    /// </summary>
    public const string TieredStorageVersion = "fastlog.tiered.storage.version";

    /// <summary>Name of the feature that stands for the records of mirrors. The first mirror raises it, with the same
    /// effect.</summary>
    public const string MirrorVersion = "fastlog.mirror.version";

    /// <summary>metadata.version 33 is what Kafka calls 4.4-IV2.</summary>
    public const short NewestMetadataVersion = 33;

    /// <summary>4.0-IV3, where a new cluster begins: Kafka 4.0 and earlier releases of FastLog know no higher level,
    /// and could not join.</summary>
    public const short InitialMetadataVersion = 25;

    /// <summary>4.4-IV2: from here on a controller can be unregistered.</summary>
    internal const short OldestMetadataVersionWithUnregistering = 33;

    /// <summary>4.4-IV1: from here on the host of an ACL may be a range of addresses.</summary>
    internal const short OldestMetadataVersionWithHostRanges = 32;

    /// <summary>4.3-IV0: from here on a broker's registration has its cordoned directories.</summary>
    internal const short OldestMetadataVersionWithCordons = 30;

    /// <summary>From metadata.version 23 (4.0-IV1) to 29 records have the same formats.</summary>
    public const short OldestEqualMetadataVersion = 23;

    /// <summary>3.9-IV0: from here on kraft.version may be 1.</summary>
    public const short OldestMetadataVersionWithVoters = 21;

    /// <summary>3.7-IV2: from here on the metadata has the directories of replicas.</summary>
    internal const short OldestMetadataVersionWithDirectories = 17;

    /// <summary>3.7-IV0: from here on controllers register.</summary>
    internal const short OldestMetadataVersionWithControllers = 15;

    /// <summary>3.6-IV1: from here on records can count together over several batches.</summary>
    internal const short OldestMetadataVersionWithTransactions = 13;

    /// <summary>3.6-IV2: from here on the metadata has delegation tokens.</summary>
    internal const short OldestMetadataVersionWithTokens = 14;

    /// <summary>3.5-IV2: from here on the metadata has SCRAM credentials.</summary>
    public const short OldestMetadataVersionWithScram = 11;

    private const short OldestMetadataVersion = 7;

    /// <summary>Levels that a new cluster is formatted with; kraft.version 0 is written nowhere.</summary>
    public static IReadOnlyList<KeyValuePair<string, short>> Bootstrap { get; } =
    [
        new(MetadataVersion, InitialMetadataVersion),
        new(GroupVersion, 1),
        new(TransactionVersion, 2),
        new(EligibleLeaderReplicasVersion, 1),
    ];

    /// <summary>What this broker can work with.</summary>
    public static IReadOnlyList<SupportedFeature> Supported { get; } =
    [
        new(GroupVersion, 0, 1),
        new(TransactionVersion, 0, 2),
        new(EligibleLeaderReplicasVersion, 0, 1),
        new(KRaftVersion, 0, 1),
        new(ShareVersion, 0, 2),
        new(StreamsVersion, 0, 1),
        new(TieredStorageVersion, 0, 1),
        new(MirrorVersion, 0, 1),
        new(MetadataVersion, OldestMetadataVersion, NewestMetadataVersion),
    ];

    /// <summary>
    /// What a broker announces beside them: it tells where its logs end and how far they are compacted, and as a leader
    /// it waits for the <see cref="Succession"/>. No cluster has a level of it; each broker counts for itself.
    /// </summary>
    public static SupportedFeature ReplicaReports { get; } = new("fastlog.replica.reports", 0, 1);

    /// <summary>
    /// What brokers and controllers announce beside them: they exchange pulses, and step back when they ail. No cluster
    /// has a level of it; each node counts for itself.
    /// </summary>
    public static SupportedFeature Pulses { get; } = new("fastlog.pulses", 0, 1);

    /// <summary>
    /// What a broker announces beside them when its own file sets <c>log.flush.interval.messages</c> above 1, which a
    /// controller cannot see otherwise. No cluster has a level of it.
    /// </summary>
    public static SupportedFeature Unsynced { get; } = new("fastlog.unsynced", 0, 1);

    /// <summary>
    /// What a broker announces beside them: as a leader it prepares a planned change of leader when it is asked to, and
    /// reports when it is ready. No cluster has a level of it.
    /// </summary>
    public static SupportedFeature Handovers { get; } = new("fastlog.handovers", 0, 1);

    /// <summary>
    /// What a broker announces beside them: it validates schema ids, and as the leader of <c>_schemas</c> it takes the
    /// changes of other brokers' registries. No cluster has a level of it.
    /// </summary>
    public static SupportedFeature Schemas { get; } = new("fastlog.schemas", 0, 1);

    /// <summary>
    /// What a broker announces beside them: its Iceberg catalog takes signed tokens. Only brokers of 0.9.0 look for it.
    /// Without it they would issue tokens that contain the password.
    /// </summary>
    public static SupportedFeature SignedTokens { get; } = new("fastlog.signed.catalog.tokens", 0, 1);

    /// <summary>What a broker announces beside them when it has an object store. No cluster has a level of it.</summary>
    public static SupportedFeature RemoteStore { get; } = new("fastlog.remote.store", 0, 1);

    /// <summary>
    /// Whether share groups are kept in Kafka's records. The level alone does not tell: if an older FastLog raised it,
    /// their state is still compacted, and stays as that release reads it until the operator sets the level again.
    /// </summary>
    /// <param name="image">The cluster.</param>
    public static bool UsesKafkaShareRecords(MetadataImage image) => image.Features.GetValueOrDefault(ShareVersion) > 0
        && !InternalTopics.IsShareStateCompacted(image);

    /// <summary>Whether every broker knows the state of a dead letter, which Kafka does from 4.4 on.</summary>
    /// <param name="image">The cluster.</param>
    public static bool KnowsDeadLetters(MetadataImage image) => image.Features.GetValueOrDefault(ShareVersion) > 1;

    /// <summary>The lowest metadata.version that can hold all that a level may have written.</summary>
    internal static short LowestWithoutLoss(short level) => level switch
    {
        >= OldestMetadataVersionWithHostRanges => level,
        >= OldestMetadataVersionWithCordons => OldestMetadataVersionWithCordons,
        _ => Math.Min(level, OldestEqualMetadataVersion),
    };

    /// <summary>Whether the metadata has a place for the directories of replicas; older controllers refuse
    /// them.</summary>
    public static bool HasDirectories(MetadataImage image) =>
        image.Features.GetValueOrDefault(MetadataVersion) >= OldestMetadataVersionWithDirectories;

    /// <summary>Refuses a cluster whose features this broker cannot work with: it would read records wrong, or not at
    /// all.</summary>
    /// <param name="features">The cluster's features and their levels.</param>
    /// <exception cref="RaftException">One is unknown, or its level is; the message names it.</exception>
    public static void Check(IReadOnlyDictionary<string, short> features)
    {
        foreach (var (name, level) in features)
        {
            var known = Supported.FirstOrDefault(feature => feature.Name == name);
            if (known is null || level < known.MinLevel || level > known.MaxLevel)
            {
                var range = known is null ? "none" : $"{known.MinLevel} to {known.MaxLevel}";
                throw new RaftException($"the cluster's metadata has {name} at level {level}; levels that can be used: {range}");
            }
        }
    }
}
