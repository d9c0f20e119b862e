using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations;

/// <summary>Keeps operators from wrecking the topics in which the coordinators store their state.</summary>
public static class InternalTopics
{
    /// <summary>The topic of the group coordinator.</summary>
    public const string ConsumerOffsets = "__consumer_offsets";

    /// <summary>The topic of the schema registry.</summary>
    public const string Schemas = "_schemas";

    internal const string TransactionState = "__transaction_state";
    public const string Tables = "_fastlog_tables";

    private static readonly Dictionary<string, string> Contents = new()
    {
        [ConsumerOffsets] = "every group's offsets",
        [TransactionState] = "the state of every transaction",
        ["__share_group_state"] = "the progress of every share group",
        [Schemas] = "the schema of every schema id",
        [Tables] = "the definitions and the catalog of all Iceberg tables",
    };

    /// <summary>Whether a topic is one of them. Brokers do not tell clients that of the registry's.</summary>
    public static bool Contains(string topic) => Contents.ContainsKey(topic);

    /// <summary>Refuses to delete an internal topic or to add partitions to it. With another number of partitions the
    /// coordinators look for their state in the wrong ones, which is as bad as deleting it.</summary>
    /// <param name="topic">The topic that is to be changed.</param>
    /// <param name="isForced">Whether the operator insists.</param>
    /// <param name="force">How he would insist.</param>
    /// <exception cref="KafkaException">PolicyViolation.</exception>
    public static void Protect(string topic, bool isForced, string force)
    {
        if (!isForced && Contents.TryGetValue(topic, out var content))
        {
            throw new KafkaException(
                ErrorCode.PolicyViolation,
                $"topic {topic} is internal, and this would lose {content}: add {force} to do it anyway");
        }
    }

    /// <summary>The partitions of one of them; none when it does not exist yet, and null when it is hidden.</summary>
    /// <exception cref="KafkaException">No broker answers.</exception>
    internal static async Task<IReadOnlyList<PartitionMetadata>?> PartitionsAsync(
        AdminClient admin, string topic, CancellationToken cancellationToken)
    {
        try
        {
            return (await admin.DescribeTopicAsync(topic, cancellationToken).ConfigureAwait(false)).Partitions;
        }
        catch (KafkaException e) when (
            e.ErrorCode is ErrorCode.UnknownTopicOrPartition or ErrorCode.TopicAuthorizationFailed)
        {
            return e.ErrorCode == ErrorCode.UnknownTopicOrPartition ? [] : null;
        }
    }
}
