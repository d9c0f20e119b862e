namespace FastLog.Testing;

/// <summary>
/// A clock that stands until a test moves it. While it advances, whatever falls due runs at its own time, one after the
/// other, on the thread that moves the clock: timers, and what a simulation has planned. Safe for threads.
/// </summary>
public sealed class ManualClock : TimeProvider
{
    /// <summary>The time of day at the beginning.</summary>
    public const long StartMs = 1_700_000_000_000;

    private readonly Lock _gate = new();
    private readonly SortedSet<Alarm> _alarms = [];
    private long _alarmsPlanned;

    // A machine that has run for an hour: some code takes the timestamp 0 for "never".
    private long _timestamp = TimeSpan.TicksPerHour;
    private long _dayTicks = (StartMs * TimeSpan.TicksPerMillisecond) - TimeSpan.TicksPerHour;

    /// <summary>
    /// The time of day. Setting it puts the clock right, forwards or back, as an operator does: no time passes by that,
    /// and no timer fires.
    /// </summary>
    public long NowMs
    {
        get => (Volatile.Read(ref _dayTicks) + GetTimestamp()) / TimeSpan.TicksPerMillisecond;
        set => Volatile.Write(ref _dayTicks, (value * TimeSpan.TicksPerMillisecond) - GetTimestamp());
    }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => Volatile.Read(ref _timestamp);

    public override DateTimeOffset GetUtcNow() =>
        DateTimeOffset.UnixEpoch.AddTicks(Volatile.Read(ref _dayTicks) + GetTimestamp());

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var alarm = new Alarm(this, () => callback(state));
        alarm.Change(dueTime, period);
        return alarm;
    }

    /// <summary>Plans an action; 0 runs it with the next move, however small.</summary>
    public void After(long delayMs, Action action) =>
        new Alarm(this, action).Change(new TimeSpan(delayMs * TimeSpan.TicksPerMillisecond), Timeout.InfiniteTimeSpan);

    /// <summary>Lets time pass, and runs what falls due meanwhile.</summary>
    public void Advance(long durationMs) => Advance(new TimeSpan(durationMs * TimeSpan.TicksPerMillisecond));

    /// <inheritdoc cref="Advance(long)"/>
    public void Advance(TimeSpan duration)
    {
        var until = GetTimestamp() + duration.Ticks;
        while (RunNextBy(until))
        {
        }
    }

    /// <summary>Goes to what is due next and runs it.</summary>
    /// <param name="untilMs">The time of day to stay at when nothing is due by then: the answer is false.</param>
    public bool RunNext(long untilMs) =>
        RunNextBy((untilMs * TimeSpan.TicksPerMillisecond) - Volatile.Read(ref _dayTicks));

    /// <summary>Goes to what is due next and runs it, if that is within some time. Otherwise no time passes.</summary>
    public bool TryRunWithin(long durationMs)
    {
        long due;
        lock (_gate)
        {
            due = _alarms.Min?.Due ?? long.MaxValue;
        }

        return due <= GetTimestamp() + (durationMs * TimeSpan.TicksPerMillisecond) && RunNextBy(due);
    }

    /// <summary>Whether advancing by this much would run something: shows that another thread set a timer.</summary>
    public bool IsDueWithin(long durationMs)
    {
        lock (_gate)
        {
            return _alarms.Min?.Due <= _timestamp + (durationMs * TimeSpan.TicksPerMillisecond);
        }
    }

    private bool RunNextBy(long until)
    {
        Alarm next;
        lock (_gate)
        {
            if (_alarms.Min is not { } first || first.Due > until)
            {
                _timestamp = Math.Max(_timestamp, until);
                return false;
            }

            next = first;
            _timestamp = Math.Max(_timestamp, next.Due);
            Plan(next, next.Period);
        }

        next.Ring();
        return true;
    }

    // Called with the gate held. An alarm is in the set while it is due: its place there hangs on its time.
    private void Plan(Alarm alarm, TimeSpan? delay)
    {
        if (alarm.IsPlanned)
        {
            _alarms.Remove(alarm);
        }

        alarm.IsPlanned = delay is not null;
        if (delay is { } time)
        {
            (alarm.Due, alarm.Order) = (_timestamp + time.Ticks, ++_alarmsPlanned);
            _alarms.Add(alarm);
        }
    }

    private sealed class Alarm(ManualClock clock, Action action) : ITimer, IComparable<Alarm>
    {
        private bool _isDisposed;

        public bool IsPlanned { get; set; }

        public long Due { get; set; }

        /// <summary>Of two that are due at the same time, the one planned first rings first.</summary>
        public long Order { get; set; }

        public TimeSpan? Period { get; private set; }

        public void Ring() => action();

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (clock._gate)
            {
                if (_isDisposed)
                {
                    return false;
                }

                Period = period > TimeSpan.Zero ? period : null;
                clock.Plan(this, dueTime >= TimeSpan.Zero ? dueTime : null);
                return true;
            }
        }

        public int CompareTo(Alarm? other) =>
            Due != other!.Due ? Due.CompareTo(other.Due) : Order.CompareTo(other.Order);

        public void Dispose()
        {
            lock (clock._gate)
            {
                _isDisposed = true;
                clock.Plan(this, null);
            }
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
