using FastLog.Simulation.Machines;
using FastLog.Simulation.Mistakes;

namespace FastLog.Simulation.Quorum;

/// <summary>Histories of quorums by their seeds.</summary>
internal static class Histories
{
    /// <summary>Runs one history and tells what failed in it; null when nothing did.</summary>
    /// <param name="seed">The seed.</param>
    /// <param name="mistake">What is planted in it.</param>
    /// <param name="tell">Gets the events as lines.</param>
    public static string? FindFailure(int seed, Mistake mistake, Action<string>? tell = null) =>
        HistoryRuns.FindFailure(() => new QuorumCluster(seed, mistake, tell).Run());
}
