namespace FastLog.Platform.Sharing;

/// <summary>
/// Follows the size of one backlog. The urgency rises step by step while the class waits for the disk and its backlog
/// does not drain, and falls otherwise. A state machine, whose times are seconds on any one clock.
/// </summary>
internal sealed class BacklogTrend(BacklogKind kind)
{
    /// <summary>Work is finished in steps, so the growth is taken over several of them.</summary>
    private const double RecentSeconds = 4;

    /// <summary>The urgency goes from 0 to 1 in this time. Above 1 it is slower, to see what each step has brought.
    /// </summary>
    private const double UrgencySeconds = 3;

    /// <summary>Commits may queue for longer until a backlog shrinks by this share of the disk's rate.</summary>
    private const double BriskShare = 0.2;

    /// <summary>Producers give up rate until it shrinks by this share. A level backlog would never end.</summary>
    private const double DrainingShare = 0.05;

    private readonly Queue<Mark> _recent = [];
    private Mark _last;
    private GrowthSpell _spell;

    public Backlog Current { get; private set; } = new(kind);

    /// <param name="sizeInBytes">The backlog now; 0 while the class has nothing that it could do.</param>
    /// <param name="busySeconds">For how long the class has had a piece at the disk, ever.</param>
    /// <param name="diskBytesPerSecond">How fast the whole disk would work off this backlog.</param>
    /// <param name="now">The time.</param>
    /// <param name="isHarmNear">See <see cref="Backlog.IsHarmNear"/>.</param>
    public void Note(long sizeInBytes, double busySeconds, double diskBytesPerSecond, double now, bool isHarmNear)
    {
        var (mark, passed) = (new Mark(now, sizeInBytes, busySeconds), now - _last.At);
        if (passed <= 0)
        {
            return;
        }

        // Work that has just fallen due, as when segments close, has not grown: its trend begins here.
        if (sizeInBytes == 0 || _last.SizeInBytes == 0)
        {
            _recent.Clear();
        }

        _recent.Enqueue(mark);
        while (_recent.Count > 2 && now - _recent.Peek().At > RecentSeconds)
        {
            _recent.Dequeue();
        }

        var growth = mark.GrowthSince(_recent.Peek());

        // One consumer that catches up does not help another that is about to lose records.
        growth = kind == BacklogKind.Consumers && isHarmNear ? Math.Max(0, growth) : growth;
        _spell = _spell.After(sizeInBytes, now);
        var next = Current with
        {
            SizeInBytes = sizeInBytes,
            IsHarmNear = isHarmNear,
            GrowingSeconds = _spell.Seconds,
            LastingGrowth = _spell.BytesPerSecond,
            BusyShare = Math.Min(1, (busySeconds - _last.BusySeconds) / passed),
        };
        var wanted = sizeInBytes == 0 || !next.WaitsForDisk || growth <= -BriskShare * diskBytesPerSecond ? 0
            : next.IsHarmNear && growth > -DrainingShare * diskBytesPerSecond ? 2
            : 1;

        // Above 1 each step costs producers rate, so the steps get smaller as the backlog nears the pace that it needs.
        var miss = (growth / (DrainingShare * Math.Max(1, diskBytesPerSecond))) + 1;
        var damping = next.Urgency >= 1 && wanted > 1 ? Math.Min(1, miss / 2) : 1;
        var urgency = Approach(next.Urgency, wanted, damping * passed / UrgencySeconds);
        (Current, _last) = (next with { Urgency = urgency }, mark);
    }

    private static double Approach(double urgency, double wanted, double step) =>
        urgency > 1 || (urgency == 1 && wanted > 1)
            ? Math.Clamp(Math.Max(1, wanted), urgency - (step / UrgencySeconds), urgency + (step / UrgencySeconds))
            : Math.Clamp(Math.Min(1, wanted), urgency - step, urgency + step);

    private readonly record struct Mark(double At, long SizeInBytes, double BusySeconds)
    {
        public double GrowthSince(Mark before) =>
            At > before.At ? (SizeInBytes - before.SizeInBytes) / (At - before.At) : 0;
    }
}
