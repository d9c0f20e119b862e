namespace FastLog.Broker.Delayed;

/// <summary>
/// For how long a read of old records waits before it begins on one log directory. While its commits are quick, it does
/// not wait. While they are slow, it waits as long as the last read took. So each consumer that lags asks the disk for
/// half as much, and producers get that time.
/// <para>A state machine without clock or lock. Times count from any fixed moment.</para>
/// </summary>
internal sealed class ReadPace
{
    /// <summary>A commit that runs this long is slow. An SSD or a cloud volume that is not the limit needs a few
    /// milliseconds at most.</summary>
    public const int SlowCommitMs = 10;

    // Readers see a commit only while it runs, so one that was slow counts for a while.
    private static readonly TimeSpan SlowTime = TimeSpan.FromMilliseconds(250);

    // One read that hung must not hold back those that follow it.
    private static readonly TimeSpan ReadTimeMax = TimeSpan.FromMilliseconds(100);

    private TimeSpan _slowUntil = TimeSpan.MinValue;
    private TimeSpan _readTime;

    /// <summary>A read is about to begin: returns how long it waits first.</summary>
    /// <param name="now">The time.</param>
    /// <param name="commitMs">For how long the directory's running commit has lasted.</param>
    public TimeSpan PauseAt(TimeSpan now, long commitMs)
    {
        See(now, commitMs);
        return now < _slowUntil ? _readTime : TimeSpan.Zero;
    }

    /// <summary>A read has ended.</summary>
    public void OnRead(TimeSpan beganAt, TimeSpan now, long commitMs)
    {
        See(now, commitMs);
        _readTime = now - beganAt < ReadTimeMax ? now - beganAt : ReadTimeMax;
    }

    private void See(TimeSpan now, long commitMs) =>
        _slowUntil = commitMs >= SlowCommitMs ? now + SlowTime : _slowUntil;
}
