using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Metadata.Images;

/// <summary>The records about partitions, in both directions: to images and from them.</summary>
public static class PartitionRecords
{
    /// <summary>In a <see cref="PartitionChangeRecord"/>: the leader and its epoch stay.</summary>
    public const int NoLeaderChange = -2;

    /// <summary>In the same record: the recovery state stays.</summary>
    public const sbyte NoRecoveryStateChange = -1;

    public static PartitionImage ToImage(PartitionRecord record) => new()
    {
        Replicas = ToArray(record.Replicas),
        Isr = ToArray(record.Isr),
        RemovingReplicas = ToArray(record.RemovingReplicas),
        AddingReplicas = ToArray(record.AddingReplicas),
        EligibleLeaderReplicas = ToArray(record.EligibleLeaderReplicas),
        LastKnownElr = ToArray(record.LastKnownElr),
        Directories = record.Directories.AsSpan().ToArray(),
        Leader = record.Leader,
        LeaderEpoch = record.LeaderEpoch,
        PartitionEpoch = record.PartitionEpoch,
        LeaderRecoveryState = record.LeaderRecoveryState,
        Succession = ToSuccession(
            record.FormerIsr, record.Doubted, record.Unsynced, new(record.FloorEpoch, record.FloorOffset)),
        Lost = LostOffsets.Of(record.LostFirstOffset, record.LostEndOffset),
        MayHaveLost = record.MayHaveLost,
        UncleanEpoch = record.UncleanEpoch,
    };

    public static PartitionImage Change(PartitionImage before, PartitionChangeRecord record)
    {
        var leaderNamed = record.Leader != NoLeaderChange;
        return new PartitionImage
        {
            Replicas = ToArray(record.Replicas, before.Replicas),
            Isr = ToArray(record.Isr, before.Isr),
            RemovingReplicas = ToArray(record.RemovingReplicas, before.RemovingReplicas),
            AddingReplicas = ToArray(record.AddingReplicas, before.AddingReplicas),
            EligibleLeaderReplicas = ToArray(record.EligibleLeaderReplicas, before.EligibleLeaderReplicas),
            LastKnownElr = ToArray(record.LastKnownElr, before.LastKnownElr),
            Directories = record.Directories is null ? before.Directories : record.Directories.AsSpan().ToArray(),
            Leader = leaderNamed ? record.Leader : before.Leader,
            LeaderEpoch = leaderNamed ? before.LeaderEpoch + 1 : before.LeaderEpoch,
            PartitionEpoch = before.PartitionEpoch + 1,
            LeaderRecoveryState = record.LeaderRecoveryState == NoRecoveryStateChange
                ? before.LeaderRecoveryState
                : record.LeaderRecoveryState,
            Succession = ToSuccession(
                record.FormerIsr, record.Doubted, record.Unsynced, new(record.FloorEpoch, record.FloorOffset)),
            HandoverEpoch = record.AsksForHandover ? before.PartitionEpoch + 1
                : leaderNamed ? -1
                : before.HandoverEpoch,
            Lost = record.LostEndOffset < 0
                ? before.Lost
                : LostOffsets.Of(record.LostFirstOffset, record.LostEndOffset),
            MayHaveLost = record.MayHaveLost
                || (before.MayHaveLost && record.LostEndOffset <= 0 && !IsUncleanElection(before, record)),
            UncleanEpoch = IsUncleanElection(before, record) ? before.LeaderEpoch + 1 : before.UncleanEpoch,
        };
    }

    public static PartitionRecord ToRecord(Guid topicId, int index, PartitionImage image)
    {
        var record = new PartitionRecord
        {
            PartitionId = index,
            TopicId = topicId,
            Leader = image.Leader,
            LeaderEpoch = image.LeaderEpoch,
            PartitionEpoch = image.PartitionEpoch,
            LeaderRecoveryState = image.LeaderRecoveryState,
            FormerIsr = ToTag(image.Succession.FormerIsr),
            Doubted = ToTag(image.Succession.Doubted),
            FloorEpoch = image.Succession.Floor.Epoch,
            FloorOffset = image.Succession.Floor.Offset,
            UncleanEpoch = image.UncleanEpoch,
            Unsynced = ToTag(image.Succession.Unsynced),
            LostFirstOffset = image.Lost?.FirstOffset ?? 0,
            LostEndOffset = image.Lost?.EndOffset ?? 0,
            MayHaveLost = image.MayHaveLost,
        };
        record.Replicas.AddRange(image.Replicas);
        record.Isr.AddRange(image.Isr);
        record.RemovingReplicas.AddRange(image.RemovingReplicas);
        record.AddingReplicas.AddRange(image.AddingReplicas);
        record.Directories.AddRange(image.Directories);
        record.EligibleLeaderReplicas = ToTag(image.EligibleLeaderReplicas);
        record.LastKnownElr = ToTag(image.LastKnownElr);
        return record;
    }

    public static void SetSuccession(PartitionChangeRecord record, Succession succession)
    {
        record.FormerIsr = ToTag(succession.FormerIsr);
        record.Doubted = ToTag(succession.Doubted);
        record.Unsynced = ToTag(succession.Unsynced);
        (record.FloorEpoch, record.FloorOffset) = succession.Floor;
    }

    // Kafka's controllers leave the state out of the record when an earlier unclean election has set it already.
    private static bool IsUncleanElection(PartitionImage before, PartitionChangeRecord record) =>
        record.Leader >= 0
        && (record.LeaderRecoveryState == PartitionImage.Recovering
            || (record.LeaderRecoveryState == NoRecoveryStateChange
                && before.LeaderRecoveryState == PartitionImage.Recovering
                && !before.Holders.Contains(record.Leader)));

    private static Succession ToSuccession(
        MessageList<int>? formerIsr, MessageList<int>? doubted, MessageList<int>? unsynced, LogEnd floor) =>
        formerIsr is null && floor == LogEnd.None
            ? Succession.None
            : new(ToArray(formerIsr), ToArray(doubted), floor) { Unsynced = ToArray(unsynced) };

    // A tag takes room only where it says something.
    private static MessageList<int>? ToTag(int[] brokers) => brokers.Length > 0 ? [.. brokers] : null;

    // Tens of thousands of partitions without reassignment share the one empty array.
    private static int[] ToArray(MessageList<int>? list, int[]? whenNull = null) =>
        list is null ? whenNull ?? [] : list.AsSpan().ToArray();
}
