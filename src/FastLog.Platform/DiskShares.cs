namespace FastLog.Platform;

/// <summary>
/// Divides a device's time. Commits and their write-out never wait. The other classes begin a piece when the device has
/// done all that it was given, so they use what is left and its queue stays short. Each of them also has a minimum,
/// which it gets on a device that is never idle. A state machine, whose times are seconds on any one clock.
/// <para>Work in the executor's queue has a minimum apart from work that paces itself, as compaction and fetchers do.
/// They would else take each turn before the queue's timer rings, and retention or a truncation would starve.</para>
/// </summary>
internal sealed class DiskShares
{
    private const double ShareMin = 0.1;
    private const double BytesPerSecondMin = 2e6;

    /// <summary>One huge piece, or a wrong limit, must not make a disk look as if it hung.</summary>
    private const double WaitSecondsMax = 0.4;

    /// <summary>So much idle time may be made up for, because timers are late.</summary>
    private const double CreditSecondsMax = 0.005;

    /// <summary>After so long without a commit there is nothing to protect.</summary>
    private const double QuietSeconds = 1;

    private readonly double[,] _minimumDueAt = new double[(int)DiskClass.Maintenance + 1, 2];
    private double _idleAt;
    private double _quietAt;

    /// <summary>What the device may be asked for; 0 while its limit is unknown, and nothing waits.</summary>
    public double BytesPerSecond { get; set; }

    public static bool IsBackground(DiskClass kind) => kind >= DiskClass.Replica;

    public bool HasCommits(double now) => now < _quietAt;

    public void NoteCommit(double now) => _quietAt = now + QuietSeconds;

    /// <summary>Counts bytes that the device reads or writes. A negative number takes back an estimate.</summary>
    public void ChargeDevice(long bytes, double now) => Postpone(ref _idleAt, bytes, BytesPerSecond, now);

    /// <summary>Counts bytes against the minimum of the class that has caused them.</summary>
    public void ChargeClass(DiskClass kind, long bytes, double now, bool isQueued = false) => Postpone(
        ref MinimumDueAt(kind, isQueued), bytes, Math.Max(BytesPerSecondMin, ShareMin * BytesPerSecond), now);

    /// <summary>In how many seconds a class may begin its next piece, if nobody else uses the device.</summary>
    public double WaitOf(DiskClass kind, double now, bool isQueued = false) =>
        IsBackground(kind) && HasCommits(now) ? Math.Max(0, Math.Min(_idleAt, MinimumDueAt(kind, isQueued)) - now) : 0;

    /// <summary>The share of the device that is promised to background work: each minimum in use, and at least one.
    /// </summary>
    public double PromisedShare(double now)
    {
        var usedCount = 0;
        foreach (var dueAt in _minimumDueAt)
        {
            usedCount += dueAt > Math.Max(0, now - CreditSecondsMax) ? 1 : 0;
        }

        return ShareMin * Math.Max(1, usedCount);
    }

    private ref double MinimumDueAt(DiskClass kind, bool isQueued) => ref _minimumDueAt[(int)kind, isQueued ? 1 : 0];

    private void Postpone(ref double dueAt, long bytes, double bytesPerSecond, double now)
    {
        if (BytesPerSecond > 0)
        {
            dueAt = Math.Min(now + WaitSecondsMax, Math.Max(dueAt, now - CreditSecondsMax) + (bytes / bytesPerSecond));
        }
    }
}
