using FastLog.Configs;
using FastLog.Records;
using FastLog.Storage;

namespace FastLog.Replication.Partitions;

/// <summary>A topic's settings in the words of storage.</summary>
internal static class LogConfigs
{
    /// <summary>The log of a tiered topic keeps to the local retention; its leader sees to the total one.</summary>
    public static LogConfig From(TopicSettings settings, bool isTiered, bool hasStore) => !isTiered
        ? From(settings) with { MayBecomeTiered = hasStore }
        : From(settings) with
        {
            IsTiered = true,
            IsDeleted = true,
            IsCompacted = false,
            RetentionMs = settings.LocalRetentionMs,
            RetentionBytes = settings.LocalRetentionBytes,
        };

    private static LogConfig From(TopicSettings settings) => new()
    {
        SegmentBytes = settings.SegmentBytes,
        SegmentMs = settings.SegmentMs,
        RetentionRollMs = settings.RetentionRollMs,
        SegmentJitterMs = settings.SegmentJitterMs,
        SegmentIndexBytes = settings.SegmentIndexBytes,
        IndexIntervalBytes = settings.IndexIntervalBytes,
        MaxMessageBytes = settings.MessageBytesMax,
        FlushMessages = settings.FlushMessages,
        FlushMs = settings.FlushMs,
        RetentionMs = settings.RetentionMs,
        RetentionBytes = settings.RetentionBytes,
        MessageTimestampType =
            settings.IsLogAppendTime ? TimestampType.LogAppendTime : TimestampType.CreateTime,
        MessageTimestampBeforeMaxMs = settings.MessageTimestampBeforeMsMax,
        MessageTimestampAfterMaxMs = settings.MessageTimestampAfterMsMax,
        Preallocate = settings.Preallocate,
        FileDeleteDelayMs = settings.FileDeleteDelayMs,
        IsCompacted = settings.IsCompacted,
        IsDeleted = settings.IsDeleted,
        CompressionGzipLevel = settings.CompressionGzipLevel,
        CompressionLz4Level = settings.CompressionLz4Level,
        CompressionZstdLevel = settings.CompressionZstdLevel,
        MinCleanableDirtyRatio = settings.CleanableDirtyRatioMin,
        MinCompactionLagMs = settings.CompactionLagMsMin,
        MaxCompactionLagMs = settings.CompactionLagMsMax,
        DeleteRetentionMs = settings.DeleteRetentionMs,
        CompressionType = settings.Compression switch
        {
            TopicCompression.Producer => null,
            TopicCompression.Uncompressed => CompressionType.None,
            TopicCompression.Gzip => CompressionType.Gzip,
            TopicCompression.Snappy => CompressionType.Snappy,
            TopicCompression.Lz4 => CompressionType.Lz4,
            TopicCompression.Zstd => CompressionType.Zstd,
            _ => throw new InvalidOperationException($"Broken invariant: no codec is called {settings.Compression}"),
        },
    };
}
