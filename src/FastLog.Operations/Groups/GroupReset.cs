using System.Globalization;
using System.Text.Json.Serialization;
using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations.Groups;

/// <summary>One partition of a reset.</summary>
/// <param name="Topic">The topic.</param>
/// <param name="Partition">The partition.</param>
/// <param name="CurrentOffset">What is committed; null for nothing.</param>
/// <param name="NewOffset">What is to be committed.</param>
/// <param name="Note">What else there is to say, or null.</param>
public sealed record ResetPartition(string Topic, int Partition, long? CurrentOffset, long NewOffset, string? Note);

/// <summary>Which offsets a group is to have.</summary>
/// <param name="GroupId">The group.</param>
/// <param name="Executed">Whether they were committed.</param>
/// <param name="MembersCount">How many members it has. They must stop first.</param>
/// <param name="Partitions">The partitions.</param>
public sealed record GroupReset(
    string GroupId, bool Executed, int MembersCount, IReadOnlyList<ResetPartition> Partitions)
{
    private const string ShareType = "share";

    /// <summary>The time that was understood, in UTC; null when none was given.</summary>
    [JsonInclude]
    public string? Time { get; private init; }

    /// <summary>Names this plan, for a confirmation. Only the console's API has it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Preview { get; init; }

    /// <summary>Whether it must be a share group, which also makes one of a group that does not exist yet.</summary>
    private bool IsShareWanted { get; init; }

    /// <summary>Looks at the logs and works out the new offsets, for a group of any type.</summary>
    /// <param name="admin">Whom to ask.</param>
    /// <param name="groupId">The group; one that does not exist yet becomes a consumer group.</param>
    /// <param name="target">Where to.</param>
    /// <param name="topics">Topics, with partitions or with none for all; null for all that have offsets.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="KafkaException">UnknownTopicOrPartition, ...</exception>
    /// <exception cref="FormatException">There is nothing to shift from.</exception>
    public static async Task<GroupReset> PlanAsync(
        AdminClient admin,
        string groupId,
        ResetTarget target,
        IReadOnlyList<(string Topic, IReadOnlyList<int> Partitions)>? topics,
        CancellationToken cancellationToken)
    {
        var group = await FindAsync(admin, groupId, cancellationToken).ConfigureAwait(false);
        var current = group?.Type == ShareType
            ? (await admin.ListShareGroupOffsetsAsync(groupId, cancellationToken).ConfigureAwait(false))
                .ToDictionary(pair => pair.Key, pair => pair.Value.StartOffset)
            : (await admin.ListGroupOffsetsAsync([groupId], cancellationToken).ConfigureAwait(false))[groupId]
                .ToDictionary(pair => pair.Key, pair => pair.Value.Offset);
        var wanted = topics is null
            ? current.Keys
            : (await PartitionLookup.FindAsync(admin, topics, cancellationToken).ConfigureAwait(false))
                .Select(found => found.Partition);
        TopicAndPartition[] partitions =
            [.. wanted.OrderBy(item => item.Topic, StringComparer.Ordinal).ThenBy(item => item.Partition)];
        var survey = new OffsetSurvey(admin, partitions);
        var firsts = await survey.AskAsync(StartPosition.Earliest, cancellationToken).ConfigureAwait(false);
        var ends = await survey.AskAsync(StartPosition.Latest, cancellationToken).ConfigureAwait(false);
        var asked = target.Position is { Offset: null } time
            ? await survey.AskAsync(time, cancellationToken).ConfigureAwait(false)
            : ends;
        survey.RequireAll();
        var resets = partitions.Select(partition => target.Reset(
            partition,
            current.TryGetValue(partition, out var offset) ? offset : null,
            asked[partition],
            (firsts[partition], ends[partition])));
        return new GroupReset(groupId, false, group?.Members.Count ?? 0, [.. resets])
        {
            Time = target.Position?.TimestampMs is { } timestampMs ? TimeText.Show(timestampMs) : null,
        };
    }

    /// <summary>The same plan for a share group, which need not exist yet.</summary>
    /// <exception cref="KafkaException">GroupIdNotFound: the group is of another type.</exception>
    public async Task<GroupReset> ForShareGroupAsync(AdminClient admin, CancellationToken cancellationToken) =>
        await FindAsync(admin, GroupId, cancellationToken).ConfigureAwait(false) is { Type: not ShareType } other
            ? throw new KafkaException(
                ErrorCode.GroupIdNotFound, $"group {GroupId} is a {other.Type} group, not a share group")
            : this with { IsShareWanted = true };

    /// <summary>The <see cref="PreviewId"/> of this plan. The ends of the logs are no part of it.</summary>
    public async Task<string> ReadPreviewAsync(AdminClient admin, CancellationToken cancellationToken)
    {
        List<object?[]> facts = [[GroupId]];
        foreach (var ofTopic in Partitions.GroupBy(one => one.Topic))
        {
            var topic = await admin.DescribeTopicAsync(ofTopic.Key, cancellationToken).ConfigureAwait(false);
            facts.AddRange(
                ofTopic.Select(one => (object?[])[topic.Id, one.Partition, one.CurrentOffset, one.NewOffset]));
        }

        return PreviewId.Of(facts);
    }

    /// <summary>The plan for the same new offsets, from what is committed now. An offset that is no longer in
    /// its log becomes the start or the end of it, as in any plan.</summary>
    public async Task<GroupReset> PlanAgainAsync(AdminClient admin, CancellationToken cancellationToken)
    {
        var wanted = Partitions.ToLookup(one => (one.Topic, one.Partition), one => one.NewOffset);
        var topics = Partitions.GroupBy(one => one.Topic, one => one.Partition)
            .Select(topic => (topic.Key, (IReadOnlyList<int>)[.. topic]));
        var earliest = await PlanAsync(admin, GroupId, new(StartPosition.Earliest, 0), [.. topics], cancellationToken)
            .ConfigureAwait(false);
        var ends = (await PlanAsync(admin, GroupId, new(StartPosition.Latest, 0), [.. topics], cancellationToken)
            .ConfigureAwait(false)).Partitions.ToLookup(one => (one.Topic, one.Partition), one => one.NewOffset);
        return earliest with
        {
            Partitions =
            [
                .. earliest.Partitions.SelectMany(
                    one => wanted[(one.Topic, one.Partition)],
                    (one, offset) => one with
                    {
                        NewOffset = Math.Min(Math.Max(offset, one.NewOffset), ends[(one.Topic, one.Partition)].Max()),
                    }),
            ],
        };
    }

    /// <summary>Commits the new offsets.</summary>
    /// <exception cref="KafkaException">NonEmptyGroup: it has members, or one joined meanwhile; others.</exception>
    public async Task<GroupReset> ExecuteAsync(AdminClient admin, CancellationToken cancellationToken)
    {
        if (MembersCount > 0)
        {
            throw HasMembers(GroupId, string.Create(CultureInfo.InvariantCulture, $"{MembersCount} members"));
        }

        // A broker judges each topic of a commit on its own, and would reset the others.
        var topics = Partitions.Select(one => one.Topic).Distinct();
        if (await admin.FindUnreadableAsync(topics, cancellationToken).ConfigureAwait(false) is [var denied, ..])
        {
            throw new KafkaException(
                ErrorCode.TopicAuthorizationFailed,
                $"nothing was reset, because that takes Read on topic {denied}, which your ACLs do not allow");
        }

        var offsets = Partitions.ToDictionary(
            item => new TopicAndPartition(item.Topic, item.Partition), item => item.NewOffset);
        var isShare = IsShareWanted
            || await FindAsync(admin, GroupId, cancellationToken).ConfigureAwait(false) is { Type: ShareType };
        try
        {
            var altering = isShare
                ? admin.AlterShareGroupOffsetsAsync(GroupId, offsets, cancellationToken)
                : admin.AlterGroupOffsetsAsync(
                    GroupId,
                    offsets.ToDictionary(pair => pair.Key, pair => new OffsetAndMetadata(pair.Value)),
                    cancellationToken);
            await altering.ConfigureAwait(false);
        }
        catch (KafkaException e) when (e.ErrorCode is ErrorCode.UnknownMemberId or ErrorCode.RebalanceInProgress)
        {
            throw HasMembers(GroupId, "members");
        }

        return this with { Executed = true };
    }

    private static async Task<GroupDescription?> FindAsync(
        AdminClient admin, string groupId, CancellationToken cancellationToken)
    {
        try
        {
            return await OffsetsTopic.DescribeGroupAsync(admin, groupId, cancellationToken).ConfigureAwait(false);
        }
        catch (KafkaException e) when (e.ErrorCode == ErrorCode.GroupIdNotFound)
        {
            // The reset makes it.
            return null;
        }
    }

    private static KafkaException HasMembers(string groupId, string members) => new(
        ErrorCode.NonEmptyGroup,
        $"group {groupId} has {members}, which would keep their current positions: stop them first");
}
