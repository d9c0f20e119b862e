using FastLog.Platform;
using FastLog.Records;
using Microsoft.Extensions.Logging;

namespace FastLog.Storage;

/// <content>The logs of a directory.</content>
public sealed partial class LogDirectory
{
    // The most that a deleted log's folder and its records in the journal wait. Both are gone within a minute.
    private const long ErasureDelayMsMax = 15_000;

    /// <summary>The partitions that lie in the directory, open or not, with the topic ids they were made for.</summary>
    public List<ExistingPartition> ExistingPartitions()
    {
        List<ExistingPartition> partitions = [];
        foreach (string name in _files.ListDirectories(DirectoryPath))
        {
            if (!TopicPartition.TryParse(name, out TopicPartition partition))
                continue;
            Guid? topicId = ReadTopicId(PathOf(partition));
            // Opening the log asks for it again.
            _unopened.TryUpdate(partition, topicId, null);
            partitions.Add(new ExistingPartition(partition, topicId));
        }
        return partitions;
    }

    // Damage here is the one partition's: opening it will say so, and the others are served.
    private Guid? ReadTopicId(string path) => new PartitionMetadataFile(_files, path).ReadOrEmpty();

    /// <summary>The open log of a partition; null when it is not open.</summary>
    public PartitionLog? Find(TopicPartition partition) => _logs.GetValueOrDefault(partition);

    /// <summary>Opens a partition's log, recovering it if need be, or makes an empty one.</summary>
    /// <param name="partition">Topic and number.</param>
    /// <param name="topicId">The topic's id; written into a new directory, compared with an old one's.</param>
    /// <param name="config">The topic's settings.</param>
    /// <exception cref="LogDirectoryException">The directory on disk is that of another topic of the same name.</exception>
    /// <exception cref="LogCorruptException">Durable data is damaged.</exception>
    /// <exception cref="LogUnavailableException">The directory is offline or closed.</exception>
    /// <exception cref="DiskException">The disk is full, or failed and the directory is offline.</exception>
    public PartitionLog CreateOrOpen(TopicPartition partition, Guid topicId, LogConfig config) =>
        FindOrLoad(partition, topicId, config, acceptsShortEnd: false);

    internal PartitionLog FindOrLoad(TopicPartition partition, Guid topicId, LogConfig config, bool acceptsShortEnd)
    {
        ArgumentNullException.ThrowIfNull(config);
        return Find(partition)
            ?? RunOpening(partition, () => Find(partition) ?? Load(partition, topicId, config, acceptsShortEnd));
    }

    /// <summary>Opens files of a partition under its lock, which the directory's stop waits for.</summary>
    internal T RunOpening<T>(TopicPartition partition, Func<T> open)
    {
        try
        {
            lock (LockOf(partition))
            {
                if (IsOffline || Volatile.Read(ref _isDisposed))
                    throw new LogUnavailableException(partition);
                return open();
            }
        }
        catch (DiskException failure)
        {
            Report(failure);
            throw;
        }
    }

    /// <summary>
    /// Deletes a partition's log, open or not: gone at once, and its bytes within a minute.
    /// A partition that is not there is no error.
    /// </summary>
    /// <exception cref="DiskException">The directory failed and is offline.</exception>
    public ValueTask DeleteAsync(TopicPartition partition)
    {
        lock (LockOf(partition))
            DeleteLocked([partition]);
        return ValueTask.CompletedTask;
    }

    /// <summary>The same for many, with as few writes as for one.</summary>
    /// <exception cref="DiskException">The directory failed and is offline.</exception>
    public void DeleteAll(IReadOnlyCollection<TopicPartition> partitions) => DeleteAll(partitions, kept: null);

    private void DeleteAll(IReadOnlyCollection<TopicPartition> partitions, Dictionary<TopicPartition, KeptLog>? kept)
    {
        ArgumentNullException.ThrowIfNull(partitions);
        // Always in the same order; nobody else has more than one of them.
        foreach (Lock opening in _partitionLocks)
            opening.Enter();
        try
        {
            DeleteLocked(partitions, kept);
        }
        finally
        {
            foreach (Lock opening in _partitionLocks)
                opening.Exit();
        }
    }

    /// <summary>Closes the files of segments that were not used since the last call. For the broker's scheduler.</summary>
    public void CloseIdleFiles() => _resources.OpenFiles.CloseIdle();

    /// <summary>
    /// Renames the directory of a partition that is not open to <c>topic-partition.uuidhex-stray</c>: it is served no
    /// more and nothing of it is lost.
    /// </summary>
    /// <returns>The directory's new name.</returns>
    /// <exception cref="DiskException">The directory failed and is offline.</exception>
    public string SetAside(TopicPartition partition)
    {
        var stray = StrayFolder.NewName(partition, _unopened.GetValueOrDefault(partition) ?? Guid.Empty);
        try
        {
            lock (LockOf(partition))
            {
                lock (_changeLock)
                {
                    Invariant.Check(!_logs.ContainsKey(partition), "an open log is not set aside");
                    Space.UseReserve(() => _files.Rename(PathOf(partition), Path.Combine(DirectoryPath, stray)));
                    _files.SyncDirectory(DirectoryPath);
                    _unopened.TryRemove(partition, out _);
                    _unreplayed.TryRemove(partition, out _);
                    Checkpoints.Remove(partition);
                }
            }
        }
        catch (DiskException failure) when (!failure.IsOutOfSpace)
        {
            Fail(failure);
            throw;
        }

        return stray;
    }

    /// <summary>Closes a log and changes its files. It is next opened as after a crash.</summary>
    internal void Mend(TopicPartition partition, Action change)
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
                        log.Commits.SyncFiles();
                        log.Abandon();
                        _journal?.Forget(log.Commits);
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

    /// <summary>Makes a log of another directory one of this. Both actions run under the source's locks.</summary>
    internal void TakeOver(PartitionLog log, LogDirectory source, Action switchFiles, Action onMoved)
    {
        var partition = log.Partition;

        // A move takes these locks of its source only, so two opposite moves do not wait for each other.
        using var opening = source.LockOf(partition).EnterScope();
        using var changing = source._changeLock.EnterScope();
        if (source.Find(partition) != log || IsOffline)
        {
            throw new LogUnavailableException(partition);
        }

        // Before it moves: a failure from then on is its failure too.
        _logs[partition] = log;
        DiskThreadCheck.NoteMove(source.Disk, Disk);
        try
        {
            switchFiles();
        }
        catch
        {
            _logs.TryRemove(partition, out _);
            throw;
        }

        source._logs.TryRemove(partition, out _);
        try
        {
            source.RemoveFolders(kept: null, (partition, null, log.Config.FileDeleteDelayMs));
            new MovedFromFile(_files, PathOf(partition)).DeleteUnsynced();
        }
        catch (DiskException failure)
        {
            // The log is here all the same, and the next start deletes the old folder.
            source.FailAnywhere(failure);
        }
        catch (Exception failure)
        {
            source.FailAnywhere(failure);
            throw;
        }
        finally
        {
            // Last, so that whoever waits for the end of the move finds one folder.
            onMoved();
        }
    }

    private PartitionLog Load(TopicPartition partition, Guid topicId, LogConfig config, bool acceptsShortEnd)
    {
        if (_prepared.TryRemove(partition, out PreparedLog? prepared))
            return _logs[partition] = OpenPrepared(prepared, config);
        string path = PathOf(partition);
        bool isExisting = _unopened.TryGetValue(partition, out Guid? knownId) || _files.DirectoryExists(path);
        if (isExisting && _unreplayed.TryGetValue(partition, out var refusal))
        {
            throw refusal;
        }

        if (!isExisting)
        {
            _unreplayed.TryRemove(partition, out _);
            Space.RequireReserve();
            Checkpoints.Remove(partition);
            _files.CreateDirectory(path);
            lock (_rootLock)
                _rootIsDirty = true;
        }
        Guid id = ClaimTopicId(path, knownId, topicId);
        bool isClean = WasCleanShutdown && _unopened.ContainsKey(partition);
        var request = Checkpoints.RequestFor(partition, id, config, isClean) with { AcceptsShortEnd = acceptsShortEnd };
        var store = new SegmentStore(_resources, path);
        LoadedLog? loaded = null;
        // Only the first attempt finds it synced: one that met a full disk may have changed it.
        void Attempt()
        {
            var isSynced = _foundSynced.TryRemove(partition, out _) && isExisting;
            loaded = new LogLoader(store, partition, config, request with { IsSynced = isSynced }).Load();
        }

        if (isExisting)
            Space.UseReserve(Attempt);
        else
            Attempt();
        if (acceptsShortEnd)
        {
            Checkpoints.Lower(partition, loaded!.LogEndOffset);
        }

        PartitionLog log = new(this, partition, id, store, config, loaded!);
        log.Damage.NoteAge(Checkpoints.CommittedEpochs.AgeOf(log.Set, request.PromisedEnd));
        if (log.LogStartOffset > request.NotedStart)
            log.Damage.ReportLostStart(request.NotedStart.Value, log.LogStartOffset);
        _unopened.TryRemove(partition, out _);
        _logs[partition] = log;
        return log;
    }

    private Guid ClaimTopicId(string path, Guid? knownId, Guid topicId)
    {
        PartitionMetadataFile metadata = new(_files, path);
        Guid? found = knownId ?? ReadTopicId(metadata);
        if (found is { } id && UuidText.IsMisspelling(id, topicId))
        {
            _logger.LogWarning(
                "{Path}: one character of the topic id is wrong. The broker rewrites the file with the correct id",
                metadata.FilePath);
            found = null;
        }

        if (found is null)
            metadata.Write(topicId);
        else if (found != topicId && topicId != Guid.Empty)
            throw new LogDirectoryException(path, "the directory belongs to another topic of the same name");
        return found ?? topicId;
    }

    // What names the topic here is the directory, and the cluster's metadata knows the id of that name.
    private Guid? ReadTopicId(PartitionMetadataFile metadata)
    {
        string problem = "the file contains no topic id";
        try
        {
            Guid? found = metadata.Read();
            if (found is not null || !metadata.Exists)
                return found;
        }
        catch (CheckpointFormatException damage)
        {
            problem = damage.Problem;
        }
        _logger.LogWarning("{Path}: {Problem}. The broker rewrites the file", metadata.FilePath, problem);
        return null;
    }

    private void DeleteLocked(
        IReadOnlyCollection<TopicPartition> partitions, Dictionary<TopicPartition, KeptLog>? kept = null)
    {
        try
        {
            lock (_changeLock)
            {
                RemoveFolders(kept, [.. partitions.Select(partition =>
                {
                    if (_logs.TryRemove(partition, out PartitionLog? log))
                        log.Abandon();
                    return (partition, log, log?.Config.FileDeleteDelayMs ?? _options.FileDeleteDelayMs);
                })]);
            }
        }
        catch (DiskException failure) when (!failure.IsOutOfSpace)
        {
            Fail(failure);
            throw;
        }
    }

    // A log is null when it was not open, or the journal has forgotten it already.
    private void RemoveFolders(
        Dictionary<TopicPartition, KeptLog>? kept,
        params (TopicPartition Partition, PartitionLog? Log, long DelayMs)[] folders)
    {
        List<(string Path, PartitionLog? Log, long DelayMs, KeptLog? Kept)> renamed = [];
        foreach ((TopicPartition partition, PartitionLog? log, long delayMs) in folders)
        {
            _unopened.TryRemove(partition, out _);
            Checkpoints.StoredLogs.Forget(partition);
            _foundSynced.TryRemove(partition, out _);
            string path = PathOf(partition);
            if (IsOffline || !_files.DirectoryExists(path))
                continue;
            var keptLog = kept?.GetValueOrDefault(partition);
            string deleted = Path.Combine(
                DirectoryPath, keptLog?.Folder ?? DeletedDirectoryName.Of(partition, NodeEnvironment.Current.NewId()));
            Space.UseReserve(() => _files.Rename(path, deleted));
            _unreplayed.TryRemove(partition, out _);
            renamed.Add((deleted, log, delayMs, keptLog));
        }
        if (renamed.Count == 0)
            return;
        _files.SyncDirectory(DirectoryPath);
        // A log of the same name made later must not be given their journaled bytes.
        _journal?.Forget(renamed.Select(folder => folder.Log?.Commits).OfType<LogCommits>());
        _journal?.HurryClearing(ErasureDelayMsMax);
        foreach ((string path, var log, long delayMs, var keptLog) in renamed)
        {
            // Before anything else is written: a full disk finds its room here.
            if (keptLog is null || !Kept.TryAdd(keptLog))
                Space.Removal.Add(path, Math.Min(delayMs, ErasureDelayMsMax), log?.SizeInBytes ?? 0);
        }
        Checkpoints.Drop(folders.Select(folder => folder.Partition));
    }

    private Lock LockOf(TopicPartition partition) => _partitionLocks[(uint)partition.GetHashCode() % PartitionLocksCount];

    internal string PathOf(TopicPartition partition) => Path.Combine(DirectoryPath, partition.ToString());
}
