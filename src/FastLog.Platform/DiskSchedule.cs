namespace FastLog.Platform;

/// <summary>
/// Says which of a disk's waiting pieces runs next: the oldest one of the most urgent class. Each class may keep only
/// so many threads, so that slow work of one class never holds up another. A state machine without clock or lock.
/// </summary>
/// <param name="runningMax">How many pieces of one class run at a time.</param>
internal sealed class DiskSchedule<T>(int runningMax)
{
    private const int ClassesCount = (int)DiskClass.Maintenance + 1;

    private readonly Queue<T>[] _waiting = [.. Enumerable.Range(0, ClassesCount).Select(_ => new Queue<T>())];
    private readonly int[] _runningCounts = new int[ClassesCount];

    /// <summary>How many pieces run at a time over all classes.</summary>
    public int RunningMax => ClassesCount * runningMax;

    /// <summary>The class of the piece that may begin now; null for none.</summary>
    public DiskClass? Due
    {
        get
        {
            for (var kind = 0; kind < ClassesCount; kind++)
            {
                if (_waiting[kind].Count > 0 && _runningCounts[kind] < runningMax)
                {
                    return (DiskClass)kind;
                }
            }

            return null;
        }
    }

    /// <summary>Whether a further piece of the class would have to wait for others.</summary>
    public bool IsFull(DiskClass kind) => _runningCounts[(int)kind] + _waiting[(int)kind].Count >= runningMax;

    public void Add(DiskClass kind, T piece) => _waiting[(int)kind].Enqueue(piece);

    /// <summary>Takes the piece that is <see cref="Due"/>.</summary>
    public T Begin(DiskClass kind)
    {
        _runningCounts[(int)kind]++;
        return _waiting[(int)kind].Dequeue();
    }

    public void End(DiskClass kind) => _runningCounts[(int)kind]--;
}
