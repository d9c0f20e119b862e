using FastLog.Coordination.Runtime;
using FastLog.Coordination.Share;
using FastLog.Coordination.Tests.Groups;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Coordination.Tests.Share;

public sealed class ShareProtocolTests : IDisposable
{
    private GroupBench _bench = new(options: new() { ShareMembersMax = 2 });

    private IReadOnlyList<ShareTopic> Topics => _bench.Shard.ShareProtocol.TopicsOf("g").Topics;

    public void Dispose() => _bench.Dispose();

    [Fact]
    public void Partitions_are_assigned_once_they_have_state_and_again_if_the_answer_was_lost()
    {
        var joined = Beat("a", 0, ["t", "missing"]);
        Assert.Empty(joined.Assignment!.TopicPartitions);
        Assert.True(joined.HeartbeatIntervalMs < 1000);
        CompletePending();
        Beat("a", joined.MemberEpoch);
        var assigned = Beat("a", joined.MemberEpoch);
        Assert.Equal([0, 1, 2, 3], Assert.Single(assigned.Assignment!.TopicPartitions).Partitions);
        var written = _bench.Log.EndOffset;
        Assert.Null(Beat("a", assigned.MemberEpoch).Assignment);
        Assert.Equal((written, 5000), (_bench.Log.EndOffset, assigned.HeartbeatIntervalMs));
    }

    [Fact]
    public void Members_outlast_their_coordinator_but_not_their_session_and_the_group_stays()
    {
        Beat("silent", 0, ["t"]);
        var epoch = Beat("a", 0, ["t"]).MemberEpoch;
        _bench.Dispose();
        _bench = new GroupBench(_bench.Log.Compacted(new Random(1)));
        _bench.Time.Advance(44_000);
        Assert.Equal(ErrorCode.None, Beat("a", epoch).ErrorCode);
        _bench.Time.Advance(1_000);
        Assert.Equal(ErrorCode.UnknownMemberId, Beat("silent", 1).ErrorCode);
        Assert.Equal(-1, Beat("a", -1).MemberEpoch);
        _bench.Runner.RunForAll((shard, turn, id) => shard.OffsetProtocol.Expire(turn, id));
        Assert.Equal("Empty", _bench.Shard.Groups.Find("g")?.StateName);
    }

    [Fact]
    public void Wrong_heartbeats_are_refused()
    {
        Assert.Equal(ErrorCode.InvalidRequest, Beat("", 0, ["t"]).ErrorCode);
        Assert.Equal(ErrorCode.InvalidRequest, Beat("a", 0).ErrorCode);
        Assert.Equal(ErrorCode.InvalidRequest, Beat("a", -2).ErrorCode);
        Assert.Equal(ErrorCode.InvalidRequest, Beat(" ", 0, ["t"]).ErrorCode);
        Assert.Equal(ErrorCode.UnknownMemberId, Beat("a", -1).ErrorCode);
        Assert.Equal(ErrorCode.UnknownMemberId, Beat("a", 3).ErrorCode);
        _bench.RefuseNext(ErrorCode.NotEnoughReplicas);
        Assert.Equal(ErrorCode.CoordinatorNotAvailable, Beat("a", 0, ["t"]).ErrorCode);
        Assert.Empty(_bench.Shard.Groups.All);
        Beat("a", 0, ["t"]);
        Beat("b", 0, ["t"]);
        Assert.Equal(ErrorCode.UnknownMemberId, Beat("c", -1).ErrorCode);
        Assert.Equal(ErrorCode.FencedMemberEpoch, Beat("a", 99).ErrorCode);
        Assert.Equal(ErrorCode.GroupMaxSizeReached, Beat("c", 0, ["t"]).ErrorCode);
    }

    [Fact]
    public void A_name_belongs_to_one_type_of_group()
    {
        Ask((protocol, turn) => protocol.BeginReset(turn, "queue", ["t"]));
        Assert.Equal(ErrorCode.GroupIdNotFound, _bench.Commit("queue"));
        Assert.Equal(-1, _bench.Fetch("queue").CommittedOffset);
        var join = new JoinGroupRequest { GroupId = "queue", ProtocolType = "consumer", SessionTimeoutMs = 10_000 };
        join.Protocols.Add().Name = "range";
        var joined = _bench.Ask<JoinGroupResponse>((s, turn, reply) => s.JoinGroup(turn, new("", "", 9), join, reply));
        Assert.Equal(ErrorCode.InconsistentGroupProtocol, joined.ErrorCode);
        _bench.Commit("g");
        Assert.Equal(ErrorCode.GroupIdNotFound, Beat("a", 0, ["t"]).ErrorCode);
    }

    [Fact]
    public void A_topic_that_is_being_deleted_comes_back_afterwards_with_a_higher_state_epoch()
    {
        var reset = Ask((protocol, turn) => protocol.BeginReset(turn, "g", ["t"]));
        CompletePending();
        Ask((protocol, turn) => protocol.BeginDeletion(turn, "g", _ => true));
        Assert.Empty(Beat("a", 0, ["t"]).Assignment!.TopicPartitions);
        CompletePending();
        Beat("a", 1);
        Assert.True(Assert.Single(Topics).StateEpoch > reset.StateEpoch);
    }

    [Fact]
    public void Partitions_behind_a_gap_in_Kafkas_record_are_pending()
    {
        var (id, value) = (Guid.NewGuid(), new ShareGroupStatePartitionMetadataValue());
        value.InitializedTopics.Add(new() { TopicId = id, Partitions = { 3, 0 } });
        value.InitializingTopics.Add(new() { TopicId = id, Partitions = { 1 } });
        Assert.Equal([new(id, 7, 4, 1, false)], ShareGroupRecords.TopicsOf(value, groupEpoch: 7));
    }

    [Fact]
    public void The_record_of_a_group_in_the_preview_of_Kafka_4_0_is_readable()
    {
        var record = CoordinatorRecord.Decode(
            Convert.FromHexString("000B000167"), Convert.FromHexString("00000000000500"), GroupShard.NewMessages);
        _bench.Shard.OnRecord(record!.Value, producerId: -1);
        Assert.Equal(5, Assert.IsType<ShareGroup>(_bench.Shard.Groups.Find("g")).Epoch);
    }

    private void CompletePending() => Ask((protocol, turn) =>
    {
        protocol.Complete(turn, "g", Topics.ToHashSet());
        return new();
    });

    private ShareTopicsAnswer Ask(Func<ShareProtocol, Turn, ShareTopicsAnswer> decide) =>
        _bench.Ask<ShareTopicsAnswer>((shard, turn, reply) => turn.Answer(reply, decide(shard.ShareProtocol, turn)));

    private ShareGroupHeartbeatResponse Beat(string member, int epoch, MessageList<string>? topics = null)
    {
        var request = new ShareGroupHeartbeatRequest { GroupId = "g", MemberId = member, MemberEpoch = epoch };
        request.SubscribedTopicNames = topics;
        return _bench.Ask<ShareGroupHeartbeatResponse>(
            (shard, turn, reply) => shard.ShareProtocol.Heartbeat(turn, new("c", "/h", 1), request, reply));
    }
}
