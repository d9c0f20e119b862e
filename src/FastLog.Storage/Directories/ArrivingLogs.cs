using System.Collections.Concurrent;
using FastLog.Platform;
using FastLog.Records;

namespace FastLog.Storage.Directories;

/// <summary>
/// The copies of logs that are moving into a directory, and their folders: see <see cref="FutureLog"/>. The directory
/// counts a log as its own only from <see cref="Adopt"/> on.
/// </summary>
internal sealed class ArrivingLogs(LogDirectory directory, DirectoryResources resources)
{
    private readonly IFileSystem _files = resources.Files;
    private readonly ConcurrentDictionary<TopicPartition, FutureLog> _futures = new();

    public LogDirectory Destination => directory;

    public ICollection<FutureLog> Futures => _futures.Values;

    public IReadOnlyList<ExistingPartition> ListLeftovers()
    {
        List<ExistingPartition> arriving = [];
        foreach (var name in _files.ListDirectories(directory.DirectoryPath))
        {
            if (FutureDirectoryName.TryParse(name, out var partition) && !_futures.ContainsKey(partition))
            {
                arriving.Add(new(partition, new PartitionMetadataFile(_files, PathTo(name)).ReadOrEmpty()));
            }
        }

        return arriving;
    }

    public void DiscardLeftovers(TopicPartition partition) => directory.Guarded(() =>
    {
        foreach (var name in _files.ListDirectories(directory.DirectoryPath))
        {
            if (FutureDirectoryName.TryParse(name, out var arriving) && arriving == partition)
            {
                Discard(partition, PathTo(name));
            }
        }
    });

    public FutureLog Begin(PartitionLog log)
    {
        ArgumentNullException.ThrowIfNull(log);
        Invariant.Check(log.Set.Home != directory, "a log moves to another directory");
        DiscardLeftovers(log.Partition);

        // A start that finds the copy's folder without the log's takes the log for lost.
        var source = (LogDirectory)log.Set.Home;
        log.Set.Store.BeforeLock();
        source.Guarded(source.SyncRootIfDirty);
        return directory.RunOpening(log.Partition, () => _futures[log.Partition] = MakeFuture(log));
    }

    /// <summary>The copy is whole but for the last batches: has it take the log's place.</summary>
    public void Adopt(FutureLog future)
    {
        var log = future.Current;
        var partition = log.Partition;
        var source = (LogDirectory)log.Set.Home;
        try
        {
            // Whatever it is by now, this much is committed.
            directory.Checkpoints.HighWatermarks.Set(partition, source.CheckpointedHighWatermark(partition));
            // From here the move waits for its source, so health must not blame this disk.
            log.Set.Store.BeforeLock();
            directory.TakeOver(log, source, future.Switch, onMoved: () => Forget(future));
        }
        catch (DiskException failure) when (!failure.IsOutOfSpace)
        {
            var isOfSource = failure.Path.StartsWith(
                source.DirectoryPath + Path.DirectorySeparatorChar, StringComparison.Ordinal);
            (isOfSource ? source : directory).Fail(failure);
            if (future.IsInDoubt)
            {
                log.NotifyFailed(failure);
            }

            throw;
        }

        // Those who wait for what was appended before the move hear that it is durable.
        log.Commits.Listener?.OnDurableEndAdvanced(log.DurableEndOffset);
        if (directory.Failure is { } since)
        {
            // It may have come before the directory knew the log.
            log.NotifyFailed(since);
        }
    }

    public void RenameDurably(string from, string to)
    {
        directory.Space.UseReserve(() => _files.Rename(from, to));
        _files.SyncDirectory(directory.DirectoryPath);
    }

    /// <summary>The move was given up.</summary>
    public void Remove(FutureLog future)
    {
        Forget(future);
        directory.Guarded(() => Discard(future.Current.Partition, future.DirectoryPath));
    }

    public void Forget(FutureLog future) =>
        _futures.TryRemove(KeyValuePair.Create(future.Current.Partition, future));

    private FutureLog MakeFuture(PartitionLog log)
    {
        directory.Space.RequireReserve();
        var partition = log.Partition;
        directory.Checkpoints.Remove(partition);
        var path = PathTo(FutureDirectoryName.Of(partition, NodeEnvironment.Current.NewId()));
        _files.CreateDirectory(path);
        new PartitionMetadataFile(_files, path).Write(log.TopicId);
        new MovedFromFile(_files, path).Write(((LogDirectory)log.Set.Home).DirectoryId);
        _files.SyncDirectory(directory.DirectoryPath);
        var store = new SegmentStore(resources, path);
        LoadRequest request = new(RecoveryPoint: 0, log.LogStartOffset, IsClean: false);
        return new FutureLog(log, this, store, new LogLoader(store, partition, log.Config, request).Load());
    }

    private void Discard(TopicPartition partition, string path)
    {
        var deleted = PathTo(DeletedDirectoryName.Of(partition, NodeEnvironment.Current.NewId()));
        RenameDurably(path, deleted);
        directory.Space.Removal.Add(deleted, 0);
    }

    private string PathTo(string name) => Path.Combine(directory.DirectoryPath, name);
}
