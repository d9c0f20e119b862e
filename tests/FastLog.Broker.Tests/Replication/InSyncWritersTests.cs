using FastLog.Broker.Tests.Harness;
using FastLog.Broker.Tests.Shares;
using FastLog.Configs;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;
using FastLog.Storage;

namespace FastLog.Broker.Tests.Replication;

/// <summary>Every writer counts the in-sync replicas before its append, and again at the commit.</summary>
public sealed class InSyncWritersTests : QueueTests
{
    private const string Offsets = "__consumer_offsets";
    private const string Transactions = "__transaction_state";

    [Fact]
    public void A_produce_with_acks_all_is_refused_before_and_after_the_append()
    {
        var partition = PartitionOf("jobs");
        LoseReplicasDuringNextWrite(partition);
        Assert.Equal(ErrorCode.NotEnoughReplicasAfterAppend, Client.TryProduce("jobs", TestBatch.Of("a")).ErrorCode);

        LoseReplicas(partition);
        Assert.Equal(ErrorCode.NotEnoughReplicas, Client.TryProduce("jobs", TestBatch.Of("b")).ErrorCode);
        Assert.Equal(ErrorCode.None, Client.TryProduce("jobs", TestBatch.Of("c"), acks: 1).ErrorCode);
        Assert.Equal(2, partition.Log.LogEndOffset);
    }

    [Fact]
    public void A_marker_is_refused_before_and_after_the_append()
    {
        var partition = PartitionOf("jobs");
        var request = new WriteTxnMarkersRequest();
        var marker = request.Markers.Add();
        marker.ProducerId = 7;
        var topic = marker.Topics.Add();
        topic.Name = "jobs";
        topic.PartitionIndexes.Add(0);

        LoseReplicasDuringNextWrite(partition);
        Assert.Equal(ErrorCode.NotEnoughReplicasAfterAppend, Write());

        LoseReplicas(partition);
        Assert.Equal(ErrorCode.NotEnoughReplicas, Write());
        Assert.Equal(1, partition.Log.LogEndOffset);

        ErrorCode Write() => Client.Send(request, 1).Markers[0].Topics[0].Partitions[0].ErrorCode;
    }

    [Fact]
    public void A_dead_letter_that_too_few_replicas_have_is_written_again()
    {
        Client.CreateTopic("dead");
        Configure(GroupConfig.DeadLetterTopicKey, "dead");
        Produce("a");
        var worker = NewWorker();
        worker.Fetch();

        LoseReplicasDuringNextWrite(PartitionOf("dead"));
        worker.Say(0, Worker.Reject);

        Wait.Until(() => Client.Progress("g") == "1+0");
        Assert.Equal(2, Client.EndOffset("dead"));
    }

    [Fact]
    public void A_coordinator_is_not_available_to_writers_but_tells_what_is_committed()
    {
        var partition = PartitionOf(Offsets);
        LoseReplicasDuringNextWrite(partition);
        Assert.Equal(ErrorCode.CoordinatorNotAvailable, Commit(5));

        LoseReplicas(partition);
        Assert.Equal(ErrorCode.CoordinatorNotAvailable, Commit(6));
        var fetched = Client.Send(new OffsetFetchRequest { GroupId = "readers", Topics = null }, 7);
        Assert.Equal((ErrorCode.None, 5), (fetched.ErrorCode, fetched.Topics[0].Partitions[0].CommittedOffset));
    }

    [Fact]
    public void A_decided_transaction_gets_its_markers_although_its_producer_is_told_to_ask_again()
    {
        var producer = new TransactionalClient(Client, "tx");
        producer.Init();
        Assert.Equal(ErrorCode.None, producer.Produce(Client, "jobs", "a", version: 12));

        LoseReplicasDuringNextWrite(PartitionOf(Transactions));
        Assert.Equal(ErrorCode.CoordinatorNotAvailable, producer.End(isCommit: true, version: 5));

        Wait.Until(() => producer.End(isCommit: true, version: 5) == ErrorCode.None);
        Assert.Equal(["a"], Client.ReadCommitted("jobs"));
    }

    // The broker has the only replica, so none is one too few.
    private static void LoseReplicas(Partition partition)
    {
        // Answers leave before the replicas that a write has lost are back.
        Wait.Until(() => partition.HasEnoughInSyncReplicas);
        partition.InSyncReplicasCount = 0;
    }

    /// <summary>They leave while the write waits for its sync, and are back once its writer has been told.</summary>
    private void LoseReplicasDuringNextWrite(Partition partition)
    {
        var endOffset = partition.Log.LogEndOffset;
        Disk.Fault = (call, _) =>
        {
            if (call == "fdatasync" && partition.Log.LogEndOffset > endOffset)
            {
                Disk.Fault = null;
                Wait.Until(() => partition.HighWatermarkWaitersCount > 0);
                LoseReplicas(partition);
                partition.TryWaitForHighWatermark(new Return(), partition.Log.LogEndOffset);
            }

            return 0;
        };
    }

    private Partition PartitionOf(string topic) => Broker.Server.Replicas.Find(topic, 0)!;

    private ErrorCode Commit(long offset)
    {
        var request = new OffsetCommitRequest { GroupId = "readers", GenerationIdOrMemberEpoch = -1 };
        var topic = request.Topics.Add();
        topic.Name = "jobs";
        topic.Partitions.Add().CommittedOffset = offset;
        return Client.Send(request, 8).Topics[0].Partitions[0].ErrorCode;
    }

    private sealed class Return : IOffsetWaiter
    {
        public void OnOffsetReached(Partition p) => p.InSyncReplicasCount = 1;

        public void OnPartitionFailed(Partition p, ErrorCode error)
        {
        }
    }
}
