using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Interop.Failover;

/// <summary>The figures of <c>tools/faults/failover.sh</c> say what they claim to.</summary>
public sealed class FailoverMeasureTests
{
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(100);

    private readonly ManualClock _clock = new();

    [Fact]
    public void The_stall_is_that_of_the_partition_that_waited_longest_even_if_the_fault_struck_late()
    {
        var flow = new Flow(partitions: 2, _clock);
        Write(flow, times: 3, 0, 1);
        Write(flow, times: 19, 0);
        Assert.Equal(new Stall(Pace * 19, IsOver: false), flow.Longest);

        Write(flow, times: 10, 0, 1);
        Assert.Equal(new Stall(Pace * 20, IsOver: true), flow.Longest);
        Assert.False(flow.IsSteady);

        Write(flow, times: 1, 0, 1);
        Assert.True(flow.IsSteady);
    }

    [Fact]
    public void Writes_that_pass_a_slow_disk_do_not_end_a_stall()
    {
        var flow = new Flow(partitions: 1, _clock);
        for (var write = 0; write < 3; write++)
        {
            var sentAt = flow.Now;
            _clock.Advance(TimeSpan.FromSeconds(2));
            flow.OnAcknowledged(0, sentAt);
        }

        Assert.Equal(">6.00", $"{flow.Longest}");
    }

    [Fact]
    public void A_stall_that_never_ended_is_worse_than_any_that_did()
    {
        Stall[] stalls = [new(Pace * 80, IsOver: false), new(Pace * 90, IsOver: true), new(Pace, IsOver: true)];

        Assert.Equal(stalls[1], Stall.At(stalls, 0.5));
        Assert.Equal(stalls[0], Stall.At(stalls, 1));
    }

    [Fact]
    public void A_failover_that_is_over_again_still_counts()
    {
        IMetadataRecord[] records =
        [
            new BrokerRegistrationChangeRecord { BrokerId = 1, Fenced = 1 },
            new PartitionChangeRecord { PartitionId = 0, Isr = [2, 3], Leader = 2 },
            new PartitionChangeRecord { PartitionId = 1, Isr = [2, 3] },
            new BrokerRegistrationChangeRecord { BrokerId = 1, Fenced = -1 },
            new PartitionChangeRecord { PartitionId = 0, Isr = [2, 3, 1] },
        ];

        Assert.Equal(new Upheavals(1, Fencings: 1, IsrShrinks: 2, 0), Upheavals.Count(records, replicasCount: 3));
    }

    [Theory]
    [InlineData("drop", "drop-leader drop-follower drop-controller")]
    [InlineData("one-way,hang-controller,one-way", "one-way hang-controller")]
    public void Rows_are_chosen_by_fault_or_by_fault_and_role(string asked, string names) => Assert.Equal(
        names.Split(' '), new FailoverOptions().With(["--rows", asked]).Rows.Select(row => row.Name));

    private void Write(Flow flow, int times, params int[] partitions)
    {
        for (var time = 0; time < times; time++)
        {
            _clock.Advance(Pace);
            Array.ForEach(partitions, partition => flow.OnAcknowledged(partition, flow.Now));
        }
    }
}
