using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Coordination;

/// <summary>What consumers tell each other through a classic group, as far as the coordinator has to read it.</summary>
internal static class ConsumerSubscriptions
{
    /// <summary>All topics the members subscribe to; null when one of them cannot be read.</summary>
    public static HashSet<string>? TopicsOf(IEnumerable<ReadOnlyMemory<byte>> subscriptions)
    {
        var topics = new HashSet<string>(StringComparer.Ordinal);
        foreach (var bytes in subscriptions)
        {
            // The topics come first in every version, so that all versions are read as the first.
            var subscription = new ConsumerProtocolSubscription();
            if (!TryRead(subscription, bytes, versionMax: 0))
            {
                return null;
            }

            topics.UnionWith(subscription.Topics);
        }

        return topics;
    }

    /// <summary>The partitions in a member's assignment; none when it cannot be read.</summary>
    public static IEnumerable<(string Topic, int Index)> PartitionsOf(ReadOnlyMemory<byte> bytes)
    {
        var assignment = new ConsumerProtocolAssignment();
        return !bytes.IsEmpty && TryRead(assignment, bytes, versionMax: 3)
            ? assignment.AssignedPartitions.SelectMany(one => one.Partitions, (one, index) => (one.Topic, index))
            : [];
    }

    /// <summary>Why the coordinator cannot assign for this member; null if it can.</summary>
    public static string? WhyNotAssignable(ClassicMember member, string? protocolName)
    {
        var assignment = new ConsumerProtocolAssignment();
        if (!TryRead(new ConsumerProtocolSubscription(), member.SubscriptionFor(protocolName), versionMax: 3)
            || !(member.Assignment.IsEmpty || TryRead(assignment, member.Assignment, versionMax: 3)))
        {
            return $"the subscription or assignment of its member {member.Id} is malformed";
        }

        // User data in a subscription is no obstacle: the sticky assignors put only their last assignment there.
        return assignment.UserData is { IsEmpty: false }
            ? $"its custom assignor '{protocolName}' sends user data with the assignments, which would be lost. "
                + "Stop all members first, or switch them to an assignor without user data, such as 'range'"
            : null;
    }

    private static bool TryRead(IMessage message, ReadOnlyMemory<byte> bytes, short versionMax)
    {
        try
        {
            // A later version than any known begins like the latest known.
            var version = VersionPrefixed.ReadVersion(bytes.Span);
            message.DecodeFrom(bytes[sizeof(short)..], short.Min(version, versionMax));
            return true;
        }
        catch (ProtocolException)
        {
            return false;
        }
    }
}
