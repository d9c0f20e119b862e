namespace FastLog.Platform;

/// <summary>
/// Says which of a disk's waiting pieces runs next: commits, then write-out, then the background classes in turn. Each
/// class may keep only so many threads, so that slow work of one class never holds up another. A state machine without
/// clock or lock.
/// </summary>
/// <param name="runningMax">How many pieces of one class run at a time.</param>
internal sealed class DiskSchedule<T>(int runningMax)
{
    private const int ClassesCount = (int)DiskClass.Maintenance + 1;

    private readonly Queue<T>[] _waiting = [.. Enumerable.Range(0, ClassesCount).Select(_ => new Queue<T>())];
    private readonly int[] _runningCounts = new int[ClassesCount];
    private readonly List<DiskClass> _order = [.. Enum.GetValues<DiskClass>()];

    /// <summary>How many pieces run at a time over all classes.</summary>
    public int RunningMax => ClassesCount * runningMax;

    /// <summary>The class whose piece begins next; null for none.</summary>
    public DiskClass? Next
    {
        get
        {
            foreach (var kind in _order)
            {
                if (_waiting[(int)kind].Count > 0 && _runningCounts[(int)kind] < runningMax)
                {
                    return kind;
                }
            }

            return null;
        }
    }

    /// <summary>Whether a further piece of the class would have to wait for others.</summary>
    public bool IsFull(DiskClass kind) => _runningCounts[(int)kind] + _waiting[(int)kind].Count >= runningMax;

    public void Add(DiskClass kind, T piece) => _waiting[(int)kind].Enqueue(piece);

    /// <summary>Takes the oldest piece of the class that is <see cref="Next"/>.</summary>
    public T Begin(DiskClass kind)
    {
        if (kind.IsBackground())
        {
            _order.Remove(kind);
            _order.Add(kind);
        }

        _runningCounts[(int)kind]++;
        return _waiting[(int)kind].Dequeue();
    }

    public void End(DiskClass kind) => _runningCounts[(int)kind]--;
}
