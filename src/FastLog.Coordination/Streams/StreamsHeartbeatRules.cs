using System.Text;
using FastLog.Coordination.Consumer;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Coordination.Streams;

/// <summary>What a StreamsGroupHeartbeat must be like before its group is looked at; the words are Kafka's.</summary>
internal static class StreamsHeartbeatRules
{
    /// <summary>Why the request is refused, or null.</summary>
    /// <param name="request">The request.</param>
    /// <param name="topology">That of a member that joins, else null.</param>
    public static Refusal? Check(StreamsGroupHeartbeatRequest request, out StreamsTopology? topology)
    {
        topology = null;
        if ((WhyUnsupported(request) ?? WhyInvalid(request)) is { } reason)
        {
            return new Refusal(ErrorCode.InvalidRequest, reason);
        }

        try
        {
            topology = request.Topology is null ? null : new StreamsTopology(request.Topology);
            return topology?.WhyInvalid() is { } invalid
                ? new Refusal(ErrorCode.StreamsInvalidTopology, invalid)
                : null;
        }
        catch (ProtocolException e)
        {
            return new Refusal(ErrorCode.StreamsInvalidTopology, $"The topology cannot be stored: {e.Message}");
        }
    }

    // The protocol has room for these, and FastLog has none of them. The offsets of tasks, which Kafka Streams
    // sends from 4.4 on, are only hints for an assignor, so they are ignored.
    private static string? WhyUnsupported(StreamsGroupHeartbeatRequest request) => request switch
    {
        { InstanceId: not null } => "Static membership is not yet supported.",
        { WarmupTasks.Count: > 0 } => "WarmupTasks are not supported yet.",
        { Topology: { } topology } when topology.Subtopologies.Any(part => part.SourceTopicRegex.Count > 0) =>
            "Regular expressions for source topics are not supported yet.",
        _ => null,
    };

    private static string? WhyInvalid(StreamsGroupHeartbeatRequest request) => request switch
    {
        _ when HeartbeatRules.IsBlank(request.MemberId) => "MemberId can't be empty.",
        _ when HeartbeatRules.IsBlank(request.GroupId) => "GroupId can't be empty.",
        _ when HeartbeatRules.IsBlank(request.RackId) => "RackId can't be empty.",
        // A host that was not UTF-8 has grown, and may not fit into the answers.
        { UserEndpoint.Host: { } host } when Encoding.UTF8.GetByteCount(host) > short.MaxValue =>
            "The host of UserEndpoint is too long.",
        { MemberEpoch: 0, RebalanceTimeoutMs: -1 } => "RebalanceTimeoutMs must be provided in first request.",
        { MemberEpoch: 0, ActiveTasks: not { Count: 0 } } => "ActiveTasks must be empty when (re-)joining.",
        { MemberEpoch: 0, StandbyTasks: not { Count: 0 } } => "StandbyTasks must be empty when (re-)joining.",
        { MemberEpoch: 0, WarmupTasks: null } => "WarmupTasks must be empty when (re-)joining.",
        { MemberEpoch: 0, Topology: null } => "Topology must be non-null when (re-)joining.",
        { MemberEpoch: -2 } => "InstanceId can't be null.",
        { MemberEpoch: < -2 } => $"MemberEpoch is {request.MemberEpoch}, but must be greater than or equal to -2.",
        not ({ ActiveTasks: null, StandbyTasks: null, WarmupTasks: null }
            or { ActiveTasks: not null, StandbyTasks: not null, WarmupTasks: not null }) =>
            "If one task-type is non-null, all must be non-null.",
        { MemberEpoch: not 0, Topology: not null } => "Topology can only be provided when (re-)joining.",
        _ => null,
    };
}
