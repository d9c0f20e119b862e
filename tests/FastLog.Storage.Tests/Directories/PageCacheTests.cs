namespace FastLog.Storage.Tests;

public sealed class PageCacheTests
{
    private const long Mebibyte = 1024 * 1024;

    private static readonly byte[] Batch = TestBatches.Make(1, new string('v', 1_000_000));

    [Theory]
    [InlineData(int.MaxValue, int.MaxValue, 0)]
    [InlineData(0, int.MaxValue, 3)]
    [InlineData(int.MaxValue, 4_000_000, 2)]
    [InlineData(8_000_000, 16_000_000, 1)]
    public void Synced_bytes_before_the_shorter_tail_are_given_back_in_steps(int ofDirectory, int ofLog, int steps)
    {
        var stand = new LogStand(options: LogStand.Options with { CachedTailBytes = ofDirectory });
        stand.Log.CachedTailBytes = ofLog;
        List<(long, long)> hints = [];
        stand.Simulation!.OnUncache = (position, length) => hints.Add((position, length));

        for (var i = 0; i < 13; i++)
        {
            stand.MustAppend(Batch);
            stand.Flush();
        }

        Assert.Equal(Enumerable.Range(0, steps).Select(step => (step * 4 * Mebibyte, 4 * Mebibyte)), hints);
    }
}
