using System.Diagnostics.CodeAnalysis;
using FastLog.Platform;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication.Partitions;

/// <content>The disks follow, each at its own pace.</content>
public sealed partial class ReplicaStore
{
    private readonly Dictionary<LogDirectory, DirectoryChanges> _changes = [];
    private bool _isRunning;

    /// <summary>A directory has ended a round in which it opened logs.</summary>
    public event Action? Opened;

    /// <summary>A round has failed for another reason than its disk.</summary>
    public event Action<Exception>? Broken;

    /// <summary>For each disk, when it has done all that was started.</summary>
    public List<(DiskExecutor Disk, Task Done)> Pending =>
        [.. directories.Select(directory => (directory.Disk, ChangesOf(directory).Done))];

    /// <summary>Has a log opened or made with the next <see cref="StartChanges"/>.</summary>
    public void Open(LogOpening opening) => ChangesOf(opening.Home).Open(opening);

    /// <summary>Hands the disks all openings and deletions since the last call.</summary>
    public void StartChanges()
    {
        lock (_lock)
        {
            foreach (var directory in _isRunning ? directories : [])
            {
                ChangesOf(directory).Start();
            }
        }
    }

    /// <summary>Leaves all later changes to the next start.</summary>
    public void Stop()
    {
        lock (_lock)
        {
            _isRunning = false;
        }
    }

    /// <summary>Keeps directories from deleting or opening a name until <see cref="Release"/>; all or none.</summary>
    public bool TryHold(TopicPartition partition, LogDirectory[] wanted)
    {
        var held = Array.FindAll(wanted, directory => ChangesOf(directory).TryHold(partition));
        if (held.Length < wanted.Length)
        {
            Release(partition, held);
        }

        return held.Length == wanted.Length;
    }

    public void Release(TopicPartition partition, LogDirectory[] held)
    {
        Array.ForEach(held, directory => ChangesOf(directory).Release(partition));
        StartChanges();
    }

    /// <summary>Whether a replica's copy is taking its place, so that nobody knows where it will lie.</summary>
    public bool IsSwitching(TopicPartition partition) =>
        HomeOf(partition) is { } home && ChangesOf(home).Holds(partition);

    private DirectoryChanges ChangesOf(LogDirectory directory)
    {
        lock (_lock)
        {
            return _changes.GetValueOrDefault(directory)
                ?? (_changes[directory] = new DirectoryChanges(round => RunAsync(directory, round)));
        }
    }

    [SuppressMessage("Design", "CA1031", Justification = "The failure ends the node.")]
    private async Task RunAsync(LogDirectory directory, DirectoryChanges.Round round)
    {
        LogOpening[] openings = [.. round.Openings.Values];
        var taken = -1;
        try
        {
            await directory.Disk.RunAsync(DiskClass.Replica, () => Prepare(directory, round)).ConfigureAwait(false);

            // Followers and coordinators need threads of this class too.
            var threadsMax = Math.Min(threadsPerDirectory, DiskExecutor.ClassThreadsMax / 2);
            await Task.WhenAll(openings.Take(threadsMax).Select(_ => directory.Disk.RunAsync(DiskClass.Replica, Work)))
                .ConfigureAwait(false);
            if (openings.Length > 0)
            {
                Opened?.Invoke();
            }
        }
        catch (Exception failure)
        {
            Broken?.Invoke(failure);
        }

        void Work()
        {
            while (Interlocked.Increment(ref taken) is var next && next < openings.Length)
            {
                openings[next].Run();
            }
        }
    }

    /// <summary>Does the part of a round in which logs share their syncs.</summary>
    private void Prepare(LogDirectory directory, DirectoryChanges.Round round)
    {
        if (round.Forgotten.Count > 0)
        {
            directory.ForgetStoredDurably(round.Forgotten);
        }

        if (round.Keepings.Count > 0)
        {
            directory.PutAway([.. round.Keepings.Values.SelectMany(keeping => keeping.Examine(directory))]);
        }

        if (round.Deletions.Count > 0)
        {
            var moved = round.Deletions.ContainsValue(true)
                ? directory.StoredPartitions().FindAll(log => round.Deletions.GetValueOrDefault(log.Partition))
                : [];
            DeleteLogs(directory, [.. round.Deletions.Keys]);
            NoteMoved(directory, moved);
        }

        var absent = round.Openings.Values.Where(opening => !_foundAtStart.Contains(opening.Partition)).ToList();
        try
        {
            directory.BringBack(
                absent.Where(one => one.FormerIds.Count > 0).Select(one => (one.Wanted, one.FormerIds)));
        }
        catch (DiskException)
        {
            // Each opening tries again, and reports what stops it.
        }

        directory.Prepare([.. absent.Where(opening => opening.FormerIds.Count == 0).Select(opening => opening.Wanted)]);
    }

    // Metadata from a backup may have them here again, and then they must not pass for new and empty ones.
    private void NoteMoved(LogDirectory directory, List<ExistingPartition> moved)
    {
        lock (_lock)
        {
            // These have come back meanwhile.
            moved.RemoveAll(log => _homes.ContainsKey(log.Partition));
            moved.ForEach(log => _missing[log.Partition] = (log.TopicId, directory));
        }

        if (moved.Count > 0)
        {
            directory.ExpectStored(moved);
        }
    }

    // After a failure the next start deletes them.
    private void DeleteLogs(LogDirectory directory, TopicPartition[] partitions)
    {
        try
        {
            directory.DeleteAll(partitions);
        }
        catch (IOException exception)
        {
            logger.LogError(
                exception,
                "Could not delete the logs of {Partition} and {Count} other partition(s) in {Directory}",
                partitions[0],
                partitions.Length - 1,
                directory.DirectoryPath);
        }
    }
}
