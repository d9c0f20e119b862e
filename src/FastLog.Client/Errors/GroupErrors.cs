using FastLog.Protocol;

namespace FastLog.Client.Errors;

/// <summary>What the error codes lead to in the APIs that consumers send to the coordinator of their group.</summary>
/// <remarks>A member ignores the response to its leaving, because its session ends anyway.</remarks>
internal static class GroupErrors
{
    public static Reaction JoinGroup(ErrorCode error) => error switch
    {
        ErrorCode.MemberIdRequired => Reaction.TakeMemberId,

        // Only other settings help.
        ErrorCode.InvalidGroupId or ErrorCode.InvalidSessionTimeout or ErrorCode.UnsupportedVersion => Reaction.Fail,
        _ => OfClassicMember(error) ?? Reaction.Report,
    };

    public static Reaction SyncGroup(ErrorCode error) => OfClassicMember(error) ?? Reaction.Report;

    public static Reaction Heartbeat(ErrorCode error) => error switch
    {
        ErrorCode.GroupAuthorizationFailed => Reaction.Report,
        _ => OfClassicMember(error) ?? Reaction.Retry,
    };

    public static Reaction ConsumerGroupHeartbeat(ErrorCode error) => error switch
    {
        ErrorCode.FencedMemberEpoch or ErrorCode.UnknownMemberId => Reaction.JoinAnew,

        // Java's consumer ends without the right to the group, but goes on without that to a topic.
        ErrorCode.TopicAuthorizationFailed or ErrorCode.GroupAuthorizationFailed => Reaction.Report,
        _ => ClusterErrors.OfCoordinator(error) ?? Reaction.Fail,
    };

    /// <summary>The member also looks up its coordinator and its topics under this table.</summary>
    public static Reaction ShareGroupHeartbeat(ErrorCode error, bool isJoining) => error switch
    {
        // The group was deleted after the member's session had ended. A join is refused so by a group of another type.
        ErrorCode.GroupIdNotFound when !isJoining => Reaction.JoinAnew,
        ErrorCode.SaslAuthenticationFailed => Reaction.Report,
        _ => ConsumerGroupHeartbeat(error),
    };

    public static Reaction OffsetCommit(ErrorCode error) =>
        OfRebalance(error) ?? ClusterErrors.OfCoordinator(error) ?? Reaction.Fail;

    /// <summary>An OffsetCommit that the application has not asked for.</summary>
    public static Reaction AutomaticCommit(ErrorCode error) => error switch
    {
        // A deleted topic must not hold up a rebalance.
        ErrorCode.UnknownTopicOrPartition or ErrorCode.UnknownTopicId => Reaction.Fail,
        _ => OffsetCommit(error),
    };

    public static Reaction OffsetFetch(ErrorCode error) => error switch
    {
        // The next attempt has the epoch that a heartbeat is bringing.
        ErrorCode.StaleMemberEpoch => Reaction.Retry,
        _ => OfRebalance(error) ?? ClusterErrors.OfCoordinator(error) ?? Reaction.Report,
    };

    private static Reaction? OfClassicMember(ErrorCode error) => error switch
    {
        ErrorCode.RebalanceInProgress => Reaction.Rejoin,
        ErrorCode.UnknownMemberId or ErrorCode.IllegalGeneration => Reaction.JoinAnew,

        // Another process has the instance id, and joining again would fence that one in turn.
        ErrorCode.FencedInstanceId => Reaction.Fail,
        _ => ClusterErrors.OfCoordinator(error),
    };

    private static Reaction? OfRebalance(ErrorCode error) => error switch
    {
        ErrorCode.RebalanceInProgress or ErrorCode.IllegalGeneration or ErrorCode.UnknownMemberId
            or ErrorCode.FencedMemberEpoch or ErrorCode.StaleMemberEpoch => Reaction.AwaitRebalance,
        _ => null,
    };
}
