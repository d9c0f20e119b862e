using FastLog.Cluster.Health;

namespace FastLog.Server.Tests.Commands.Tiering;

public sealed class UploadFactsTests
{
    private const long MinuteMs = 60_000;

    [Fact]
    public void Brokers_without_tiered_partitions_are_no_news() =>
        Assert.Empty(UploadFacts.Check([new(1, null, []), new(2, null, [])]));

    [Fact]
    public void Partitions_that_wait_long_are_named_the_longest_first()
    {
        UploadFacts[] brokers =
        [
            new(1, null, [("a-0", 15 * MinuteMs)]),
            new(2, null, [("a-1", 16 * MinuteMs), ("a-2", 0), ("b-0", 40 * MinuteMs)]),
        ];

        var check = Assert.Single(UploadFacts.Check(brokers));

        Assert.Equal(HealthStatus.Warning, check.Status);
        Assert.Equal("segments on broker 2 have waited up to 40 min for upload: b-0, a-1", check.Reason);
    }

    [Fact]
    public void A_broker_that_leads_nothing_tells_of_its_failing_store_too() => Assert.Equal(
        "tiered storage fails on broker 3: 503",
        Assert.Single(UploadFacts.Check([new(1, null, [("a-0", 0)]), new(3, "503", [])])).Reason);
}
