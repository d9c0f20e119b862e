using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Storage;

namespace FastLog.Replication.Partitions;

/// <summary>Why a replica needs its log opened.</summary>
public enum OpeningCause
{
    /// <summary>The broker starts, or an earlier attempt has failed.</summary>
    Assigned,

    /// <summary>The topic is new, so the object store has nothing of it.</summary>
    NewTopic,

    /// <summary>The partition is new, or moves here from another broker.</summary>
    NewReplica,

    /// <summary>The replica is lost, and fetches what it lacks from the leader.</summary>
    Refetch,

    /// <summary>The replica is lost, and an unclean election has chosen what is left.</summary>
    Salvage,
}

/// <summary>What the disk has to do before a replica can be hosted, and how that went.</summary>
/// <param name="wanted">The log.</param>
/// <param name="image">What the metadata said when this was planned.</param>
/// <param name="cause">Why it was planned.</param>
/// <param name="onEnded">Takes the outcome, on the disk's thread.</param>
public sealed class LogOpening(NewLog wanted, PartitionImage image, OpeningCause cause, Action<LogOpening> onEnded)
{
    public NewLog Wanted => wanted;

    public TopicPartition Partition => wanted.Partition;

    public PartitionImage Image => image;

    public OpeningCause Cause => cause;

    /// <summary>Whether the replica has no folder before this runs.</summary>
    public bool IsNew => cause is OpeningCause.NewTopic or OpeningCause.NewReplica;

    public bool IsRepair => cause is OpeningCause.Refetch or OpeningCause.Salvage;

    public required LogDirectory Home { get; init; }

    /// <summary>Who could serve in place of a damaged log.</summary>
    public StandIn StandIn { get; init; }

    /// <summary>The ids that a restored topic had, the newest first. The directory may keep a log under one.</summary>
    public IReadOnlyList<Guid> FormerIds { get; init; } = [];

    /// <summary>Whether the cluster counts on that log, so that an empty one must not take its place.</summary>
    public bool NeedsRecords { get; init; }

    /// <summary>The high watermark before a repair, where the replica must remember it.</summary>
    public long PromisedEnd { get; init; }

    /// <summary>The log, if it can be served.</summary>
    public PartitionLog? Log { get; private set; }

    /// <summary>What is left, if the replica has turned out to be lost.</summary>
    public LogCondition? Remains { get; private set; }

    public Exception? Failure { get; private set; }

    /// <summary>Waits for the disk of <see cref="Home"/>.</summary>
    public void Run()
    {
        try
        {
            var log = IsRepair
                ? Home.OpenWhatIsLeft(Partition, wanted.TopicId, wanted.Config, cause == OpeningCause.Salvage)
                : OpenUnlessLost();

            // Readers need to know where the holes end, and which transactions they leave undecided.
            log?.Repair.FindDamage();
            Log = log;
        }
        catch (Exception damage) when (!IsRepair && damage is LogCorruptException or DiskException { IsRefused: true })
        {
            // Not the directory's failure: the others are served.
            (Remains, Failure) = (LogCondition.Of(LogFindings.Of(damage)), damage);
        }
        catch (Exception failure) when (failure is IOException or LogUnavailableException)
        {
            Failure = failure;
        }

        using (DiskAccess.None())
        {
            onEnded(this);
        }
    }

    private PartitionLog? OpenUnlessLost()
    {
        if (FormerIds.Count > 0)
        {
            Home.BringBack([(wanted, FormerIds)]);
        }

        if (NeedsRecords && !Home.IsOffline && !Home.HasFolder(Partition))
        {
            throw new LogCorruptException(Home.DirectoryPath, $"the kept log of the restored {Partition} is gone");
        }

        var log = Home.CreateOrOpen(Partition, wanted.TopicId, wanted.Config);
        var condition = Replica.Examine(log, image.LeaderEpoch);
        Remains = ReplicaRules.IsServed(condition.Fault, StandIn) ? null : condition;
        return Remains is null ? log : null;
    }
}
