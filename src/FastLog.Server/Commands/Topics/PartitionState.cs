using System.Globalization;
using FastLog.Client;
using FastLog.Protocol;
using FastLog.Server.Commands.Health;

namespace FastLog.Server.Commands;

/// <summary>What can be amiss with a partition.</summary>
internal enum PartitionTrouble
{
    /// <summary>Fewer replicas are in sync than the topic is to have.</summary>
    UnderReplicated,

    /// <summary>Nobody leads it: it can be neither written nor read.</summary>
    Offline,

    /// <summary>Fewer replicas are in sync than min.insync.replicas asks for: acks=all is refused.</summary>
    UnderMinIsr,

    /// <summary>Just as many are: one less, and acks=all is refused.</summary>
    AtMinIsr,
}

/// <summary>A partition, and how well it is.</summary>
/// <param name="Partition">What metadata say.</param>
internal sealed record PartitionState(PartitionMetadata Partition)
{
    /// <summary>Replicas that are not in sync and may lead all the same (KIP-966).</summary>
    public IReadOnlyList<int> EligibleLeaders { get; init; } = [];

    /// <summary>Why nobody leads it; null when somebody does.</summary>
    public Outage? Outage { get; init; }

    /// <summary>Replicas that come by a reassignment.</summary>
    public IReadOnlyList<int> AddingReplicas { get; init; } = [];

    /// <summary>Replicas that go when the others are in sync.</summary>
    public IReadOnlyList<int> RemovingReplicas { get; init; } = [];

    /// <summary><c>min.insync.replicas</c> of the topic.</summary>
    public int InSyncReplicasMin { get; init; } = 1;

    /// <summary>Whether something is amiss. Replicas that are only just coming are not missed.</summary>
    public bool Has(PartitionTrouble trouble)
    {
        var (inSync, isLed) = (Partition.Isr.Count, Partition.LeaderId >= 0);
        var inSyncMin = Math.Min(InSyncReplicasMin, Partition.Replicas.Count - AddingReplicas.Count);
        return trouble switch
        {
            PartitionTrouble.UnderReplicated => inSync < Partition.Replicas.Count - AddingReplicas.Count,
            PartitionTrouble.Offline => !isLed,
            PartitionTrouble.UnderMinIsr => !isLed || inSync < inSyncMin,
            PartitionTrouble.AtMinIsr => isLed && inSync == inSyncMin,
            _ => throw new ArgumentOutOfRangeException(nameof(trouble)),
        };
    }

    /// <summary>The partitions of topics.</summary>
    /// <returns>Those of each topic, by its name.</returns>
    public static async Task<IReadOnlyDictionary<string, IReadOnlyList<PartitionState>>> ReadAsync(
        AdminClient admin, IReadOnlyCollection<TopicMetadata> topics, CancellationToken cancellationToken)
    {
        var candidates = await admin
            .ListLeaderCandidatesAsync([.. topics.Select(topic => topic.Name)], cancellationToken)
            .ConfigureAwait(false);
        var moves = (await MovesAsync(admin, cancellationToken).ConfigureAwait(false))
            .ToDictionary(move => move.Partition);
        var partitions = topics.SelectMany(
            topic => topic.Partitions,
            (topic, partition) => (new TopicAndPartition(topic.Name, partition.Index), partition));
        var outages = await Outages.ReadAsync(admin, partitions, cancellationToken).ConfigureAwait(false);
        Dictionary<string, IReadOnlyList<PartitionState>> states = [];
        foreach (var topic in topics)
        {
            var inSyncMin = await InSyncReplicasMinAsync(admin, topic.Name, cancellationToken).ConfigureAwait(false);
            states[topic.Name] =
            [
                .. topic.Partitions.Select(partition =>
                {
                    var key = new TopicAndPartition(topic.Name, partition.Index);
                    var move = moves.GetValueOrDefault(key);
                    return new PartitionState(partition)
                    {
                        EligibleLeaders = candidates.GetValueOrDefault(key)?.Eligible ?? [],
                        Outage = outages.GetValueOrDefault(key),
                        AddingReplicas = move?.AddingReplicas ?? [],
                        RemovingReplicas = move?.RemovingReplicas ?? [],
                        InSyncReplicasMin = inSyncMin,
                    };
                }),
            ];
        }

        return states;
    }

    private static async Task<IReadOnlyList<PartitionReassignment>> MovesAsync(
        AdminClient admin, CancellationToken cancellationToken)
    {
        try
        {
            return await admin.ListPartitionReassignmentsAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (KafkaException e)
            when (e.ErrorCode is ErrorCode.UnsupportedVersion or ErrorCode.ClusterAuthorizationFailed)
        {
            // Old brokers have none, and who may see a topic need not see what operators do.
            return [];
        }
    }

    /// <summary>The <c>min.insync.replicas</c> that is in force for a topic.</summary>
    public static async Task<int> InSyncReplicasMinAsync(
        AdminClient admin, string topic, CancellationToken cancellationToken)
    {
        var configs = await admin.DescribeConfigsAsync(ConfigResourceType.Topic, topic, cancellationToken)
            .ConfigureAwait(false);
        return int.TryParse(
            configs.FirstOrDefault(config => config.Name == "min.insync.replicas")?.Value,
            CultureInfo.InvariantCulture,
            out var min) ? min : 1;
    }
}
