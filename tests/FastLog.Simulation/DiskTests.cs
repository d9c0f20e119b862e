using FastLog.Simulation.Brokers;
using FastLog.Simulation.Disks;
using FastLog.Simulation.Machines;
using FastLog.Simulation.Mistakes;
using Xunit.Abstractions;

namespace FastLog.Simulation;

/// <summary>Clusters of brokers whose disks are damaged, each under one seed.</summary>
[Trait("Speed", "Slow")]
public sealed class DiskTests(ITestOutputHelper output)
{
    private const int HistoriesCount = 1_000;
    private const int RotHistoriesCount = 60;

    [Fact]
    public void A_seed_tells_the_same_history_every_time()
    {
        var firstSeed = TestSeed.Take(output);
        for (var seed = firstSeed; seed < firstSeed + 5; seed++)
        {
            Assert.Equal(Tell(seed), Tell(seed));
        }
    }

    [Fact]
    public void One_bad_disk_costs_no_record_that_has_a_copy_and_health_names_the_others()
    {
        // Always the same seeds, so that a failure is due to a change. tools/simulate.sh tries others.
        var failures = HistoryRuns.Run(
            1, HistoriesCount, static seed => DiskHistory.FindFailure(seed, BrokerMistake.None));
        Assert.True(failures.Count == 0, string.Join('\n', failures.Take(10).Select(failure =>
            $"./tools/simulate.sh disks 1 {failure.Key} tells how it came to this: {failure.Value}")));
    }

    [Fact]
    public void Replicas_that_rot_in_different_places_heal_each_other()
    {
        var failures = HistoryRuns.Run(1, RotHistoriesCount, static seed => RotHistory.FindFailure(seed));
        Assert.True(failures.Count == 0, string.Join('\n', failures.Take(10).Select(failure =>
            $"./tools/simulate.sh rot 1 {failure.Key} tells how it came to this: {failure.Value}")));
    }

    [Fact]
    public void Brokers_die_with_gathered_records_in_many_histories()
    {
        var telling = Enumerable.Range(1, 20).Where(seed =>
            Tell(seed).Exists(line => line.EndsWith(BrokerMachine.GatheredNote, StringComparison.Ordinal)));

        Assert.Equal(4, telling.Take(4).Count());
    }

    // What brokers log may name folders that they have named by chance.
    private static List<string> Tell(int seed)
    {
        List<string> lines = [];
        lines.Add(DiskHistory.FindFailure(seed, BrokerMistake.None, lines.Add) ?? "nothing failed");
        return lines.FindAll(line => !line.Contains(LogLines.Mark, StringComparison.Ordinal));
    }
}
