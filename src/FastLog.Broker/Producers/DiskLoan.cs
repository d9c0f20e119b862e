using FastLog.Network;
using FastLog.Protocol;
using FastLog.Replication.Partitions;
using Microsoft.Extensions.ObjectPool;

namespace FastLog.Broker.Producers;

/// <summary>
/// The bytes that one produce has sent to one disk, until that disk has committed them. Its largest batch stands for
/// all, so that many small batches cost one wait. Pooled, and used by one thread at a time.
/// </summary>
public sealed class DiskLoan : IOffsetWaiter
{
    private static readonly ObjectPool<DiskLoan> Spare = ObjectPools.Of(() => new DiskLoan(), keptMax: 8192);

    private (Partition? Partition, long EndOffset, long Bytes) _largest;

    private DiskLoan() => Node = new(this);

    public DiskWriter Writer { get; private set; } = null!;

    public long Bytes { get; set; }

    /// <summary>Its place among the open loans of its <see cref="DiskIntake"/>.</summary>
    public LinkedListNode<DiskLoan> Node { get; }

    public bool IsCounted { get; set; }

    public long OpenedAtMs { get; set; }

    public static DiskLoan Rent(DiskWriter writer)
    {
        var loan = Spare.Get();
        loan.Writer = writer;
        return loan;
    }

    /// <summary>One of its batches is in the log.</summary>
    public void NoteAppended(Partition partition, long endOffset, long bytes)
    {
        if (bytes >= _largest.Bytes)
        {
            _largest = (partition, endOffset, bytes);
        }
    }

    /// <summary>All its batches are appended or refused. The caller must not touch the loan any more.</summary>
    public void CloseWhenCommitted()
    {
        if (!IsCounted)
        {
            Recycle();
        }
        else if (_largest.Partition?.TryWaitForOwnDisk(this, _largest.EndOffset) != true)
        {
            Close(isCommitted: _largest.Partition is not null);
        }
    }

    public void OnOffsetReached(Partition p) => Close(isCommitted: true);

    public void OnPartitionFailed(Partition p, ErrorCode error) => Close(isCommitted: false);

    private void Close(bool isCommitted)
    {
        Writer.Intake.Close(this, isCommitted);
        Recycle();
    }

    private void Recycle()
    {
        (Writer, Bytes, _largest) = (null!, 0, default);
        Spare.Return(this);
    }
}
