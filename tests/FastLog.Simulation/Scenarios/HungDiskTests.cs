using FastLog.Metadata.Images;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Transactions.World;

namespace FastLog.Simulation.Scenarios;

/// <summary>
/// A device hangs inside a call while producers, groups and transactions run and topics come and go. Its broker leads
/// a third of the partitions and follows the others.
/// </summary>
public sealed class HungDiskTests
{
    private const int GoesOnWithinMs = 5_000;

    // What is answered sooner after the hang may have been on its way.
    private const int UnderWayMs = 500;

    private static readonly BrokerPlan Busy = Plans.Brokers(3) with
    {
        ControllersCount = 3,
        IsCombined = true,
        HasDefaultTimeouts = true,
        InsyncReplicasMin = 2,
        PartitionsCount = 3,
        ProduceMsMax = 300,
        SegmentBytes = 2_000,
        CommitJournalBytes = 64 * 1024,
        AppendBufferBytes = 64 * 1024,
        CheckpointMs = 1_000,
        Properties = """
            transaction.abort.timed.out.transaction.cleanup.interval.ms=500
            log.cleaner.backoff.ms=500
            log.initial.task.delay.ms=100
            log.retention.check.interval.ms=500
            log.segment.delete.delay.ms=100
            """,
    };

    private static readonly TransactionPlan Transactions = new()
    {
        WritersCount = 2,
        SharesPartitions = true,
        TransactionTimeoutMs = 300,
        ComebackMsMax = 100,
        SendMsMax = 50,
        EpochsLeft = null,
    };

    /// <summary>What else the broker is.</summary>
    [Flags]
    public enum Roles
    {
        None = 0,
        ActiveController = 1,

        /// <summary>It leads the logs of groups and transactions. Otherwise it follows them.</summary>
        Coordinator = 2,
    }

    public static TheoryData<string> Calls => [.. DeviceHang.Calls];

    [Theory]
    [MemberData(nameof(Calls))]
    [Trait("Speed", "Slow")]
    public void The_cluster_goes_on_whichever_call_hangs(string call) =>
        Run(Busy, Roles.ActiveController | Roles.Coordinator, NodeMachine.Root, call, crashes: false);

    [Theory]
    [InlineData(Roles.None, false)]
    [InlineData(Roles.Coordinator, true)]
    [InlineData(Roles.ActiveController, false)]
    [Trait("Speed", "Slow")]
    public void The_cluster_goes_on_while_one_of_two_disks_hangs(Roles roles, bool crashes) =>
        Run(Busy with { HasTwoDirectories = true }, roles, NodeMachine.SecondRoot, "pwrite", crashes);

    [Theory]
    [InlineData(Roles.None, "pwrite", true)]
    [InlineData(Roles.Coordinator, "fdatasync", false)]
    [InlineData(Roles.ActiveController, "pwrite", false)]
    [Trait("Speed", "Slow")]
    public void The_cluster_goes_on_while_a_journal_volume_hangs(Roles roles, string call, bool crashes) =>
        Run(Busy with { HasJournalVolume = true }, roles, NodeDevices.JournalRoot, call, crashes);

    [Fact]
    public void The_cluster_goes_on_while_a_write_hangs_in_topics_without_syncs() =>
        Run(Busy with { IsSynced = false }, Roles.ActiveController, NodeMachine.Root, "pwrite", crashes: false);

    private static void Run(BrokerPlan plan, Roles roles, string device, string call, bool crashes) =>
        Scenario.Run(plan, s =>
        {
            var load = new MixedLoad(s.Cluster, Transactions);
            var victim = StartCluster(s, roles);
            load.Start("one", "other");
            var (isOver, newest) = (false, "");
            s.ReplaceTopics(() => !isOver, topic => newest = topic);
            s.Await(() => load.CommittedCount > 0 && !s.Cluster.AcknowledgedCounts.Contains(0));
            s.Expect(roles.HasFlag(Roles.ActiveController) == (s.Cluster.ActiveController == victim));

            s.HangDevice(victim.Id, device, call);
            ExpectProgress(s, load, () => newest);

            isOver = true;
            Action end = crashes ? victim.LosePower : victim.EndHang;
            end();
            s.Start(victim.Id);
            load.AwaitProgress();
            s.ExpectRecovery();
            load.Check();
        });

    private static NodeMachine StartCluster(Scenario s, Roles roles)
    {
        s.StartCluster();
        var victim = s.Cluster.Brokers.First(
            broker => roles.HasFlag(Roles.ActiveController) == (s.Cluster.ActiveController == broker));
        var others = s.Partition.Replicas.Except([victim.Id]);
        int[] replicas = roles.HasFlag(Roles.Coordinator) ? [victim.Id, .. others] : [.. others, victim.Id];
        s.CreateTopic(InternalTopics.ConsumerOffsets, replicas);
        s.CreateTopic(InternalTopics.TransactionState, replicas, [new("cleanup.policy", "compact")]);
        s.StartClients();
        return victim;
    }

    private static void ExpectProgress(Scenario s, MixedLoad load, Func<string> newestTopic)
    {
        var deadlineMs = s.World.NowMs + GoesOnWithinMs;
        s.Wait(UnderWayMs);
        var (acknowledged, committedCount, topic) = (s.Cluster.AcknowledgedCounts, load.CommittedCount, newestTopic());

        s.CommitOffset(1);
        s.Expect(LeftMs() >= 0, "the group to commit in time");
        s.Await(() => s.Cluster.AcknowledgedCounts.Zip(acknowledged).All(one => one.First > one.Second), LeftMs());
        s.Await(() => load.CommittedCount > committedCount, LeftMs());
        s.Await(() => newestTopic() != topic && s.Cluster.Brokers.All(HasNewestTopic), LeftMs());

        int LeftMs() => (int)(deadlineMs - s.World.NowMs);

        bool HasNewestTopic(NodeMachine broker) => broker.Hang is null
            ? broker.Replicas!.FindReplica(new(newestTopic(), 0)) is not null
            : broker.Image.FindTopic(newestTopic()) is not null;
    }
}
