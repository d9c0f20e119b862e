using System.Diagnostics.CodeAnalysis;
using System.Runtime.ExceptionServices;
using FastLog.Platform;
using FastLog.Platform.Sharing;
using FastLog.Protocol;
using FastLog.Replication.Partitions;
using FastLog.Storage.Segments;

namespace FastLog.Broker.Delayed;

/// <summary>
/// One read of records that may not be in memory, on a thread of their disk. Bytes that the page cache lacks are loaded
/// first, in turns with other late readers. The object is used again for the connection's next read.
/// </summary>
internal sealed class ColdRead(ColdReads owner) : IDiskWork
{
    private static readonly TimeSpan RetryTime = TimeSpan.FromMilliseconds(250);

    private LogRead _records;
    private ExceptionDispatchInfo? _failure;
    private PageLoad? _load;
    private bool _isLoaded;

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
        (_records, _failure, _isLoaded) = (new LogRead(ErrorCode.NotLeaderOrFollower, endOffset: -1), null, false);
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
            var backlog = Kind == DiskClass.Replica ? BacklogKind.Followers : BacklogKind.Consumers;
            _load = _isLoaded ? null : Query.FindLoad(backlog);
            if (_load is not null && backlog == BacklogKind.Consumers && owner.IsHeldBack)
            {
                Query.Partition.Log.Late.NoteHeldBack(Query.Offset);
            }

            _records = _load is null ? Query.ReadFromDisk(owner.SendsFromFiles) : _records;
        }
        catch (Exception failure)
        {
            _failure = ExceptionDispatchInfo.Capture(failure);
        }
    }

    void IDiskWork.Finish()
    {
        if (_load is { } load)
        {
            (_load, _isLoaded) = (null, true);
            _ = LoadAndBeginAsync(load);
        }
        else
        {
            owner.OnFinished(this);
        }
    }

    private async Task LoadAndBeginAsync(PageLoad load)
    {
        await load.RunAsync(Kind, () => IsWanted).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Begin();
    }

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
