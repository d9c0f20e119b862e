using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations.Groups;

/// <summary>Finds out which groups have no coordinator, since their partition of the offsets topic is
/// offline.</summary>
public static class OffsetsTopic
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    /// <summary>The topic's partitions; none when it does not exist yet, or may not be seen.</summary>
    public static async Task<IReadOnlyList<PartitionMetadata>> PartitionsAsync(
        AdminClient admin, CancellationToken cancellationToken)
    {
        try
        {
            return await InternalTopics.PartitionsAsync(admin, InternalTopics.ConsumerOffsets, cancellationToken)
                .ConfigureAwait(false) ?? [];
        }
        catch (KafkaException)
        {
            return [];
        }
    }

    /// <summary>Describes a group, without waiting for a coordinator that cannot come.</summary>
    /// <exception cref="KafkaException">CoordinatorNotAvailable, GroupIdNotFound, ...</exception>
    public static async Task<GroupDescription> DescribeGroupAsync(
        AdminClient admin, string groupId, CancellationToken cancellationToken)
    {
        using var asking = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var describing = admin.DescribeGroupAsync(groupId, asking.Token);
        await Task.WhenAny(describing, Task.Delay(Patience, cancellationToken)).ConfigureAwait(false);
        if (!describing.IsCompleted
            && await PartitionsAsync(admin, cancellationToken).ConfigureAwait(false) is { Count: > 0 } partitions
            && partitions[PartitionOf(groupId, partitions.Count)] is { LeaderId: < 0 } offline)
        {
            await asking.CancelAsync().ConfigureAwait(false);
            throw new KafkaException(
                ErrorCode.CoordinatorNotAvailable,
                $"group {groupId} has no coordinator: {InternalTopics.ConsumerOffsets}-{offline.Index} has no leader "
                + $"(replicas: {string.Join(',', offline.Replicas)})");
        }

        return await describing.ConfigureAwait(false);
    }

    // Kafka places a group by Java's hash of its id.
    internal static int PartitionOf(string groupId, int partitionsCount) =>
        groupId.Aggregate(0, (hash, character) => unchecked((31 * hash) + character)) is not int.MinValue and var code
            ? Math.Abs(code) % partitionsCount
            : 0;
}
