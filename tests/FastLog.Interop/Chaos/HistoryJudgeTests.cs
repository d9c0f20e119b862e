namespace FastLog.Interop.Chaos;

/// <summary>The judge finds what was planted, and nothing else.</summary>
public sealed class HistoryJudgeTests
{
    private const string Good = """
        Sent a 0 -1 a:0
        Sent a 0 -1 a:1
        Sent a 0 -1 a:2
        Acknowledged a 0 0 a:0
        Acknowledged a 0 1 a:1
        Read r/1 0 0 a:0
        Read r/1 0 1 a:1
        Asked g 0
        Committed g 0 2
        Found g 0 2
        Stored 1 0 0 a:0
        Stored 1 0 1 a:1
        Whole 1 0
        """;

    [Theory]
    [InlineData("")]
    [InlineData("Stored 1 0 2 a:2")] // Not acknowledged, and there all the same.
    [InlineData("Read r/2 0 0 a:0")] // By a reader that began anew.
    [InlineData("Sent a 0 -1 a:3\nAcknowledged a 0 -1 a:3\nStored 1 0 2 a:3")] // At an offset that was not told.
    [InlineData("Sent plain 0 -1 plain:0\nStored 1 0 2 plain:0\nStored 1 0 3 plain:0")]
    [InlineData("Sent a 0 -1 a:3\nGivenUp a 0 -1 a:2\nStored 1 0 2 a:3\nStored 1 0 3 a:2")]
    [InlineData("Asked g 0\nCommitted g 0 3\nFound g 0 2")] // Answered before the commit was.
    public void Nothing_is_wrong_with(string more) => Assert.Empty(Judge(Good + "\n" + more));

    [Theory]
    [InlineData(Wrong.Lost, "Sent a 0 -1 a:3\nAcknowledged a 0 2 a:3")]
    [InlineData(Wrong.Lost, "Sent a 0 -1 a:3\nAcknowledged a 0 -1 a:3")] // At an offset that was not told.
    [InlineData(Wrong.Lost, "Whole 2 0\nStored 2 0 0 a:0")] // On one replica of two.
    [InlineData(Wrong.Doubled, "Stored 1 0 2 a:1")]
    [InlineData(Wrong.OutOfOrder, "Sent a 0 -1 a:3\nStored 1 0 2 a:3\nStored 1 0 3 a:2")]
    [InlineData(Wrong.TwoValues, "Stored 1 0 2 a:2\nRead r/1 0 2 a:3")]
    [InlineData(Wrong.TwoValues, "Sent b 0 -1 b:0\nAcknowledged b 0 1 b:0\nStored 1 0 2 b:0")]
    [InlineData(Wrong.NeverSent, "Stored 1 0 2 b:0")]
    [InlineData(Wrong.WentBack, "Asked g 0\nFound g 0 1")]
    [InlineData(Wrong.WentBack, "Asked g 0\nFound g 0 -1")]
    [InlineData(Wrong.ReadBackwards, "Read r/1 0 0 a:0")]
    [InlineData(Wrong.Skipped, "Stored 1 0 2 a:2\nCommitted g 0 3")]
    [InlineData(Wrong.Unknown, "Sent a 1 -1 a:0")]
    public void It_finds(object what, string planted) =>
        Assert.Equal([(Wrong)what], Judge(Good + "\n" + planted).Select(finding => finding.What));

    private static IReadOnlyList<Finding> Judge(string history) =>
        HistoryJudge.Judge(history.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(HistoryEvent.Parse));
}
