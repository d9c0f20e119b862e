using System.Diagnostics.CodeAnalysis;
using System.Runtime.ExceptionServices;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Replication.Partitions;

namespace FastLog.Broker.Delayed;

/// <summary>
/// One read of records that are not in memory, on a thread of their disk. The object is used again for the
/// connection's next read.
/// </summary>
internal sealed class ColdRead(ColdReads owner) : IDiskWork
{
    private static readonly TimeSpan RetryTime = TimeSpan.FromMilliseconds(250);

    private LogRead _records;
    private ExceptionDispatchInfo? _failure;

    public ReadQuery Query { get; private set; }

    public DiskExecutor Disk { get; private set; } = null!;

    public DiskClass Kind { get; private set; }

    /// <summary>Kept by the owner, under its lock.</summary>
    public ReadState State { get; set; }

    /// <summary>When it began, or when it was done. Kept by the owner too.</summary>
    public long SinceMs { get; set; }

    public bool IsDone => State is ReadState.Done or ReadState.DoneLate;

    // A client that gave up on a slow disk has sent its fetch again, which waits behind this one.
    private bool IsWanted => !owner.IsClosed && Query.Partition.Failure == ErrorCode.None;

    public void Prepare(in ReadQuery query, DiskClass kind, long nowMs)
    {
        (Query, Disk, Kind, State, SinceMs) = (query, query.Partition.Disk, kind, ReadState.Awaited, nowMs);
        (_records, _failure) = (new LogRead(ErrorCode.NotLeaderOrFollower, endOffset: -1), null);
    }

    public void Begin()
    {
        if (Disk.IsHanging(Kind))
        {
            _ = QueueLaterAsync();
        }
        else
        {
            Disk.Queue(Kind, this);
        }
    }

    public bool Answers(in ReadQuery query) => IsDone && query.IsAnsweredBy(Query, _records.SizeInBytes);

    /// <summary>Hands the records over with their lease, or throws what the read has thrown.</summary>
    public LogRead Take()
    {
        var records = _records;
        (_records, Query) = (default, default);
        _failure?.Throw();
        return records;
    }

    public void Drop() => _records.Release();

    [SuppressMessage("Design", "CA1031", Justification = "The fetch that takes the outcome is handed every failure.")]
    void IDiskWork.Run()
    {
        if (!IsWanted)
        {
            return;
        }

        try
        {
            _records = Query.ReadFromDisk(owner.SendsFromFiles);
        }
        catch (Exception failure)
        {
            _failure = ExceptionDispatchInfo.Capture(failure);
        }
    }

    void IDiskWork.Finish() => owner.OnFinished(this);

    // It waits outside of the queue of a disk that hangs, so clients that connect again and again leave nothing there.
    private async Task QueueLaterAsync()
    {
        while (Disk.IsHanging(Kind))
        {
            if (!IsWanted)
            {
                owner.OnFinished(this);
                return;
            }

            await Task.Delay(RetryTime, NodeEnvironment.Current.Time).ConfigureAwait(false);
        }

        Disk.Queue(Kind, this);
    }
}
