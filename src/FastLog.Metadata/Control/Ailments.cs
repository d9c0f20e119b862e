using FastLog.Metadata.Images;

namespace FastLog.Metadata.Control;

/// <summary>All ailments that one node sees in its cluster. Immutable; look-ups allocate nothing.</summary>
public sealed class Ailments(Ailment[] all)
{
    public static Ailments None { get; } = new([]);

    /// <summary>Those that last, and those that are only just over.</summary>
    public IReadOnlyList<Ailment> All => all;

    /// <summary>Those that last.</summary>
    public IEnumerable<Ailment> Lasting => all.Where(ailment => !ailment.IsOver);

    /// <summary>What a replica suffers from now; null for nothing.</summary>
    public Ailment? Find(PartitionImage partition, int brokerId)
    {
        foreach (var ailment in all)
        {
            if (!ailment.IsOver && ailment.Concerns(partition, brokerId))
            {
                return ailment;
            }
        }

        return null;
    }

    /// <summary>Whether a replica is to stay out of the in-sync ones, as long as they can do without it.</summary>
    public bool KeepOut(PartitionImage partition, int brokerId)
    {
        foreach (var ailment in all)
        {
            if (ailment.Concerns(partition, brokerId))
            {
                return true;
            }
        }

        return false;
    }
}
