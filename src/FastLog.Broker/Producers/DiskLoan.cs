using FastLog.Network;
using FastLog.Protocol;
using FastLog.Replication.Partitions;
using Microsoft.Extensions.ObjectPool;

namespace FastLog.Broker.Producers;

/// <summary>
/// The bytes that one produce has sent to one disk, until that disk has committed them. Its largest batch stands for
/// all. It waits nowhere: its <see cref="DiskIntake"/> looks at it after each round of commits. Pooled.
/// </summary>
public sealed class DiskLoan
{
    private static readonly ObjectPool<DiskLoan> Spare = ObjectPools.Of(() => new DiskLoan(), keptMax: 8192);

    private (Partition? Partition, long EndOffset, long Bytes) _largest;

    public DiskWriter Writer { get; private set; } = null!;

    public long Bytes { get; set; }

    /// <summary>Whether all its batches are appended or refused. From then on it belongs to the intake.</summary>
    public bool IsDecided { get; set; }

    /// <summary>Whether the intake has it in its list.</summary>
    public bool IsCounted { get; set; }

    /// <summary>Whether its bytes no longer count, although they are not committed.</summary>
    public bool IsWrittenOff { get; set; }

    public long OpenedAtMs { get; set; }

    public bool IsCommitted => IsDecided && _largest.Partition?.Log.DurableEndOffset >= _largest.EndOffset;

    /// <summary>Whether no commit is to be expected for it.</summary>
    public bool IsVoid => IsDecided && _largest.Partition?.Failure != ErrorCode.None;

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

    public void Recycle()
    {
        (Writer, Bytes, _largest) = (null!, 0, default);
        (IsDecided, IsCounted, IsWrittenOff) = (false, false, false);
        Spare.Return(this);
    }
}
