using FastLog.Client;
using FastLog.Server.Commands.Health;

namespace FastLog.Server.Tests.Commands.Health;

/// <summary>A partition on brokers 1, 2 and 3 has no leader.</summary>
public sealed class OutageTests
{
    private const string Third = "waits for broker 3, which is down; ";
    private const string NoneWhole = "has no replica that is known to be complete; ";
    private const string Second = "broker 2 is down, and may have more; ";
    private const string Both = $"broker 1 is down, and may have more; {Second}";
    private const string Election = "an unclean election elects broker ";

    private static readonly Dictionary<string, Outage> ByNote = new()
    {
        ["waits for broker 2 or 3, which are down"] = Of([2, 3], [1]),
        ["waits for two of brokers 1, 2, 3, which are down and had crashed"] = Of([], [1, 2, 3]),
        ["waits for broker 2 or 3, which are down; broker 1 is back from a crash, and its log must be compared with a "
            + $"second replica's; {Election}1, whose log ends at offset 10, and loses whatever was acknowledged from "
            + "offset 10 on"] = Of([3], [1, 2], Log(1, 10)),
        [$"{Third}{Election}2, whose log ends at offset 10, and loses at least offsets 10 to 14 (5 records)"] =
            Of([3], [], Log(1, 8, floor: 15), Log(2, 10, floor: 15)),
        [$"{Third}{Second}{Election}1, whose log ends at offset 20, and loses whatever was acknowledged from offset 7 "
            + "on"] = Of([3], [], Log(1, 20, floor: 15) with { LastEpoch = 0, HighWatermark = 7 }),
        [$"{NoneWhole}broker 3 is back, but its log ends at offset 14 although it once reached 15; {Both}{Election}3, "
            + "whose log ends at offset 14, and loses at least offset 14 (1 record)"] =
            Of([], [3], Log(3, 14, floor: 15)),
        [$"{NoneWhole}broker 3 is back, but its log is damaged or gone; {Both}{Election}3 with what is left of its "
            + "log, and loses the rest"] = Of([], [3], Damaged(3)),
        ["waits for the disk of broker 3; broker 3 runs, but its replica is offline"] =
            Of([3], []) with { Running = [3] },
        [$"{Third}{Election}1 and loses what it lacks"] = Of([3], [], Log(1, 8), Log(2, 10)) with { Logs = [] },
        [$"{Third}an unclean election loses what the new leader lacks"] =
            Of([3], [], Log(1, 8), Log(2, 10)) with { Logs = [Log(1, 8)], Silent = [2] },
    };

    public static TheoryData<string> Notes => [.. ByNote.Keys];

    [Theory]
    [MemberData(nameof(Notes))]
    public void The_note_names_cause_and_loss(string note) => Assert.Equal(note, ByNote[note].Note);

    [Fact]
    public void The_latest_epoch_leads_then_the_first_replica_and_a_damaged_one_last()
    {
        Assert.Equal(2, Of([3], [], Log(1, 20), Log(2, 10) with { LastEpoch = 2 }).UncleanLeader);
        Assert.Equal(1, Of([3], [], Log(2, 10), Log(1, 10)).UncleanLeader);
        Assert.Equal(2, Of([3], [], Damaged(1), Log(2, 0)).UncleanLeader);
        Assert.Null(Of([3], []).UncleanLeader);
    }

    [Fact]
    public void A_damaged_replica_with_more_left_than_the_others_leads()
    {
        var outage = Of([], [3], Log(1, 8), Log(3, 247) with { IsDamaged = true, HighWatermark = 250 });

        Assert.Equal((3, 3), (outage.UncleanLeader, outage.LostRecordsMin));
    }

    private static Outage Of(int[] eligible, int[] crashed, params ReplicaTrouble[] logs)
    {
        int[] replicas = [1, 2, 3];
        var online = logs.Where(log => !log.IsDamaged).Select(log => log.BrokerId);
        return new(
            new(0, -1, 3, replicas, [], [.. replicas.Except(online)]),
            new(eligible, crashed),
            [.. logs.Select(log => log.BrokerId)],
            logs);
    }

    private static ReplicaTrouble Damaged(int brokerId) => new(brokerId, new("t", 0)) { IsDamaged = true };

    private static ReplicaTrouble Log(int brokerId, long end, long floor = -1) => new(brokerId, new("t", 0))
    {
        LastEpoch = 1,
        EndOffset = end,
        HighWatermark = end,
        FloorEpoch = floor < 0 ? -1 : 1,
        FloorOffset = floor,
    };
}
