using FastLog.Broker.Groups;
using FastLog.Broker.Tests.Harness;
using FastLog.Coordination;
using FastLog.Coordination.Runtime;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using FastLog.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Broker.Tests.Groups;

/// <summary>A coordinator that cannot answer now says so with an error after which each API's clients go on.</summary>
public sealed class RetriableErrorsTests
{
    [Fact]
    public async Task A_member_that_syncs_while_the_coordinator_loads_is_told_to_join_again()
    {
        var readable = new TaskCompletionSource();
        using var groups = CoordinatorOn(new UnderReplicatedLog(endOffset: 1, readable.Task));
        await using var host = new HandlerHost(new SyncGroupHandler(groups), new JoinGroupHandler(groups));
        using var client = host.Connect();

        var synced = client.Send(new SyncGroupRequest { GroupId = "g", MemberId = "m" }, 5);
        var joined = client.Send(new JoinGroupRequest { GroupId = "g", MemberId = "m" }, 5);
        readable.SetResult();

        Assert.Equal(ErrorCode.RebalanceInProgress, synced.ErrorCode);
        Assert.Equal((ErrorCode.CoordinatorLoadInProgress, "m"), (joined.ErrorCode, joined.MemberId));
    }

    [Fact]
    public async Task A_fetch_of_offsets_that_are_on_too_few_replicas_is_told_to_find_the_coordinator()
    {
        using var groups = CoordinatorOn(new UnderReplicatedLog(endOffset: 0, Task.CompletedTask));
        await using var host = new HandlerHost(
            new OffsetFetchHandler(groups, () => Metadata.Images.MetadataImage.Empty("")));
        using var client = host.Connect();
        var ofOne = new OffsetFetchRequest { GroupId = "g" };
        var topic = ofOne.EnsureTopics().Add();
        topic.Name = "t";
        topic.PartitionIndexes.Add(3);
        var ofMany = new OffsetFetchRequest();
        ofMany.Groups.Add().GroupId = "g";

        var partition = Assert.Single(Assert.Single(client.Send(ofOne, 1).Topics).Partitions);

        Assert.Equal(
            (3, -1L, "", ErrorCode.NotCoordinator),
            (partition.PartitionIndex, partition.CommittedOffset, partition.Metadata, partition.ErrorCode));
        Assert.Equal(ErrorCode.NotCoordinator, client.Send(ofOne, 7).ErrorCode);
        Assert.Equal(ErrorCode.NotCoordinator, Assert.Single(client.Send(ofMany, 8).Groups).ErrorCode);
    }

    [Theory]
    [InlineData(1, ErrorCode.CoordinatorNotAvailable)]
    [InlineData(2, ErrorCode.CoordinatorLoadInProgress)]
    public async Task Offsets_of_a_transaction_without_a_coordinator_get_an_error_of_their_version(
        short version, ErrorCode expected)
    {
        await using var broker = await TestBroker.StartAsync("offsets.topic.num.partitions=1");
        using var client = broker.Connect();
        OffsetRequests.Prepare(client, "t");
        var request = new TxnOffsetCommitRequest { TransactionalId = "x", GroupId = "g", ProducerId = 7 };
        var topic = request.Topics.Add();
        topic.Name = "t";
        topic.Partitions.Add();

        Assert.Equal(expected, client.Send(request, version).Topics[0].Partitions[0].ErrorCode);
    }

    private static GroupCoordinator CoordinatorOn(ICoordinatorLog log)
    {
        var time = TimeProvider.System;
        var topics = new ImageTopics(MetadataImage.Empty("cluster"));
        var groups = new GroupCoordinator(
            new GroupCoordinatorOptions(),
            () => topics,
            Guid.NewGuid,
            new ShardRunnerOptions("groups", CompressionType.None, new SteadyClock(time), time, NullLogger.Instance));
        groups.Shards.Follow([log]);
        return groups;
    }

    /// <summary>A log that is read only when the test allows it, and whose every wait for replicas fails.</summary>
    private sealed class UnderReplicatedLog(long endOffset, Task readable) : ICoordinatorLog
    {
        public long StartOffset => 0;

        public long EndOffset => endOffset;

        public bool IsFailed => false;

        public ValueTask<(ErrorCode Error, long EndOffset)> AppendAsync(
            ReadOnlyMemory<byte> batch, TransactionGuard? guard) => new((ErrorCode.NotEnoughReplicas, EndOffset));

        public bool TryWaitUntilDurable(IDurabilityWaiter waiter, long endOffset) =>
            ThreadPool.QueueUserWorkItem(_ => waiter.OnFailed(ErrorCode.NotEnoughReplicasAfterAppend));

        public int Read(long offset, ref byte[] buffer, out long nextOffset)
        {
            readable.Wait();
            nextOffset = EndOffset;
            return 0;
        }
    }
}
