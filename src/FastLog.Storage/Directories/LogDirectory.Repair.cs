using Microsoft.Extensions.Logging;

namespace FastLog.Storage;

/// <content>Logs that have less than they had. Whatever is taken out of one is kept in a
/// <see cref="StrayFolder"/>.</content>
public sealed partial class LogDirectory
{
    /// <summary>Whether it has lost its logs and kept its id, until <see cref="ExpectStored"/> names them.</summary>
    public bool WasEmptied => _storedLogs.AreUnknown;

    /// <summary>Notes logs that have had records here, although their folders are gone.</summary>
    public void ExpectStored(IEnumerable<ExistingPartition> logs) => Guarded(() => _storedLogs.Expect(logs));

    /// <summary>The logs that have had records here, whether their folders are there or not.</summary>
    public List<ExistingPartition> StoredPartitions() => _storedLogs.All;

    /// <summary>Such a log is not missed: it was deleted, lies elsewhere, or is made anew.</summary>
    public void ForgetStored(TopicPartition partition) => _storedLogs.Forget(partition);

    /// <summary>The same, and on the disk at once: for logs that may come back under the same topic id.</summary>
    public void ForgetStoredDurably(IEnumerable<TopicPartition> partitions) => Guarded(() =>
    {
        foreach (var partition in partitions)
        {
            _storedLogs.Forget(partition);
        }

        _storedLogs.TryAdd([]);
    });

    /// <summary>
    /// Opens a log with all its sound batches, although it ends before what it had promised. Its holes stay damaged.
    /// </summary>
    /// <param name="partition">Topic and number.</param>
    /// <param name="topicId">The topic's id.</param>
    /// <param name="config">The topic's settings.</param>
    /// <param name="keepsDoubted">False for a replica that can fetch from a leader: it sets aside what may be wrong
    /// although it passes every check (<see cref="LogDamage.DoubtedOffset"/>), and files that it may not open.</param>
    /// <exception cref="LogUnavailableException">The directory is offline or closed.</exception>
    /// <exception cref="DiskException">The disk is full, a file is refused, or the directory failed.</exception>
    public PartitionLog OpenWhatIsLeft(
        TopicPartition partition, Guid topicId, LogConfig config, bool keepsDoubted = true)
    {
        try
        {
            while (true)
            {
                var log = FindOrLoad(partition, topicId, config, acceptsShortEnd: true);
                if (keepsDoubted || log.Damage.DoubtedOffset is not { } offset)
                {
                    return log;
                }

                // Of two starts the lower one loses nothing, and the leader tells the right one.
                Mend(partition, log.Damage.HasLostStart
                    ? () => _logStarts.Set(partition, offset)
                    : () => SetAsideFrom(partition, topicId, offset));
            }
        }
        catch (DiskException refusal)
            when (refusal.IsRefused && !keepsDoubted && _files.DirectoryExists(PathOf(partition)))
        {
            _logger.LogWarning("{Partition} cannot be opened: kept as {Stray}", partition, SetAside(partition));
            return CreateOrOpen(partition, topicId, config);
        }
    }

    // Afterwards the log is closed, and is opened as after a crash.
    private void Mend(TopicPartition partition, Action change)
    {
        try
        {
            lock (LockOf(partition))
            {
                lock (_changeLock)
                {
                    if (IsOffline || Volatile.Read(ref _isDisposed))
                    {
                        throw new LogUnavailableException(partition);
                    }

                    if (_logs.TryRemove(partition, out var log))
                    {
                        // The copy that is set aside is to have what only the memory and the journal hold.
                        log.SyncFiles();
                        log.Abandon();
                        _journal?.Forget(log);
                    }

                    _unopened.TryRemove(partition, out _);
                    _foundSynced.TryRemove(partition, out _);
                    change();
                }
            }
        }
        catch (DiskException failure) when (!failure.IsOutOfSpace && !failure.IsRefused)
        {
            Fail(failure);
            throw;
        }
    }

    // Newest first, so that a crash leaves no hole.
    private void SetAsideFrom(TopicPartition partition, Guid topicId, long offset)
    {
        var store = new SegmentStore(this, PathOf(partition));
        var stray = new StrayFolder(_files, store.Directory, partition);
        UseReserve(() => new PartitionMetadataFile(_files, stray.FolderPath).Write(topicId));
        _logger.LogWarning(
            "{Partition}: the data removed from its damaged log is kept in {Stray}", partition, stray.FolderPath);
        foreach (var baseOffset in SegmentInventory.BasesOf(_files.ListFiles(store.Directory)).OrderDescending())
        {
            var path = store.PathOf(baseOffset, SegmentNames.Log);
            if (baseOffset >= offset)
            {
                stray.Move(path);
                store.DeleteFiles(baseOffset);
                store.SyncDirectory();
            }
            else
            {
                stray.MoveFrom(path, offset);
            }

            if (baseOffset <= offset)
            {
                break;
            }
        }
    }
}
