using FastLog.Coordination.Runtime;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Coordination.Consumer;

/// <summary>Why a request is refused.</summary>
/// <param name="Error">The error code.</param>
/// <param name="Message">The reason in words, where the answer has room for it.</param>
internal sealed record Refusal(ErrorCode Error, string Message)
{
    public static Refusal UnknownMember(string memberId, string groupId) =>
        new(ErrorCode.UnknownMemberId, $"Member {memberId} is not a member of group {groupId}.");

    public static Refusal UnknownInstance(string instanceId) =>
        new(ErrorCode.UnknownMemberId, $"Instance id {instanceId} is unknown.");

    public static Refusal FencedInstance(string memberId, string instanceId, string ownerId) => new(
        ErrorCode.FencedInstanceId,
        $"Static member {memberId} with instance id {instanceId} was fenced by member {ownerId}.");

    public static Refusal FencedEpoch(string kind, int epoch, int knownEpoch) => new(
        ErrorCode.FencedMemberEpoch,
        $"The {kind} group member has a {(epoch > knownEpoch ? "greater" : "smaller")} member epoch ({epoch}) than the "
        + $"one known by the group coordinator ({knownEpoch}). The member must abandon all its partitions and rejoin.");

    public static Refusal Full(int membersMax, string kind = "consumer") => new(
        ErrorCode.GroupMaxSizeReached, $"The {kind} group has reached its maximum capacity of {membersMax} members.");

    /// <summary>For a member that would make a group which the broker has no memory for; else null.</summary>
    public static Refusal? IfNoRoom(Turn turn, GroupTable groups, string groupId, int memberEpoch) =>
        memberEpoch != 0 || groups.HasRoomFor(turn, groupId)
            ? null
            : new(LogErrors.NoRoom, "The broker has no memory left for more groups of such names or of this client.");

    public static Refusal NotConsumerGroup(string groupId) =>
        new(ErrorCode.GroupIdNotFound, $"Group {groupId} is not a consumer group.");
}
