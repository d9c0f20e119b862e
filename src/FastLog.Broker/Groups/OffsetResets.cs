using System.Runtime.CompilerServices;
using FastLog.Broker.Authorization;
using FastLog.Broker.Requests;
using FastLog.Coordination;
using FastLog.Metadata.Images;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using static System.FormattableString;

namespace FastLog.Broker.Groups;

/// <summary>
/// Finds the resets of offsets among commits. A reset is a commit without a member, but so is every commit of a
/// consumer that assigns its partitions itself. That consumer keeps committing on one connection, and only moves
/// forward. So only its first commit is taken for a reset. A connection that has asked what tools ask for is a
/// consumer's only once it commits faster than a person would.
/// </summary>
internal sealed class OffsetResets
{
    private const long PauseMsMax = 10 * 60_000;
    private const long QuickMsMax = 10_000;
    private const int QuickCommitsMin = 3;

    private readonly ConditionalWeakTable<Connection, LastCommit> _last = [];

    /// <summary>Call it in the group's turn, before the commit.</summary>
    /// <returns>Null for an ordinary commit. Else what gives the entries of the history from the answer.</returns>
    public Func<OffsetCommitResponse, IEnumerable<Change>>? Find(
        in RequestContext context, OffsetTable offsets, long wallMs, OffsetCommitRequest request)
    {
        // Only the generation tells a member: an empty group takes a commit without one, whatever member it names.
        // A mirror follows the offsets of all groups of its source, which would push every real reset out.
        if (request.GenerationIdOrMemberEpoch >= 0
            || (context.Header.ClientId == "fastlog-mirror-sync" && context.MayBeNode()))
        {
            return null;
        }

        var last = _last.GetOrCreateValue(context.Connection);
        var pauseMs = last.Group == request.GroupId ? wallMs - last.WallMs : long.MaxValue;
        (last.Group, last.WallMs) = (request.GroupId, wallMs);
        last.QuickCount = pauseMs < QuickMsMax ? last.QuickCount + 1 : 0;
        var goesOn = context.Connection.Kind == PeerKind.Operator
            ? last.QuickCount >= QuickCommitsMin
            : pauseMs < PauseMsMax;
        return goesOn && !Rewinds(offsets, request) ? null : Describe(offsets, request, last);
    }

    private static bool Rewinds(OffsetTable offsets, OffsetCommitRequest request)
    {
        foreach (var topic in request.Topics)
        {
            foreach (var partition in topic.Partitions)
            {
                var before = offsets.Find(request.GroupId, topic.Name, partition.PartitionIndex);
                if (partition.CommittedOffset < before?.Offset)
                {
                    return true;
                }
            }
        }

        return false;
    }

    // The request is used again before its answer comes, so all is read from it now.
    private static Func<OffsetCommitResponse, IEnumerable<Change>> Describe(
        OffsetTable offsets, OffsetCommitRequest request, LastCommit last)
    {
        var groupId = request.GroupId;
        Dictionary<(string, int), string> details = [];
        foreach (var topic in request.Topics)
        {
            foreach (var partition in topic.Partitions)
            {
                var (index, offset) = (partition.PartitionIndex, partition.CommittedOffset);
                details[(topic.Name, index)] = offsets.Find(groupId, topic.Name, index) is { } before
                    ? Invariant($"partition {index}: from {before.Offset} to {offset}")
                    : Invariant($"partition {index}: to {offset}");
            }
        }

        return response =>
        {
            List<Change> changes =
            [
                .. from topic in response.Topics
                   from partition in topic.Partitions
                   where partition.ErrorCode == ErrorCode.None
                   group details[(topic.Name, partition.PartitionIndex)] by topic.Name into done
                   select new Change(ChangeKinds.OffsetsReset, Change.GroupType, groupId, [.. done])
                   {
                       Topic = done.Key,
                   },
            ];

            // A reset that was refused is tried again, for example when the group's members have stopped.
            if (changes.Count == 0)
            {
                last.Group = null;
            }

            return changes;
        };
    }

    private sealed class LastCommit
    {
        public string? Group { get; set; }

        public long WallMs { get; set; }

        public long QuickCount { get; set; }
    }
}
