using FastLog.Client;

namespace FastLog.Server.Commands.Output;

/// <summary>What commands print of a replica of a tiered topic. Only a leader has an upload lag.</summary>
internal sealed record TiersDocument(
    long LocalStartOffset,
    long LocalBytes,
    long RemoteEndOffset,
    long RemoteBytes,
    int RemoteSegments,
    long? UploadLagBytes,
    int? UploadLagSegments,
    long? UploadLagMs,
    long? PendingAgeMs)
{
    /// <summary>Null for a replica that is not tiered.</summary>
    public static TiersDocument? Of(ReplicaTiers? tiers, long localBytes) => tiers is null ? null : new(
        tiers.LocalStartOffset,
        localBytes,
        tiers.RemoteEndOffset,
        tiers.RemoteBytes,
        tiers.RemoteSegmentsCount,
        tiers.UploadLag?.SizeInBytes,
        tiers.UploadLag?.SegmentsCount,
        tiers.UploadLag?.AgeMs,
        tiers.PendingAgeMs);

    /// <summary>The age of the oldest record that is not uploaded, or none; null when it is not known.</summary>
    public string? ShowPendingAge() => PendingAgeMs switch
    {
        null => null,
        0 => "none",
        var ms => Age.Show(ms.Value),
    };

    /// <summary>An upload lag as none, or as 3.0 MiB for 12 min; null when it is not known.</summary>
    public static string? ShowLag(long? bytes, long? ms) => bytes switch
    {
        null => null,
        0 => "none",
        _ => $"{ByteSize.Show(bytes.Value)} for {Age.Show(ms ?? 0)}",
    };
}
