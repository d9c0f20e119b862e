using FastLog.Coordination.Runtime;
using FastLog.Coordination.Tests.Classic;
using FastLog.Coordination.Tests.Consumer;
using FastLog.Coordination.Tests.Groups;
using FastLog.Coordination.Tests.Streams;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Coordination.Tests.Month;

/// <summary>
/// Nothing in the group coordinator grows with time alone. In each round members visit a group that always has one, and
/// a new group that nobody comes back to. Some members leave, and some fall silent. Topics come and go too.
/// </summary>
public sealed class GroupMonthTests : IDisposable
{
    private const string Lasting = "lasting";

    // A member that stays is heard once in a round. Kafka Streams has asked for such rebalance timeouts.
    private const int LongSessionMs = 7 * 3_600_000;
    private const int RebalanceMs = int.MaxValue;

    private static readonly RequestOrigin Origin = new("c", "/h", 1);

    private readonly GroupBench _bench = new(options: new()
    {
        InitialRebalanceDelayMs = 0,
        ClassicSessionTimeoutMsMax = LongSessionMs,
        ConsumerLimitsOf = _ => new(LongSessionMs, 5_000),
        ShareLimitsOf = _ => new(LongSessionMs, 5_000),
        StreamsLimitsOf = _ => new(LongSessionMs, 5_000, 0, 0),
    });

    private string _topic = "";

    public void Dispose() => _bench.Dispose();

    [Fact]
    public void Classic_groups_stay_level()
    {
        var staying = new Dictionary<string, string>();
        AssertLevel((group, round) =>
        {
            // One asks for a member id and never comes back with it.
            var asking = Join(group, "", null, version: 9);
            var leaving = Join(group, "", null, version: 3);
            var silent = Join(group, "", $"instance-{round}", version: 9);
            var stays = Join(group, staying.GetValueOrDefault(group, ""), null, version: 3);
            _bench.Time.Advance(60_000);
            staying[group] = Assert.Single(stays).MemberId;
            Assert.Equal(ErrorCode.MemberIdRequired, Assert.Single(asking).ErrorCode);
            Assert.Equal(ErrorCode.None, Assert.Single(silent).ErrorCode);

            var leave = ClassicRequests.Leave((Assert.Single(leaving).MemberId, null));
            leave.GroupId = group;
            _bench.Ask<LeaveGroupResponse>((s, turn, reply) => s.LeaveGroup(turn, new("c", "/h", 4), leave, reply));
            var rejoined = Join(group, staying[group], null, version: 3);
            _bench.Time.Advance(60_000);
            var sync = ClassicRequests.Sync(staying[group], Assert.Single(rejoined).GenerationId);
            sync.GroupId = group;
            var synced = _bench.Ask<SyncGroupResponse>((s, turn, reply) => s.SyncGroup(turn, Origin, sync, reply));
            Assert.Equal(ErrorCode.None, synced.ErrorCode);
            Commit(group, sync.MemberId, sync.GenerationId);
        });

        List<JoinGroupResponse> Join(string group, string member, string? instance, short version)
        {
            var sessionMs = version == 3 ? LongSessionMs : ClassicRequests.SessionMs;
            var join = ClassicRequests.Join(member, instance, sessionMs, RebalanceMs, groupId: group);
            return _bench.Send<JoinGroupResponse>(
                (shard, turn, reply) => shard.JoinGroup(turn, new("c", "/h", version), join, reply),
                ShardAnswer.Failed<JoinGroupResponse>);
        }
    }

    [Fact]
    public void Consumer_groups_stay_level() => AssertLevel((group, round) =>
    {
        var epoch = Beat(group, Heartbeats.Joining("staying", "t", _topic)).MemberEpoch;
        Commit(group, "staying", epoch);
        var silent = Heartbeats.Joining($"silent-{round}", "t");
        (silent.InstanceId, silent.SubscribedTopicRegex) = ($"instance-{round}", $"of-.*|{round}");
        Beat(group, silent);
        Beat(group, Heartbeats.Joining($"leaving-{round}", "t"));
        Beat(group, Heartbeats.Steady("staying", epoch));
        Beat(group, Heartbeats.Steady($"leaving-{round}", -1));
    });

    [Fact]
    public void Streams_groups_stay_level() => AssertLevel((group, round) =>
    {
        foreach (var member in new[] { "staying", $"silent-{round}", $"leaving-{round}" })
        {
            Beat(group, StreamsBench.Join(member, null, StreamsBench.Part("0", "t")));
        }

        Beat(group, StreamsBench.Stay($"leaving-{round}", -1));
    });

    [Fact]
    public void Share_groups_stay_level() => AssertLevel((group, round) =>
    {
        foreach (var member in new[] { "staying", $"silent-{round}", $"leaving-{round}" })
        {
            Beat(group, new ShareGroupHeartbeatRequest { MemberId = member, SubscribedTopicNames = ["t", _topic] });
        }

        Beat(group, new ShareGroupHeartbeatRequest { MemberId = $"leaving-{round}", MemberEpoch = -1 });

        // The broker removes the state of deleted topics. As in Kafka, only an operator removes a share group.
        var isOld = (string id) => id == PassingGroup(round - Months.RoundsPerDay);
        _bench.Runner.RunForAll((shard, turn, id) =>
            shard.ShareProtocol.MarkDeleting(turn, id, topic => isOld(id) || _bench.Topics.Find(topic) is null));
        _bench.Runner.RunForAll((shard, turn, id) => shard.ShareProtocol.Complete(
            turn, id, shard.ShareProtocol.TopicsOf(id).Topics.Where(topic => topic.IsPending).ToHashSet()));
    });

    [Fact]
    public void Offsets_stay_level() => AssertLevel((group, round) =>
    {
        Commit(group, "", -1);
        var request = new TxnOffsetCommitRequest { GroupId = group };
        request.Topics.Add().Name = "u";
        request.Topics[0].Partitions.Add().CommittedOffset = round;
        var response = _bench.Ask<TxnOffsetCommitResponse>(
            (shard, turn, reply) => shard.OffsetProtocol.Commit(turn, request, new(round, 0), reply));
        Assert.Equal(ErrorCode.None, response.Topics[0].Partitions[0].ErrorCode);
        _bench.Ask<ShardAnswer>((_, turn, reply) => OffsetProtocol.End(turn, new(round, 0, round % 2 == 0, 0), reply));
    });

    private static string PassingGroup(int round) => $"passing-{round}";

    private void AssertLevel(Action<string, int> visit)
    {
        Months.AssertLevel(_bench.Time, _bench.Runner, round =>
        {
            HashSet<string> deleted = [_topic];
            _bench.Topics = _bench.Topics.Without(_topic).With(_topic = $"of-round-{round}", 2);
            _bench.Runner.RunForAll((shard, turn, id) => shard.OffsetProtocol.DeleteTopics(turn, id, deleted));
            _bench.Runner.RunForAll((shard, turn, id) => shard.OffsetProtocol.Expire(turn, id));
            visit(Lasting, round);
            visit(PassingGroup(round), round);
        });
        Assert.NotNull(_bench.Shard.Groups.Find(Lasting));
    }

    private void Commit(string group, string member, int epoch)
    {
        foreach (var topic in new[] { "t", _topic })
        {
            Assert.Equal(ErrorCode.None, _bench.Commit(group, topic, with: request =>
                (request.MemberId, request.GenerationIdOrMemberEpoch) = (member, epoch)));
        }
    }

    private ConsumerGroupHeartbeatResponse Beat(string group, ConsumerGroupHeartbeatRequest request)
    {
        (request.GroupId, request.RebalanceTimeoutMs) = (group, RebalanceMs);
        var response = _bench.Ask<ConsumerGroupHeartbeatResponse>(
            (shard, turn, reply) => shard.ConsumerProtocol.Heartbeat(turn, Origin, request, reply));
        Assert.Equal(ErrorCode.None, response.ErrorCode);
        return response;
    }

    private void Beat(string group, StreamsGroupHeartbeatRequest request)
    {
        request.GroupId = group;
        var response = _bench.Ask<StreamsGroupHeartbeatResponse>(
            (shard, turn, reply) => shard.StreamsProtocol.Heartbeat(turn, new("c", "/h", 0), request, reply));
        Assert.Equal(ErrorCode.None, response.ErrorCode);
    }

    private void Beat(string group, ShareGroupHeartbeatRequest request)
    {
        request.GroupId = group;
        var response = _bench.Ask<ShareGroupHeartbeatResponse>(
            (shard, turn, reply) => shard.ShareProtocol.Heartbeat(turn, Origin, request, reply));
        Assert.Equal(ErrorCode.None, response.ErrorCode);
    }
}
