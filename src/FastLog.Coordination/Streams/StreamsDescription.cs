using FastLog.Protocol;
using FastLog.Protocol.Messages;
using static FastLog.Protocol.Messages.StreamsGroupDescribeResponse;

namespace FastLog.Coordination.Streams;

/// <summary>A streams group as administrators see it.</summary>
internal static class StreamsDescription
{
    public static DescribedGroup Of(StreamsGroup group, IGroupTopics topics)
    {
        var state = group.State;
        var described = new DescribedGroup
        {
            GroupId = group.Id,
            GroupState = state.Name,
            GroupEpoch = state.GroupEpoch,
            AssignmentEpoch = state.AssignmentEpoch,
            Topology = state.Topology is { } topology ? Describe(group.LayoutOf(topology, topics)) : null,
        };
        described.Members.AddRange(state.Members.Values.Select(member => Describe(member, state.TargetOf(member.Id))));
        return described;
    }

    private static Topology Describe(TopologyLayout layout)
    {
        MessageList<Subtopology> parts = [];
        foreach (var part in layout.Topology.Subtopologies.OrderBy(part => part.SubtopologyId, StringComparer.Ordinal))
        {
            var entry = parts.Add();
            entry.SubtopologyId = part.SubtopologyId;
            entry.SourceTopics.AddRange(part.SourceTopics.Order(StringComparer.Ordinal));
            entry.RepartitionSinkTopics.AddRange(part.RepartitionSinkTopics.Order(StringComparer.Ordinal));
            Fill(entry.StateChangelogTopics, part.StateChangelogTopics, layout);
            Fill(entry.RepartitionSourceTopics, part.RepartitionSourceTopics, layout);
        }

        return new Topology { Epoch = layout.Topology.Epoch, Subtopologies = parts };
    }

    private static void Fill(
        MessageList<TopicInfo> into, MessageList<StreamsGroupTopologyValue.TopicInfo> topics, TopologyLayout layout)
    {
        foreach (var topic in topics.OrderBy(topic => topic.Name, StringComparer.Ordinal))
        {
            var entry = into.Add();
            (entry.Name, entry.ReplicationFactor) = (topic.Name, topic.ReplicationFactor);
            entry.Partitions = layout.Fault is null ? layout.CountOf(topic.Name) : topic.Partitions;
            entry.TopicConfigs.AddRange(
                topic.TopicConfigs.Select(config => new KeyValue { Key = config.Key, Value = config.Value }));
        }
    }

    private static Member Describe(StreamsMember member, TaskSet target)
    {
        var metadata = member.Metadata;
        var entry = new Member
        {
            MemberId = member.Id,
            MemberEpoch = member.Epoch,
            RackId = metadata.RackId,
            ClientId = metadata.ClientId,
            ClientHost = metadata.ClientHost,
            TopologyEpoch = metadata.TopologyEpoch,
            ProcessId = metadata.ProcessId,
            UserEndpoint = metadata.Endpoint is var (host, port) ? new() { Host = host, Port = port } : null,
        };
        entry.ClientTags.AddRange(metadata.Tags.Pairs.Select(tag => new KeyValue { Key = tag.Key, Value = tag.Value }));
        Fill(entry.Assignment, member.Current.Assigned);
        Fill(entry.TargetAssignment, target);
        return entry;
    }

    private static void Fill(Assignment into, TaskSet tasks)
    {
        foreach (var role in Enum.GetValues<TaskRole>())
        {
            foreach (var partitions in tasks.BySubtopology(role))
            {
                var entry = (role == TaskRole.Active ? into.ActiveTasks : into.StandbyTasks).Add();
                entry.SubtopologyId = partitions.Key;
                entry.Partitions.AddRange(partitions);
            }
        }
    }
}
