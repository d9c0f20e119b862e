namespace FastLog.Platform.Sharing;

/// <summary>
/// Knows how long a commit takes on a device that has no queue, and so which steps of the flusher have queued. A state
/// machine, whose times are seconds on any one clock.
/// </summary>
public sealed class DiskLatency
{
    /// <summary>A step is slow if it takes three times the latency, and the jitter.</summary>
    private const double SlowFactor = 3;

    /// <summary>The machine may add this time to any step, and a shorter latency counts as this long too.</summary>
    private const double JitterSeconds = 0.001;

    private double _lastSeconds;
    private double _earlierSeconds;
    private double _slowUntil;

    /// <summary>The least time that three commits in a row have each kept to; 0 before the first.</summary>
    public double Seconds { get; private set; }

    /// <summary>Hears of a step that has written and synced.</summary>
    /// <param name="began">When it began.</param>
    /// <param name="ended">When it ended.</param>
    /// <param name="isJournal">A step of the segments takes twice as long, because their files grow.</param>
    /// <param name="isFull">A step that has left commits waiting in the broker counts as slow, however short it was.
    /// </param>
    /// <returns>The further time that slow steps have filled with this one; 0 if it was not slow.</returns>
    public double NoteStep(double began, double ended, bool isJournal, bool isFull)
    {
        // One quick commit may have found its file synced already, and would make all others look slow for good.
        var seconds = (ended - began) / (isJournal ? 1 : 2);
        var slowest = Math.Max(seconds, Math.Max(_lastSeconds, _earlierSeconds));
        Seconds = _earlierSeconds > 0 ? Math.Min(Seconds, slowest) : slowest;
        (_lastSeconds, _earlierSeconds) = (Math.Max(seconds, double.Epsilon), _lastSeconds);
        if (seconds <= (SlowFactor * Math.Max(JitterSeconds, Seconds)) + JitterSeconds && !isFull)
        {
            return 0;
        }

        // The short pause between two slow steps is no rest.
        var from = began - _slowUntil < (ended - began) / 3 ? _slowUntil : began;
        _slowUntil = ended;
        return ended - from;
    }
}
