using FastLog.Metadata.Images;

namespace FastLog.Metadata.Control;

/// <summary>
/// In which log directory of its broker each new replica goes: the one with the fewest, those chosen before in the same
/// request counted in. Slow ones come after the others, and cordoned ones last. A broker's registration names its
/// online directories only.
/// </summary>
internal sealed class DirectoryPlacement(MetadataImage image, Func<Guid, bool> isSlow)
{
    private Dictionary<Guid, int>? _replicasCounts;

    /// <summary>The directory for one more replica; unassigned when the broker named none.</summary>
    public Guid Place(int brokerId)
    {
        if (image.FindBroker(brokerId) is not { LogDirectoryIds: { Count: > 0 } directories } broker)
        {
            return DirectoryIds.Unassigned;
        }
        if (directories.Count == 1)
        {
            return directories[0];
        }
        _replicasCounts ??= Count();
        var chosen = directories.MinBy(
            id => (broker.CordonedDirectoryIds.Contains(id), isSlow(id), _replicasCounts.GetValueOrDefault(id)));
        _replicasCounts[chosen] = _replicasCounts.GetValueOrDefault(chosen) + 1;
        return chosen;
    }

    private Dictionary<Guid, int> Count()
    {
        var counts = new Dictionary<Guid, int>();
        foreach (var (_, _, partition) in image.AllPartitions())
        {
            foreach (var directory in partition.Directories)
            {
                counts[directory] = counts.GetValueOrDefault(directory) + 1;
            }
        }
        return counts;
    }
}
