using System.Collections.Concurrent;
using FastLog.Platform;
using FastLog.Records;

namespace FastLog.Storage;

/// <content>Logs that come here from another directory of the node: see <see cref="FutureLog"/>.</content>
public sealed partial class LogDirectory
{
    private readonly ConcurrentDictionary<TopicPartition, FutureLog> _futures = new();

    /// <summary>The logs that are on their way here.</summary>
    public ICollection<FutureLog> Futures => _futures.Values;

    /// <summary>Whether a partition's name is short enough for a move, which makes it longer for a while.</summary>
    public static bool CanMove(TopicPartition partition) => FutureDirectoryName.Fits(partition);

    /// <summary>The partitions that were on their way here when the broker stopped, with their topics' ids.</summary>
    public IReadOnlyList<ExistingPartition> ArrivingPartitions()
    {
        List<ExistingPartition> arriving = [];
        foreach (var name in _files.ListDirectories(DirectoryPath))
        {
            if (FutureDirectoryName.TryParse(name, out var partition) && !_futures.ContainsKey(partition))
            {
                arriving.Add(new ExistingPartition(partition, ReadTopicId(Path.Combine(DirectoryPath, name))));
            }
        }

        return arriving;
    }

    /// <summary>Deletes what is left here of an earlier move of a partition.</summary>
    public void ForgetArriving(TopicPartition partition) => Guarded(() =>
    {
        foreach (var name in _files.ListDirectories(DirectoryPath))
        {
            if (FutureDirectoryName.TryParse(name, out var arriving) && arriving == partition)
            {
                Discard(partition, Path.Combine(DirectoryPath, name));
            }
        }
    });

    /// <summary>
    /// Begins to move a log of another directory here. What is left of an earlier move of it goes. A start finds the
    /// move from here on.
    /// </summary>
    /// <exception cref="LogUnavailableException">The directory is offline or closed.</exception>
    /// <exception cref="DiskException">The disk is full; or it failed and the directory is offline.</exception>
    public FutureLog BeginMove(PartitionLog log)
    {
        ArgumentNullException.ThrowIfNull(log);
        Invariant.Check(log.Set.Home != this, "a log moves to another directory");
        ForgetArriving(log.Partition);

        // A start that finds the copy's folder without the log's takes the log for lost.
        var source = (LogDirectory)log.Set.Home;
        log.Set.Store.BeforeLock();
        source.Guarded(source.SyncRootIfDirty);
        try
        {
            lock (LockOf(log.Partition))
            {
                if (IsOffline || Volatile.Read(ref _isDisposed))
                {
                    throw new LogUnavailableException(log.Partition);
                }

                return _futures[log.Partition] = MakeFuture(log);
            }
        }
        catch (DiskException failure)
        {
            Report(failure);
            throw;
        }
    }

    /// <summary>Whether a log here came from another directory, by a move whose last step may be missing.</summary>
    public bool HasMovedFrom(TopicPartition partition, Guid directoryId) =>
        new MovedFromFile(_files, PathOf(partition)).Read() == directoryId;

    /// <summary>The copy is whole but for the last batches: has it take the log's place.</summary>
    internal void Adopt(FutureLog future)
    {
        var log = future.Current;
        var partition = log.Partition;
        var source = (LogDirectory)log.Set.Home;
        try
        {
            // Whatever it is by now, this much is committed.
            Checkpoints.HighWatermarks.Set(partition, source.CheckpointedHighWatermark(partition));
            // From here the move waits for its source, so health must not blame this disk.
            log.Set.Store.BeforeLock();
            // A move takes these locks of its source only, so two opposite moves do not wait for each other.
            lock (source.LockOf(partition))
            {
                lock (source._changeLock)
                {
                    MoveHere(future, source);
                }
            }
        }
        catch (DiskException failure) when (!failure.IsOutOfSpace)
        {
            var isOfSource = failure.Path.StartsWith(
                source.DirectoryPath + Path.DirectorySeparatorChar, StringComparison.Ordinal);
            (isOfSource ? source : this).Fail(failure);
            if (future.IsInDoubt)
            {
                log.NotifyFailed(failure);
            }

            throw;
        }

        // Those who wait for what was appended before the move hear that it is durable.
        log.Commits.Listener?.OnDurableEndAdvanced(log.DurableEndOffset);
        if (Failure is { } since)
        {
            // It may have come before the directory knew the log.
            log.NotifyFailed(since);
        }
    }

    internal void RenameDurably(string from, string to)
    {
        Space.UseReserve(() => _files.Rename(from, to));
        _files.SyncDirectory(DirectoryPath);
    }

    /// <summary>The move was given up.</summary>
    internal void RemoveFuture(FutureLog future)
    {
        ForgetFuture(future);
        Guarded(() => Discard(future.Current.Partition, future.DirectoryPath));
    }

    internal void ForgetFuture(FutureLog future) =>
        _futures.TryRemove(KeyValuePair.Create(future.Current.Partition, future));

    private FutureLog MakeFuture(PartitionLog log)
    {
        Space.RequireReserve();
        var partition = log.Partition;
        Checkpoints.Remove(partition);
        var path = Path.Combine(DirectoryPath, FutureDirectoryName.Of(partition, NodeEnvironment.Current.NewId()));
        _files.CreateDirectory(path);
        new PartitionMetadataFile(_files, path).Write(log.TopicId);
        new MovedFromFile(_files, path).Write(((LogDirectory)log.Set.Home).DirectoryId);
        _files.SyncDirectory(DirectoryPath);
        var store = new SegmentStore(_resources, path);
        LoadRequest request = new(RecoveryPoint: 0, log.LogStartOffset, IsClean: false);
        return new FutureLog(log, this, store, new LogLoader(store, partition, log.Config, request).Load());
    }

    private void MoveHere(FutureLog future, LogDirectory source)
    {
        var log = future.Current;
        var partition = log.Partition;
        if (source.Find(partition) != log || IsOffline)
        {
            throw new LogUnavailableException(partition);
        }

        // Before it moves: a failure from then on is its failure too.
        _logs[partition] = log;
        DiskThreadCheck.NoteMove(source.Disk, Disk);
        try
        {
            future.Switch();
        }
        catch
        {
            _logs.TryRemove(partition, out _);
            throw;
        }

        source._logs.TryRemove(partition, out _);
        try
        {
            source.RemoveFolders((partition, null, log.Config.FileDeleteDelayMs));
            new MovedFromFile(_files, PathOf(partition)).DeleteUnsynced();
        }
        catch (DiskException failure)
        {
            // The log is here all the same, and the next start deletes the old folder.
            source.FailAnywhere(failure);
        }

        // Last, so that whoever waits for the end of the move finds one folder.
        ForgetFuture(future);
    }

    private void Discard(TopicPartition partition, string path)
    {
        var deleted = Path.Combine(DirectoryPath, DeletedDirectoryName.Of(partition, NodeEnvironment.Current.NewId()));
        RenameDurably(path, deleted);
        Space.Removal.Add(deleted, 0);
    }
}
