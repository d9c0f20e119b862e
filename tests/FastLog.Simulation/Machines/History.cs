using System.Runtime.CompilerServices;

namespace FastLog.Simulation.Machines;

/// <summary>
/// What happened, event by event: always as one number, by which two runs of a seed are compared, and as lines when
/// somebody reads them.
/// </summary>
internal sealed class History(ManualClock clock, Action<string>? tell)
{
    private const ulong Prime = 1099511628211;

    /// <summary>Two histories with the same number had the same events at the same times.</summary>
    public ulong Digest { get; private set; } = 14695981039346656037;

    /// <summary>Events so far.</summary>
    public long EventsCount { get; private set; }

    /// <summary>Whether somebody reads the lines.</summary>
    public bool IsTold => tell is not null;

    /// <summary>Writes an event down.</summary>
    public void Note(ref DefaultInterpolatedStringHandler happened)
    {
        var passedMs = clock.GetTimestamp() / TimeSpan.TicksPerMillisecond;
        var digest = (Digest ^ (ulong)passedMs) * Prime;
        foreach (var letter in happened.Text)
        {
            digest = (digest ^ letter) * Prime;
        }

        Digest = digest;
        EventsCount++;
        tell?.Invoke($"{(passedMs - SimulatedWorld.BeginMs) / 1000.0,8:0.000} {happened.Text}");
        happened.Clear();
    }
}
