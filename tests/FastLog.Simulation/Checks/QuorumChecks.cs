namespace FastLog.Simulation.Checks;

/// <summary>What must hold in every history of a quorum; each throws as soon as it does not.</summary>
internal sealed class QuorumChecks
{
    public ElectionCheck Elections { get; } = new();

    public CommittedRecordsCheck Records { get; } = new();

    public StateCheck States { get; } = new();

    /// <summary>Whether the voters were put back to older copies: none of these checks holds after that.</summary>
    public bool HasGoneBack { get; set; }
}
