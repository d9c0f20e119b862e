using FastLog.Client;

namespace FastLog.Operations.Moves;

/// <summary>One partition that is to move, or moves.</summary>
/// <param name="Topic">The topic.</param>
/// <param name="Partition">The partition.</param>
/// <param name="Replicas">Who holds it.</param>
/// <param name="NewReplicas">Who is to hold it, the preferred leader first.</param>
/// <param name="Error">Why it does not move, or null.</param>
public sealed record PartitionMove(
    string Topic, int Partition, IReadOnlyList<int> Replicas, IReadOnlyList<int> NewReplicas, string? Error)
{
    /// <summary>Who leads it; -1 for nobody, or when it is not known.</summary>
    public int Leader { get; init; } = -1;

    /// <summary>Who leads it when it has moved.</summary>
    public int NewLeader { get; init; } = -1;

    /// <summary>What is to be copied until all new replicas are in sync; -1 when it is not known.</summary>
    public long CopyBytes { get; init; } = -1;

    /// <summary>The same with who leads, and how much is to be copied.</summary>
    public PartitionMove With(PartitionMetadata metadata, ReplicaSizes sizes) => this with
    {
        Leader = metadata.LeaderId,
        NewLeader = NewReplicas.Contains(metadata.LeaderId) ? metadata.LeaderId : NewReplicas[0],
        CopyBytes = sizes.BytesToCopy(new(Topic, Partition), metadata, NewReplicas),
    };
}

/// <summary>Partitions that are to move to other brokers, or move.</summary>
/// <param name="Executed">Whether brokers were told so.</param>
/// <param name="Partitions">The partitions.</param>
public sealed record Reassignment(bool Executed, IReadOnlyList<PartitionMove> Partitions)
{
    /// <summary>Moves that have begun and are not done. A replica that is still being copied does not hold its
    /// partition yet.</summary>
    public static Reassignment Ongoing(IEnumerable<PartitionReassignment> ongoing) =>
        new(true, [.. ongoing.Select(move => Move(
            move.Partition,
            [.. move.Replicas.Except(move.AddingReplicas)],
            [.. move.Replicas.Except(move.RemovingReplicas)]))]);

    /// <summary>Takes back moves that have begun.</summary>
    public static Reassignment Cancel(IEnumerable<PartitionReassignment> ongoing) =>
        new(false, [.. ongoing.Select(move =>
            Move(move.Partition, move.Replicas, [.. move.Replicas.Except(move.AddingReplicas)]))]);

    /// <summary>Moves partitions to these brokers, those that are not there already.</summary>
    public static Reassignment To(
        IReadOnlyList<int> replicas,
        IEnumerable<(TopicAndPartition Partition, PartitionMetadata Metadata)> partitions) =>
        new(false, [.. partitions
            .Where(item => !item.Metadata.Replicas.SequenceEqual(replicas))
            .Select(item => Move(item.Partition, item.Metadata.Replicas, replicas))]);

    /// <summary>What the partitions that can move have to copy; -1 when that of one is not known.</summary>
    public long BytesToCopy() =>
        ReplicaSizes.Sum(Partitions.Where(move => move.Error is null).Select(move => move.CopyBytes));

    /// <summary>The end of a drain, in which the partitions that came to its broker after the plan count as failed.
    /// </summary>
    public Reassignment WithLeftOn(
        int brokerId, IEnumerable<(TopicAndPartition Partition, PartitionMetadata Metadata)> partitions)
    {
        var planned = Partitions.Select(move => new TopicAndPartition(move.Topic, move.Partition)).ToHashSet();
        var left =
            from item in partitions
            where item.Metadata.Replicas.Contains(brokerId) && !planned.Contains(item.Partition)
            select Move(item.Partition, item.Metadata.Replicas, item.Metadata.Replicas) with
            {
                Error = $"came to broker {brokerId} after the plan was made, so drain that broker again",
            };
        return this with { Partitions = [.. Partitions, .. left] };
    }

    /// <summary>The same with who leads the partitions, and how much is to be copied.</summary>
    public Reassignment With(
        IEnumerable<(TopicAndPartition Partition, PartitionMetadata Metadata)> partitions, ReplicaSizes sizes)
    {
        var known = partitions.ToDictionary(item => item.Partition, item => item.Metadata);
        return this with
        {
            Partitions =
            [
                .. Partitions.Select(move =>
                    known.TryGetValue(KeyOf(move), out var metadata) ? move.With(metadata, sizes) : move),
            ],
        };
    }

    /// <summary>Tells the brokers. What cannot move, or stays where it is, is left alone.</summary>
    /// <param name="admin">Whom to tell.</param>
    /// <param name="isCancelled">Whether moves are taken back.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public async Task<Reassignment> ExecuteAsync(
        AdminClient admin, bool isCancelled, CancellationToken cancellationToken)
    {
        var asked = Partitions
            .Where(item => item.Error is null && (isCancelled || !item.Replicas.SequenceEqual(item.NewReplicas)))
            .ToDictionary(KeyOf, item => isCancelled ? null : item.NewReplicas);
        if (asked.Count == 0)
        {
            return this with { Executed = true };
        }

        var outcomes = (await admin.AlterPartitionReassignmentsAsync(asked, cancellationToken).ConfigureAwait(false))
            .ToDictionary(outcome => outcome.Partition, ErrorText.Of);
        return new(true, [.. Partitions.Select(item => asked.ContainsKey(KeyOf(item))
            ? item with { Error = outcomes.GetValueOrDefault(KeyOf(item), "the broker returned no result") }
            : item)]);
    }

    private static TopicAndPartition KeyOf(PartitionMove move) => new(move.Topic, move.Partition);

    private static PartitionMove Move(
        TopicAndPartition partition, IReadOnlyList<int> replicas, IReadOnlyList<int> wanted) =>
        new(partition.Topic, partition.Partition, replicas, wanted, null);
}
