namespace FastLog.Load.Loads;

/// <summary>How records are stored in transactions.</summary>
internal sealed record TransactionSettings
{
    /// <summary>What records are like, and how many producers there are, each with a transactional id of its
    /// own.</summary>
    public ProduceSettings Produce { get; init; } = new();

    /// <summary>Records of each transaction.</summary>
    public int RecordsPerTransaction { get; init; } = 100;

    /// <summary>What the transactional ids begin with.</summary>
    public string IdPrefix { get; init; } = "load";

    /// <summary>So many other ids have committed a transaction before, and rest.</summary>
    public int RestingIdsCount { get; init; }
}
