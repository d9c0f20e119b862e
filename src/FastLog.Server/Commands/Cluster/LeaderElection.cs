using FastLog.Client;
using FastLog.Operations;
using FastLog.Server.Commands.Health;

namespace FastLog.Server.Commands;

/// <summary>One partition that needs another leader.</summary>
/// <param name="Topic">The topic.</param>
/// <param name="Partition">The partition.</param>
/// <param name="Leader">Who leads it; -1 for nobody.</param>
/// <param name="Replicas">Who holds it, the preferred leader first.</param>
/// <param name="Isr">Those of them that are in sync.</param>
/// <param name="Error">Why nobody was elected, or null.</param>
internal sealed record PartitionElection(
    string Topic, int Partition, int Leader, IReadOnlyList<int> Replicas, IReadOnlyList<int> Isr, string? Error)
{
    /// <summary>In the plan of an unclean election: who will lead; null for nobody, or when that is not
    /// known.</summary>
    public int? NewLeader { get; init; }

    /// <summary>In that plan: why nobody leads, and what the election loses.</summary>
    public string? Outage { get; init; }

    /// <summary>How many records the unclean election gives up at least; null when that is not known.</summary>
    public long? LostRecordsMin { get; init; }
}

/// <summary>Which partitions are to get another leader.</summary>
/// <param name="Executed">Whether it was tried; then <see cref="PartitionElection.Leader"/> is the new one.</param>
/// <param name="Type">Who is elected.</param>
/// <param name="Partitions">The partitions that need it.</param>
internal sealed record LeaderElection(
    bool Executed, LeaderElectionType Type, IReadOnlyList<PartitionElection> Partitions)
{
    // So many are elected at a time, so that who has thousands sees how far it is.
    private const int PartitionsPerRequestMax = 500;

    /// <summary>Finds the partitions that need an election.</summary>
    /// <param name="type">Who is elected.</param>
    /// <param name="partitions">The partitions to look at.</param>
    public static LeaderElection Plan(
        LeaderElectionType type, IEnumerable<(TopicAndPartition Partition, PartitionMetadata Metadata)> partitions) =>
        new(false, type, [.. partitions
            .Where(item => type == LeaderElectionType.Preferred
                ? item.Metadata.LeaderId != item.Metadata.Replicas[0]
                : item.Metadata.LeaderId < 0)
            .Select(item => new PartitionElection(
                item.Partition.Topic,
                item.Partition.Partition,
                item.Metadata.LeaderId,
                item.Metadata.Replicas,
                item.Metadata.Isr,
                null))]);

    /// <summary>The same plan, with what it does to partitions that have no leader.</summary>
    public LeaderElection With(IReadOnlyDictionary<TopicAndPartition, Outage> outages) => this with
    {
        Partitions =
        [
            .. Partitions.Select(item => outages.TryGetValue(new(item.Topic, item.Partition), out var outage)
                ? item with
                {
                    NewLeader = outage.UncleanLeader,
                    Outage = outage.Note,
                    LostRecordsMin = outage.LostRecordsMin,
                }
                : item),
        ],
    };

    /// <summary>Has the leaders elected and looks who they are.</summary>
    public async Task<LeaderElection> ExecuteAsync(AdminClient admin, CancellationToken cancellationToken)
    {
        TopicAndPartition[] asked = [.. Partitions.Select(item => new TopicAndPartition(item.Topic, item.Partition))];
        if (asked.Length == 0)
        {
            return this with { Executed = true };
        }

        var outcomes = (await ElectAsync(admin, asked, cancellationToken).ConfigureAwait(false))
            .ToDictionary(outcome => outcome.Partition);
        string[] topics = [.. asked.Select(item => item.Topic).Distinct()];
        var leaders = (await TopicPartitions.FindAsync(admin, topics, cancellationToken).ConfigureAwait(false))
            .ToDictionary(found => found.Partition, found => found.Metadata);
        return this with { Executed = true, Partitions = [.. Partitions.Zip(asked, After)] };

        PartitionElection After(PartitionElection before, TopicAndPartition partition) => before with
        {
            Leader = leaders[partition].LeaderId,
            Isr = leaders[partition].Isr,
            NewLeader = null,
            Outage = null,

            // The broker that was asked may not know the new leader yet.
            LostRecordsMin = leaders[partition].LeaderId is var leader && (leader < 0 || leader == before.NewLeader)
                ? before.LostRecordsMin
                : null,
            Error = outcomes.GetValueOrDefault(partition) is { } outcome
                ? ErrorText.Of(outcome) : "the broker returned no result",
        };
    }

    private async Task<IReadOnlyList<PartitionOutcome>> ElectAsync(
        AdminClient admin, TopicAndPartition[] asked, CancellationToken cancellationToken)
    {
        var elected = 0;
        using var line = ProgressLine.Start(
            _ => $"elected leaders of {Volatile.Read(ref elected)} of {Plural.Partitions(asked.Length)}",
            () => elected);
        List<PartitionOutcome> outcomes = [];
        foreach (var some in asked.Chunk(PartitionsPerRequestMax))
        {
            outcomes.AddRange(await admin.ElectLeadersAsync(Type, some, cancellationToken).ConfigureAwait(false));
            Volatile.Write(ref elected, outcomes.Count);
        }

        return outcomes;
    }
}
