namespace FastLog.Replication.Tests;

public sealed class LagScaleTests
{
    [Fact]
    public void An_empty_log_has_no_scale_until_its_first_records_come()
    {
        var scale = default(LagScale).After(startOffset: 500, endOffset: 500, sizeInBytes: 0);

        Assert.Equal(0, scale.BytesPerOffset);
        Assert.Equal(100, scale.After(500, 600, 10_000).BytesPerOffset);
    }

    [Theory]
    [InlineData(11_500)]
    [InlineData(10_100)]
    [InlineData(4_000)]
    public void Records_of_a_similar_size_and_retention_leave_the_scale_as_it_is(long sizeInBytes) =>
        Assert.Equal(100, default(LagScale).After(0, 100, 10_000).After(0, 110, sizeInBytes).BytesPerOffset);

    [Fact]
    public void The_dense_end_of_a_compacted_log_gives_a_new_scale()
    {
        var sparse = default(LagScale).After(0, 1_000_000, 100_000);

        Assert.Equal(100, sparse.After(0, 1_001_000, 200_000).BytesPerOffset);
    }
}
