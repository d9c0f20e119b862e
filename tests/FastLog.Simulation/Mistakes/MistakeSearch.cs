using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Mistakes;

/// <summary>Looks for a seed in which the checks notice a planted mistake.</summary>
internal static class MistakeSearch
{
    private const int HistoriesMax = 400;

    /// <summary>Asserts that some seed fails with the mistake, and holds without it.</summary>
    /// <returns>The seed and its failure, in words.</returns>
    public static string AssertNoticed<TMistake>(
        Func<int, BrokerMistake, Action<string>?, string?> findFailure, string wanted)
        where TMistake : BrokerMistake, new()
    {
        // Always the same seeds: a test that fails says that a check went blind, not that luck was bad.
        foreach (var seed in Enumerable.Range(1, HistoriesMax))
        {
            if (findFailure(seed, new TMistake(), null) is { } failure
                && failure.Contains(wanted, StringComparison.Ordinal)
                && findFailure(seed, new Unplanted(new TMistake()), null) is null)
            {
                return $"seed {seed}: {failure}";
            }
        }

        throw new SimulationFailure($"{HistoriesMax} histories, and in none did the mistake cause \"{wanted}\"");
    }

    /// <summary>The same cluster and the same first faults, on sound nodes.</summary>
    private sealed class Unplanted(BrokerMistake mistake) : BrokerMistake
    {
        public override BrokerPlan Suit(BrokerPlan plan) => mistake.Suit(plan);

        public override void Provoke(Provocations faults) => mistake.Provoke(faults);
    }
}
