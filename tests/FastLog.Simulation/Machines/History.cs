using System.Runtime.CompilerServices;

namespace FastLog.Simulation.Machines;

/// <summary>What happened, event by event, as lines when somebody reads them.</summary>
internal sealed class History(ManualClock clock, Action<string>? tell)
{
    /// <summary>Whether somebody reads the lines.</summary>
    public bool IsTold => tell is not null;

    /// <summary>Writes an event down.</summary>
    public void Note([InterpolatedStringHandlerArgument("")] ref NoteText happened)
    {
        var passedMs = clock.GetTimestamp() / TimeSpan.TicksPerMillisecond;
        tell?.Invoke($"{(passedMs - SimulatedWorld.BeginMs) / 1000.0,8:0.000} {happened.ToStringAndClear()}");
    }
}
