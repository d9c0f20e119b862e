namespace FastLog.Storage.Tests.Logs;

/// <summary>At which size the segments of partitions that grow in step are full.</summary>
public sealed class RollRuleTests
{
    private const int MiB = 1024 * 1024;
    private const int PartitionsCount = 96;

    [Theory]
    [InlineData(MiB, MiB, 0, 0)]
    [InlineData(MiB, MiB + 1, PartitionsCount, PartitionsCount)]
    [InlineData(7 * MiB, 5 * MiB, 0, 0)]
    [InlineData(7 * MiB, 6 * MiB, 32, 64)]
    [InlineData(1024 * MiB, 1008 * MiB, 0, 0)]
    [InlineData(1024 * MiB, 1012 * MiB, 12, 36)]
    [InlineData(1024 * MiB, 1016 * MiB, 32, 64)]
    [InlineData(1024 * MiB, (1024 * MiB) + 1, PartitionsCount, PartitionsCount)]
    public void Rolls_are_spread_over_the_last_bytes_of_a_segment(int segmentBytes, int size, int fullMin, int fullMax)
    {
        var stand = new LogStand();
        stand.MustAppend(TestBatches.Make(1));
        var (active, config) = (stand.Log.Set.Segments[^1], new LogConfig { SegmentBytes = segmentBytes });
        var rule = new RollRule(size - active.SizeInBytes, LastOffset: 1, MaxTimestampMs: -1, active.CreatedMs);

        var fullCount = Enumerable.Range(0, PartitionsCount)
            .Count(index => rule.IsFullOrOld(active, new("orders", index), config));

        Assert.InRange(fullCount, fullMin, fullMax);
    }
}
