using FastLog.Client;

namespace FastLog.Operations;

/// <summary>Asks some partitions for one position after another. One that does not answer is noted as missing, and
/// not asked again.</summary>
/// <param name="admin">Whom to ask.</param>
/// <param name="partitions">The partitions.</param>
/// <param name="isolationLevel">What the end of a partition is.</param>
public sealed class OffsetSurvey(
    AdminClient admin,
    IEnumerable<TopicAndPartition> partitions,
    IsolationLevel isolationLevel = IsolationLevel.ReadUncommitted)
{
    /// <summary>The partitions that have answered every question so far.</summary>
    public IReadOnlyList<TopicAndPartition> Available { get; private set; } = [.. partitions];

    /// <summary>The others, by topic and number, each with a message that names it and the cause.</summary>
    public IReadOnlyList<PartitionOutcome> Missing { get; private set; } = [];

    /// <summary>The offsets at a position; -1 where a time is asked for that no record reaches.</summary>
    /// <exception cref="KafkaException">No broker can be reached.</exception>
    public async Task<Dictionary<TopicAndPartition, long>> AskAsync(
        StartPosition position, CancellationToken cancellationToken)
    {
        var wanted = Available.ToDictionary(partition => partition, _ => position);
        var (found, missing) =
            await admin.ListAvailableOffsetsAsync(wanted, isolationLevel, cancellationToken).ConfigureAwait(false);
        Available = [.. Available.Where(found.ContainsKey)];
        Missing =
        [
            .. Missing.Concat(missing)
                .OrderBy(item => item.Partition.Topic, StringComparer.Ordinal).ThenBy(item => item.Partition.Partition),
        ];
        return found.ToDictionary(item => item.Key, item => item.Value.Offset);
    }

    /// <summary>For work that is done for all partitions or for none.</summary>
    /// <exception cref="KafkaException">One is missing.</exception>
    public void RequireAll()
    {
        if (Missing is [var first, ..])
        {
            var more = Missing.Count switch
            {
                1 => "",
                2 => "; 1 more partition does not answer either",
                _ => $"; {Missing.Count - 1} more partitions do not answer either",
            };
            throw new KafkaException(first.ErrorCode, first.Message + more);
        }
    }
}
