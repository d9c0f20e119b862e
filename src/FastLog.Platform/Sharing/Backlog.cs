namespace FastLog.Platform.Sharing;

/// <summary>The work that one class has yet to do on a disk, and where that is heading.</summary>
/// <param name="Kind">The class.</param>
public readonly record struct Backlog(BacklogKind Kind)
{
    /// <summary>The bytes of the records that wait.</summary>
    public long SizeInBytes { get; init; }

    /// <summary>For how long it has kept growing.</summary>
    public double GrowingSeconds { get; init; }

    /// <summary>By how many bytes a second it has grown during <see cref="GrowingSeconds"/>.</summary>
    public double LastingGrowth { get; init; }

    /// <summary>The share of the last second in which the class had a piece of work at the disk.</summary>
    public double BusyShare { get; init; }

    /// <summary>
    /// How much is given up for it, from 0 to 2. Up to 1 commits may queue for longer. Above 1 its pieces grow at
    /// the expense of the producers' rate.
    /// </summary>
    public double Urgency { get; init; }

    /// <summary>Whether the disk is what holds the class back, and not a throttle, a peer or the cores.</summary>
    public bool WaitsForDisk => BusyShare >= 0.5;

    /// <summary>
    /// Whether a replica is missing, or the backlog would otherwise fill the disk, break a configured bound or cost a
    /// consumer its records. Only such a backlog may cost producers their rate.
    /// </summary>
    public bool IsHarmNear { get; init; }

    /// <summary>Whether the class protects data or space.</summary>
    public bool IsProtective => Kind < BacklogKind.Consumers;
}
