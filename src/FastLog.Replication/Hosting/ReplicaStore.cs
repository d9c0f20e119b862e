using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Replication.Hosting;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication.Partitions;

/// <summary>
/// In which log directory each replica of this broker lies. That changes in memory at once, and the disks follow
/// through their <see cref="DirectoryChanges"/>. Thread-safe; only the start waits for a disk.
/// </summary>
/// <param name="directories">The directories that could be opened.</param>
/// <param name="areAllOpen">Whether those are all that are configured.</param>
/// <param name="threadsPerDirectory">How many threads open the logs of one directory.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">Where progress and removals are told.</param>
public sealed partial class ReplicaStore(
    IReadOnlyList<LogDirectory> directories,
    bool areAllOpen,
    int threadsPerDirectory,
    TimeProvider time,
    ILogger logger)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<TopicPartition, LogDirectory> _homes = [];
    private readonly Dictionary<TopicPartition, LogDirectory> _announced = [];
    private readonly Dictionary<TopicPartition, (Guid? TopicId, LogDirectory Directory)> _missing = [];
    private readonly Dictionary<LogDirectory, int> _replicasCounts = directories.ToDictionary(home => home, _ => 0);

    /// <summary>The directories that could be opened.</summary>
    public IReadOnlyList<LogDirectory> Directories => directories;

    /// <summary>Which directories get a new replica only when no other is online.</summary>
    public Func<LogDirectory, bool> IsCordoned { get; set; } = _ => false;

    /// <summary>Which directories the cluster knows to be slow, by their ids.</summary>
    public Func<Guid, bool> IsAiling { get; set; } = _ => false;

    /// <summary>Whether new replicas avoid a directory, and answers do not wait for it.</summary>
    public bool IsSlow(DiskExecutor disk) => IsSlow(directories.First(directory => directory.Disk == disk).DirectoryId);

    /// <summary>The same for a directory of any broker. This one needs no other node to know of its own.</summary>
    public bool IsSlow(Guid directoryId) => IsAiling(directoryId) || Find(directoryId)?.Disk.StandsStill() == true;

    /// <summary>The directory that a replica lies in, or is to be made in.</summary>
    /// <param name="partition">Topic and number.</param>
    /// <param name="topicId">The topic's id.</param>
    /// <param name="directoryId">The directory that the metadata has it in. If none, this broker chooses.</param>
    /// <exception cref="LogCorruptException">Its folder is gone.</exception>
    /// <exception cref="LogUnavailableException">Its directory is offline, or may be: an empty log in its place would
    /// hide what it holds.</exception>
    public LogDirectory Place(TopicPartition partition, Guid topicId, Guid directoryId)
    {
        lock (_lock)
        {
            if (!_homes.TryGetValue(partition, out var home))
            {
                if (_missing.TryGetValue(partition, out var missing) && (missing.TopicId ?? topicId) == topicId)
                {
                    throw new LogCorruptException(
                        Path.Combine(missing.Directory.DirectoryPath, partition.ToString()), "the folder is gone");
                }

                home = IsOpenChoice(directoryId) && areAllOpen ? Choose(partition) : Find(directoryId);
                Add(partition, home ?? throw new LogUnavailableException(partition));
            }

            return home;
        }
    }

    /// <summary>Whether a replica lay in a directory that is none of this broker's, and lies in none of them.</summary>
    /// <param name="partition">Topic and number.</param>
    /// <param name="directoryId">The directory that the metadata has it in.</param>
    public bool IsGoneWithItsDirectory(TopicPartition partition, Guid directoryId) =>
        areAllOpen && !IsOpenChoice(directoryId) && Find(directoryId) is null && HomeOf(partition) is null;

    /// <summary>The directory in which a lost replica goes on: where the rest of it lies, else the emptiest.</summary>
    /// <exception cref="LogUnavailableException">No directory is online.</exception>
    public LogDirectory PlaceAnew(TopicPartition partition)
    {
        lock (_lock)
        {
            ForgetMissing(partition);
            if (!_homes.TryGetValue(partition, out var home))
            {
                Add(partition, home = Choose(partition));
            }

            return home;
        }
    }

    /// <summary>The directory that a replica lies in; null when there is none.</summary>
    public LogDirectory? HomeOf(TopicPartition partition)
    {
        lock (_lock)
        {
            return _homes.GetValueOrDefault(partition);
        }
    }

    /// <summary>Id of the directory to tell the controller for a replica: where it lies, or is about to; null when
    /// there is none.</summary>
    public Guid? DirectoryOf(TopicPartition partition)
    {
        lock (_lock)
        {
            return (_announced.GetValueOrDefault(partition) ?? _homes.GetValueOrDefault(partition))?.DirectoryId;
        }
    }

    /// <summary>A replica is about to move to a directory; null: it stays after all.</summary>
    public void Announce(TopicPartition partition, LogDirectory? destination)
    {
        lock (_lock)
        {
            if (destination is null)
            {
                _announced.Remove(partition);
            }
            else
            {
                _announced[partition] = destination;
            }
        }
    }

    /// <summary>A replica has moved.</summary>
    public void MoveTo(TopicPartition partition, LogDirectory destination)
    {
        lock (_lock)
        {
            _replicasCounts[_homes[partition]]--;
            _replicasCounts[destination]++;
            _homes[partition] = destination;
            _announced.Remove(partition);
        }
    }

    /// <summary>The high watermark that was last written down for a replica; 0 for none.</summary>
    public long HighWatermarkOf(TopicPartition partition)
    {
        lock (_lock)
        {
            return _homes.TryGetValue(partition, out var home) ? home.CheckpointedHighWatermark(partition)
                : _missing.TryGetValue(partition, out var missing) ? missing.Directory.HighWatermarkOfAbsent(partition)
                : 0;
        }
    }

    /// <summary>Forgets a replica, and has its log deleted with the next <see cref="StartChanges"/>.</summary>
    /// <param name="partition">Topic and number.</param>
    /// <param name="isReassigned">Whether it has moved to other brokers.</param>
    /// <param name="keeping">Has the log kept for a restore of its topic; null for not.</param>
    public void Delete(TopicPartition partition, bool isReassigned, LogKeeping? keeping = null)
    {
        lock (_lock)
        {
            if (!isReassigned)
            {
                ForgetMissing(partition);
            }

            _announced.Remove(partition);
            if (_homes.Remove(partition, out var home))
            {
                _replicasCounts[home]--;

                // A move may be taking it into a directory that it holds.
                foreach (var directory in directories.Where(one => one == home || ChangesOf(one).Holds(partition)))
                {
                    ChangesOf(directory).Delete(partition, isReassigned, keeping);
                }
            }
        }
    }

    /// <summary>Nobody counts any more on what an earlier replica had here.</summary>
    public void ForgetMissing(TopicPartition partition)
    {
        lock (_lock)
        {
            if (_missing.Remove(partition, out var missing))
            {
                ChangesOf(missing.Directory).Forget(partition);
            }
        }
    }

    private static bool IsOpenChoice(Guid directoryId) =>
        directoryId == DirectoryIds.Unassigned || directoryId == DirectoryIds.Migrating;

    private void Add(TopicPartition partition, LogDirectory home)
    {
        _homes.Add(partition, home);
        _replicasCounts[home]++;
    }

    private LogDirectory? Find(Guid directoryId) =>
        directories.FirstOrDefault(directory => directory.DirectoryId == directoryId);

    private LogDirectory Choose(TopicPartition partition) =>
        directories.Where(home => !home.IsOffline)
            .MinBy(home => (IsCordoned(home), IsSlow(home.DirectoryId), _replicasCounts[home]))
        ?? throw new LogUnavailableException(partition);
}
