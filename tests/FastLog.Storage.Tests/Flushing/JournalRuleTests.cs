using FastLog.Storage.Flushing;

namespace FastLog.Storage.Tests.Flushing;

public sealed class JournalRuleTests
{
    private const int HalfBytes = 64 << 20;

    private JournalRule _rule;

    [Theory]
    [InlineData(4, 250, true)]
    [InlineData(4, 300, false)]
    [InlineData(64, 38, true)]
    [InlineData(64, 77, false)]
    [InlineData(1_000, 20, true)]
    public void Rounds_are_light_when_they_or_their_logs_have_little(int logsCount, int logKilobytes, bool isLight) =>
        Assert.Equal(isLight, AreLight(100, logsCount, logKilobytes)[^1]);

    [Fact]
    public void A_round_that_may_not_fit_leaves_the_journal_to_its_small_logs() =>
        Assert.Equal([false], AreLight(1, logsCount: 2_000, logKilobytes: 20));

    [Fact]
    public void One_round_of_the_other_kind_does_not_change_the_way()
    {
        AreLight(100, logsCount: 16, logKilobytes: 30);
        Assert.Equal([true], AreLight(1, logsCount: 16, logKilobytes: 1_000));

        AreLight(100, logsCount: 64, logKilobytes: 60);
        Assert.Equal([false], AreLight(1, logsCount: 1, logKilobytes: 1));
    }

    [Fact]
    public void The_way_changes_within_eight_rounds_however_heavy_the_load_was()
    {
        Assert.False(AreLight(8, logsCount: 64, logKilobytes: 100)[^1]);

        AreLight(100, logsCount: 64, logKilobytes: 10_000);
        Assert.True(AreLight(8, logsCount: 2, logKilobytes: 20)[^1]);
    }

    private bool[] AreLight(int roundsCount, int logsCount, long logKilobytes) =>
    [
        .. Enumerable.Range(0, roundsCount)
            .Select(_ => _rule.LogBytesMaxIn(logsCount * logKilobytes * 1_000, logsCount, HalfBytes))
            .Select(logBytesMax => logBytesMax > JournalRule.HeavyLogBytesMax),
    ];
}
