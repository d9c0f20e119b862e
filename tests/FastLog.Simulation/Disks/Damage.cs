using FastLog.Simulation.Brokers;

namespace FastLog.Simulation.Disks;

/// <summary>What was done to a broker's disk.</summary>
/// <param name="Broker">Whose disk.</param>
/// <param name="Kind">A few words that are the same for all damage of its kind.</param>
/// <param name="Detail">Where exactly.</param>
internal sealed record Damage(NodeMachine Broker, string Kind, string Detail)
{
    /// <summary>The run of the broker in which it was done, or the last one before.</summary>
    public int Boot { get; } = Broker.BootsCount;

    /// <summary>The partitions whose records it may have hit; other damage spares all records.</summary>
    public IReadOnlyList<PartitionCopies> Hit { get; init; } = [];

    /// <summary>Whether it hit the commit journal, and so all that is not synced in its segment.</summary>
    public bool IsInJournal { get; init; }

    /// <summary>Whether the directory has lost its id, by which the controller knows that all is gone.</summary>
    public bool HasLostIdentity { get; init; }

    /// <summary>Whether the whole directory went back in time, with all that vouches for its records.</summary>
    public bool IsOlderDirectory { get; init; }

    /// <summary>The byte that was flipped, unless it is in the journal, which a start is done with.</summary>
    public FlippedByte? Flipped { get; init; }

    /// <summary>Whether it was done while the broker ran.</summary>
    public bool WasUnderProcess { get; } = Broker.IsUp;

    /// <summary>Whether the process still runs under which it was done.</summary>
    public bool IsUnderProcess => Broker.IsUp && Broker.BootsCount == Boot;
}
