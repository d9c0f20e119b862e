using FastLog.Broker.Authorization;
using FastLog.Broker.Requests;
using FastLog.Protocol;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Groups;

/// <summary>
/// The empty id names a group only in the APIs that took it before KIP-289: that group's offsets are committed and
/// fetched, and it is described and deleted. Later APIs refuse it.
/// </summary>
internal static class GroupIds
{
    /// <summary>NONE when the sender has the right that the request needs, and the id is not empty.</summary>
    public static ErrorCode CheckNamedGroup(this in RequestContext context, string groupId)
    {
        var refusal = context.Check(AclResourceType.Group, groupId);
        return refusal == ErrorCode.None && groupId.Length == 0 ? ErrorCode.InvalidGroupId : refusal;
    }
}
