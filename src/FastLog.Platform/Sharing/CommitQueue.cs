namespace FastLog.Platform.Sharing;

/// <summary>What waits in the flusher for the device. Background work gives way when this queue is long.</summary>
/// <param name="OldestSince">Since when its oldest entry waits; infinite for none.</param>
/// <param name="WorkSeconds">The time that the device needs for it.</param>
/// <param name="StepSince">Since when the oldest step at the device runs; null for none.</param>
public readonly record struct CommitQueue(double OldestSince, double WorkSeconds, double? StepSince = null)
{
    /// <summary>Producers that were answered together send again together, so a new queue can be a long one.</summary>
    public double SecondsAt(double now) => Math.Max(now - OldestSince, WorkSeconds);
}
