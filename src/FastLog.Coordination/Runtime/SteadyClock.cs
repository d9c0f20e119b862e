namespace FastLog.Coordination.Runtime;

/// <summary>
/// Milliseconds since 1970 that never go back and do not jump when the machine's clock is set: sessions must not end
/// because somebody corrected the time. They part from the wall clock then, and while the machine is suspended, so
/// they are never stored.
/// </summary>
/// <param name="time">The machine's clocks.</param>
public sealed class SteadyClock(TimeProvider time)
{
    private readonly long _startMs = time.GetUtcNow().ToUnixTimeMilliseconds();
    private readonly long _startTimestamp = time.GetTimestamp();

    /// <summary>The time now.</summary>
    public long NowMs => _startMs + (long)time.GetElapsedTime(_startTimestamp).TotalMilliseconds;

    /// <summary>The wall clock's time, for what is stored or compared with a stored time.</summary>
    public long WallMs => time.GetUtcNow().ToUnixTimeMilliseconds();
}
