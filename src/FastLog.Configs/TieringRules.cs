using FastLog.Configs.Spelling;

namespace FastLog.Configs;

/// <summary>What a tiered topic may be configured with (KIP-405, KIP-950).</summary>
public static class TieringRules
{
    /// <summary>The topic key that has a compacted topic copied to the store as snapshots.</summary>
    public const string SnapshotKey = "fastlog.remote.snapshot.enable";

    /// <summary>The value of a local retention that stands for the total one.</summary>
    internal const long SameAsTotal = -2;

    /// <summary>Whether a topic's own values ask for tiered storage.</summary>
    public static bool IsAskedBy(IReadOnlyDictionary<string, string> values) => IsOn(values, "remote.storage.enable");

    /// <summary>Whether a topic's own values ask for snapshots.</summary>
    public static bool AsksForSnapshots(IReadOnlyDictionary<string, string> values) => IsOn(values, SnapshotKey);

    /// <summary>Null when a tiered topic may stop being one with these values.</summary>
    public static string? WhyNotDisabled(IReadOnlyDictionary<string, string> values) =>
        IsOn(values, "remote.log.delete.on.disable")
            ? null
            : "Switching remote.storage.enable off deletes the topic's records in the object store. To do so, also set "
                + "remote.log.delete.on.disable=true. To keep them and only stop uploading, set "
                + "remote.log.copy.disable=true.";

    /// <summary>Each reason why a tiered topic may not have these settings.</summary>
    internal static IEnumerable<string> WhyRefused(TopicSettings settings) => new[]
    {
        settings.IsCompacted
            ? "A compacted topic cannot be tiered: remote.storage.enable=true needs cleanup.policy=delete. "
                + $"To keep a copy of it in the store, set {SnapshotKey}=true."
            : null,
        WhyRefused("ms", settings.LocalRetentionMs, settings.RetentionMs, settings.IsRemoteCopyDisabled),
        WhyRefused("bytes", settings.LocalRetentionBytes, settings.RetentionBytes, settings.IsRemoteCopyDisabled),
    }.OfType<string>();

    private static string? WhyRefused(string unit, long local, long total, bool isCopyDisabled) =>
        total >= 0 && (local < 0 || local > total)
            ? $"local.retention.{unit} ({local}) must not keep more than retention.{unit} ({total})."
        : isCopyDisabled && local != total
            ? $"With remote.log.copy.disable=true, local.retention.{unit} must be -2 or equal to retention.{unit}: "
                + "records that are not uploaded stay on the brokers' disks."
        : null;

    private static bool IsOn(IReadOnlyDictionary<string, string> values, string key) =>
        JavaText.IsTrue(values.GetValueOrDefault(key));
}
