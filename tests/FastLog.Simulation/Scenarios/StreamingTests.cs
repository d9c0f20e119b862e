using FastLog.Protocol;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Scenarios;

/// <summary>The brokers are far apart, so that several of broker 1's answers are on their way when a fault comes.
/// </summary>
public sealed class StreamingTests
{
    private const int OneWayMs = 40;

    private static readonly BrokerPlan Plan = Plans.Brokers(3) with { HasMetadataApart = true };

    [Fact]
    public void A_record_does_not_wait_for_the_answers_before_it() => Scenario.Run(Plan, s =>
    {
        StartStreaming(s);

        s.Await(() => EndOf(s, 2) == EndOf(s, 1) && EndOf(s, 3) == EndOf(s, 1), withinMs: OneWayMs * 3 / 2);
        s.Await(() => s.HighWatermarkOf(1) == EndOf(s, 1), withinMs: OneWayMs * 3 / 2);
    });

    [Fact]
    public void A_follower_stays_in_sync_although_it_is_never_at_the_end() => Scenario.Run(Plan, s =>
    {
        StartStreaming(s);
        var epoch = s.Partition.PartitionEpoch;

        for (var untilMs = s.World.NowMs + (3 * Plan.Replication.LagMsMax); s.World.NowMs < untilMs;)
        {
            s.Write(1, acks: 1);
            s.Expect(EndOf(s, 2) < EndOf(s, 1));
        }

        s.Expect(s.Partition.PartitionEpoch == epoch);
    });

    [Fact]
    public void The_leader_changes() => Scenario.Run(Plan, s =>
    {
        StartStreaming(s);
        s.StartClients();

        s.MoveLeadership(2);
        s.MoveLeadership(1);

        s.ExpectRecovery();
    });

    [Fact]
    public void Answers_that_come_after_a_truncation_are_not_appended() => Scenario.Run(Plan, s =>
    {
        StartStreaming(s);
        var oldEnd = EndOf(s, 1);

        s.Isolate(1);
        s.AwaitLeader(2, inSync: [2, 3]);
        s.Write(1);
        s.Expect(EndOf(s, 2) < oldEnd);
        s.Heal();

        s.Await(() => s.HasEvent("truncating the log to"));
        s.ExpectRecovery();
    });

    [Fact]
    public void Records_whose_sync_fails_do_not_count() => Scenario.Run(Plan with { HasTwoDirectories = true }, s =>
    {
        StartStreaming(s);
        var (followers, synced) = (s.Node(1).Replicas!.Find(BrokerCluster.Topic, 0)!.Followers!, EndOf(s, 2));

        // The device still takes writes, so the answers are appended before it is found dead.
        var root = Path.GetDirectoryName(s.LogOf(2)!.DirectoryPath)!;
        s.Node(2).Devices.Kill(root);
        s.Node(2).Disk.Fault = (call, file) =>
            call.Contains("sync", StringComparison.Ordinal) && file.EndsWith(".log", StringComparison.Ordinal)
            && file.StartsWith(root, StringComparison.Ordinal)
                ? Storage.DiskException.InputOutputError
                : 0;
        s.Await(() => s.HighWatermarkOf(1) == EndOf(s, 1));

        s.Expect(followers.DurableEndOf(2) <= synced && !s.Partition.Isr.Contains(2));
        s.CutPower(2);
        s.Start(2);
        s.ExpectRecovery();
    });

    [Fact]
    public void Answers_that_are_lost_with_their_connection_are_sent_again() => Scenario.Run(Plan, s =>
    {
        List<SimulatedConnection> connections = [];
        s.Cluster.Connecting += connections.Add;
        StartStreaming(s);

        foreach (var lost in connections.Where(one => one.Machine == s.Node(2) && one.Peer.Machine == s.Node(1)))
        {
            lost.Admits = _ => false;
            lost.Peer.Close();
        }

        s.ExpectFor(2 * OneWayMs, () => EndOf(s, 2) < EndOf(s, 1) && s.HighWatermarkOf(1) < EndOf(s, 1));
        s.Await(() => EndOf(s, 2) == EndOf(s, 1));
        s.ExpectRecovery();
    });

    [Fact]
    public void A_paused_and_replaced_leader_does_not_trust_its_waiting_fetches() => Scenario.Run(Plan, s =>
    {
        StartStreaming(s);

        s.Hang(1, 5_000);
        s.AwaitLeader(2, inSync: [2, 3]);
        s.Write(1);
        s.Separate(1, from: [101]);
        s.Expect(s.Node(1).IsPaused);

        // The write waits in its socket, as do the followers' fetches and reports from before the election.
        s.Expect(s.TryWrite(1, acks: 1) == ErrorCode.NotLeaderOrFollower);
        s.Heal();
        s.ExpectRecovery();
    });

    private static long EndOf(Scenario s, int id) => s.LogOf(id)!.LogEndOffset;

    private static void StartStreaming(Scenario s)
    {
        s.Cluster.Network.DistanceMs = OneWayMs;
        s.StartCluster();
        s.AwaitLeader(1, inSync: [1, 2, 3]);
        s.Write(3);
        s.Wait(10 * OneWayMs);
        s.Write(8, acks: 1);
        s.Expect(EndOf(s, 2) <= EndOf(s, 1) - 4 && EndOf(s, 3) <= EndOf(s, 1) - 4);
    }
}
