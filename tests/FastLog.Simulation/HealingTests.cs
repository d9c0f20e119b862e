using FastLog.Simulation.Healing;
using FastLog.Simulation.Machines;
using Xunit.Abstractions;

namespace FastLog.Simulation;

/// <summary>Clusters whose nodes go silent, are cut off, or have slow and full disks.</summary>
public sealed class HealingTests(ITestOutputHelper output)
{
    private const int HistoriesCount = 80;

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
    [Trait("Speed", "Slow")]
    public void An_ailing_broker_steps_back_in_time_and_returns_and_a_busy_one_stays()
    {
        var failures = HistoryRuns.Run(TestSeed.Take(output), HistoriesCount, seed => HealingHistory.FindFailure(seed));

        Assert.True(failures.Count == 0, string.Join('\n', failures.Take(10).Select(failure =>
            $"./tools/simulate.sh healing 1 {failure.Key} tells how it came to this: {failure.Value}")));
    }

    private static List<string> Tell(int seed)
    {
        List<string> lines = [];
        lines.Add(HealingHistory.FindFailure(seed, lines.Add) ?? "nothing failed");
        return lines;
    }
}
