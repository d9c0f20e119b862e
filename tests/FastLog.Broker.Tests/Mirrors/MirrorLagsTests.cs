using FastLog.Broker.Mirrors;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using static FastLog.Protocol.Messages.DescribeMirrorsResponse;

namespace FastLog.Broker.Tests.Mirrors;

public sealed class MirrorLagsTests
{
    private readonly MirrorLags _lags = new(nodeId: 1);

    [Theory]
    [InlineData(-1, false)]
    [InlineData(1, false)]
    [InlineData(1, true)]
    public void A_partition_of_unknown_lag_falls_behind_until_it_is_known(int leaderId, bool isLeader)
    {
        var told = Told(Led(0, lagMs: 0), new() { PartitionIndex = 1, LeaderId = leaderId, IsLeader = isLeader });

        Assert.Equal(double.NaN, Assert.Single(_lags.InRecords(told)).Value);
        Assert.Equal([0.001, 400], [Seconds(told, 5_000), Seconds(told, 405_000)]);
        Assert.Equal(0, Seconds(Told(Led(0, lagMs: 0), Led(1, lagMs: 0)), 406_000));
        Assert.Equal(0.001, Seconds(told, 407_000));
    }

    [Fact]
    public void A_partition_of_unknown_lag_does_not_hide_one_that_is_far_behind() =>
        Assert.Equal(900, Seconds(Told(Led(0, lagMs: 900_000), new() { PartitionIndex = 1, LeaderId = -1 }), 0));

    [Fact]
    public void Partitions_of_other_leaders_are_left_to_them()
    {
        var told = Told(Led(0, lagMs: 2_000), Led(1, lagMs: 0), new() { PartitionIndex = 2, LeaderId = 2 });

        Assert.Equal((14d, 2d), (Assert.Single(_lags.InRecords(told)).Value, Seconds(told, 0)));
    }

    [Theory]
    [InlineData(MirrorState.Mirroring, 0)]
    [InlineData(MirrorState.Waiting, double.NaN)]
    [InlineData(MirrorState.Paused, double.NaN)]
    public void Only_a_partition_that_copies_is_no_record_behind(MirrorState state, double expected)
    {
        var level = Led(0, lagMs: 0);
        (level.EndOffset, level.State) = (level.SourceEndOffset, (sbyte)state);

        Assert.Equal(expected, Assert.Single(_lags.InRecords(Told(level))).Value);
    }

    [Theory]
    [InlineData(MirrorState.Switching)]
    [InlineData(MirrorState.Switched)]
    public void A_topic_that_no_longer_copies_has_no_lag(MirrorState state)
    {
        var told = Told(new PartitionData { LeaderId = -1 });
        told.Topics[0].State = (sbyte)state;

        Assert.Empty(_lags.InRecords(told).Concat(_lags.InSeconds(told, 0)));
    }

    private static PartitionData Led(int index, long lagMs) => new()
    {
        PartitionIndex = index,
        LeaderId = 1,
        IsLeader = true,
        EndOffset = 3,
        SourceEndOffset = 10,
        LagMs = lagMs,
    };

    private static DescribeMirrorsResponse Told(params PartitionData[] partitions)
    {
        var topic = new TopicData { Name = "orders", Mirror = "old", State = (sbyte)MirrorState.Mirroring };
        topic.Partitions.AddRange(partitions);
        return new() { Topics = { topic } };
    }

    private double Seconds(DescribeMirrorsResponse told, long nowMs) =>
        Assert.Single(_lags.InSeconds(told, nowMs)).Value;
}
