using FastLog.Client;

namespace FastLog.Operations.Moves;

/// <summary>Plans how a disk gets room.</summary>
internal static class ReliefPlanner
{
    /// <summary>Gives replicas on a disk to the brokers with the most room, the largest first, until enough is free. No
    /// partition ends up on fewer racks. One leaves a rack that it prefers only if the other moves free too little.
    /// </summary>
    /// <param name="brokerId">The broker with the disk.</param>
    /// <param name="onDisk">The partitions on that disk.</param>
    /// <param name="neededBytes">How much is to be freed.</param>
    /// <param name="brokers">All brokers.</param>
    /// <param name="partitions">All partitions.</param>
    /// <returns>All partitions as they should lie.</returns>
    public static IReadOnlyList<PlacedPartition> Plan(
        int brokerId,
        IReadOnlySet<TopicAndPartition> onDisk,
        long neededBytes,
        IReadOnlyCollection<PlacedBroker> brokers,
        IReadOnlyList<PlacedPartition> partitions)
    {
        var draft = new PlacementDraft(brokers, partitions);
        var movable = partitions.Index()
            .Where(one => one.Item is { IsPinned: false, SizeInBytes: > 0 }
                && one.Item.Replicas.Contains(brokerId) && onDisk.Contains(one.Item.Partition))
            .OrderByDescending(one => one.Item.SizeInBytes);
        var tries = movable.Select(one => (one.Index, MayLeave: false))
            .Concat(movable.Where(one => one.Item.Preference is not null).Select(one => (one.Index, MayLeave: true)));
        foreach (var (index, mayLeave) in tries)
        {
            var partition = draft.Partitions[index];
            var taker = draft.Brokers
                .Where(broker => draft.CanTake(index, broker)
                    && (mayLeave || draft.KeepsPreference(index, brokerId, broker.Id))
                    && draft.RacksCountAfter(index, brokerId, broker.Id) >= draft.RacksCount(index))
                .MaxBy(broker => broker.RoomBytes);
            if (taker is not null && neededBytes > 0 && partition.Replicas.Contains(brokerId))
            {
                draft.Move(index, brokerId, taker.Id);
                neededBytes -= partition.SizeInBytes;
            }
        }

        return draft.Partitions;
    }
}
