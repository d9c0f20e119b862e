namespace FastLog.Interop.Share;

/// <summary>The judge of the kill tests finds mistakes that are planted for it.</summary>
public sealed class QueueHistoryTests
{
    [Theory]
    [InlineData(null, 0, "a 1 Taken", "a killed", "b 2 Taken", "b 2 Accept", "b 2 Confirmed")]
    [InlineData(null, 0, "a 1 Taken", "a 1 Release", "b 2 Taken", "b 2 Accept")]
    [InlineData("lost", 0, "a 1 Taken", "a killed")]
    [InlineData("lost", 0, "a 1 Taken", "a 1 Reject")]
    [InlineData("given up early", 1, "a 1 Taken", "a 1 Release")]
    [InlineData("tried too often", 0, "a 11 Taken", "a 11 Accept")]
    [InlineData("finished twice", 0, "a 1 Accept", "a 1 Confirmed", "b 1 Accept", "b 1 Confirmed")]
    [InlineData("held by two", 0, "a 1 Taken", "b 2 Taken", "a killed", "b 2 Accept")]
    [InlineData("try not counted", 0, "a 1 Taken", "a killed", "b 1 Taken", "b 1 Accept")]
    [InlineData("delivered after its end", 0, "a 1 Taken", "a 1 Accept", "a 1 Confirmed", "a killed", "b 2 Taken")]
    public void A_history_is_judged(string? expected, int deadLetterTries, params string[] steps) =>
        Assert.Equal(expected, Judge(steps, deadLetterTries, didLocksHold: true));

    [Theory]
    [InlineData(null, "a 1 Taken", "b 2 Taken", "b 2 Accept", "b 2 Confirmed", "a 1 Accept", "a 1 Confirmed")]
    [InlineData("finished twice", "a 1 Accept", "a 1 Confirmed", "b 2 Taken", "b 2 Accept", "b 2 Confirmed")]
    [InlineData("finished twice", "a 1 Accept", "b 1 Taken", "a 1 Confirmed", "b 1 Accept", "b 1 Confirmed")]
    [InlineData("finished twice", "a 1 Accept", "b 2 Taken", "a 1 Confirmed", "b 2 Accept", "b 2 Confirmed")]
    public void Only_a_worker_whose_lock_has_ended_may_be_confirmed_too(string? expected, params string[] steps) =>
        Assert.Equal(expected, Judge(steps, deadLetterTries: 0, didLocksHold: false));

    private static string? Judge(string[] steps, int deadLetterTries, bool didLocksHold)
    {
        var history = new QueueHistory();
        foreach (var (at, step) in steps.Index())
        {
            if (step[2..] == "killed")
            {
                history.OnKilling(step[..1], at);
            }
            else
            {
                history.Add(step[..1], $"job 0 {step[2..]} {at}");
            }
        }

        var findings = history.Findings(1, new Dictionary<int, int> { [0] = deadLetterTries }, didLocksHold);
        return findings.SingleOrDefault()?.Split(':')[0];
    }
}
