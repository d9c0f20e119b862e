using System.Text.Json.Serialization;
using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations;

/// <summary>One partition of which records are to go.</summary>
/// <param name="Topic">The topic.</param>
/// <param name="Partition">The partition.</param>
/// <param name="StartOffset">Its first offset now.</param>
/// <param name="EndOffset">The one behind its last record.</param>
/// <param name="NewStartOffset">Its first offset afterwards.</param>
/// <param name="Error">Why it was not done, or null.</param>
public sealed record PartitionDeletion(
    string Topic, int Partition, long StartOffset, long EndOffset, long NewStartOffset, string? Error)
{
    /// <summary>Whether the partition has records, and none of them stays.</summary>
    [JsonInclude]
    public bool AllRecords => StartOffset < EndOffset && NewStartOffset >= EndOffset;
}

/// <summary>Which records at the start of partitions are to go.</summary>
/// <param name="Executed">Whether it was tried.</param>
/// <param name="Partitions">The partitions.</param>
public sealed record RecordDeletion(bool Executed, IReadOnlyList<PartitionDeletion> Partitions)
{
    /// <summary>The time that was understood, in UTC; null when none was given.</summary>
    [JsonInclude]
    public string? Time { get; private init; }

    /// <summary>Looks at the logs and works out what would go.</summary>
    /// <param name="admin">Whom to ask.</param>
    /// <param name="topic">The topic, with partitions or with none for all.</param>
    /// <param name="before">The first record to keep.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="KafkaException">OffsetOutOfRange, UnknownTopicOrPartition, ...</exception>
    public static async Task<RecordDeletion> PlanAsync(
        AdminClient admin,
        (string Topic, IReadOnlyList<int> Partitions) topic,
        StartPosition before,
        CancellationToken cancellationToken)
    {
        var found = await PartitionLookup.FindAsync(admin, [topic], cancellationToken).ConfigureAwait(false);
        var survey = new OffsetSurvey(admin, found.Select(item => item.Partition));
        var starts = await survey.AskAsync(StartPosition.Earliest, cancellationToken).ConfigureAwait(false);
        // The ends come before the time. Otherwise a record written in between would count as too old.
        var ends = await survey.AskAsync(StartPosition.Latest, cancellationToken).ConfigureAwait(false);
        var asked = before.Offset is null
            ? await survey.AskAsync(before, cancellationToken).ConfigureAwait(false)
            : ends;
        survey.RequireAll();
        // An offset that the broker names exists, even if it was written after the end was read.
        var partitions = survey.Available.Select(partition => Plan(
            partition,
            starts[partition],
            Math.Max(ends[partition], asked[partition]),
            before.Offset ?? asked[partition]));
        return new RecordDeletion(false, [.. partitions])
        {
            Time = before.TimestampMs is { } timestampMs ? TimeText.Show(timestampMs) : null,
        };
    }

    /// <summary>Deletes the records; each partition for itself.</summary>
    public async Task<RecordDeletion> ExecuteAsync(AdminClient admin, CancellationToken cancellationToken)
    {
        List<PartitionDeletion> done = [];
        foreach (var item in Partitions)
        {
            done.Add(await DeleteAsync(admin, item, cancellationToken).ConfigureAwait(false));
        }

        return this with { Executed = true, Partitions = done };
    }

    /// <summary>What goes of a partition.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="start">Its first offset.</param>
    /// <param name="end">The one behind its last record.</param>
    /// <param name="wanted">The first offset to keep; below 0 when every record is older than asked for.</param>
    /// <exception cref="KafkaException">OffsetOutOfRange: the offset is beyond the end.</exception>
    public static PartitionDeletion Plan(TopicAndPartition partition, long start, long end, long wanted) => wanted > end
        ? throw new KafkaException(
            ErrorCode.OffsetOutOfRange, $"{partition} ends at offset {end}, so it has no offset {wanted}")
        : new(partition.Topic, partition.Partition, start, end, Math.Max(start, wanted < 0 ? end : wanted), null);

    private static async Task<PartitionDeletion> DeleteAsync(
        AdminClient admin, PartitionDeletion item, CancellationToken cancellationToken)
    {
        if (item.NewStartOffset == item.StartOffset)
        {
            return item;
        }

        try
        {
            var start = await admin
                .DeleteRecordsAsync(
                    new TopicAndPartition(item.Topic, item.Partition), item.NewStartOffset, cancellationToken)
                .ConfigureAwait(false);
            return item with { NewStartOffset = start };
        }
        catch (KafkaException e)
        {
            return item with { NewStartOffset = item.StartOffset, Error = e.Message };
        }
    }
}
