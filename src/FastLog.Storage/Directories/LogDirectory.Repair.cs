using Microsoft.Extensions.Logging;

namespace FastLog.Storage;

/// <content>Logs that have less than they had. Whatever is taken out of one is kept in a
/// <see cref="StrayFolder"/>.</content>
public sealed partial class LogDirectory
{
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
    /// Opens a damaged log without its damaged segments and those behind them, for a replica that fetches them from
    /// others. The log is closed first if it is open.
    /// </summary>
    /// <param name="partition">Topic and number.</param>
    /// <param name="topicId">The topic's id.</param>
    /// <param name="config">The topic's settings.</param>
    /// <exception cref="LogUnavailableException">The directory is offline or closed.</exception>
    /// <exception cref="DiskException">The disk is full, or failed and the directory is offline.</exception>
    public PartitionLog OpenSoundPart(TopicPartition partition, Guid topicId, LogConfig config)
    {
        StrayFolder? stray = null;
        if (Find(partition) is { } open)
        {
            Mend(partition, () => DropSegments(partition, open.Damage.Offset ?? long.MaxValue, ref stray));
        }

        while (true)
        {
            long from;
            try
            {
                var log = CreateOrOpen(partition, topicId, config);
                if (log.Damage.Offset is not { } damaged)
                {
                    return log;
                }

                from = damaged;
            }
            catch (LogCorruptException)
            {
                from = long.MaxValue;
            }
            catch (DiskException refusal) when (refusal.IsRefused && _files.DirectoryExists(PathOf(partition)))
            {
                _logger.LogWarning("{Partition} cannot be opened: kept as {Stray}", partition, SetAside(partition));
                return CreateOrOpen(partition, topicId, config);
            }

            Mend(partition, () => DropSegments(partition, from, ref stray));
        }
    }

    /// <summary>
    /// Opens a damaged log with all that can be read of it, for a replica that is to lead though it lacks records.
    /// </summary>
    /// <param name="partition">Topic and number.</param>
    /// <param name="topicId">The topic's id.</param>
    /// <param name="config">The topic's settings.</param>
    /// <exception cref="LogUnavailableException">The directory is offline or closed.</exception>
    /// <exception cref="DiskException">The disk is full, a file is refused, or the directory failed.</exception>
    public PartitionLog OpenWhatIsLeft(TopicPartition partition, Guid topicId, LogConfig config)
    {
        try
        {
            return CreateOrOpen(partition, topicId, config);
        }
        catch (LogCorruptException)
        {
            Mend(partition, () =>
            {
                var newest = SegmentsOf(partition).LastOrDefault(-1);
                if (newest >= 0)
                {
                    NewStray(partition).Copy(SegmentNames.PathOf(PathOf(partition), newest, SegmentNames.Log), 0);
                    _files.DeleteFile(SegmentNames.PathOf(PathOf(partition), newest, SegmentNames.Truncated));
                }

                // Recovery then takes the damage for a torn write, and cuts there.
                LowerOffsets(partition, Math.Max(newest, 0));
            });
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

    // The segment that holds the offset goes, and all behind it; newest first, so that a crash leaves no hole.
    private void DropSegments(TopicPartition partition, long offset, ref StrayFolder? stray)
    {
        var bases = SegmentsOf(partition);
        var first = Math.Max(0, bases.FindLastIndex(baseOffset => baseOffset <= offset));
        LowerOffsets(partition, first > 0 ? bases[first] : 0);
        var store = new SegmentStore(this, PathOf(partition));
        for (var i = bases.Count - 1; i >= first; i--)
        {
            (stray ??= NewStray(partition)).Move(store.PathOf(bases[i], SegmentNames.Log));
            store.DeleteFiles(bases[i]);
            store.SyncDirectory();
        }

        // Last, so that a crash on the way does not forget the damage.
        store.List.Delete();
        if (first == 0 && _logStarts.FindLowest(partition) is { } start)
        {
            _logStarts.Set(partition, start);
        }
    }

    private StrayFolder NewStray(TopicPartition partition)
    {
        var stray = new StrayFolder(_files, PathOf(partition), partition);
        _logger.LogWarning(
            "{Partition}: the data removed from its damaged log is kept in {Stray}", partition, stray.FolderPath);
        return stray;
    }

    private List<long> SegmentsOf(TopicPartition partition)
    {
        List<long> bases = [];
        foreach (var name in _files.ListFiles(PathOf(partition)))
        {
            if (SegmentNames.TryParse(name, SegmentNames.Log, out var baseOffset))
            {
                bases.Add(baseOffset);
            }
        }

        bases.Sort();
        return bases;
    }
}
