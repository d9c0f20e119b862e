using FastLog.Client;

namespace FastLog.Operations.Groups;

/// <summary>How far a group is in one partition.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Committed">The offset it has committed; null for none.</param>
/// <param name="End">The end of the log; null when its leader does not answer.</param>
/// <param name="Owner">The member that reads it, or null.</param>
public sealed record PartitionLag(
    TopicAndPartition Partition, long? Committed, long? End, GroupMemberDescription? Owner)
{
    /// <summary>What a share group has left to do: it may have finished records beyond its start offset.</summary>
    public long? ShareLag { get; init; }

    /// <summary>Why the end of the log is not known, or null.</summary>
    public string? Problem { get; init; }

    /// <summary>The unread offsets that the log still has; null where one side is not known. After a
    /// truncation of the log it is 0.</summary>
    public long? Lag => ShareLag ?? (Committed is null ? null : UnreadCount);

    /// <summary>Whether its lag is not known because its leader did not tell where its log ends.</summary>
    public bool IsUnanswered => End is null && Lag is null;

    /// <summary>Whether a total leaves it out: it is unanswered, or it has records and a share group has yet to choose
    /// where it begins.</summary>
    public bool IsMissing => IsUnanswered || (Lag is null && IsShared && UnreadCount > 0);

    /// <summary>Whether the group is a share group, which never commits.</summary>
    internal bool IsShared { get; init; }

    /// <summary>The records in a partition without a committed offset, which has no lag; otherwise null.</summary>
    public long? Uncommitted => Committed is null && !IsShared ? UnreadCount : null;

    /// <summary>Whether nothing is left to read.</summary>
    internal bool IsDone => (Lag ?? UnreadCount) == 0 && !IsBeyondEnd;

    /// <summary>Whether the committed offset is one that the log has not reached.</summary>
    internal bool IsBeyondEnd => Committed > End;

    /// <summary>The age of the first unread record; 0 without one, and null if unknown. Without a committed offset it
    /// is unknown, because the member may have begun at the end.</summary>
    public long? BehindMs => Lag == 0 ? 0 : Committed is null ? null : Unread?.AgeMs;

    /// <summary>What the leader found from the committed offset on; null if it was not asked or did not answer.
    /// </summary>
    internal FirstUnread? Unread { get; init; }

    private long? UnreadCount => End is { } end ? Math.Max(0, end - (Unread?.Offset ?? Committed ?? 0)) : null;

    /// <summary>Asks the leaders where the lag of these begins.</summary>
    /// <returns>A function that adds the answer to one of them.</returns>
    internal static async Task<Func<PartitionLag, PartitionLag>> FindUnreadAsync(
        AdminClient admin, IEnumerable<PartitionLag> partitions, CancellationToken cancellationToken)
    {
        var behind = partitions.Where(one => (one.Committed ?? 0) < one.End).Select(PositionOf);
        var found = await admin.FindUnreadAsync(behind, cancellationToken).ConfigureAwait(false);
        return one => one with { Unread = found.GetValueOrDefault(PositionOf(one)) };

        static (TopicAndPartition, long) PositionOf(PartitionLag one) => (one.Partition, one.Committed ?? 0);
    }
}

/// <summary>A group, and how far it is in every partition that it has committed for or that a member owns.</summary>
/// <param name="Group">The group.</param>
/// <param name="Partitions">Its partitions, by topic and number.</param>
public sealed record GroupLag(GroupDescription Group, IReadOnlyList<PartitionLag> Partitions)
{
    /// <summary>The sum of the lags that are known; null when none is.</summary>
    public long? Total => Partitions.Any(item => item.Lag is not null) ? Partitions.Sum(item => item.Lag) : null;

    /// <summary>Whether the lag may be higher than <see cref="Total"/>.</summary>
    public bool IsPartial => Partitions.Any(item => item.IsMissing);

    /// <summary>Asks for all that is needed.</summary>
    /// <exception cref="KafkaException">GroupIdNotFound, ...</exception>
    public static async Task<GroupLag> ReadAsync(AdminClient admin, string groupId, CancellationToken cancellationToken)
    {
        var group = await OffsetsTopic.DescribeGroupAsync(admin, groupId, cancellationToken).ConfigureAwait(false);
        var shared = group.Type == "share"
            ? await admin.ListSharePartitionsAsync(groupId, cancellationToken).ConfigureAwait(false)
            : null;
        var offsets = shared?.Where(pair => pair.Value.StartOffset >= 0)
                .ToDictionary(pair => pair.Key, pair => new OffsetAndMetadata(pair.Value.StartOffset))
            ?? (await admin.ListGroupOffsetsAsync([groupId], cancellationToken).ConfigureAwait(false))[groupId];
        Dictionary<TopicAndPartition, GroupMemberDescription> owners = [];
        foreach (var member in group.Members)
        {
            foreach (var partition in member.Assignment)
            {
                owners[partition] = member;
            }
        }

        var partitions = offsets.Keys.Union(owners.Keys).Union(shared?.Keys ?? [])
            .OrderBy(partition => partition.Topic, StringComparer.Ordinal).ThenBy(partition => partition.Partition)
            .ToList();
        // The ends after the offsets: the other way round a lag could be negative.
        var survey = new OffsetSurvey(admin, partitions);
        var ends = await survey.AskAsync(StartPosition.Latest, cancellationToken).ConfigureAwait(false);
        var problems = survey.Missing.ToDictionary(missing => missing.Partition, missing => missing.Message);
        var lags = partitions.ConvertAll(partition => new PartitionLag(
            partition,
            offsets.TryGetValue(partition, out var offset) ? offset.Offset : null,
            ends.TryGetValue(partition, out var end) ? end : null,
            owners.GetValueOrDefault(partition))
        {
            IsShared = shared is not null,
            ShareLag = shared is not null && shared.TryGetValue(partition, out var start) ? start.Lag : null,
            Problem = problems.GetValueOrDefault(partition),
        });
        var withUnread = await PartitionLag.FindUnreadAsync(admin, lags, cancellationToken).ConfigureAwait(false);
        return new GroupLag(group, [.. lags.Select(withUnread)]);
    }
}
