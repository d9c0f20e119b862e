using FastLog.Records;

namespace FastLog.Platform;

/// <summary>
/// Owns the threads that may wait for the disk of one log directory. A disk that hangs keeps these threads and no
/// others. Threads start when they are first needed, and their number is bounded. Thread-safe.
/// </summary>
/// <param name="path">The log directory.</param>
internal sealed class DiskExecutor(string path) : IDiskQueue
{
    /// <summary>Work that stands still for so long hangs. A node gives up leadership after a shorter sync.</summary>
    public static readonly TimeSpan HangingTime = TimeSpan.FromSeconds(2);

    /// <summary>Enough to keep a disk's queue filled, and every core busy with checksums.</summary>
    public static readonly int ClassThreadsMax = Math.Max(8, Environment.ProcessorCount);

    private const int ExpectedBytesMax = 2 * 1024 * 1024;

    // The executor whose work this thread is finishing. The thread is about to look for more, so nobody need be woken.
    [ThreadStatic]
    private static DiskExecutor? _finishing;

    private readonly NodeEnvironment _environment = NodeEnvironment.Current;
    private readonly Lock _lock = new();
    private readonly DiskSchedule<(IDiskWork Work, QueueProgress.Ticket Ticket)> _schedule = new(ClassThreadsMax);
    private readonly long[] _movedAt = new long[Enum.GetValues<DiskClass>().Length];
    private readonly Stack<IWorker> _sleepers = [];
    /// <summary>What the last piece of each class has read, which the next one is charged in advance.</summary>
    private readonly long[] _expectedBytes = new long[Enum.GetValues<DiskClass>().Length];
    private Func<DiskClass, TimeSpan>? _waitOf;
    private ITimer? _alarm;
    private IWorker? _woken;
    private int _workersCount;
    private bool _isClosed;

    public string Path => path;

    /// <summary>What the disk can do, and how much of that is in use.</summary>
    public DiskDevice Device { get; init; } = new(NodeEnvironment.Current.Time);

    /// <summary>The age of the disk's work. Long work counts from its last call to the disk, except commits.</summary>
    public QueueProgress Progress { get; } = new(QueueKind.Disk, path);

    /// <summary>False has each caller do its work itself, for tests in which one seed decides the order.</summary>
    public bool StartsThreads { get; init; } = true;

    /// <summary>Whether the calling thread may wait for this disk.</summary>
    public bool IsCurrent => DiskAccess.Allows(this);

    /// <summary>Whether all threads of a class hang. Requests are refused then, so the queue stays bounded.</summary>
    public bool IsHanging(DiskClass kind)
    {
        lock (_lock)
        {
            return _schedule.IsFull(kind) && _environment.Time.GetElapsedTime(_movedAt[(int)kind]) >= HangingTime;
        }
    }

    /// <summary>Starts the first thread, because later the process may have none to spare.</summary>
    public void Start() => _ = this.RunAsync(DiskClass.Maintenance, () => { });

    public void Queue(DiskClass kind, IDiskWork work)
    {
        var ticket = Progress.Begin();
        if (!StartsThreads)
        {
            Run(kind, work, ticket);
            work.Finish();
            return;
        }

        IWorker? worker = null;
        lock (_lock)
        {
            if (!_schedule.IsFull(kind))
            {
                _movedAt[(int)kind] = ticket.Since;
            }

            _schedule.Add(kind, (work, ticket));
            if (_finishing == this)
            {
                _finishing = null;
            }
            else
            {
                worker = TakeWorker();
            }
        }

        Wake(worker);
    }

    /// <summary>Makes a thread of this disk for work that has a schedule of its own, as group commits have.</summary>
    public IWorker CreateWorker(string name, DiskClass kind, Func<int> turn) => _environment.CreateWorker(name, () =>
    {
        using var ticket = Progress.Begin();
        using var access = DiskAccess.Grant(this, kind, ticket);
        return turn();
    });

    /// <summary>
    /// Lets the calling thread wait for this disk until the scope ends. That is only for a thread that has nothing else
    /// to serve: one that starts or stops the node, the quorum's own, or one that moves a log between two disks.
    /// </summary>
    public DiskAccess Borrow() => DiskAccess.Add(this);

    /// <summary>Lets the threads end when they are idle. Work that comes later is still done.</summary>
    public void Close()
    {
        IWorker[] sleepers;
        lock (_lock)
        {
            (_isClosed, sleepers) = (true, [.. _sleepers]);
            _workersCount -= sleepers.Length;
            _sleepers.Clear();
        }

        Array.ForEach(sleepers, sleeper => sleeper.Close());
    }

    // One worker at a time is woken, and it wakes the next. So a burst of short pieces needs few threads.
    private IWorker? TakeWorker()
    {
        if (_woken is not null || FindDue() is null)
        {
            return null;
        }

        if (!_sleepers.TryPop(out _woken) && _workersCount < _schedule.RunningMax)
        {
            _woken = MakeWorker();
            _workersCount++;
        }

        return _woken;
    }

    // A method of its own, because the compiler allocates the closure when the method begins.
    private IWorker MakeWorker()
    {
        IWorker? made = null;
        return made = _environment.CreateWorker("disk " + path, () => Turn(made!));
    }

    /// <summary>The class that may begin a piece now. One that has to wait for its share sets the alarm.</summary>
    private DiskClass? FindDue()
    {
        if (_schedule.Next(_waitOf ??= waiting => Device.WaitOf(waiting, isQueued: true)) is not var (kind, wait))
        {
            return null;
        }

        if (wait == TimeSpan.Zero)
        {
            return kind;
        }

        _alarm ??= Device.Time.CreateTimer(_ => OnAlarm(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _alarm.Change(wait, Timeout.InfiniteTimeSpan);
        return null;
    }

    private void OnAlarm()
    {
        IWorker? worker;
        lock (_lock)
        {
            // These pieces wait for their share and not for the disk, so they must not make it look stuck.
            for (var kind = DiskClass.Replica; kind <= DiskClass.Maintenance; kind++)
            {
                foreach (var (_, ticket) in _schedule.WaitingOf(kind))
                {
                    ticket.Renew();
                }
            }

            worker = TakeWorker();
        }

        Wake(worker);
    }

    private void Wake(IWorker? worker)
    {
        try
        {
            worker?.Wake();
        }
        catch (OutOfMemoryException)
        {
            // The process is at its limit of threads or descriptors. The workers that exist will do the work.
            lock (_lock)
            {
                (_woken, _workersCount) = (null, _workersCount - 1);
                worker = _sleepers.Count > 0 ? TakeWorker() : null;
            }

            worker?.Wake();
        }
    }

    private int Turn(IWorker worker)
    {
        DiskClass kind;
        (IDiskWork Work, QueueProgress.Ticket Ticket) piece;
        IWorker? next;
        long expectedBytes;
        lock (_lock)
        {
            _woken = _woken == worker ? null : _woken;
            if (FindDue() is not { } due)
            {
                Rest(worker);
                return Timeout.Infinite;
            }

            Device.CountReads(due, expectedBytes = _expectedBytes[(int)due], isQueued: true);
            (kind, piece, next) = (due, _schedule.Begin(due), TakeWorker());
        }

        Wake(next);
        var readBefore = ReadBytesOf(kind);
        Run(kind, piece.Work, piece.Ticket);
        var readBytes = ReadBytesOf(kind) - readBefore;
        lock (_lock)
        {
            Device.CountReads(kind, readBytes - expectedBytes, isQueued: true);
            _expectedBytes[(int)kind] = Math.Min(readBytes, ExpectedBytesMax);
            _schedule.End(kind);
            _movedAt[(int)kind] = _environment.Time.GetTimestamp();
        }

        _finishing = this;
        using (FollowUp.Offer())
        {
            piece.Work.Finish();
        }

        _finishing = null;
        return 0;
    }

    private static long ReadBytesOf(DiskClass kind) => DiskShares.IsBackground(kind) ? ThreadReads.Bytes : 0;

    private void Run(DiskClass kind, IDiskWork work, QueueProgress.Ticket ticket)
    {
        using (ticket)
        using (DiskAccess.Grant(this, kind, ticket))
        {
            work.Run();
        }
    }

    private void Rest(IWorker worker)
    {
        if (_isClosed)
        {
            _workersCount--;
            worker.Close();
        }
        else
        {
            _sleepers.Push(worker);
        }
    }
}
