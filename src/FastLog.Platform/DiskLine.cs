namespace FastLog.Platform;

/// <summary>
/// Does pieces of a disk's work one at a time, in their order. Each log has a line for its writes, so a log that waits
/// keeps one thread of its disk at most. Thread-safe.
/// </summary>
/// <param name="disk">Gives the disk for the next piece, because a log may move to another one.</param>
public sealed class DiskLine(Func<DiskExecutor> disk) : IDiskQueue, IDiskWork
{
    private readonly Lock _lock = new();
    private readonly Queue<(DiskClass Kind, IDiskWork Work)> _waiting = [];
    private volatile IDiskWork? _first;
    private long _movedAt;

    /// <summary>Whether all that was queued is finished.</summary>
    public bool IsIdle => _first is null;

    /// <summary>Whether the first piece has taken so long that the line should not be made longer.</summary>
    public bool IsHanging => !IsIdle && Time.GetElapsedTime(Volatile.Read(ref _movedAt)) >= DiskExecutor.HangingTime;

    private static TimeProvider Time => NodeEnvironment.Current.Time;

    public void Queue(DiskClass kind, IDiskWork work)
    {
        try
        {
            lock (_lock)
            {
                if (_first is not null)
                {
                    _waiting.Enqueue((kind, work));
                    return;
                }

                MoveTo(work);
            }

            disk().Queue(kind, this);
        }
        catch (OutOfMemoryException full)
        {
            // The log's writes would wait for ever behind a piece that nobody runs.
            Environment.FailFast("The heap has no room to queue a write for its disk.", full);
        }
    }

    /// <summary>Takes an idle line until <see cref="Exit"/>, if the caller is a thread of its disk. So one piece of
    /// work can write many logs.</summary>
    public bool TryEnter()
    {
        lock (_lock)
        {
            if (_first is not null || !disk().IsCurrent)
            {
                return false;
            }

            MoveTo(this);
            return true;
        }
    }

    /// <summary>Lets the next piece begin.</summary>
    public void Exit()
    {
        (DiskClass Kind, IDiskWork Work) next;
        lock (_lock)
        {
            if (!_waiting.TryDequeue(out next))
            {
                _first = null;
                return;
            }

            MoveTo(next.Work);
        }

        disk().Queue(next.Kind, this);
    }

    void IDiskWork.Run() => _first!.Run();

    void IDiskWork.Finish()
    {
        _first!.Finish();
        Exit();
    }

    private void MoveTo(IDiskWork work)
    {
        Volatile.Write(ref _movedAt, Time.GetTimestamp());
        _first = work;
    }
}
