using FastLog.Client;

namespace FastLog.Operations.Mirrors;

/// <summary>What a topic's configs let it delete; null for no limit.</summary>
internal readonly record struct RetentionLimits(long? Ms, long? Bytes)
{
    public static RetentionLimits Of(IReadOnlyList<ConfigEntry> configs)
    {
        // Compaction shrinks a log after retention has measured it, so any size may have been over the limit.
        var bytes = LimitOf("retention.bytes");
        return TopicRules.ValueOf(configs, SourceConfigs.Policy)?.Contains("delete", StringComparison.Ordinal) == true
            ? new(LimitOf("retention.ms"), bytes is not null && TopicRules.IsCompacted(configs) ? 0 : bytes)
            : default;

        long? LimitOf(string key) =>
            TopicRules.NumberOf(TopicRules.ValueOf(configs, key)) is >= 0 and var limit ? limit : null;
    }
}

/// <summary>A copy that starts later than its source. That is usual for records that have expired, because each cluster
/// deletes its own segments at its own time. Any other records are lost here.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Offset">Where the copy starts.</param>
/// <param name="Limits">The copy's retention as it is now.</param>
internal sealed record LateStart(TopicAndPartition Partition, long Offset, RetentionLimits Limits)
{
    /// <param name="firstKept">The source's first offset within the time limit; -1 if it has none.</param>
    public bool IsDueToAge(long firstKept) => firstKept < 0 || firstKept >= Offset;

    /// <summary>Retention deletes a segment only if the rest of the log still reaches the limit.</summary>
    public bool IsDueToSize(StoredReplica replica) =>
        replica.SizeInBytes + (replica.Tiers?.RemoteBytes ?? 0) >= Limits.Bytes;

    public Difference ToDifference(bool hasExpired)
    {
        var text = $"only the source still has {Partition} below offset {Offset}";
        return hasExpired
            ? new(text, DifferenceKind.Notice)
            : new($"{text}, and those records have not expired: delete the topic here so that the mirror copies it "
                + "again, or delete those records at the source too");
    }
}
