using FastLog.Protocol.Messages;

namespace FastLog.Cluster.Control;

/// <summary>
/// What shall become of a partition. From the target it works out the rest: whether a reassignment is complete, who
/// leads, who may lead cleanly later (KIP-966). What does not change is left out of the record.
/// </summary>
internal sealed class PartitionChange
{
    private readonly Guid _topicId;
    private readonly int _index;
    private readonly PartitionImage _before;
    private int[] _eligible;

    public PartitionChange(Guid topicId, int index, PartitionImage before)
    {
        (_topicId, _index, _before) = (topicId, index, before);
        (Replicas, Isr, Adding, Removing) =
            (before.Replicas, before.Isr, before.AddingReplicas, before.RemovingReplicas);
        _eligible = before.EligibleLeaderReplicas;
        RecoveryState = before.LeaderRecoveryState;
        DirectoryOf = before.DirectoryOf;
    }

    /// <summary>Whether a replica lives and may lead.</summary>
    public required Func<int, bool> IsAvailable { get; init; }

    /// <summary>Null where nobody but those in sync is eligible; else min.insync.replicas of the topic.</summary>
    public int? MinIsrOfEligibleLeaders { get; init; }

    public PartitionElection Election { get; set; }

    public int[] Replicas { get; set; }

    public int[] Isr { get; set; }

    public int[] Adding { get; set; }

    public int[] Removing { get; set; }

    public sbyte RecoveryState { get; set; }

    /// <summary>The directory of each replica, those to be added too.</summary>
    public Func<int, Guid> DirectoryOf { get; set; }

    /// <summary>A replica that may have lost records, and must not lead for having been in sync.</summary>
    public int? UncleanlyStopped { get; init; }

    /// <summary>The record that makes the change; null when there is nothing to change.</summary>
    public PartitionChangeRecord? ToRecord()
    {
        CompleteReassignment();
        KeepEligible();
        var record = new PartitionChangeRecord { TopicId = _topicId, PartitionId = _index };
        Elect(record);
        var isEmptyAllowed = MinIsrOfEligibleLeaders is not null;
        if ((Isr.Length > 0 || isEmptyAllowed) && !Isr.AsSpan().SequenceEqual(_before.Isr))
        {
            record.Isr = [.. Isr];
        }

        SetEligible(record);
        SetReplicas(record);
        if (RecoveryState != _before.LeaderRecoveryState)
        {
            record.LeaderRecoveryState = RecoveryState;
        }

        return IsEmpty(record) ? null : record;
    }

    private static bool IsEmpty(PartitionChangeRecord record) =>
        record is
        {
            Leader: PartitionRecords.NoLeaderChange,
            LeaderRecoveryState: PartitionRecords.NoRecoveryStateChange,
            Isr: null,
            Replicas: null,
            AddingReplicas: null,
            RemovingReplicas: null,
            EligibleLeaderReplicas: null,
            LastKnownElr: null,
            Directories: null,
        };

    // The replicas to be removed go once all others are in sync.
    private void CompleteReassignment()
    {
        if (Adding.Length + Removing.Length == 0)
        {
            return;
        }

        int[] replicas = [.. Replicas.Except(Removing)];
        int[] isr = [.. Isr.Except(Removing)];
        if (isr.Length > 0 && replicas.Length > 0 && replicas.All(isr.Contains))
        {
            (Replicas, Isr, Adding, Removing) = (replicas, isr, [], []);
        }
    }

    // Below min.insync.replicas nothing more is acknowledged: who was in sync until then still has all that was.
    // A broker that is no replica any more deletes its log, so the partition must not wait for it.
    private void KeepEligible()
    {
        _eligible = MinIsrOfEligibleLeaders is { } min && Isr.Length < min
            ? [.. _eligible.Union(_before.Isr).Intersect(Replicas).Except(Isr).Where(id => id != UncleanlyStopped)]
            : [];
    }

    private void Elect(PartitionChangeRecord record)
    {
        var leader = FindLeader(out var isUnclean);
        if (leader != _before.Leader)
        {
            record.Leader = leader;
            if (isUnclean)
            {
                // The others may hold records that the new leader has not.
                (Isr, _eligible, RecoveryState) = ([leader], [], PartitionImage.Recovering);
            }
            else if (_eligible.Contains(leader))
            {
                (Isr, _eligible) = ([leader], [.. _eligible.Where(id => id != leader)]);
            }
        }
        else if (_before.Replicas.Except(Replicas).Any())
        {
            // A new leader epoch tells a replica that is taken away from the others.
            record.Leader = leader;
        }
    }

    private int FindLeader(out bool isUnclean)
    {
        isUnclean = false;
        int[] candidates = Election == PartitionElection.Preferred
            ? [Replicas[0], _before.Leader, .. Replicas]
            : [_before.Leader, .. Replicas];
        foreach (var id in candidates)
        {
            if ((Isr.Contains(id) || (Isr.Length == 0 && _eligible.Contains(id))) && IsAvailable(id))
            {
                return id;
            }
        }

        isUnclean = true;
        if (MinIsrOfEligibleLeaders is not null && Isr.Length + _eligible.Length == 0
            && _before.LastKnownElr is [var last] && Replicas.Contains(last) && IsAvailable(last))
        {
            return last;
        }

        if (Election == PartitionElection.Unclean)
        {
            foreach (var id in Replicas)
            {
                if (IsAvailable(id))
                {
                    return id;
                }
            }
        }

        isUnclean = false;
        return PartitionImage.NoLeader;
    }

    private void SetEligible(PartitionChangeRecord record)
    {
        if (!_eligible.AsSpan().SequenceEqual(_before.EligibleLeaderReplicas))
        {
            record.EligibleLeaderReplicas = [.. _eligible];
        }

        var leader = record.Leader == PartitionRecords.NoLeaderChange ? _before.Leader : record.Leader;
        if (leader != PartitionImage.NoLeader || MinIsrOfEligibleLeaders is null)
        {
            if (_before.LastKnownElr.Length > 0)
            {
                record.LastKnownElr = [];
            }
        }
        else if (record.Isr is { Count: 0 } && _before.Leader != PartitionImage.NoLeader)
        {
            record.LastKnownElr = [_before.Leader];
        }
    }

    private void SetReplicas(PartitionChangeRecord record)
    {
        Guid[] directories = [.. Replicas.Select(DirectoryOf)];
        if (!directories.SequenceEqual(_before.Replicas.Select(_before.DirectoryOf)))
        {
            record.Directories = [.. directories];
        }

        record.Replicas = Changed(Replicas, _before.Replicas);
        record.RemovingReplicas = Changed(Removing, _before.RemovingReplicas);
        record.AddingReplicas = Changed(Adding, _before.AddingReplicas);
    }

    private static Protocol.MessageList<int>? Changed(int[] after, int[] before) =>
        after.AsSpan().SequenceEqual(before) ? null : [.. after];
}
