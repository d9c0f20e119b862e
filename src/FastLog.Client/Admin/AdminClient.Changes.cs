using FastLog.Client.Errors;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Client;

/// <content>What operators change: leaders, replicas, features.</content>
public sealed partial class AdminClient
{
    private const sbyte FeatureUpgrade = 1;
    private const sbyte FeatureSafeDowngrade = 2;

    /// <summary>Elects leaders.</summary>
    /// <param name="type">Who is elected.</param>
    /// <param name="partitions">The partitions; null for all, and then only those that needed an election are
    /// told.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>What became of each: ElectionNotNeeded, PreferredLeaderNotAvailable, ...</returns>
    /// <exception cref="KafkaException">No broker can be reached, or it refused all of it.</exception>
    public async Task<IReadOnlyList<PartitionOutcome>> ElectLeadersAsync(
        LeaderElectionType type,
        IReadOnlyCollection<TopicAndPartition>? partitions = null,
        CancellationToken cancellationToken = default)
    {
        ElectLeadersRequest request = new()
        {
            ElectionType = (sbyte)type,
            TimeoutMs = _options.RequestTimeoutMs,
            TopicPartitions = partitions is null ? null : [],
        };
        foreach (var topic in (partitions ?? []).GroupBy(partition => partition.Topic))
        {
            var asked = request.TopicPartitions!.Add();
            asked.Topic = topic.Key;
            asked.Partitions.AddRange([.. topic.Select(partition => partition.Partition)]);
        }

        var response = await ChangeAsync(
            request, static answer => (answer.ErrorCode, null), "leaders", cancellationToken).ConfigureAwait(false);
        return [.. response.ReplicaElectionResults.SelectMany(topic => topic.PartitionResult.Select(result =>
            new PartitionOutcome(new(topic.Topic, result.PartitionId), result.ErrorCode, result.ErrorMessage)))];
    }

    /// <summary>Moves partitions to other replicas.</summary>
    /// <param name="replicas">The brokers that are to hold each partition, the preferred leader first; null to give up
    /// a move that has begun.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>What became of each; moves that have begun are told by
    /// <see cref="ListPartitionReassignmentsAsync"/>.</returns>
    /// <exception cref="KafkaException">No broker can be reached, or it refused all of it.</exception>
    public async Task<IReadOnlyList<PartitionOutcome>> AlterPartitionReassignmentsAsync(
        IReadOnlyDictionary<TopicAndPartition, IReadOnlyList<int>?> replicas,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(replicas);
        AlterPartitionReassignmentsRequest request = new() { TimeoutMs = _options.RequestTimeoutMs };
        foreach (var topic in replicas.GroupBy(partition => partition.Key.Topic))
        {
            var asked = request.Topics.Add();
            asked.Name = topic.Key;
            foreach ((var partition, var wanted) in topic)
            {
                var item = asked.Partitions.Add();
                item.PartitionIndex = partition.Partition;
                item.Replicas = wanted is null ? null : [.. wanted];
            }
        }

        var response = await ChangeAsync(
            request, static answer => (answer.ErrorCode, answer.ErrorMessage), "replicas", cancellationToken)
            .ConfigureAwait(false);
        return [.. response.Responses.SelectMany(topic => topic.Partitions.Select(result =>
            new PartitionOutcome(new(topic.Name, result.PartitionIndex), result.ErrorCode, result.ErrorMessage)))];
    }

    /// <summary>The partitions that are on their way to other replicas.</summary>
    /// <exception cref="KafkaException">No broker can be reached.</exception>
    public async Task<IReadOnlyList<PartitionReassignment>> ListPartitionReassignmentsAsync(
        CancellationToken cancellationToken = default)
    {
        var response = await AskControllerAsync(
            AdminErrors.Read,
            new ListPartitionReassignmentsRequest { TimeoutMs = _options.RequestTimeoutMs, Topics = null },
            static answer => (answer.ErrorCode, answer.ErrorMessage),
            "replicas",
            cancellationToken).ConfigureAwait(false);
        return [.. response.Topics.SelectMany(topic => topic.Partitions.Select(ongoing => new PartitionReassignment(
            new(topic.Name, ongoing.PartitionIndex),
            [.. ongoing.Replicas],
            [.. ongoing.AddingReplicas],
            [.. ongoing.RemovingReplicas])))];
    }

    /// <summary>Moves features to other levels, all or none.</summary>
    /// <param name="changes">The features and their levels.</param>
    /// <param name="validateOnly">Only checks whether it could be done.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="KafkaException">InvalidUpdateVersion, ...; UnsupportedVersion when the broker cannot only
    /// check.
    /// </exception>
    public async Task UpdateFeaturesAsync(
        IReadOnlyCollection<FeatureChange> changes, bool validateOnly = false,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(changes);
        UpdateFeaturesRequest request = new() { TimeoutMs = _options.RequestTimeoutMs, ValidateOnly = validateOnly };
        foreach (var change in changes)
        {
            var update = request.FeatureUpdates.Add();
            update.Feature = change.Name;
            update.MaxVersionLevel = change.Level;
            update.UpgradeType = change.IsDowngrade ? FeatureSafeDowngrade : FeatureUpgrade;
        }

        await ChangeAsync(
            request,
            static answer => answer.Results.FirstOrDefault(result => result.ErrorCode != ErrorCode.None) is { } refused
                ? (refused.ErrorCode, refused.ErrorMessage)
                : (answer.ErrorCode, answer.ErrorMessage),
            "features",
            cancellationToken).ConfigureAwait(false);
    }
}
