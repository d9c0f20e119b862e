using FastLog.Platform;

namespace FastLog.Tiering;

/// <summary>Sizes and times of tiered storage that no key sets; tests choose smaller ones.</summary>
public sealed record TieringOptions
{
    /// <summary>What one request downloads, unless a single batch is larger.</summary>
    public int ChunkBytes { get; init; } = 4 * 1024 * 1024;

    /// <summary>A request that makes no progress for so long is given up.</summary>
    public int StallMsMax { get; init; } = 30_000;

    /// <summary>For so long a write that was given up is expected to arrive in the store all the same.</summary>
    public int GraceMs { get; init; } = 300_000;

    /// <summary>How often a partition's folder is searched for leftovers without a reason to expect any.</summary>
    public long SweepPeriodMs { get; init; } = 6 * 3_600_000;

    /// <summary>For so long writes wait after a start for a store that does not say which offsets it has.</summary>
    public int ProbeMsMax { get; init; } = 5_000;

    /// <summary>The longest pause after failures.</summary>
    public int BackoffMsMax { get; init; } = 15_000;

    /// <summary>Whether responses take records straight from the cache, which only a connection can do.</summary>
    public bool SendsFromCache { get; init; } = true;

    /// <summary>Gives the id of an upload.</summary>
    public Func<Guid> NewId { get; init; } = NodeEnvironment.Current.NewId;
}
