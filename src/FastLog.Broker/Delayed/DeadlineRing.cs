using FastLog.Records;

namespace FastLog.Broker.Delayed;

/// <summary>One core's share of a <see cref="TimerWheel"/>: a bucket of operations for each tick. Its lock is a leaf,
/// and deadlines are called outside of it.</summary>
internal sealed class DeadlineRing
{
    private const int BucketCount = 1024;

    private readonly Lock _lock = new();
    private readonly TimedOperation?[] _buckets = new TimedOperation?[BucketCount];
    private long _currentTick;

    // The tick up to which the thread means to sleep: only an earlier deadline has to wake it.
    private long _wakeTick = long.MaxValue;
    private int _count;

    public int Count => Volatile.Read(ref _count);

    /// <summary>Schedules an operation; true if the wheel's thread has to be woken for it.</summary>
    public bool Add(TimedOperation operation, long dueTick)
    {
        lock (_lock)
        {
            Invariant.Check(operation.DueTick < 0, "an operation is scheduled once at a time");
            operation.DueTick = Math.Max(dueTick, _currentTick + 1);
            ref var head = ref _buckets[operation.DueTick % BucketCount];
            operation.Next = head;
            if (head is not null)
            {
                head.Previous = operation;
            }

            head = operation;
            _count++;
            var isEarlier = operation.DueTick < _wakeTick;
            _wakeTick = Math.Min(_wakeTick, operation.DueTick);
            return isEarlier;
        }
    }

    /// <summary>See <see cref="TimerWheel.Cancel"/>.</summary>
    public bool Cancel(TimedOperation operation)
    {
        lock (_lock)
        {
            if (operation.DueTick < 0)
            {
                return false;
            }

            Unlink(operation);
            return true;
        }
    }

    /// <summary>Calls what is due up to a tick.</summary>
    public void Advance(long targetTick)
    {
        TimedOperation? due = null;
        lock (_lock)
        {
            // More than one turn behind (the thread slept): every bucket is visited once, which is enough.
            var firstTick = Math.Max(_currentTick + 1, targetTick - BucketCount + 1);
            for (var tick = firstTick; tick <= targetTick; tick++)
            {
                due = TakeDue(_buckets[tick % BucketCount], targetTick, due);
            }

            _currentTick = Math.Max(_currentTick, targetTick);
        }

        CallAll(due);
    }

    /// <summary>See <see cref="TimerWheel.Stop"/>.</summary>
    public void Stop()
    {
        TimedOperation? due = null;
        lock (_lock)
        {
            foreach (var bucket in _buckets)
            {
                for (var operation = bucket; operation is not null;)
                {
                    var next = operation.Next;
                    due = operation.EndsWithBroker ? Take(operation, due) : due;
                    operation = next;
                }
            }
        }

        CallAll(due);
    }

    /// <summary>The tick of the first bucket that holds anything; the highest number when none does.</summary>
    public long PlanWake()
    {
        lock (_lock)
        {
            _wakeTick = _count == 0 ? long.MaxValue : _currentTick + 1;
            while (_count > 0 && _buckets[_wakeTick % BucketCount] is null)
            {
                _wakeTick++;
            }

            return _wakeTick;
        }
    }

    private static void CallAll(TimedOperation? due)
    {
        while (due is not null)
        {
            var next = due.Next;
            due.Next = null;
            due.OnDeadline();
            due = next;
        }
    }

    private TimedOperation? TakeDue(TimedOperation? bucket, long targetTick, TimedOperation? due)
    {
        for (var operation = bucket; operation is not null;)
        {
            var next = operation.Next;
            if (operation.DueTick <= targetTick)
            {
                due = Take(operation, due);
            }

            operation = next;
        }

        return due;
    }

    private TimedOperation Take(TimedOperation operation, TimedOperation? due)
    {
        Unlink(operation);
        operation.Next = due;
        return operation;
    }

    private void Unlink(TimedOperation operation)
    {
        if (operation.Previous is { } previous)
        {
            previous.Next = operation.Next;
        }
        else
        {
            _buckets[operation.DueTick % BucketCount] = operation.Next;
        }

        if (operation.Next is { } next)
        {
            next.Previous = operation.Previous;
        }

        operation.Next = null;
        operation.Previous = null;
        operation.DueTick = -1;
        _count--;
    }
}
