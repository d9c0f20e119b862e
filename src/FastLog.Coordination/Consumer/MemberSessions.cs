using FastLog.Coordination.Groups;
using FastLog.Coordination.Runtime;

namespace FastLog.Coordination.Consumer;

/// <summary>The sessions of one group's members.</summary>
/// <param name="deadlines">The shard's deadlines.</param>
/// <param name="expire">Removes the member of that id: it was silent or slow.</param>
internal sealed class MemberSessions(DeadlineQueue deadlines, Action<Turn, string, RebalanceCause> expire)
{
    private readonly Dictionary<string, MemberSession> _sessions = new(StringComparer.Ordinal);

    public MemberSession Of(string memberId) => _sessions.GetValueOrDefault(memberId) ?? Open(memberId);

    /// <summary>The member is gone.</summary>
    public void Close(string memberId)
    {
        if (_sessions.Remove(memberId, out var session))
        {
            session.Close();
        }
    }

    /// <summary>No deadline fires any more.</summary>
    public void Close()
    {
        foreach (var session in _sessions.Values)
        {
            session.Close();
        }

        _sessions.Clear();
    }

    private MemberSession Open(string memberId) => _sessions[memberId] = new(
        deadlines,
        turn => expire(turn, memberId, RebalanceCause.SessionExpired),
        turn => expire(turn, memberId, RebalanceCause.TooSlow));
}
