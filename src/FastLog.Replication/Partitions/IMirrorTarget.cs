using System.Buffers;
using FastLog.Protocol;
using FastLog.Storage;

namespace FastLog.Replication.Partitions;

/// <summary>A partition that is led here, as its mirror sees it: the way in, and how far its replicas are.</summary>
internal interface IMirrorTarget
{
    /// <inheritdoc cref="Partition.LeaderEpoch"/>
    int LeaderEpoch { get; }

    /// <inheritdoc cref="Partition.LogStartOffset"/>
    long LogStartOffset { get; }

    /// <inheritdoc cref="Partition.HighWatermark"/>
    long HighWatermark { get; }

    /// <inheritdoc cref="Partition.LowWatermark"/>
    long LowWatermark { get; }

    /// <inheritdoc cref="Partition.HasEnoughInSyncReplicas"/>
    bool HasEnoughInSyncReplicas { get; }

    /// <inheritdoc cref="Partition.Failure"/>
    ErrorCode Failure { get; }

    /// <summary>Appends batches at their own offsets, with the checks of acks=all. May wait for the disk.</summary>
    /// <returns>None, or why nothing was appended.</returns>
    ErrorCode AppendCopied(in ReadOnlySequence<byte> records, out AppendResult appended);

    /// <inheritdoc cref="Partition.TryWaitForDurable"/>
    bool TryWaitForDurable(IOffsetWaiter w, long endOffset);

    /// <inheritdoc cref="Partition.RaiseStartAsync"/>
    Task RaiseStartAsync(long offset);
}
