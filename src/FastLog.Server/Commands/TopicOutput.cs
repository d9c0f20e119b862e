using System.Text.Json.Serialization;
using FastLog.Client;
using FastLog.Operations.Mirrors;
using FastLog.Records;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands;

/// <summary>Prints topics: tables for people, JSON for programs.</summary>
internal static class TopicOutput
{
    public static void Created(CreatedTopic topic, bool isJson, TextWriter? writer = null) =>
        CommandOutput.Write(ToDocument(topic), isJson, WriteForPeople, writer);

    public static void Created(List<CreatedTopic> topics, bool isJson) => CommandOutput.Write(
        topics.ConvertAll(ToDocument), isJson, static (all, to) => all.ForEach(one => WriteForPeople(one, to)));

    public static void List(
        IReadOnlyList<TopicMetadata> topics,
        bool isJson,
        TextWriter? writer = null,
        IReadOnlyDictionary<string, string>? mirrors = null) => CommandOutput.Write(
        topics.Select(topic => new ListedDocument(
            topic.Name,
            UuidText.Format(topic.Id),
            topic.Partitions.Count,
            ReplicationFactor(topic),
            topic.IsInternal,
            mirrors?.GetValueOrDefault(topic.Name))).ToList(),
        isJson,
        static (listed, to) =>
        {
            var table = new TextTable().Text("TOPIC").Number("PARTITIONS").Number("REPLICAS").Text("ID");
            var hasCopies = listed.Exists(topic => topic.Mirror is not null);
            table = hasCopies ? table.Text("MIRROR") : table;
            foreach (var topic in listed)
            {
                object?[] cells = [topic.Name, topic.Partitions, topic.ReplicationFactor, topic.TopicId];
                table.Row(hasCopies ? [.. cells, topic.Mirror] : cells);
            }

            table.WriteTo(to);
        },
        writer);

    public static void Describe(IReadOnlyList<TopicDescription> topics, bool isJson, TextWriter? writer = null) =>
        CommandOutput.Write(
            topics.Select(ToDocument).ToList(),
            isJson,
            static (described, to) =>
            {
                foreach (var topic in described)
                {
                    WriteForPeople(topic, to);
                }
            },
            writer);

    private static CreatedDocument ToDocument(CreatedTopic topic) =>
        new(topic.Name, UuidText.Format(topic.Id), topic.PartitionsCount, topic.ReplicationFactor);

    private static void WriteForPeople(CreatedDocument topic, TextWriter writer)
    {
        var partitions = topic.Partitions >= 0 ? $" with {Plural.Partitions(topic.Partitions)}" : "";
        writer.WriteLine($"created topic {topic.Name}{partitions}");
    }

    private static void WriteForPeople(DescribedDocument topic, TextWriter writer)
    {
        writer.WriteLine($"Topic {topic.Name}   id {topic.TopicId}   partitions {topic.PartitionsCount}"
            + $"   replication factor {topic.ReplicationFactor}");
        if (topic.Mirror is { } mirror)
        {
            writer.WriteLine($"  read-only copy of mirror {mirror.Name}: {mirror.State}, "
                + $"lag {(object?)mirror.LagRecords ?? "unknown"}");
            foreach (var problem in mirror.Problems)
            {
                writer.WriteLine($"    {ShownText.Of(problem)}");
            }
        }

        foreach (var (name, value) in topic.Configs)
        {
            writer.WriteLine($"  {name}={ShownText.Of(value ?? "")}");
        }

        var table = new TextTable()
            .Number("PARTITION").Number("LEADER").Number("EPOCH").Text("REPLICAS").Text("ISR")
            .Number("START").Number("END")
            .Text("OFFLINE").Text("ELIGIBLE").Text("NOTE");
        foreach (var partition in topic.Partitions)
        {
            table.Row(
                partition.Partition,
                partition.Leader < 0 ? "none" : partition.Leader,
                partition.LeaderEpoch,
                string.Join(',', partition.Replicas),
                string.Join(',', partition.Isr),
                partition.StartOffset,
                partition.EndOffset,
                string.Join(',', partition.OfflineReplicas),
                string.Join(',', partition.EligibleLeaders),
                Note(partition));
        }

        table.WriteTo(writer, indent: "  ");
        if (topic.Partitions.Any(partition => partition.Tiers is not null))
        {
            WriteTiers(topic, writer);
        }
    }

    private static void WriteTiers(DescribedDocument topic, TextWriter writer)
    {
        var table = new TextTable()
            .Number("PARTITION").Number("LOCAL START").Number("LOCAL").Number("REMOTE END").Number("REMOTE")
            .Text("UPLOAD LAG").Text("OLDEST PENDING");
        foreach (var partition in topic.Partitions)
        {
            var tiers = partition.Tiers;
            table.Row(
                partition.Partition,
                tiers?.LocalStartOffset,
                ByteSize.Show(tiers?.LocalBytes ?? -1),
                tiers?.RemoteEndOffset,
                ByteSize.Show(tiers?.RemoteBytes ?? -1),
                TiersDocument.ShowLag(tiers?.UploadLagBytes, tiers?.UploadLagMs),
                tiers?.ShowPendingAge());
        }

        writer.WriteLine();
        table.WriteTo(writer, indent: "  ");
    }

    private static string Note(PartitionDocument partition)
    {
        string?[] notes =
        [
            partition.Leader < 0 ? "offline" : partition.UnderReplicated ? "under-replicated" : null,
            partition.Outage,
            partition.Leader >= 0 && partition.UnderMinIsr ? "refuses acks=all" : null,
            partition.AddingReplicas.Count > 0 ? $"adding {string.Join(',', partition.AddingReplicas)}" : null,
            partition.RemovingReplicas.Count > 0 ? $"removing {string.Join(',', partition.RemovingReplicas)}" : null,
        ];
        return string.Join("; ", notes.OfType<string>());
    }

    private static DescribedDocument ToDocument(TopicDescription description)
    {
        var (topic, offsets, configs) = description;
        return new DescribedDocument(
            topic.Name,
            UuidText.Format(topic.Id),
            ReplicationFactor(topic),
            configs.ToDictionary(config => config.Name, config => config.Value),
            [
                .. description.States.Select(state => new PartitionDocument(
                    state.Partition.Index,
                    state.Partition.LeaderId,
                    state.Partition.LeaderEpoch,
                    state.Partition.Replicas,
                    state.Partition.Isr,
                    offsets[state.Partition.Index]?.Start,
                    offsets[state.Partition.Index]?.End,
                    state.Partition.OfflineReplicas,
                    state.EligibleLeaders,
                    state.Outage?.Awaited ?? [],
                    state.AddingReplicas,
                    state.RemovingReplicas,
                    state.Has(PartitionTrouble.UnderReplicated),
                    state.Has(PartitionTrouble.UnderMinIsr),
                    state.Outage?.Note,
                    TiersOf(new(topic.Name, state.Partition.Index), state.Partition))),
            ],
            topic.Partitions.Count,
            description.Mirror is { } mirror ? ToDocument(mirror) : null);

        TiersDocument? TiersOf(TopicAndPartition key, PartitionMetadata partition) => description.Sizes is { } sizes
            ? TiersDocument.Of(sizes.TiersOf(key, partition), sizes.Of(key, partition))
            : null;
    }

    private static CopyDocument ToDocument(MirrorStatus mirror) =>
        new(mirror.Name, mirror.State.ToString().ToLowerInvariant(), mirror.LagRecords, mirror.LagMs, mirror.Problems);

    private static int ReplicationFactor(TopicMetadata topic) => topic.Partitions.Max(partition => partition.Replicas.Count);

    internal sealed record CreatedDocument(string Name, string TopicId, int Partitions, int ReplicationFactor);

    internal sealed record ListedDocument(
        string Name,
        string TopicId,
        int Partitions,
        int ReplicationFactor,
        bool Internal,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Mirror);

    internal sealed record CopyDocument(
        string Name, string State, long? LagRecords, long? LagMs, IReadOnlyList<string> Problems);

    internal sealed record DescribedDocument(
        string Name,
        string TopicId,
        int ReplicationFactor,
        IReadOnlyDictionary<string, string?> Configs,
        IReadOnlyList<PartitionDocument> Partitions,
        int PartitionsCount,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] CopyDocument? Mirror);

    // Offsets are null where no leader answers.
    internal sealed record PartitionDocument(
        int Partition,
        int Leader,
        int LeaderEpoch,
        IReadOnlyList<int> Replicas,
        IReadOnlyList<int> Isr,
        long? StartOffset,
        long? EndOffset,
        IReadOnlyList<int> OfflineReplicas,
        IReadOnlyList<int> EligibleLeaders,
        IReadOnlyList<int> AwaitedLeaders,
        IReadOnlyList<int> AddingReplicas,
        IReadOnlyList<int> RemovingReplicas,
        bool UnderReplicated,
        bool UnderMinIsr,
        string? Outage,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] TiersDocument? Tiers);
}
