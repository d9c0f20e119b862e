namespace FastLog.Client.Tests.Fakes;

/// <summary>
/// The system's clock, which a test can stop so that no deadline passes. Timers still fire meanwhile, and the clock
/// shows the system's time again when it resumes.
/// </summary>
internal sealed class StoppableTime : TimeProvider
{
    private volatile Reading? _stoppedAt;

    public void Stop() => _stoppedAt = new Reading(GetTimestamp(), GetUtcNow());

    public void Resume() => _stoppedAt = null;

    public override long GetTimestamp() => _stoppedAt?.Timestamp ?? base.GetTimestamp();

    public override DateTimeOffset GetUtcNow() => _stoppedAt?.UtcNow ?? base.GetUtcNow();

    private sealed record Reading(long Timestamp, DateTimeOffset UtcNow);
}
