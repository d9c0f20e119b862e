using FastLog.Client;
using FastLog.Operations;
using FastLog.Operations.Mirrors;
using FastLog.Operations.Moves;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands;

/// <summary>All that is shown of a topic.</summary>
/// <param name="Topic">Its partitions and replicas.</param>
/// <param name="Offsets">First and next offset of each partition; null where its leader does not answer.</param>
/// <param name="Configs">The configs that were set for it.</param>
internal sealed record TopicDescription(
    TopicMetadata Topic, IReadOnlyList<(long Start, long End)?> Offsets, IReadOnlyList<ConfigEntry> Configs)
{
    /// <summary>The partitions that are shown.</summary>
    public IReadOnlyList<PartitionState> States { get; init; } =
        [.. Topic.Partitions.Select(partition => new PartitionState(partition))];

    /// <summary>What the leaders of a tiered topic hold; null for other topics.</summary>
    public ReplicaSizes? Sizes { get; init; }

    /// <summary>The mirror that it is a read-only copy of, with the status of this topic; null for other topics.
    /// </summary>
    public MirrorStatus? Mirror { get; init; }

    /// <summary>Asks for what metadata do not say, and names the leaders that do not answer.</summary>
    public static async Task<TopicDescription> ReadAsync(
        AdminClient admin, TopicMetadata topic, CancellationToken cancellationToken)
    {
        var configs = await admin.DescribeConfigsAsync(ConfigResourceType.Topic, topic.Name, cancellationToken)
            .ConfigureAwait(false);
        var led = topic.Partitions.Where(partition => partition.LeaderId >= 0);
        var survey = new OffsetSurvey(admin, led.Select(KeyOf));
        var starts = await survey.AskAsync(StartPosition.Earliest, cancellationToken).ConfigureAwait(false);
        var ends = await survey.AskAsync(StartPosition.Latest, cancellationToken).ConfigureAwait(false);
        Notices.Tell(survey.Missing.Select(missing => missing.Message));
        var isTiered = configs.Any(config =>
            config.Name == "remote.storage.enable" && bool.TryParse(config.Value, out var isOn) && isOn);
        var leaders = topic.Partitions
            .Where(partition => ends.ContainsKey(KeyOf(partition))).Select(partition => partition.LeaderId).Distinct();
        return new TopicDescription(
            topic,
            [.. topic.Partitions.Select(KeyOf).Select(Range)],
            [.. configs.Where(config => config.Source == ConfigSource.DynamicTopic)])
        {
            Sizes = isTiered
                ? await ReplicaSizes.ReadAsync(admin, leaders, [topic.Name], cancellationToken).ConfigureAwait(false)
                : null,
        };

        TopicAndPartition KeyOf(PartitionMetadata partition) => new(topic.Name, partition.Index);

        (long Start, long End)? Range(TopicAndPartition partition) =>
            ends.TryGetValue(partition, out var end) ? (starts[partition], end) : null;
    }
}
