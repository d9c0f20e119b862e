namespace FastLog.Metadata.Images;

/// <summary>What the entries of the history are about. Each kind has its own bound.</summary>
public static class ChangeKinds
{
    /// <summary>A topic was created, by a request or automatically.</summary>
    public const string TopicCreated = "topic-created";

    /// <summary>Configs were set or deleted.</summary>
    public const string ConfigChanged = "config-changed";

    /// <summary>The same for the throttles of replication, which tools set and delete for every move.</summary>
    public const string ThrottleChanged = "throttle-changed";

    /// <summary>An ACL was created.</summary>
    public const string AclCreated = "acl-created";

    /// <summary>An ACL was deleted.</summary>
    public const string AclDeleted = "acl-deleted";

    /// <summary>Quotas were set or deleted.</summary>
    public const string QuotaChanged = "quota-changed";

    /// <summary>Records were deleted.</summary>
    public const string RecordsDeleted = "records-deleted";

    /// <summary>The same for a repartition topic, whose records Kafka Streams deletes all the time.</summary>
    public const string RepartitionTrimmed = "repartition-trimmed";

    /// <summary>A group was deleted.</summary>
    public const string GroupDeleted = "group-deleted";

    /// <summary>A client that is no member set a group's offsets.</summary>
    public const string OffsetsReset = "offsets-reset";

    /// <summary>A group's offsets were deleted.</summary>
    public const string OffsetsDeleted = "offsets-deleted";

    /// <summary>No change, but what stands for the entries that newer ones have pushed out.</summary>
    public const string Gap = "entries-dropped";

    internal const string TopicDeleted = "topic-deleted";
    internal const string TopicRestored = "topic-restored";
    internal const string TopicPurged = "topic-purged";
    internal const string PartitionsAdded = "partitions-added";
    internal const string PartitionsReassigned = "partitions-reassigned";
    internal const string LeadersElected = "leaders-elected";
    internal const string UserChanged = "user-changed";
    internal const string TokenChanged = "token-changed";
    internal const string MirrorChanged = "mirror-changed";
    internal const string ClusterChanged = "cluster-changed";

    /// <summary>All kinds of changes.</summary>
    public static IReadOnlyList<string> All { get; } =
    [
        TopicCreated, TopicDeleted, TopicRestored, TopicPurged, PartitionsAdded, PartitionsReassigned, LeadersElected,
        ConfigChanged, ThrottleChanged, RecordsDeleted, RepartitionTrimmed, GroupDeleted, OffsetsReset, OffsetsDeleted,
        AclCreated, AclDeleted, UserChanged, TokenChanged, QuotaChanged, MirrorChanged, ClusterChanged,
    ];

    /// <summary>Whether an author's next entry of a resource is a repeat although its offsets differ, or a gap's users.
    /// </summary>
    internal static bool IsByPartition(string kind) =>
        kind is RecordsDeleted or RepartitionTrimmed or OffsetsReset or Gap;
}
