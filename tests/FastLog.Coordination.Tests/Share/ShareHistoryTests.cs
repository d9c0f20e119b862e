namespace FastLog.Coordination.Tests.Share;

/// <summary>FASTLOG_FUZZ_SEED chooses the first seed, FASTLOG_FUZZ_OPERATIONS how many follow.</summary>
public sealed class ShareHistoryTests
{
    [Fact]
    [Trait("Speed", "Slow")]
    public void Every_record_is_delivered_until_it_is_finished_and_to_one_worker_at_a_time()
    {
        foreach (var seed in Enumerable.Range(TestSeed.Value, Setting("FASTLOG_FUZZ_OPERATIONS", 300)))
        {
            var failure = new ShareHistory(seed, ShareMistake.None).Run();
            Assert.True(failure is null, $"seed {seed}: {failure}");
        }
    }

    [Theory]
    [InlineData(ShareMistake.AnswersBeforeStored, "came back")]
    [InlineData(ShareMistake.OldLeaderIsNotFenced, "came back")]
    [InlineData(ShareMistake.LoadsOnlyStartOffset, "came back")]
    [InlineData(ShareMistake.ForgetsDeliveryCounts, "wrong delivery count")]
    [InlineData(ShareMistake.StartsBehindUnfinished, "is lost")]
    [InlineData(ShareMistake.ReleasesLiveWorker, "held twice")]
    [InlineData(ShareMistake.ArchivesWithoutDeadLetter, "is lost")]
    [InlineData(ShareMistake.IgnoresBackoff, "before its back-off")]
    [InlineData(ShareMistake.IgnoresDelay, "before its delay")]
    public void A_planted_mistake_is_found(ShareMistake mistake, string finding) => Assert.Contains(
        Enumerable.Range(1, 50),
        seed => new ShareHistory(seed, mistake).Run()?.Contains(finding, StringComparison.Ordinal) == true);

    private static int Setting(string name, int otherwise) =>
        int.TryParse(Environment.GetEnvironmentVariable(name), out var value) ? value : otherwise;
}
