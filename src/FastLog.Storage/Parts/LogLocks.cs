using FastLog.Platform;
using FastLog.Records;

namespace FastLog.Storage;

/// <summary>
/// The three locks of a log, in the order in which they are taken. The shape lock keeps the segments, and the append
/// lock keeps the log's end. Both are held across calls to the disk, so only its threads take them. The memory lock
/// guards the tables. Any thread takes it, and a call to the disk fails while it is held.
/// </summary>
public sealed class LogLocks
{
    private readonly Lock _memory = new();
    private readonly Lock _shape = new();
    private readonly Lock _appends = new();
    private volatile int _pausesCount;

    /// <summary>Whether some thread has the append lock. Under the memory lock, a no stays true.</summary>
    public bool AreAppendsPaused => _pausesCount > 0;

    public bool HasPausedAppends => _appends.IsHeldByCurrentThread;

    public bool KeepsSegments => _shape.IsHeldByCurrentThread;

    public Lock.Scope KeepSegments()
    {
        Invariant.Check(KeepsSegments || !HasPausedAppends, "the shape lock is taken before the append lock");
        return _shape.EnterScope();
    }

    public Pause PauseAppends()
    {
        _appends.Enter();
        // An append to memory holds only the memory lock, so this waits for the one that is under way.
        lock (_memory)
        {
            _pausesCount++;
        }

        return new Pause(this);
    }

    public MemoryScope InMemory() => new(_memory);

    public readonly ref struct Pause(LogLocks locks)
    {
        public void Dispose()
        {
            locks._pausesCount--;
            locks._appends.Exit();
        }
    }

    public ref struct MemoryScope(Lock memory)
    {
        private readonly DiskAccess.MemoryOnlyScope _access = DiskAccess.MemoryOnly();
        private Lock.Scope _held = memory.EnterScope();

        public void Dispose()
        {
            _held.Dispose();
            _access.Dispose();
        }
    }
}
