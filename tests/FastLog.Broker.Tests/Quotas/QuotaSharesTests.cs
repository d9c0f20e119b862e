using System.Globalization;
using FastLog.Broker.Quotas;
using FastLog.Security.Quotas;

namespace FastLog.Broker.Tests.Quotas;

public sealed class QuotaSharesTests
{
    [Fact]
    public void Too_many_parties_share_one_count_until_others_have_done_nothing_for_a_while()
    {
        var (looks, isIdle) = (0, false);
        var logger = new RecordingLogger();
        var shares = new QuotaShares<object>(
            () => new object(),
            _ =>
            {
                looks++;
                return isIdle;
            },
            new(logger, new ManualClock()));
        for (var i = 0; i < QuotaShares<object>.PartiesMax; i++)
        {
            shares.Of(Party(i));
        }

        var shared = shares.Of(Party(-1));
        Assert.Same(shared, shares.Of(Party(-2)));
        Assert.NotSame(shared, shares.Of(Party(0)));
        Assert.Contains("limit of 10000 users", Assert.Single(logger.Lines));
        // Not all of them were looked at for each that is new.
        Assert.Equal(QuotaShares<object>.PartiesMax, looks);

        isIdle = true;
        Assert.Contains(Enumerable.Range(1, 1000), i => shares.Of(Party(-i)) != shared);
        Assert.NotEqual(0, shares.Generation);
    }

    private static QuotaLimit Party(int number) =>
        new(1, User: null, ClientId: number.ToString(CultureInfo.InvariantCulture));
}
