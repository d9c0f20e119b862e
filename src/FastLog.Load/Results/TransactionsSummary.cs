namespace FastLog.Load.Results;

/// <summary>What is told of a load of transactions, beside what is told of all.</summary>
internal sealed record TransactionsSummary
{
    /// <summary>Transactions committed while the clock ran.</summary>
    public required long TransactionsCount { get; init; }

    /// <summary>Records of each, but for the last of a producer.</summary>
    public required int RecordsPerTransaction { get; init; }

    /// <summary>From asking for a commit, with its last records still on their way, until it was
    /// acknowledged.</summary>
    public required LatencySummary? CommitLatency { get; init; }

    /// <summary>Transactional ids that rested meanwhile.</summary>
    public required int RestingIdsCount { get; init; }

    /// <summary>The broker's memory before there were any of them; null when its process is not looked at.</summary>
    public required long? ResidentBytesBefore { get; init; }
}
