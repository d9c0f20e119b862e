using FastLog.Client.Errors;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Client;

/// <content>Share groups. They are listed and deleted like other groups.</content>
public sealed partial class AdminClient
{
    private const short FirstStableShareVersion = 1;

    /// <summary>A share group with its members.</summary>
    /// <exception cref="KafkaException">GroupIdNotFound, also for a group of another type; ...</exception>
    public Task<GroupDescription> DescribeShareGroupAsync(
        string groupId, CancellationToken cancellationToken = default) =>
        AskCoordinatorAsync(
            AdminErrors.Read,
            groupId,
            async connection =>
                await DescribeShareGroupAsync(connection, groupId, cancellationToken).ConfigureAwait(false)
                ?? throw KafkaException.For(
                    ErrorCode.GroupIdNotFound, $"group {groupId}", "there is no share group of this name"),
            cancellationToken);

    /// <summary>How far a share group is in each partition that it has begun.</summary>
    /// <exception cref="KafkaException">GroupAuthorizationFailed, ...</exception>
    public async Task<IReadOnlyDictionary<TopicAndPartition, ShareGroupOffset>> ListShareGroupOffsetsAsync(
        string groupId, CancellationToken cancellationToken = default) =>
        (await ListSharePartitionsAsync(groupId, cancellationToken).ConfigureAwait(false))
            .Where(pair => pair.Value.StartOffset >= 0).ToDictionary();

    /// <summary>The same, with a start offset of -1 for each partition that it knows and has not begun.</summary>
    /// <exception cref="KafkaException">GroupAuthorizationFailed, ...</exception>
    public async Task<IReadOnlyDictionary<TopicAndPartition, ShareGroupOffset>> ListSharePartitionsAsync(
        string groupId, CancellationToken cancellationToken = default)
    {
        var request = new DescribeShareGroupOffsetsRequest();
        var wanted = request.Groups.Add();
        (wanted.GroupId, wanted.Topics) = (groupId, null);
        var response = await AskShareGroupAsync(
            AdminErrors.Read,
            groupId,
            request,
            answer => answer.Groups[0].Topics.SelectMany(
                    topic => topic.Partitions,
                    (topic, item) => (item.ErrorCode, item.ErrorMessage, $", {topic.TopicName}-{item.PartitionIndex}"))
                .Prepend((answer.Groups[0].ErrorCode, answer.Groups[0].ErrorMessage, "")),
            cancellationToken).ConfigureAwait(false);
        return response.Groups[0].Topics
            .SelectMany(
                topic => topic.Partitions,
                (topic, item) => (
                    new TopicAndPartition(topic.TopicName, item.PartitionIndex),
                    new ShareGroupOffset(item.StartOffset, item.Lag < 0 ? null : item.Lag)))
            .ToDictionary();
    }

    /// <summary>Sets where a share group without members starts, and forgets which records it has handled from there
    /// on. A group that does not exist is created.</summary>
    /// <exception cref="KafkaException">NonEmptyGroup, UnknownTopicOrPartition, ...</exception>
    public Task AlterShareGroupOffsetsAsync(
        string groupId,
        IReadOnlyDictionary<TopicAndPartition, long> startOffsets,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(startOffsets);
        var request = new AlterShareGroupOffsetsRequest { GroupId = groupId };
        foreach (var ofTopic in startOffsets.GroupBy(pair => pair.Key.Topic))
        {
            var topic = request.Topics.Add();
            topic.TopicName = ofTopic.Key;
            foreach (var (partition, offset) in ofTopic)
            {
                var item = topic.Partitions.Add();
                (item.PartitionIndex, item.StartOffset) = (partition.Partition, offset);
            }
        }

        return AskShareGroupAsync(
            AdminErrors.AlterOffsets,
            groupId,
            request,
            answer => answer.Responses.SelectMany(
                    topic => topic.Partitions,
                    (topic, item) => (item.ErrorCode, item.ErrorMessage, $", {topic.TopicName}-{item.PartitionIndex}"))
                .Prepend((answer.ErrorCode, answer.ErrorMessage, "")),
            cancellationToken);
    }

    /// <summary>Makes a share group without members forget all about some topics.</summary>
    /// <exception cref="KafkaException">NonEmptyGroup, GroupIdNotFound, UnknownTopicOrPartition, ...</exception>
    public Task DeleteShareGroupOffsetsAsync(
        string groupId, IReadOnlyCollection<string> topics, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(topics);
        var request = new DeleteShareGroupOffsetsRequest { GroupId = groupId };
        foreach (var topic in topics.Distinct())
        {
            request.Topics.Add().TopicName = topic;
        }

        return AskShareGroupAsync(
            AdminErrors.AlterOffsets,
            groupId,
            request,
            answer => answer.Responses
                .Select(topic => (topic.ErrorCode, topic.ErrorMessage, $", topic {topic.TopicName}"))
                .Prepend((answer.ErrorCode, answer.ErrorMessage, "")),
            cancellationToken);
    }

    /// <summary>Asks the group's coordinator, and throws the first error in the response.</summary>
    private Task<TResponse> AskShareGroupAsync<TResponse>(
        Func<ErrorCode, Reaction> reactionTo,
        string groupId,
        IRequest<TResponse> request,
        Func<TResponse, IEnumerable<(ErrorCode Error, string? Text, string Part)>> errorsOf,
        CancellationToken cancellationToken)
        where TResponse : class, IResponse, new() =>
        AskCoordinatorAsync(
            reactionTo,
            groupId,
            async connection =>
            {
                var response = await connection.RequestAsync(request, cancellationToken).ConfigureAwait(false);
                foreach (var (error, text, part) in errorsOf(response))
                {
                    ThrowOnError(error, $"group {groupId}{part}", text);
                }

                return response;
            },
            cancellationToken);

    /// <summary>The group, or null when it is no share group.</summary>
    private static async Task<GroupDescription?> DescribeShareGroupAsync(
        BrokerConnection connection, string groupId, CancellationToken cancellationToken)
    {
        if (!connection.Supports(ApiKey.ShareGroupDescribe, FirstStableShareVersion))
        {
            return null;
        }

        var request = new ShareGroupDescribeRequest();
        request.GroupIds.Add(groupId);
        var group = (await connection.RequestAsync(request, cancellationToken).ConfigureAwait(false)).Groups[0];
        if (group.ErrorCode is ErrorCode.GroupIdNotFound or ErrorCode.UnsupportedVersion)
        {
            return null;
        }

        ThrowOnError(group.ErrorCode, $"group {groupId}", group.ErrorMessage);
        var members = group.Members.Select(member =>
        {
            List<TopicAndPartition> assignment = [.. member.Assignment.TopicPartitions.SelectMany(
                topic => topic.Partitions, (topic, index) => new TopicAndPartition(topic.TopicName, index))];
            return new GroupMemberDescription(
                member.MemberId, null, member.ClientId, member.ClientHost, member.MemberEpoch, assignment, assignment);
        });
        return new GroupDescription(
            group.GroupId, "share", "share", group.GroupState, group.AssignorName, group.GroupEpoch,
            group.AssignmentEpoch, [.. members]);
    }
}
