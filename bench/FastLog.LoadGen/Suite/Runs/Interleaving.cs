using FastLog.LoadGen.Suite.Targets;

namespace FastLog.LoadGen.Suite.Runs;

/// <summary>Which program makes a load.</summary>
internal enum Driver
{
    /// <summary>FastLog's own generator.</summary>
    Own,

    /// <summary>librdkafka's <c>rdkafka_performance</c>.</summary>
    Rdkafka,

    /// <summary>Redis's <c>redis-benchmark</c>.</summary>
    RedisBenchmark,

    /// <summary>The client library of a server's maker.</summary>
    Library,
}

/// <summary>One run of a load.</summary>
/// <param name="Number">From 1.</param>
/// <param name="Driver">Who loads.</param>
/// <param name="Target">Whom.</param>
internal sealed record PlannedRun(int Number, Driver Driver, Target Target);

/// <summary>The order of runs: broker and peers in turns, so that what disturbs the machine for a while disturbs all.</summary>
internal static class Interleaving
{
    // A server of another protocol has one driver of its own, and so one turn in a round.
    public static IEnumerable<PlannedRun> Plan(int runsCount, IReadOnlyList<Driver> drivers, IReadOnlyList<Target> targets) =>
        from number in Enumerable.Range(1, runsCount)
        from driver in drivers
        from target in targets
        where target.ForeignLoad is null || driver == drivers[0]
        select new PlannedRun(number, target.ForeignLoad?.Driver ?? driver, target);
}
