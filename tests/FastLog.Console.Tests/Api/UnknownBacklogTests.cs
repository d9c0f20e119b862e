using FastLog.Operations.Mirrors;
using FastLog.Protocol;
using FastLog.WebConsole.Api;

namespace FastLog.WebConsole.Tests.Api;

public sealed class UnknownBacklogTests
{
    [Fact]
    public void A_lag_that_is_not_known_does_not_pass_for_no_backlog()
    {
        var mirror = new MirrorStatus("old", MirrorState.Mirroring, 1, null, null, []);
        var table = new ShownTable("shop.orders", "orders", "Running", null, 0, 0, null, null, []);

        Assert.Equal(
            ["The lag of mirror old is not known.", "The lag of table shop.orders is not known."],
            BacklogApi.FindUnknown([mirror], [table]));
        Assert.Equal(
            ["The mirrors could not be read.", "The Iceberg tables could not be read."],
            BacklogApi.FindUnknown(null, null));
        Assert.Empty(BacklogApi.FindUnknown(
            [mirror with { LagRecords = 0 }, mirror with { State = MirrorState.Switched }], [table with { Lag = 0 }]));
    }
}
