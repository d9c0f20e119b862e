using FastLog.Simulation.Mistakes;
using FastLog.Simulation.Transactions.World;

namespace FastLog.Simulation.Transactions;

/// <summary>Transactions count everywhere or nowhere, and once, whatever crashes when.</summary>
[Trait("Speed", "Slow")]
public sealed class TransactionHistoriesTests(ITestOutputHelper output)
{
    private const int MistakenHistoriesMax = 300;

    private static readonly int HistoriesCount = LongRun.Choose(20, whenLong: 60);

    [Fact]
    public void Transactions_are_exactly_once_whatever_goes_wrong()
    {
        var firstSeed = TestSeed.Take(output);
        var failures = TransactionHistories.Run(firstSeed, HistoriesCount, out var tally);
        output.WriteLine(tally.ToString());
        Assert.True(failures.Count == 0, string.Join('\n', failures.Take(10).Select(failure =>
            $"./tools/simulate.sh transactions 1 {failure.Key} tells how it came to this: {failure.Value}")));
        tally.AssertIsWorthSomething(HistoriesCount);
    }

    [Theory]
    [InlineData(PlantedMistake.EarlyAcknowledgements, "LostCommit")]
    [InlineData(PlantedMistake.ForgottenMarkers, "is stable up to", Explicit = true)]
    internal void A_planted_mistake_is_noticed(PlantedMistake mistake, string wanted) =>
        output.WriteLine(MistakeSearch.AssertNoticed(
            mistake.ToString(), MistakenHistoriesMax, seed => TransactionHistories.FindFailure(seed, mistake), wanted));
}
