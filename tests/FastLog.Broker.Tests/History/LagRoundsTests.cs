using FastLog.Broker.History;

namespace FastLog.Broker.Tests.History;

public sealed class LagRoundsTests
{
    [Fact]
    public void A_group_has_a_sample_for_each_round_in_which_its_lag_was_known()
    {
        var rounds = new LagRounds(roundsMax: 4, changesMax: 100);
        long?[] lags = [5, 5, null, 7, 7];

        for (var at = 0; at < lags.Length; at++)
        {
            Dictionary<string, KnownLag> known = lags[at] is { } lag ? new() { ["g"] = new(lag, 1, "t") } : [];
            rounds.Add(at, known);
        }

        Assert.Equal([(1, 5), (3, 7), (4, 7)], rounds.Of("g").Select(at => (at.AtMs, at.Known.Lag)));
        Assert.Empty(rounds.Of("other"));
    }

    [Fact]
    public void A_resting_group_ages_without_shortening_the_history()
    {
        var rounds = new LagRounds(roundsMax: 100, changesMax: 4);
        long?[] measured = [5_000, 20_040, 34_990, 50_100, 9_000, 0, 0, null];

        foreach (var (round, behindMs) in measured.Index())
        {
            rounds.Add(15_000 * round, new Dictionary<string, KnownLag> { ["g"] = new(7, 1, "t", behindMs) });
        }

        long?[] kept = [5_000, 20_000, 35_000, 50_000, 9_000, 0, 0, null];
        Assert.Equal(kept, rounds.Of("g").Select(at => at.Known.BehindMs));
    }

    [Theory]
    [InlineData(0, 20)]
    [InlineData(1, 5)]
    public void Only_changes_shorten_the_history(int growth, int roundsKept)
    {
        var rounds = new LagRounds(roundsMax: 100, changesMax: 50);

        for (var at = 0; at < 20; at++)
        {
            var known = new KnownLag(at * growth, 1, "t");
            rounds.Add(at, Enumerable.Range(0, 10).ToDictionary(id => $"g{id}", _ => known));
        }

        Assert.Equal(roundsKept, rounds.Of("g0").Count);
    }
}
