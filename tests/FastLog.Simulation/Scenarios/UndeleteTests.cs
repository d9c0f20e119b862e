using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Simulation.Brokers;
using FastLog.Storage;
using FastLog.Storage.Transactions;

namespace FastLog.Simulation.Scenarios;

/// <summary>A deleted topic comes back with all that was acknowledged, or not at all.</summary>
public sealed class UndeleteTests
{
    private const string Topic = BrokerCluster.Topic;

    [Fact]
    public void Records_and_offsets_return_although_a_new_topic_has_had_the_name() =>
        Scenario.Run(Plans.Brokers(3) with { HasGroup = true }, s =>
        {
            s.StartCluster();
            s.Write(5);
            s.CommitOffset(3);

            var id = s.Delete();
            s.CreateTopic(Topic, [1, 2, 3]);
            s.Await(() => s.AskGroupOffset(1) == (ErrorCode.None, -1));
            s.CommitOffset(99);
            s.Expect(s.TryUndelete(id).ErrorCode == ErrorCode.TopicAlreadyExists);
            s.Delete();
            s.CutPower(1, 2, 3, 101);
            s.Start(101, 1, 2, 3);
            Array.ForEach([1, 2, 3], s.HangUp);
            s.Undelete(id);

            s.Await(() => s.Cluster.LeaderOf(InternalTopics.ConsumerOffsets, 0) is var (coordinator, _)
                && s.AskGroupOffset(coordinator) is (ErrorCode.None, var offset)
                && (offset == 3 ? true : throw s.World.Fail($"the group is at {offset}")));
            s.Await(() => s.HighWatermarkOf(s.Partition.Leader) == 5);
            s.ExpectServed(s.Partition.Leader, [0, 1, 2, 3, 4]);
        });

    [Fact]
    public void A_coordinator_that_has_not_heard_of_the_restore_lets_its_consumers_wait() =>
        Scenario.Run(Plans.Brokers(3) with { HasGroup = true }, s =>
        {
            s.StartCluster();
            s.Write(5);
            s.CommitOffset(3);
            var id = s.Delete();
            var (coordinator, _) = s.Cluster.LeaderOf(InternalTopics.ConsumerOffsets, 0)!.Value;
            s.Await(() => s.AskGroupOffset(coordinator) == (ErrorCode.None, -1));

            s.Separate(coordinator, from: [101]);
            s.Expect(s.TryUndelete(id, brokerId: (coordinator % 3) + 1).ErrorCode == ErrorCode.None);

            s.Expect(s.AskGroupOffset(coordinator).Error == ErrorCode.CoordinatorLoadInProgress);
            s.Heal();
            s.Await(() => s.Cluster.LeaderOf(InternalTopics.ConsumerOffsets, 0) is var (leader, _)
                && s.AskGroupOffset(leader) == (ErrorCode.None, 3));
        });

    [Fact]
    public void A_replica_that_had_fallen_behind_never_brings_the_topic_back() => Scenario.Run(Plans.Brokers(2), s =>
    {
        s.StartCluster();
        s.Write(2);
        s.Stop(2);
        s.AwaitLeader(1, inSync: [1]);
        s.Write(3);
        s.Kill(1);
        var id = s.Delete();
        s.Start(2);

        s.Expect(s.TryUndelete(id, brokerId: 2).ErrorMessage is { } why
            && why.Contains("of t-0; start broker 1", StringComparison.Ordinal));

        s.Start(1);
        s.Undelete(id, brokerId: 2);
        s.ExpectRecovery();
    });

    [Fact]
    public void A_broker_that_misses_deletion_and_restore_goes_on_from_its_log() => Scenario.Run(Plans.Brokers(3), s =>
    {
        s.StartCluster();
        s.Write(4);
        s.CutPower(3);
        s.AwaitLeader(1, inSync: [1, 2]);
        s.Undelete(s.Delete(), newName: "other");
        s.Undelete(s.Delete("other"));
        s.Write(1);

        s.Separate(3, from: [1]);
        s.Start(3);
        s.Await(() => s.LogOf(3)?.LogEndOffset == 4);
        s.Heal();
        s.ExpectRecovery();
    });

    [Fact]
    public void A_crash_at_any_step_of_keeping_or_restoring_loses_nothing() =>
        Scenario.Run(Plans.Brokers(1) with { CommitJournalBytes = 64 * 1024 }, s =>
        {
            s.StartCluster();
            for (var (steps, hasCrashed) = (0, true); hasCrashed; steps += LongRun.Choose(2, whenLong: 1))
            {
                s.Write(1);
                s.Node(1).Disk.StepsToCrash = steps;
                var id = s.Delete();
                hasCrashed = Restart(s, () => s.Keeps(1, id));
                s.Node(1).Disk.StepsToCrash = steps;
                _ = s.SendAsync(1, new AlterDeletedTopicRequest { TopicId = id });
                hasCrashed |= Restart(s, () => s.LogOf(1) is not null);
                if (s.Cluster.Image.Deletions.Restorable is not [])
                {
                    s.Undelete(id);
                }

                s.AwaitLeader(1, inSync: [1]);
            }

            s.ExpectRecovery();
        });

    [Fact]
    public void The_oldest_topic_gives_way_before_the_disk_is_short_and_is_then_refused() =>
        Scenario.Run(Plans.Brokers(1), s =>
        {
            s.StartCluster();
            s.Write(2);
            var old = s.Delete();
            s.CreateTopic(Topic, [1]);
            s.Await(() => s.LogOf(1)?.LogEndOffset == 0);
            s.Cluster.ForgetRecords();
            s.Write(2);
            var recent = s.Delete();
            s.Await(() => s.Keeps(1, old) && s.Keeps(1, recent));

            // A large file stands for records, which would take long to write.
            var (disk, kept) = (s.Node(1).Disk, s.Node(1).Replicas!.Directories[0].Kept);
            var log = kept.Of(old)[0];
            s.Expect(kept.TryTake(log) && kept.TryAdd(log with { SizeInBytes = 20 << 20 }));
            disk.WriteAll($"{kept.PathOf(log)}/large", new byte[20 << 20]);
            disk.WriteAll($"{NodeMachine.Root}/other", new byte[60 << 20]);
            disk.CapacityBytes = disk.UsedBytes() + (12 << 20);

            s.Await(() => !s.Keeps(1, old), withinMs: 2_000);
            s.Expect(s.TryUndelete(old).ErrorMessage!.Contains("replica of t-0", StringComparison.Ordinal));
            s.Undelete(recent);
            s.ExpectRecovery();
        });

    [Fact]
    public void A_replica_whose_kept_log_is_gone_is_lost_and_not_empty() => Scenario.Run(Plans.Brokers(2), s =>
    {
        s.StartCluster();
        s.Write(3);
        var id = s.Delete();
        s.Await(() => s.Keeps(1, id) && s.Keeps(2, id));

        // It goes after broker 1 has reported it.
        var (disk, kept) = (s.Node(1).Disk, s.Node(1).Replicas!.Directories[0].Kept);
        disk.CapacityBytes = 1L << 40;
        s.Hang(101, durationMs: 500);
        _ = s.SendAsync(2, new AlterDeletedTopicRequest { TopicId = id });
        s.Wait(300);
        disk.DeleteDirectory(kept.PathOf(kept.Of(id)[0]));

        s.Await(() => s.HasEvent("the kept log of the restored t-0 is gone"));
        s.ExpectRecovery();
    });

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, false)]
    [InlineData(true, true)]
    [InlineData(false, true)]
    public void An_open_transaction_ends_as_its_producer_says(bool commits, bool endsAfterRestore) =>
        Scenario.Run(Plans.Brokers(1), s =>
        {
            var producerId = StartWithOpenTransaction(s);

            // The new topic of the old name takes the marker.
            var id = s.Delete();
            s.CreateTopic(Topic, [1]);
            if (endsAfterRestore)
            {
                s.Undelete(id, newName: "back");
            }

            EndTransaction(s, producerId, commits);
            s.Await(() => s.Cluster.Image.Deletions.Find(id)!.Ends.Count == 1);
            if (!endsAfterRestore)
            {
                s.Kill(1);
                s.Start(1);
                s.Undelete(id, newName: "back");
            }

            var restored = s.Node(1).Replicas!.Find("back", 0)!;
            s.Await(() => restored.LastStableOffset >= 2);
            List<AbortedTransaction> aborted = [];
            restored.Log.AbortedTransactions(0, 2, aborted);
            s.Expect(aborted.Count == (commits ? 0 : 1));
        });

    [Fact]
    public void A_coordinator_that_has_not_heard_of_the_deletion_does_not_settle_for_the_new_topic() =>
        Scenario.Run(Plans.Brokers(2), s =>
        {
            s.StartCluster();
            s.CreateTopic(InternalTopics.TransactionState, [2]);
            var producer = new InitProducerIdResponse();
            s.Await(() => (producer = TryInit(s, coordinator: 2)).ErrorCode == ErrorCode.None);
            WriteInTransaction(s, producer.ProducerId, sequence: 0);

            s.Separate(2, from: [101]);
            var id = s.Delete();
            s.CreateTopic(Topic, [1]);
            s.Await(() => s.Node(1).Replicas!.Find(Topic, 0) is { } made && made.Replica.TopicId != id);
            EndTransaction(s, producer.ProducerId, commits: true, coordinator: 2);
            s.ExpectFor(300, () => s.LogOf(1)!.LogEndOffset == 0);
            s.Heal();

            s.Await(() => s.Cluster.Image.Deletions.Find(id)!.Ends.Count == 1);
            s.Undelete(id, newName: "back");
            s.Await(() => s.Cluster.LeaderOf("back", 0) is var (leader, _)
                && s.Node(leader).Replicas!.Find("back", 0)?.LastStableOffset == 2);
        });

    [Theory]
    [InlineData(Topic)]
    [InlineData("back")]
    public void A_transaction_in_a_restored_topic_completes_without_a_controller(string name) =>
        Scenario.Run(Plans.Brokers(1), s =>
        {
            var producerId = StartWithOpenTransaction(s);
            s.Undelete(s.Delete(), newName: name);
            var restored = s.Node(1).Replicas!.Find(name, 0)!;
            s.Kill(101);

            EndTransaction(s, producerId, commits: true);

            s.Await(() => restored.LastStableOffset == 2 && TryInit(s).ErrorCode == ErrorCode.None);
        });

    [Fact]
    public void A_later_transaction_whose_records_are_deleted_does_not_end_like_the_one_before() =>
        Scenario.Run(Plans.Brokers(1), s =>
        {
            var producerId = StartWithOpenTransaction(s);
            var id = s.Delete();

            // Without the second version of transactions, a producer keeps its epoch.
            var end = new EndDeletedTransactionRequest { TopicId = id, ProducerId = producerId, IsCommitted = true };
            s.Cluster.Decide(controller => controller.EndDeletedTransactionAsync(end).AsTask());
            s.Await(() => s.Cluster.Image.Deletions.Find(id)!.Ends.Count == 1);
            s.Undelete(id);
            WriteInTransaction(s, producerId, sequence: 1);
            WriteInTransaction(s, producerId, sequence: 2);
            s.DeleteRecords(endOffset: 3);

            s.Stop(1);
            s.Start(1);

            s.Await(() => s.Node(1).Replicas!.Find(Topic, 0) is not null);
            s.Expect(s.LogOf(1)!.LogEndOffset == 4);
        });

    [Fact]
    public void Segments_that_were_deleted_just_before_their_topic_are_not_kept() =>
        Scenario.Run(Plans.Brokers(1) with { SegmentBytes = 1_000 }, s =>
        {
            s.StartCluster();
            s.Write(30);
            s.Cluster.ForgetRecords();
            s.DeleteRecords(endOffset: 30);
            var directory = s.Node(1).Replicas!.Directories[0];
            s.Await(() => HasDeletedFiles($"{directory.DirectoryPath}/{Topic}-0"));

            var id = s.Delete();
            s.Await(() => s.Keeps(1, id));

            s.Expect(!HasDeletedFiles(directory.Kept.PathOf(directory.Kept.Of(id)[0])));

            bool HasDeletedFiles(string folder) =>
                s.Node(1).Disk.ListFiles(folder).Any(name => name.EndsWith(".deleted", StringComparison.Ordinal));
        });

    [Fact]
    public void A_producer_may_repeat_a_batch_or_begin_again_with_sequence_0() => Scenario.Run(Plans.Brokers(1), s =>
    {
        s.StartCluster();
        Send(sequence: 0, timestampMs: 1);
        Send(sequence: 1, timestampMs: 2);
        s.Undelete(s.Delete());

        s.Expect(Send(sequence: 1, timestampMs: 2) == 1);
        s.Expect(Send(sequence: 0, timestampMs: 3) == 2);
        s.Expect(Send(sequence: 1, timestampMs: 4) == 3);
        s.Expect(Send(sequence: 1, timestampMs: 4) == 3);
        s.Expect(Send(sequence: 5, timestampMs: 5) == -1);

        long Send(int sequence, long timestampMs) => Produce(
            s, TestBatches.Make(timestampMs: timestampMs, producerId: 7, producerEpoch: 0, baseSequence: sequence))
            .BaseOffset;
    });

    [Fact]
    public void Tiered_history_stays_until_the_topic_expires() => Scenario.Run(
        TieredPlans.Brokers(1, localRetentionMs: 1) with { Properties = "delete.topic.retention.ms=20000" },
        s =>
        {
            s.StartTieredCluster();
            s.WriteAndUpload(3);
            s.Await(() => s.LogOf(1)!.LogStartOffset == 3);
            var prefix = s.Uploads.Folder.Prefix;

            var id = s.Delete();
            s.Wait(10_000);
            s.Undelete(id);
            s.ExpectServed(1, [0, 1, 2]);

            id = s.Delete();
            s.ExpectFor(15_000, () => s.Cluster.Image.RetiredFolders.Count == 1);
            s.Expect(s.Store.List(prefix, after: null).Count > 0);
            s.Await(() => s.Cluster.Image is { RetiredFolders: [], Deletions.IsEmpty: true } && !s.Keeps(1, id));
            s.Expect(s.Store.List(prefix, after: null).Count == 0);
        });

    // Returns whether the broker crashed before a condition held.
    private static bool Restart(Scenario s, Func<bool> isDone)
    {
        s.Await(() => !s.Node(1).IsServing || s.Node(1).Disk.HasStopped || isDone());
        s.Node(1).Disk.StepsToCrash = -1;
        s.Wait(10);
        if (s.Node(1).IsUp)
        {
            return false;
        }

        s.Start(1);
        s.HangUp(1);
        return true;
    }

    // Returns the producer's id.
    private static long StartWithOpenTransaction(Scenario s)
    {
        s.StartCluster();
        s.Cluster.CreateTopic(InternalTopics.TransactionState, 1);
        var producer = new InitProducerIdResponse();
        s.Await(() => (producer = TryInit(s)).ErrorCode == ErrorCode.None);
        WriteInTransaction(s, producer.ProducerId, sequence: 0);
        return producer.ProducerId;
    }

    private static InitProducerIdResponse TryInit(Scenario s, int coordinator = 1) =>
        s.Ask(coordinator, new InitProducerIdRequest { TransactionalId = "x", TransactionTimeoutMs = 60_000 });

    private static void WriteInTransaction(Scenario s, long producerId, int sequence)
    {
        var batch = TestBatches.Make(
            producerId: producerId, producerEpoch: 0, baseSequence: sequence, isTransactional: true);
        s.Expect(Produce(s, batch, "x").ErrorCode == ErrorCode.None);
    }

    private static void EndTransaction(Scenario s, long producerId, bool commits, int coordinator = 1)
    {
        var end = new EndTxnRequest { TransactionalId = "x", ProducerId = producerId, Committed = commits };
        s.Expect(s.Ask(coordinator, end).ErrorCode == ErrorCode.None);
    }

    private static ProduceResponse.PartitionProduceResponse Produce(
        Scenario s, byte[] batch, string? transaction = null)
    {
        var request = new ProduceRequest { Acks = -1, TimeoutMs = 1_000, TransactionalId = transaction };
        var topic = request.TopicData.Add();
        topic.Name = Topic;
        topic.PartitionData.Add().Records = new RecordsField(batch);
        return s.Ask(1, request).Responses[0].PartitionResponses[0];
    }
}
