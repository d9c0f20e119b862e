namespace FastLog.Platform.Sharing;

/// <summary>
/// Says when the next round of commits begins while the plan gives rounds a length. Producers that have all their
/// requests in flight send nothing more, so a pause would only cost them their rate. Therefore one round in a second
/// waits for the whole length, and the others only until as many bytes wait as that one had. A state machine, whose
/// times are seconds on any one clock.
/// </summary>
internal sealed class RoundPace
{
    /// <summary>The longest time that answered producers get to send again, and the time between two looks.</summary>
    private const double GatherSecondsMax = 0.004;

    private double _began;
    private double _gatherEnd;
    private double _lengthEnd;
    private long? _fullBytes;
    private double _fullAt;
    private bool _beganAtOnce;

    /// <summary>Whether a round with a length runs. The next one waits for all of its steps.</summary>
    public bool IsRunning { get; private set; }

    /// <summary>Whether the device can spare the pause: the last round was short, and producers keep up.</summary>
    public bool HasSpareTime { get; private set; }

    /// <summary>Whether the running round is still within its length, and its producers did not have to wait for it.
    /// </summary>
    public bool KeepsUp(double now) => now < _lengthEnd && !_beganAtOnce;

    public void Begin(in DiskPlan plan, long sizeInBytes, double now)
    {
        if (_fullBytes is null && _lengthEnd > _began)
        {
            (_fullBytes, _fullAt) = (sizeInBytes, now);
        }

        _beganAtOnce = now < _gatherEnd + (GatherSecondsMax / 2);
        _fullBytes = now - _fullAt < 1 && plan.RoundSeconds > 0 ? _fullBytes : null;
        (_began, _gatherEnd, _lengthEnd) = (now, now, now + plan.RoundSeconds);
        (IsRunning, HasSpareTime) = (plan.RoundSeconds > 0, false);
    }

    // The producers that were just answered send again at once. A round that waits for them takes twice the bytes of
    // each log, and so half the writes. The device loses little time, and a throttled one has none to lose.
    public void End(double now) => (_gatherEnd, IsRunning, HasSpareTime) =
        (now + Math.Min((now - _began) / 6, GatherSecondsMax), false, KeepsUp(now));

    /// <summary>For how long the pause after the last round lasts at most.</summary>
    public double PauseLeft(double now) => Math.Max(0, Math.Max(_gatherEnd, _lengthEnd) - now);

    /// <summary>In how many seconds to ask again; 0 if a round with so many bytes begins now.</summary>
    public double WaitOf(long waitingBytes, double now) => now < _gatherEnd ? _gatherEnd - now
        : waitingBytes >= 0.95 * _fullBytes ? 0
        : Math.Min(PauseLeft(now), GatherSecondsMax);
}
