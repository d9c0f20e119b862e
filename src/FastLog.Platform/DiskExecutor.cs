using FastLog.Platform.Sharing;
using FastLog.Records;

namespace FastLog.Platform;

/// <summary>
/// Owns the threads that may wait for the disk of one log directory. A disk that hangs keeps these threads and no
/// others. Threads start when they are first needed, and their number is bounded. Thread-safe.
/// </summary>
/// <param name="path">The log directory.</param>
public sealed class DiskExecutor(string path) : IDiskQueue
{
    /// <summary>Work that stands still for so long hangs. A node gives up leadership after a shorter sync.</summary>
    public static readonly TimeSpan HangingTime = TimeSpan.FromSeconds(2);

    /// <summary>Enough to keep a disk's queue filled, and every core busy with checksums.</summary>
    public static readonly int ClassThreadsMax = Math.Max(8, Environment.ProcessorCount);

    // The executor whose work this thread is finishing. The thread is about to look for more, so nobody need be woken.
    [ThreadStatic]
    private static DiskExecutor? _finishing;

    // What this thread had read when that was last counted; null unless it does background work.
    [ThreadStatic]
    private static long? _countedReadBytes;

    private readonly NodeEnvironment _environment = NodeEnvironment.Current;
    private readonly Lock _lock = new();
    private readonly DiskSchedule<(IDiskWork Work, QueueProgress.Ticket Ticket)> _schedule = new(ClassThreadsMax);
    private readonly long[] _movedAt = new long[Enum.GetValues<DiskClass>().Length];
    private readonly Stack<IWorker> _sleepers = [];
    private IWorker? _woken;
    private int _workersCount;
    private bool _isClosed;

    /// <summary>Raised by a thread of the disk after each round of commits, before the answers leave. A handler must be
    /// quick, and must not throw.</summary>
    public event Action? Committed;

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

    /// <summary>Raises <see cref="Committed"/>.</summary>
    public void NoteCommitted() => Committed?.Invoke();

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

    /// <summary>Counts for this disk what the calling thread has read for its piece of background work so far.
    /// </summary>
    public void CountReads()
    {
        if (_countedReadBytes is { } counted)
        {
            _countedReadBytes = ThreadReads.Bytes;
            Device.CountBackground(_countedReadBytes.Value - counted);
        }
    }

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
        if (_woken is not null || _schedule.Next is null)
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
        lock (_lock)
        {
            _woken = _woken == worker ? null : _woken;
            if (_schedule.Next is not { } due)
            {
                Rest(worker);
                return Timeout.Infinite;
            }

            (kind, piece, next) = (due, _schedule.Begin(due), TakeWorker());
        }

        Wake(next);
        _countedReadBytes = kind.IsBackground() ? ThreadReads.Bytes : null;
        Run(kind, piece.Work, piece.Ticket);
        CountReads();
        _countedReadBytes = null;
        lock (_lock)
        {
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
