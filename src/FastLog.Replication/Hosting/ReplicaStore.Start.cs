using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Replication.Hosting;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication.Partitions;

/// <summary>What becomes of a partition's directory found at start.</summary>
public enum StoredReplicaFate
{
    /// <summary>Its topic is there: it will be opened.</summary>
    Keep,

    /// <summary>Its topic was removed by this cluster, or it was reassigned: the directory is removed.</summary>
    Delete,

    /// <summary>Nobody knows its topic: it is renamed out of the way and kept for people to look at.</summary>
    Stray,
}

/// <content>The start, which borrows the disks.</content>
public sealed partial class ReplicaStore
{
    // They need no preparing, which would sync the whole file system. Empty after the start.
    private HashSet<TopicPartition> _foundAtStart = [];

    /// <summary>Takes stock of all directories, and puts away what is not to be kept.</summary>
    /// <param name="fateOf">What becomes of a partition of a topic id.</param>
    /// <param name="directoryOf">Where the metadata has a partition, which decides between two copies.</param>
    /// <param name="hasTopic">Whether a topic id is in use.</param>
    /// <param name="keepingOf">How a partition of a deleted topic is kept; null if it is not.</param>
    public void Load(
        Func<TopicPartition, Guid?, StoredReplicaFate> fateOf,
        Func<TopicPartition, Guid> directoryOf,
        Func<Guid, bool> hasTopic,
        Func<TopicPartition, Guid, LogKeeping?> keepingOf)
    {
        HashSet<(LogDirectory, TopicPartition)> kept = [];
        var found = directories
            .SelectMany(ListLogs, (directory, existing) => (Directory: directory, Existing: existing))
            .Where(found => found.Existing.Partition != new TopicPartition(InternalTopics.ClusterMetadata, 0))
            .OrderBy(found => found.Directory.DirectoryId == directoryOf(found.Existing.Partition) ? 0 : 1);
        foreach (var (directory, (partition, topicId)) in found)
        {
            var fate = fateOf(partition, topicId);
            if (topicId is { } id && keepingOf(partition, id) is { } keeping)
            {
                kept.Add((directory, partition));
                ChangesOf(directory).Delete(partition, isReassigned: false, keeping);
            }
            else if (fate == StoredReplicaFate.Delete)
            {
                logger.LogInformation(
                    "Deleting {Partition} in {Directory}: its topic was deleted, or it has moved to other brokers",
                    partition,
                    directory.DirectoryPath);
                ChangesOf(directory).Delete(partition, isReassigned: true);
            }
            else
            {
                Settle(directory, partition, fate);
            }
        }

        foreach (var directory in directories)
        {
            using var access = directory.Disk.Borrow();
            List<TopicPartition> unwanted = [];
            // One that was on its way here has its log in a directory that is not.
            foreach (var (partition, topicId) in directory.StoredPartitions().Concat(directory.ArrivingPartitions()))
            {
                // Its log is yet to be checked against what is noted of it.
                if (kept.Contains((directory, partition)))
                {
                    continue;
                }

                var home = _homes.GetValueOrDefault(partition);
                if (home is null
                    && (fateOf(partition, topicId) == StoredReplicaFate.Keep || hasTopic(topicId ?? Guid.Empty)))
                {
                    _missing[partition] = (topicId, directory);
                }
                else if (home != directory)
                {
                    unwanted.Add(partition);
                }
            }

            if (unwanted.Count > 0)
            {
                directory.ForgetStoredDurably(unwanted);
            }

            Prepare(directory, ChangesOf(directory).Take());
        }

        _foundAtStart = [.. _homes.Keys];
    }

    /// <summary>
    /// Does the openings of the start: those of different directories side by side, and so many at a time in each as
    /// num.recovery.threads.per.data.dir says. From then on the executors do all changes.
    /// </summary>
    public void OpenAll()
    {
        var rounds = directories.Select(directory => (Home: directory, Round: ChangesOf(directory).Take())).ToList();
        NodeEnvironment.Current.ForEach(rounds, one =>
        {
            using var access = one.Home.Disk.Borrow();
            Prepare(one.Home, one.Round);
        });
        _foundAtStart = [];

        var openings = rounds.SelectMany(one => one.Round.Openings.Values).ToList();
        var shares = Enumerable.Range(0, openings.Count)
            .GroupBy(index => openings[index].Home)
            .Select(share => new ParallelOpening.Share(share.Key.DirectoryPath, [.. share]));
        ParallelOpening.Run([.. shares], threadsPerDirectory, index => OpenHere(openings[index]), time, logger);
        lock (_lock)
        {
            _isRunning = true;
        }

        StartChanges();
    }

    private static PartitionLog? OpenHere(LogOpening opening)
    {
        using var access = opening.Home.Disk.Borrow();
        opening.Run();
        return opening.Log;
    }

    private static List<ExistingPartition> ListLogs(LogDirectory directory)
    {
        using var access = directory.Disk.Borrow();
        return directory.ExistingPartitions();
    }

    private void Settle(LogDirectory directory, TopicPartition partition, StoredReplicaFate fate)
    {
        using var access = directory.Disk.Borrow();
        using var otherAccess = (HomeOf(partition) ?? directory).Disk.Borrow();
        if (fate == StoredReplicaFate.Keep && !_homes.ContainsKey(partition))
        {
            Add(partition, directory);
        }
        else if (fate == StoredReplicaFate.Keep && FindRemains(partition, directory) is { } remains)
        {
            logger.LogInformation(
                "Deleting the old copy of {Partition} in {Directory}: the replica has moved to another log directory",
                partition,
                remains.DirectoryPath);
            DeleteLogs(remains, [partition]);
        }
        else
        {
            var reason = fate == StoredReplicaFate.Keep
                ? "also exists in another log directory, and that copy is served"
                : "belongs to no known topic, or is not assigned to this broker";
            logger.LogWarning(
                "{Partition} {Reason}: kept as {Stray}", partition, reason, directory.SetAside(partition));
        }
    }

    // A stop between the two steps that end a move leaves the log in both directories.
    private LogDirectory? FindRemains(TopicPartition partition, LogDirectory other)
    {
        var home = _homes[partition];
        if (home.HasMovedFrom(partition, other.DirectoryId))
        {
            return other;
        }

        if (!other.HasMovedFrom(partition, home.DirectoryId))
        {
            return null;
        }

        MoveTo(partition, other);
        return home;
    }
}
