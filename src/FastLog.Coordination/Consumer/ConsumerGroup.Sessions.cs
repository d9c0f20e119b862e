using FastLog.Coordination.Runtime;

namespace FastLog.Coordination.Consumer;

/// <summary>What is known of the group beside its records.</summary>
public sealed partial class ConsumerGroup
{
    /// <summary>Whether the topics may have changed since the group's subscriptions were last resolved.</summary>
    internal bool MustResolveSubscriptions(Turn turn) =>
        turn.Topics.Version != _topicsVersionResolved || turn.NowMs >= _resolveAgainAtMs;

    /// <summary>The group's records agree with the topics of this turn, as far as its expressions are matched.
    /// </summary>
    /// <param name="turn">The turn.</param>
    /// <param name="scans">How far that is. A group that the turn has made takes them over from its draft.</param>
    internal void OnSubscriptionsResolved(Turn turn, RegexScans scans)
    {
        State.Scans = scans;
        scans.Follow(State);
        _topicsVersionResolved = turn.Topics.Version;
        _resolveAgainAtMs = scans.NextMs(turn) ?? (turn.NowMs + SubscriptionResolver.RefreshIntervalMs);
    }

    /// <summary>The session of one of the group's members.</summary>
    internal MemberSession SessionOf(string memberId) => _sessions.Of(memberId);

    /// <summary>
    /// A member has sent a request: its session starts anew, and so does its time to give up partitions, if any.
    /// </summary>
    internal void RestartSession(ConsumerMember member, long nowMs)
    {
        var session = SessionOf(member.Id);
        if (member.Metadata.Classic is { } classic)
        {
            session.KeepAlive(nowMs + classic.SessionTimeoutMs);
        }
        else
        {
            session.KeepAlive(nowMs + _protocol.LimitsOf(Id).SessionTimeoutMs);
            session.AwaitRevocation(member.Current, nowMs + member.Metadata.RebalanceTimeoutMs);
        }
    }
}
