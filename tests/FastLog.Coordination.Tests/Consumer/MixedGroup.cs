using FastLog.Coordination.Consumer;
using FastLog.Coordination.Tests.Groups;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Coordination.Tests.Consumer;

/// <summary>The group "g" of a whole shard, for members of both protocols and for admin clients.</summary>
internal sealed class MixedGroup(GroupCoordinatorOptions? options = null) : IDisposable
{
    private static readonly RequestOrigin Origin = new("client", "/host", 3);

    public GroupBench Bench { get; } = new(options: (options ?? new()) with { InitialRebalanceDelayMs = 0 });

    public Group Group => Bench.Shard.Groups.Find("g")!;

    public static JoinGroupRequest Joining(string? instanceId, string memberId = "", params string[] protocols)
    {
        var request = new JoinGroupRequest
        {
            GroupId = "g",
            MemberId = memberId,
            GroupInstanceId = instanceId,
            SessionTimeoutMs = 30_000,
            RebalanceTimeoutMs = 10_000,
            ProtocolType = "consumer",
        };
        foreach (var name in protocols is [] ? ["range"] : protocols)
        {
            request.Protocols.Add(new() { Name = name, Metadata = Subscription("t") });
        }

        return request;
    }

    public static byte[] Subscription(string topic, ReadOnlyMemory<byte>? userData = null) =>
        VersionPrefixed.ToArray(new ConsumerProtocolSubscription { Topics = { topic }, UserData = userData }, 1);

    public static int[] PartitionsIn(SyncGroupResponse response)
    {
        Assert.Equal(ErrorCode.None, response.ErrorCode);
        var assignment = new ConsumerProtocolAssignment();
        VersionPrefixed.Decode(assignment, response.Assignment);
        return [.. assignment.AssignedPartitions.SelectMany(topic => topic.Partitions)];
    }

    /// <summary>A member of the consumer protocol joins, and asks for the broker's range assignor.</summary>
    public ConsumerGroupHeartbeatResponse Enter(string memberId, string? instanceId = null)
    {
        var request = Heartbeats.Joining(memberId, "t");
        (request.InstanceId, request.ServerAssignor) = (instanceId, "range");
        return Send(request);
    }

    /// <summary>Members of the consumer protocol send heartbeats until each has its partitions.</summary>
    public void Settle()
    {
        var group = Assert.IsType<ConsumerGroup>(Group);
        for (var round = 0; round < 3; round++)
        {
            foreach (var member in group.Members.Values.ToList())
            {
                var response = Send(Heartbeats.Steady(member.Id, member.Epoch, member.Current.Assigned));
                Assert.Equal(ErrorCode.None, response.ErrorCode);
            }
        }

        Assert.Equal("Stable", group.StateName);
    }

    /// <summary>A static member of the consumer protocol closes.</summary>
    public void Close(string memberId, string instanceId)
    {
        var request = Heartbeats.Steady(memberId, ConsumerMember.AwayEpoch);
        request.InstanceId = instanceId;
        Assert.Equal(ErrorCode.None, Send(request).ErrorCode);
    }

    public ConsumerGroupHeartbeatResponse Send(ConsumerGroupHeartbeatRequest request) =>
        Bench.Ask<ConsumerGroupHeartbeatResponse>(
            (shard, turn, reply) => shard.ConsumerProtocol.Heartbeat(turn, Origin, request, reply));

    /// <summary>The answer comes into the list when the other members have joined too.</summary>
    public List<JoinGroupResponse> BeginJoin(JoinGroupRequest request)
    {
        var answers = Bench.Send<JoinGroupResponse>(
            (shard, turn, reply) => shard.JoinGroup(turn, Origin, request, reply),
            error => new() { ErrorCode = error });
        Bench.Time.Advance(0);
        return answers;
    }

    public JoinGroupResponse Join(JoinGroupRequest request) => Assert.Single(BeginJoin(request));

    public SyncGroupResponse Sync(JoinGroupResponse joined, byte[]? ownAssignment = null)
    {
        var request = new SyncGroupRequest
        {
            GroupId = "g",
            MemberId = joined.MemberId,
            GenerationId = joined.GenerationId,
            ProtocolType = joined.ProtocolType,
            ProtocolName = joined.ProtocolName,
        };
        if (ownAssignment is not null)
        {
            request.Assignments.Add(new() { MemberId = joined.MemberId, Assignment = ownAssignment });
        }

        return Bench.Ask<SyncGroupResponse>((shard, turn, reply) => shard.SyncGroup(turn, Origin, request, reply));
    }

    public ErrorCode Beat(JoinGroupResponse joined)
    {
        var request = new HeartbeatRequest
        {
            GroupId = "g",
            MemberId = joined.MemberId,
            GenerationId = joined.GenerationId,
        };
        return Bench.Ask<HeartbeatResponse>((shard, turn, reply) => shard.Heartbeat(turn, Origin, request, reply))
            .ErrorCode;
    }

    /// <summary>What an admin client sends to remove members.</summary>
    public ErrorCode[] Remove(params (string MemberId, string? InstanceId)[] members)
    {
        var request = new LeaveGroupRequest { GroupId = "g" };
        foreach (var (memberId, instanceId) in members)
        {
            request.Members.Add(new() { MemberId = memberId, GroupInstanceId = instanceId });
        }

        var response = Bench.Ask<LeaveGroupResponse>(
            (shard, turn, reply) => shard.LeaveGroup(turn, Origin, request, reply));
        Assert.Equal(ErrorCode.None, response.ErrorCode);
        return [.. response.Members.Select(member => member.ErrorCode)];
    }

    public void Dispose() => Bench.Dispose();
}
