using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Client;

/// <content>Streams groups (KIP-1071), whose members have tasks instead of partitions.</content>
public sealed partial class AdminClient
{
    /// <summary>The group, or null when it is no streams group.</summary>
    private static async Task<GroupDescription?> DescribeStreamsGroupAsync(
        BrokerConnection connection, string groupId, CancellationToken cancellationToken)
    {
        if (!connection.Supports(ApiKey.StreamsGroupDescribe, 0))
        {
            return null;
        }

        var request = new StreamsGroupDescribeRequest { GroupIds = { groupId } };
        var group = (await connection.RequestAsync(request, cancellationToken).ConfigureAwait(false)).Groups[0];
        if (group.ErrorCode is ErrorCode.GroupIdNotFound or ErrorCode.UnsupportedVersion)
        {
            return null;
        }

        ThrowOnError(group.ErrorCode, $"group {groupId}", group.ErrorMessage);
        var inputs = (group.Topology?.Subtopologies ?? []).ToDictionary(
            part => part.SubtopologyId,
            part => part.SourceTopics.Concat(part.RepartitionSourceTopics.Select(topic => topic.Name)).ToList());

        // The inputs of a subtopology may differ in their partitions, and it has a task for each of the largest.
        var metadata = new MetadataRequest { AllowAutoTopicCreation = false, Topics = [] };
        foreach (var name in inputs.Values.SelectMany(names => names).Distinct())
        {
            metadata.Topics.Add().Name = name;
        }

        var counts = (await connection.RequestAsync(metadata, cancellationToken).ConfigureAwait(false)).Topics
            .ToDictionary(topic => topic.Name ?? "", topic => topic.Partitions.Count);
        return new GroupDescription(
            group.GroupId,
            "streams",
            "streams",
            group.GroupState,
            "sticky",
            group.GroupEpoch,
            group.AssignmentEpoch,
            [.. group.Members.Select(Describe)]);

        GroupMemberDescription Describe(StreamsGroupDescribeResponse.Member member) => new(
            member.MemberId,
            member.InstanceId,
            member.ClientId,
            member.ClientHost,
            member.MemberEpoch,
            ReadBy(member.Assignment),
            ReadBy(member.TargetAssignment))
        {
            Streams = new StreamsMemberDescription(
                member.ProcessId,
                member.UserEndpoint is { } endpoint ? $"{endpoint.Host}:{endpoint.Port}" : null,
                NamesOf(member.Assignment.ActiveTasks),
                NamesOf(member.Assignment.StandbyTasks)),
        };

        List<TopicAndPartition> ReadBy(StreamsGroupDescribeResponse.Assignment assignment) =>
        [
            .. from tasks in assignment.ActiveTasks
               from topic in inputs.GetValueOrDefault(tasks.SubtopologyId, [])
               from partition in tasks.Partitions
               where partition < counts.GetValueOrDefault(topic)
               select new TopicAndPartition(topic, partition),
        ];

        static List<string> NamesOf(MessageList<StreamsGroupDescribeResponse.TaskIds> tasks) =>
            [.. tasks.SelectMany(entry => entry.Partitions, (entry, number) => $"{entry.SubtopologyId}_{number}")];
    }
}
