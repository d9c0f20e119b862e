using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Clients;

namespace FastLog.Simulation.Scenarios;

// What a consumer of the first partition asks in a scenario. Its group needs a plan with HasGroup.
internal sealed partial class Scenario
{
    public const string Group = "script";

    /// <summary>A broker must serve exactly these offsets to a consumer that fetches from the first of them.</summary>
    public void ExpectServed(int brokerId, long[] offsets, int lastEpoch = -1)
    {
        var request = new FetchRequest { MaxWaitMs = 1_000, MinBytes = 1 };
        var topic = request.Topics.Add();
        topic.TopicId = Cluster.Image.FindTopic(BrokerCluster.Topic)!.Id;
        var entry = topic.Partitions.Add();
        (entry.FetchOffset, entry.LastFetchedEpoch) = (offsets[0], lastEpoch);
        (entry.CurrentLeaderEpoch, entry.PartitionMaxBytes) = (Partition.LeaderEpoch, 64 * 1024);
        var answer = Ask(brokerId, request).Responses[0].Partitions[0];
        var served = RecordText.Read(answer.Records.Bytes).ConvertAll(record => record.Offset);
        Expect(
            served.SequenceEqual(offsets),
            $"offsets {string.Join(' ', offsets)}, not [{string.Join(' ', served)}] with error {answer.ErrorCode}");
    }

    /// <summary>Fetches as a consumer does that knows no leader epoch.</summary>
    /// <returns>The error, and the replica that the consumer is sent to or -1.</returns>
    public (ErrorCode Error, int SentTo) TryFetch(int brokerId, long offset, string rack = "", int waitMs = 500)
    {
        var request = new FetchRequest { MaxWaitMs = waitMs, MinBytes = 1, RackId = rack };
        var topic = request.Topics.Add();
        topic.TopicId = Cluster.Image.FindTopic(BrokerCluster.Topic)!.Id;
        var entry = topic.Partitions.Add();
        (entry.FetchOffset, entry.CurrentLeaderEpoch, entry.PartitionMaxBytes) = (offset, -1, 64 * 1024);
        var answer = Ask(brokerId, request).Responses[0].Partitions[0];
        return (answer.ErrorCode, answer.PreferredReadReplica);
    }

    /// <summary>Asks a broker for the end offset, as a client does that knows no leader epoch.</summary>
    public (ErrorCode Error, long Offset) AskEndOffset(int brokerId)
    {
        var request = new ListOffsetsRequest { ReplicaId = -1 };
        var topic = request.Topics.Add();
        topic.Name = BrokerCluster.Topic;
        var entry = topic.Partitions.Add();
        (entry.CurrentLeaderEpoch, entry.Timestamp) = (-1, OffsetQueries.Latest);
        var answer = Ask(brokerId, request).Topics[0].Partitions[0];
        return (answer.ErrorCode, answer.Offset);
    }

    /// <summary>Asks a broker for the offset that the group has committed.</summary>
    public (ErrorCode Error, long Offset) AskGroupOffset(int brokerId)
    {
        var request = new OffsetFetchRequest();
        var group = request.Groups.Add();
        (group.GroupId, group.Topics) = (Group, []);
        var topic = group.Topics.Add();
        topic.Name = BrokerCluster.Topic;
        topic.PartitionIndexes.Add(0);
        var answer = Ask(brokerId, request).Groups[0];
        return (answer.ErrorCode, answer.Topics is [{ Partitions: [var found] }] ? found.CommittedOffset : -1);
    }

    /// <summary>Asks a broker where the first leader epoch ends.</summary>
    public ErrorCode TryAskEpochEnd(int brokerId)
    {
        var request = new OffsetForLeaderEpochRequest { ReplicaId = -1 };
        var topic = request.Topics.Add();
        topic.Topic = BrokerCluster.Topic;
        topic.Partitions.Add().CurrentLeaderEpoch = -1;
        return Ask(brokerId, request).Topics[0].Partitions[0].ErrorCode;
    }

    /// <summary>Has a broker list its groups, and describe the scenario's.</summary>
    public (ErrorCode OfList, ErrorCode OfDescription) TryAskForGroups(int brokerId) => (
        Ask(brokerId, new ListGroupsRequest()).ErrorCode,
        Ask(brokerId, new DescribeGroupsRequest { Groups = { Group } }).Groups[0].ErrorCode);

    /// <summary>The group commits an offset, as soon as its coordinator is ready.</summary>
    public void CommitOffset(long offset)
    {
        var request = new OffsetCommitRequest { GroupId = Group, MemberId = "" };
        var topic = request.Topics.Add();
        topic.Name = BrokerCluster.Topic;
        topic.Partitions.Add().CommittedOffset = offset;
        Cluster.RunUntilNothingLacks(() => TryCommit() ? null : $"the group cannot commit {offset}", PatienceMs);

        bool TryCommit() => Cluster.LeaderOf(InternalTopics.ConsumerOffsets, 0) is { } coordinator
            && Ask(coordinator.Leader, request).Topics[0].Partitions[0].ErrorCode == ErrorCode.None;
    }
}
