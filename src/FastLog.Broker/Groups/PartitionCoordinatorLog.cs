using System.Buffers;
using FastLog.Coordination.Runtime;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Replication;
using FastLog.Replication.Partitions;
using FastLog.Storage;

namespace FastLog.Broker.Groups;

/// <summary>A partition that is led here, as a coordinator's log.</summary>
/// <param name="partition">The partition.</param>
/// <param name="readBytesMax"><c>offsets.load.buffer.size</c>: what is read at once; a batch of any size is taken all the same.</param>
internal sealed class PartitionCoordinatorLog(Partition partition, int readBytesMax) : ICoordinatorLog
{
    /// <summary>The partition.</summary>
    public Partition Partition { get; } = partition;

    /// <summary>Gives the brokers that could have been elected without this one learning it.</summary>
    public Func<Rivals> FindRivals { get; init; } = () => Rivals.None;

    public long StartOffset => Partition.LogStartOffset;

    public long EndOffset => Partition.EndOffsetFor(ReadIsolation.LogEnd);

    public int LeaderEpoch => Partition.LeaderEpoch;

    public bool IsFailed => Partition.Failure != ErrorCode.None;

    public bool MayBeReplaced => Partition.MayBeReplaced(FindRivals());

    public IDiskQueue? Disk => Partition.Disk;

    public async ValueTask<(ErrorCode Error, long EndOffset)> AppendAsync(
        ReadOnlyMemory<byte> batch, TransactionGuard? guard)
    {
        var (error, appended) = await Partition.AppendAsync(batch, guard).ConfigureAwait(false);
        return (error, appended.LastOffset + 1);
    }

    // What is committed is told however few replicas are in sync now: most turns only read.
    public bool TryWaitUntilDurable(IDurabilityWaiter waiter, long endOffset) => Partition.HighWatermark < endOffset
        && Partition.TryWaitForReplication(new Write(waiter), endOffset, isAcksAll: true);

    public int Read(long offset, ref byte[] buffer, out long nextOffset)
    {
        var read = Partition.Read(offset, readBytesMax, ReadIsolation.LogEnd, atLeastOneBatch: true);
        if (read.IsUnderRepair && !IsFailed)
        {
            nextOffset = offset;
            return ICoordinatorLog.UnderRepair;
        }

        if (read.Error != ErrorCode.None)
        {
            throw new IOException($"offset {offset} cannot be read ({read.Error.Name()})");
        }

        if (buffer.Length < read.SizeInBytes)
        {
            // Reads of a long log differ a little in size: some spare room saves a new buffer for each.
            buffer = new byte[Math.Max(read.SizeInBytes, Math.Min(readBytesMax, 2L * read.SizeInBytes))];
        }

        read.CopyTo(buffer);
        nextOffset = read.SizeInBytes > 0 ? read.NextOffset : read.EndOffset;
        return read.SizeInBytes;
    }

    public override string ToString() => Partition.ToString();

    private sealed class Write(IDurabilityWaiter waiter) : PendingWrite
    {
        public override void OnSettled(ErrorCode error)
        {
            if (error == ErrorCode.None)
            {
                waiter.OnDurable();
            }
            else
            {
                waiter.OnFailed(error);
            }
        }
    }
}
