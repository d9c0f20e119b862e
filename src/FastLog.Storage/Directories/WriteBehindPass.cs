namespace FastLog.Storage.Directories;

/// <summary>
/// Goes through a directory's logs once in a period, and has each write out what has waited in memory. Direct writes
/// are spread over the period: the journal's next sync would wait for all that the device was given at once.
/// <para>One thread at a time uses it.</para>
/// </summary>
public sealed class WriteBehindPass
{
    // Each writes behind for one log, and says whether that went to the device.
    private readonly Queue<Func<bool>> _left = [];
    private Func<TimeSpan> _elapsed = () => default;
    private int _count;

    public bool IsFinished => _left.Count == 0;

    public void Begin(TimeProvider time, IEnumerable<Func<bool>> writes)
    {
        foreach (var write in writes)
        {
            _left.Enqueue(write);
        }

        var beganAt = time.GetTimestamp();
        (_elapsed, _count) = (() => time.GetElapsedTime(beganAt), _left.Count);
    }

    /// <summary>Goes on until a direct write has left the pass ahead of its time, or to its end.</summary>
    /// <returns>When to go on, or to begin the next pass.</returns>
    public TimeSpan GoOn(TimeSpan period)
    {
        while (_left.TryDequeue(out var write))
        {
            if (write() && TimeUntil(period * (_count - _left.Count) / _count) is { Ticks: > 0 } pause)
            {
                return pause;
            }
        }

        return TimeUntil(period) is { Ticks: > 0 } rest ? rest : TimeSpan.Zero;
    }

    private TimeSpan TimeUntil(TimeSpan sinceBeginning) => sinceBeginning - _elapsed();
}
