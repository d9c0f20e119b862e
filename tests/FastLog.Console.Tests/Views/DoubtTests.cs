using FastLog.Client;
using FastLog.WebConsole.Views;

namespace FastLog.WebConsole.Tests.Views;

/// <summary>A topic's row adds what silent brokers mean to what the metadata says, and counts nothing twice.</summary>
public sealed class DoubtTests
{
    [Theory]
    [InlineData(1, "123", "", "offline 0+0, under-replicated 0+0")]
    [InlineData(1, "123", "3", "offline 0+0, under-replicated 0+1")]
    [InlineData(2, "123", "23", "offline 0+1, under-replicated 0+1")]
    [InlineData(2, "12", "2", "offline 0+1, under-replicated 1+0")]
    [InlineData(-1, "", "2", "offline 1+0, under-replicated 1+0")]
    [InlineData(1, "123", "4", "offline 0+0, under-replicated 0+0")]
    public void Silent_leaders_and_in_sync_replicas_count(int leaderId, string isr, string silent, string expected)
    {
        var topic = new TopicMetadata("t", Guid.Empty, false, [new(0, leaderId, 0, [1, 2, 3], IdsIn(isr), [])]);

        var row = ClusterView.RowOf(topic, new([]), new Doubt(IdsIn(silent), IsStale: true));

        Assert.Equal(
            expected,
            $"offline {row.Offline}+{row.Unanswered}, under-replicated {row.UnderReplicated}+{row.Unconfirmed}");
        Assert.True(row.Stale);
    }

    private static int[] IdsIn(string digits) => [.. digits.Select(digit => digit - '0')];
}
