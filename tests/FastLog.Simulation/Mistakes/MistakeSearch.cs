using FastLog.Simulation.Brokers;

namespace FastLog.Simulation.Mistakes;

/// <summary>Looks for a seed in which the checks notice a planted mistake.</summary>
internal static class MistakeSearch
{
    private const int HistoriesMax = 400;

    /// <summary>Asserts that some seed fails with the mistake, and holds without it.</summary>
    /// <returns>The seed and its failure, in words.</returns>
    public static string AssertNoticed<TMistake>(
        Func<int, BrokerMistake, Action<string>?, string?> findFailure, string wanted)
        where TMistake : BrokerMistake, new() => AssertNoticed(
            typeof(TMistake).Name,
            HistoriesMax,
            seed => findFailure(seed, new TMistake(), null) is { } failure
                && failure.Contains(wanted, StringComparison.Ordinal)
                && findFailure(seed, new Unplanted(new TMistake()), null) is null ? failure : null,
            wanted);

    /// <summary>Asserts that some seed fails with the wanted words.</summary>
    /// <returns>The seed and its failure, in words.</returns>
    public static string AssertNoticed(string mistake, int seedMax, Func<int, string?> findFailure, string wanted)
    {
        string? failure = null;
        var found = RememberedSeeds.OfTests.Find($"{mistake} fails with \"{wanted}\"", seedMax, seed =>
        {
            failure = findFailure(seed);
            return failure is not null && failure.Contains(wanted, StringComparison.Ordinal);
        });
        return $"seed {found}: {failure}";
    }

    /// <summary>The same cluster and the same first faults, on sound nodes.</summary>
    private sealed class Unplanted(BrokerMistake mistake) : BrokerMistake
    {
        public override BrokerPlan Suit(BrokerPlan plan) => mistake.Suit(plan);

        public override void Provoke(Provocations faults) => mistake.Provoke(faults);
    }
}
