using FastLog.Coordination.Runtime;

namespace FastLog.Coordination.Consumer;

/// <summary>What is known of the group beside its records.</summary>
public sealed partial class ConsumerGroup
{
    /// <summary>Whether the topics may have changed since the group's subscriptions were last resolved.</summary>
    internal bool MustResolveSubscriptions(Turn turn) =>
        turn.Topics.Version != _topicsVersionResolved || turn.NowMs >= _resolveAgainAtMs;

    /// <summary>Whether regular expressions may be matched again, which costs much.</summary>
    internal bool MayMatchRegexes(Turn turn) =>
        turn.NowMs - SubscriptionResolver.RegexIntervalMs >= _regexesMatchedAtMs;

    /// <summary>The group's subscriptions were resolved: its records agree with the topics of this turn.</summary>
    /// <param name="turn">The turn.</param>
    /// <param name="withRegexes">Whether regular expressions were matched anew.</param>
    internal void OnSubscriptionsResolved(Turn turn, bool withRegexes)
    {
        _topicsVersionResolved = turn.Topics.Version;
        if (withRegexes || State.Regexes.Count == 0)
        {
            _regexesMatchedAtMs = turn.NowMs;
            _resolveAgainAtMs = turn.NowMs + SubscriptionResolver.RefreshIntervalMs;
        }
        else
        {
            _resolveAgainAtMs = _regexesMatchedAtMs + SubscriptionResolver.RegexIntervalMs;
        }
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
