using FastLog.Coordination.Streams;
using FastLog.Coordination.Tests.Groups;
using FastLog.Coordination.Tests.Simulation;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using static FastLog.Protocol.Messages.StreamsGroupHeartbeatRequest;

namespace FastLog.Coordination.Tests.Streams;

/// <summary>Streams group "g" on a shard. Its one subtopology reads "t", which has four partitions.</summary>
internal sealed class StreamsBench : IDisposable
{
    public const int RebalanceTimeoutMs = 20_000;

    public StreamsBench(SimulatedLog? log = null)
    {
        var options = new GroupCoordinatorOptions
        {
            InitialRebalanceDelayMs = 0,
            StreamsMembersMax = 3,
            StreamsLimitsOf = _ => Limits,
        };
        Bench = new GroupBench(log, options);
        Bench.Topics = Bench.Topics.With("log", 4);
    }

    public GroupBench Bench { get; }

    public StreamsGroupLimits Limits { get; set; } = new(45_000, 5_000, 0, 0);

    public StreamsGroup Group => (StreamsGroup)Bench.Shard.Groups.Find("g")!;

    /// <summary>What the last heartbeat asked to have created.</summary>
    public IReadOnlyList<CreateTopicsRequest.CreatableTopic> Missing { get; private set; } = [];

    public static Subtopology Part(string id, string? source, string? changelog = null)
    {
        var part = new Subtopology { SubtopologyId = id };
        part.SourceTopics.AddRange(source?.Split(' ').ToList() ?? []);
        if (changelog is not null)
        {
            part.StateChangelogTopics.Add().Name = changelog;
        }

        return part;
    }

    public static StreamsGroupHeartbeatRequest Join(string member, string? process = null, params Subtopology[] parts)
    {
        var request = Stay(member, 0, TaskSet.Empty);
        (request.RebalanceTimeoutMs, request.ProcessId) = (RebalanceTimeoutMs, process ?? member);
        request.Topology = new TopologyData();
        request.Topology.Subtopologies.AddRange(parts.Length == 0 ? [Part("0", "t", "log")] : parts.ToList());
        return request;
    }

    public static StreamsGroupHeartbeatRequest Stay(string member, int epoch, TaskSet? owned = null) => new()
    {
        GroupId = "g",
        MemberId = member,
        MemberEpoch = epoch,
        ActiveTasks = owned is null ? null : ListOf(owned, TaskRole.Active),
        StandbyTasks = owned is null ? null : ListOf(owned, TaskRole.Standby),
        WarmupTasks = owned is null ? null : [],
    };

    public static TaskSet? TasksOf(StreamsGroupHeartbeatResponse response) => response.ActiveTasks is { } active
        ? TaskSet.Read(active, response.StandbyTasks!, entry => (entry.SubtopologyId, entry.Partitions))
        : null;

    public static List<StreamsStatus> StatusOf(StreamsGroupHeartbeatResponse response) =>
        [.. response.Status!.Select(status => (StreamsStatus)status.StatusCode)];

    public StreamsGroupHeartbeatResponse Send(StreamsGroupHeartbeatRequest request) =>
        Bench.Ask<StreamsGroupHeartbeatResponse>((shard, turn, reply) =>
            Missing = shard.StreamsProtocol.Heartbeat(turn, new RequestOrigin("c", "/h", 0), request, reply));

    /// <summary>A heartbeat of a member that has done all it was told.</summary>
    public StreamsGroupHeartbeatResponse Obey(string member) =>
        Send(Stay(member, Member(member).Epoch, Member(member).Current.Assigned));

    /// <summary>All members do as they are told until the group is stable.</summary>
    public void Settle()
    {
        for (var round = 0; round < 4; round++)
        {
            foreach (var member in Group.State.Members.Keys)
            {
                Assert.Equal(ErrorCode.None, Obey(member).ErrorCode);
            }
        }

        Assert.Equal("Stable", Group.StateName);
    }

    public StreamsMember Member(string member) => Group.State.Members[member];

    public string Assigned(string member) => Member(member).Current.Assigned.ToString();

    public void Dispose() => Bench.Dispose();

    private static MessageList<TaskIds> ListOf(TaskSet tasks, TaskRole role)
    {
        MessageList<TaskIds> list = [];
        foreach (var partitions in tasks.BySubtopology(role))
        {
            var entry = list.Add();
            entry.SubtopologyId = partitions.Key;
            entry.Partitions.AddRange(partitions);
        }

        return list;
    }
}
