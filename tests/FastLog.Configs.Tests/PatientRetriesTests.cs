namespace FastLog.Configs.Tests;

public sealed class PatientRetriesTests
{
    [Fact]
    public void By_default_a_job_is_tried_for_ten_minutes_and_less_than_half_a_minute_apart()
    {
        var (deliveriesMax, backoffMs, backoffMsMax, _) = SettingsOf("", "").Patient;

        var pausesMs = Enumerable.Range(0, deliveriesMax - 1).Select(n => Math.Min((long)backoffMs << n, backoffMsMax));

        Assert.InRange(pausesMs.Sum(), 600_000, 660_000);
        Assert.InRange(pausesMs.Max(), 1, 29_000);
    }

    [Theory]
    [InlineData("", "share.delivery.count.limit=5", 5, 1_000, 25_000, 10_000)]
    [InlineData("group.share.delivery.count.limit=5", "", 5, 1_000, 25_000, 10_000)]
    [InlineData("group.share.max.delivery.count.limit=9", "", 9, 1_000, 25_000, 10_000)]
    [InlineData("", "fastlog.share.retry.backoff.ms=0", 30, 0, 60_000, 10_000)]
    [InlineData("", "fastlog.share.retry.backoff.max.ms=200", 30, 200, 200, 10_000)]
    [InlineData("", "share.partition.max.record.locks=100", 30, 1_000, 25_000, 0)]
    public void What_somebody_has_set_wins(
        string ofBroker, string ofGroup, int deliveriesMax, int backoffMs, int backoffMsMax, int waitingMax) =>
        Assert.Equal(new(deliveriesMax, backoffMs, backoffMsMax, waitingMax), SettingsOf(ofBroker, ofGroup).Patient);

    private static ShareGroupSettings SettingsOf(string ofBroker, string ofGroup) => GroupConfig.ShareSettingsOf(
        GroupKeysTests.Parse(ofBroker.Split(' ', StringSplitOptions.RemoveEmptyEntries)).Values,
        ofGroup.Split('=') is [var key, var value] ? new Dictionary<string, string> { [key] = value } : []);
}
