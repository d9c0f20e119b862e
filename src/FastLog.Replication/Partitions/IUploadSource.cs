using FastLog.Configs;
using FastLog.Metadata.Images;

namespace FastLog.Replication.Partitions;

/// <summary>A partition that is led here, as tiering sees it: what is committed, and where it starts.</summary>
internal interface IUploadSource
{
    /// <inheritdoc cref="Partition.LeaderEpoch"/>
    int LeaderEpoch { get; }

    /// <inheritdoc cref="Partition.LogStartOffset"/>
    long LogStartOffset { get; }

    /// <inheritdoc cref="Partition.HighWatermark"/>
    long HighWatermark { get; }

    /// <inheritdoc cref="Partition.LastStableOffset"/>
    long LastStableOffset { get; }

    /// <inheritdoc cref="Partition.HasCommittedEpoch"/>
    bool HasCommittedEpoch { get; }

    /// <inheritdoc cref="Partition.Settings"/>
    TopicSettings Settings { get; }

    /// <inheritdoc cref="Partition.Read"/>
    LogRead Read(long offset, int bytesMax, ReadIsolation isolation, bool atLeastOneBatch);

    /// <inheritdoc cref="Partition.RaiseRemoteStartAsync"/>
    Task RaiseRemoteStartAsync(int leaderEpoch, RemoteFolder folder, long offset, CancellationToken cancellation);
}
