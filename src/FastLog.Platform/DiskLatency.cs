namespace FastLog.Platform;

/// <summary>How long a commit takes on a device that has no queue.</summary>
internal sealed class DiskLatency
{
    private double _lastSeconds;
    private double _earlierSeconds;

    /// <summary>The least time that three commits in a row have each kept to; 0 before the first.</summary>
    public double Seconds { get; private set; }

    public void NoteCommit(double seconds)
    {
        // One quick commit may have found its file synced already, and would make all others look slow for good.
        var slowest = Math.Max(seconds, Math.Max(_lastSeconds, _earlierSeconds));
        Seconds = _earlierSeconds > 0 ? Math.Min(Seconds, slowest) : slowest;
        (_lastSeconds, _earlierSeconds) = (Math.Max(seconds, double.Epsilon), _lastSeconds);
    }
}
