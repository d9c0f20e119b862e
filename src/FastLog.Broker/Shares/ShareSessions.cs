using FastLog.Broker.Authorization;
using FastLog.Broker.Requests;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Shares;

/// <summary>
/// The share sessions of a broker. When one ends, its member's records are released at once: a worker that dies holds
/// nothing up. This lock is taken before that of a share partition.
/// </summary>
/// <param name="partitions">Where members hold records.</param>
/// <param name="sessionsMax"><c>group.share.max.share.sessions</c>.</param>
public sealed class ShareSessions(LedSharePartitions partitions, int sessionsMax)
{
    /// <summary>The epoch of a ShareFetch that opens a session.</summary>
    public const int OpenEpoch = 0;

    /// <summary>The epoch of a session's last request.</summary>
    public const int CloseEpoch = -1;

    private readonly Dictionary<(string GroupId, string MemberId), ShareSession> _sessions = [];

    public int Count => _sessions.Count;

    public ShareSession[] ToArray()
    {
        lock (_sessions)
        {
            return [.. _sessions.Values];
        }
    }

    /// <summary>Finds or opens the session of a request, and moves its epoch on.</summary>
    /// <returns>The session, or why the request is refused.</returns>
    public (ShareSession? Session, ErrorCode Error) Enter(
        in RequestContext request, string? groupId, string? memberId, int epoch)
    {
        if (string.IsNullOrEmpty(groupId) || string.IsNullOrEmpty(memberId))
        {
            return (null, ErrorCode.InvalidRequest);
        }

        if (request.Check(AclResourceType.Group, groupId) is not ErrorCode.None and var refusal)
        {
            return (null, refusal);
        }

        lock (_sessions)
        {
            var session = _sessions.GetValueOrDefault((groupId, memberId));
            if (epoch == OpenEpoch)
            {
                if (session is null && Count >= sessionsMax)
                {
                    return (null, ErrorCode.ShareSessionLimitReached);
                }

                // The member lives, so it keeps its locks.
                session?.Close();
                _sessions[(groupId, memberId)] = session = new ShareSession(groupId, memberId);
            }

            if (session is null || (epoch != CloseEpoch && epoch != session.NextEpoch))
            {
                return (null, session is null ? ErrorCode.ShareSessionNotFound : ErrorCode.InvalidShareSessionEpoch);
            }

            session.NextEpoch = epoch == int.MaxValue ? 1 : epoch + 1;
            session.Connection = request.Connection;
            request.State.OnDisconnected ??= CloseAllOf;
            return (session, ErrorCode.None);
        }
    }

    /// <summary>Ends a session.</summary>
    /// <param name="session">The session.</param>
    /// <param name="isOrderly">Whether its member asked for that: at share.version 0, that uses up no try.</param>
    public void Close(ShareSession session, bool isOrderly)
    {
        lock (_sessions)
        {
            if (!session.IsClosed)
            {
                session.Close();
                _sessions.Remove((session.GroupId, session.MemberId));
                partitions.Release(session, isOrderly);
            }
        }
    }

    private void CloseAllOf(Connection connection)
    {
        lock (_sessions)
        {
            foreach (var session in _sessions.Values.Where(session => session.Connection == connection).ToList())
            {
                Close(session, isOrderly: false);
            }
        }
    }
}
