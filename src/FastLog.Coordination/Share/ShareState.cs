using FastLog.Coordination.Runtime;
using FastLog.Platform;
using FastLog.Records;

namespace FastLog.Coordination.Share;

/// <summary>Names a share partition: one partition as one share group works on it.</summary>
/// <param name="GroupId">The group.</param>
/// <param name="TopicId">The topic.</param>
/// <param name="Partition">Index of the partition.</param>
public readonly record struct SharePartitionKey(string GroupId, Guid TopicId, int Partition)
{
    /// <summary>Whether a text has the form of <see cref="ToString"/>.</summary>
    public static bool IsKey(string text) => Parse(text) is not null;

    /// <summary>Reads what <see cref="ToString"/> gives; null for any other text.</summary>
    public static SharePartitionKey? Parse(string text) =>
        text.Split(':') is [_, .., var topic, var partition] parts
        && UuidText.TryParse(topic, out var topicId) && int.TryParse(partition, out var index)
            ? new SharePartitionKey(string.Join(':', parts[..^2]), topicId, index)
            : null;

    /// <inheritdoc/>
    public override int GetHashCode() => NodeEnvironment.HashOf(GroupId) + TopicId.GetHashCode() + Partition;

    /// <summary>The key that FindCoordinator takes; its hash chooses the partition of the state topic.</summary>
    public override string ToString() => $"{GroupId}:{UuidText.Format(TopicId)}:{Partition}";
}

/// <summary>The durable state of a share partition, or a change of it.</summary>
/// <param name="StateEpoch">Grows whenever the state is set anew, which fences leaders that hold the old one.</param>
/// <param name="LeaderEpoch">The epoch of the partition's leader, which fences earlier leaders.</param>
/// <param name="StartOffset">All below it is finished; <see cref="NoOffset"/> until a leader has chosen it.</param>
/// <param name="Batches">States from the start offset on. Other offsets are available.</param>
public sealed record ShareState(int StateEpoch, int LeaderEpoch, long StartOffset, IReadOnlyList<StateBatch> Batches)
{
    /// <summary>The start offset of a share partition that nobody has fetched from.</summary>
    public const long NoOffset = -1;

    /// <summary>The state of a share partition that has none.</summary>
    public static ShareState None { get; } = new(0, -1, NoOffset, []);

    /// <summary>Whether a leader has chosen the start offset, and nothing has happened to any record since.</summary>
    public bool IsUnread { get; init; }

    /// <summary>In a leader's change: how many offsets from the start offset on are finished, changed or not.</summary>
    public int FinishedCount { get; init; } = -1;

    /// <summary>The same in the states that Kafka knows.</summary>
    public ShareState ForKafka() => Batches.Any(batch => batch.State == DeliveryState.Archiving)
        ? this with { Batches = [.. Batches.Select(batch => batch.ForKafka())] }
        : this;

    /// <summary>How many offsets of the batches are finished.</summary>
    public int CountFinished() =>
        (int)Math.Min(int.MaxValue, Batches.Sum(batch => batch.IsFinished ? batch.Count : 0));
}

/// <summary>What the share coordinator says of one share partition.</summary>
public sealed class ShareStateAnswer : ShardAnswer
{
    /// <summary>The state, if it was asked for; a summary has no batches.</summary>
    public ShareState State { get; init; } = ShareState.None;

    /// <summary>In a summary: how many offsets from the start offset on are finished.</summary>
    public int FinishedCount { get; init; } = -1;
}
