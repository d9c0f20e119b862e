namespace FastLog.Coordination.Runtime;

/// <summary>
/// The deadlines of a shard: one entry for each that is set. A deadline that is put off keeps its place in the queue
/// until its old time comes, and is moved only then. One that is cleared or brought forward leaves its place at once,
/// because that time may be weeks away.
/// </summary>
public sealed class DeadlineQueue
{
    private readonly SortedSet<Deadline> _queue =
        new(Comparer<Deadline>.Create(static (one, other) => one.Place!.Value.CompareTo(other.Place!.Value)));

    private long _lastNumber;

    /// <summary>
    /// When to call <see cref="TakeDue"/> next, in milliseconds since 1970; null when no deadline is set. May be too
    /// early, but is never too late.
    /// </summary>
    public long? NextMs => _queue.Min?.Place!.Value.AtMs;

    /// <summary>Takes the next deadline whose time has come; null when there is none.</summary>
    /// <param name="nowMs">The time, in milliseconds since 1970.</param>
    internal Deadline? TakeDue(long nowMs)
    {
        while (_queue.Min is { } deadline && deadline.Place!.Value.AtMs <= nowMs)
        {
            Remove(deadline);
            if (deadline.AtMs <= nowMs)
            {
                return deadline;
            }

            Follow(deadline);
        }

        return null;
    }

    /// <summary>A deadline was set or cleared.</summary>
    internal void Follow(Deadline deadline)
    {
        if (deadline.AtMs >= deadline.Place?.AtMs)
        {
            return;
        }

        Remove(deadline);
        if (deadline.AtMs is { } atMs)
        {
            deadline.Place = (atMs, ++_lastNumber);
            _queue.Add(deadline);
        }
    }

    private void Remove(Deadline deadline)
    {
        if (deadline.Place is not null)
        {
            _queue.Remove(deadline);
            deadline.Place = null;
        }
    }
}
