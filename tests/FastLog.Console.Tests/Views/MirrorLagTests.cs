using FastLog.Client;
using FastLog.Operations.Mirrors;
using FastLog.Protocol;

namespace FastLog.WebConsole.Tests.Views;

public sealed class MirrorLagTests
{
    [Fact]
    public void A_mirror_is_not_called_current_while_a_partition_has_no_leader()
    {
        var current = new MirroredPartition(new("orders", 0), MirrorState.Mirroring) { LagMs = 0 };
        var leaderless = new MirroredPartition(new("orders", 1), MirrorState.Waiting);
        var switched = new MirroredPartition(new("audit", 0), MirrorState.Switched);

        Assert.Null(MirrorStatus.Of("old", [current, leaderless]).LagMs);
        Assert.Equal(0, MirrorStatus.Of("old", [current, switched]).LagMs);
    }
}
