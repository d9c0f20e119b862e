namespace FastLog.Storage.Tests;

/// <summary>What storage tells the kernel beside its writes and syncs.</summary>
public sealed class PageCacheTests
{
    private const long Mebibyte = 1024 * 1024;

    private static readonly byte[] Batch = TestBatches.Make(1, new string('v', 1_000_000));

    [Theory]
    [InlineData(int.MaxValue, int.MaxValue, 0)]
    [InlineData(0, int.MaxValue, 3)]
    [InlineData(int.MaxValue, 4_000_000, 2)]
    [InlineData(8_000_000, 16_000_000, 1)]
    public void Synced_bytes_before_the_shorter_tail_are_given_back_in_whole_steps(int ofDirectory, int ofLog, int steps)
    {
        var stand = new LogStand(options: LogStand.Options with { CachedTailBytes = ofDirectory });
        stand.Log.CachedTailBytes = ofLog;
        List<(string, long, long)> hints = [];
        stand.Simulation!.OnHint = (call, position, length) => hints.Add((call, position, length));

        for (var i = 0; i < 13; i++)
        {
            stand.MustAppend(Batch);
            stand.Flush();
        }

        Assert.Equal(Enumerable.Range(0, steps).Select(step => ("fadvise", step * 4 * Mebibyte, 4 * Mebibyte)), hints);
    }

    [Fact]
    public void All_files_of_a_round_are_on_their_way_before_the_first_is_durable_and_each_is_still_synced()
    {
        var stand = new LogStand(logs: 3);
        List<long> durableAtHints = [];
        stand.Simulation!.OnHint = (_, _, _) => durableAtHints.Add(stand.Logs.Sum(log => log.DurableEndOffset));
        foreach (var log in stand.Logs)
        {
            log.Append(TestBatches.Sequence(Batch), AppendOrigin.Client, leaderEpoch: 0);
        }

        stand.Flush();
        Assert.Equal([0, 0, 0], durableAtHints);
        stand.CutPower(survival: 0);
        Assert.All(stand.Logs, log => Assert.Equal(1, log.LogEndOffset));
    }
}
