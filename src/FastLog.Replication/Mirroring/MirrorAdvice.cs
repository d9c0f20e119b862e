namespace FastLog.Replication.Mirroring;

/// <summary>Why a partition needs an operator, and what that one can do.</summary>
internal static class MirrorAdvice
{
    public const string Deleted =
        "The topic no longer exists in the source cluster. " + Restore + Keep
        + ", or delete the topic if nobody needs them.";

    public const string Recreated = "The source's topic was deleted and created again. " + Restore + KeepOrCopy;

    public const string Overdue =
        "The mirrored topic lags by more than delete.retention.ms, so the source may have compacted away tombstones "
        + "and transaction markers that were not copied yet. " + KeepOrCopy
        + " To continue anyway, run 'fastlog mirror resume'; deleted keys and aborted records may then "
        + "remain in this cluster.";

    public const string EpochFell =
        "The source's log starts after the end of the mirrored log and its leader epoch has fallen, so the source "
        + "topic was probably recreated. " + KeepOrCopy;

    public const string OverQuota =
        "A quota at the source is throttling the mirror. Raise consumer_byte_rate there for the "
        + "mirror's user or client id.";

    public const string Stalled =
        "The mirrored partition lags and does not advance. Check that a consumer can read the source cluster from the "
        + "offset where the mirror stopped, and that the followers in this cluster keep up.";

    private const string Restore =
        "If 'fastlog topic undelete' restores the deleted topic there under its name, the mirror goes on by itself. ";

    private const string Keep = "The records here are kept: open them for writes with 'fastlog mirror failover'";
    private const string KeepOrCopy = Keep + ", or delete the topic here to have it copied again.";

    public static string Truncated(long sourceEnd, long end) =>
        $"The source ends at offset {sourceEnd} and this copy at {end}: it was truncated or recreated. {KeepOrCopy}";

    public static string Diverged(long offset) =>
        $"The source has other records at offset {offset} than this copy: it was truncated or recreated. {KeepOrCopy}";

    public static string Replaced(string address, string? found, string expected) =>
        $"{address} belongs to cluster {found}, but the mirror's source cluster is {expected}. {Keep}, "
        + "or bring the source back.";

    public static string ForeignFormat(int format, long offset) =>
        $"The source has message format {format} at offset {offset}, and FastLog stores only format 2. Set "
        + "message.format.version to 0.11.0 or later there. Once the older records have expired or are deleted, run "
        + "'fastlog mirror resume'.";
}
