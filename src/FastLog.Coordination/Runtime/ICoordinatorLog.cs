using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Storage;

namespace FastLog.Coordination.Runtime;

/// <summary>
/// The log of one shard: a partition of a coordinator's topic that is led here. The shard is its only writer. Appends
/// come one at a time; the other members may be called by any thread.
/// </summary>
public interface ICoordinatorLog
{
    /// <summary>What <see cref="Read"/> returns while damaged records are fetched from another replica.</summary>
    const int UnderRepair = -1;

    /// <summary>Offset of the first record that is kept.</summary>
    long StartOffset { get; }

    /// <summary>The offset after the last record.</summary>
    long EndOffset { get; }

    /// <summary>The epoch in which this broker leads the partition.</summary>
    int LeaderEpoch => 0;

    /// <summary>Whether the partition can be written to no more: it failed, was deleted, or is led elsewhere.</summary>
    bool IsFailed { get; }

    /// <summary>Whether a majority could have given the partition another leader without this broker knowing.</summary>
    bool MayBeReplaced => false;

    /// <summary>Where <see cref="Read"/> is to run; null for a log that never waits.</summary>
    IDiskQueue? Disk => null;

    /// <summary>Appends one batch; it is durable later. The caller never waits for a disk.</summary>
    /// <param name="batch">The batch. Its memory is free on return.</param>
    /// <param name="guard">Lets a producer's transaction begin in this log; null when nothing need be checked.</param>
    /// <returns>The offset after its last record; or the log's error, and then nothing was appended.</returns>
    ValueTask<(ErrorCode Error, long EndOffset)> AppendAsync(ReadOnlyMemory<byte> batch, TransactionGuard? guard);

    /// <summary>Waits until all below an offset is durable on every replica in sync.</summary>
    /// <param name="waiter">Called once, unless false is returned.</param>
    /// <param name="endOffset">The offset.</param>
    /// <returns>False if it is durable already; the waiter is not called then.</returns>
    bool TryWaitUntilDurable(IDurabilityWaiter waiter, long endOffset);

    /// <summary>Reads whole batches.</summary>
    /// <param name="offset">Where to start: the log's start, or what the read before said.</param>
    /// <param name="buffer">Takes the batches; replaced by a larger one when need be.</param>
    /// <param name="nextOffset">Where to go on.</param>
    /// <returns>
    /// How many bytes of <paramref name="buffer"/> are batches; 0 when compaction left none from the offset to the end.
    /// Or <see cref="UnderRepair"/>: ask again later.
    /// </returns>
    /// <exception cref="IOException">The log cannot be read there.</exception>
    int Read(long offset, ref byte[] buffer, out long nextOffset);
}

/// <summary>Who waits for records to be durable. Called on the thread that made them so: it must be quick.</summary>
public interface IDurabilityWaiter
{
    /// <summary>The records are durable.</summary>
    void OnDurable();

    /// <summary>The log failed before it could tell that the records are durable; they may be all the same.</summary>
    /// <param name="error">The log's error. NOT_ENOUGH_REPLICAS_AFTER_APPEND: they are, and it goes on.</param>
    void OnFailed(ErrorCode error);
}
