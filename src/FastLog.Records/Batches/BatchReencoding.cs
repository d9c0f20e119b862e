namespace FastLog.Records;

/// <summary>How a producer's batch is to be packed anew before it is stored.</summary>
/// <param name="Target">The codec it is stored in.</param>
/// <param name="Renumbers">Whether its records are not numbered as they should be.</param>
/// <param name="PlainBytes">The size of its records when they are unpacked.</param>
public readonly record struct BatchReencoding(CompressionType Target, bool Renumbers, long PlainBytes)
{
    /// <summary>Whether it is one of the batches that are packed one at a time.</summary>
    public bool IsLarge => PlainBytes > Unpacking.SideBySideBytesMax;

    /// <summary>Null when the batch can be stored as it came: the common way, without a copy.</summary>
    /// <param name="header">The header of the batch.</param>
    /// <param name="summary">What its check has seen.</param>
    /// <param name="target">The topic's codec; null where the producer's is kept.</param>
    public static BatchReencoding? Of(in RecordBatchHeader header, in BatchSummary summary, CompressionType? target) =>
        (target ??= header.CompressionType) != header.CompressionType || summary.IsMisnumbered
            ? new BatchReencoding(target.Value, summary.IsMisnumbered, summary.PlainSizeInBytes)
            : null;
}
