namespace FastLog.Iceberg.State;

/// <summary>What became of an attempt to move a table's pointer.</summary>
public enum SwapOutcome
{
    Won,
    Lost,
    Unknown,
}

/// <summary>A writer's proposal for one version of a table in FastLog's own catalog.</summary>
/// <param name="Table">The table's name.</param>
/// <param name="Version">One above the version that the writer has read; 0 for a new table.</param>
/// <param name="Nonce">Gives each proposal a key of its own, so that compaction never replaces the first one.</param>
/// <param name="Location">The metadata file; empty if the record has the format of a later release.</param>
public sealed record TablePointer(string Table, long Version, Guid Nonce, string Location)
{
    /// <summary>The nonce of the version before.</summary>
    public Guid Parent { get; init; }

    /// <summary>Lets a command refuse other options without reading the store. Earlier releases leave it out.</summary>
    public TableLayout? Layout { get; init; }

    /// <summary>Judges this proposal by the table's pointer as it was read afterwards.</summary>
    public SwapOutcome OutcomeGiven(TablePointer? current) => (current?.Version - Version) switch
    {
        0 => current?.Nonce == Nonce ? SwapOutcome.Won : SwapOutcome.Lost,
        1 when current is { Location: not "" } => current.Parent == Nonce ? SwapOutcome.Won : SwapOutcome.Lost,
        _ => SwapOutcome.Unknown,
    };
}
