using FastLog.Cluster.Node;
using FastLog.Configs;
using FastLog.Platform;
using FastLog.Raft.Log;
using FastLog.Records;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Cluster;

/// <summary>
/// Opens the log directories of a node, and gives new ones their identity. One that the disk does not give, or whose
/// meta.properties is damaged, is left out and what it holds stays offline until a restart finds it well; the one that
/// has the metadata must be well, and so must one for partitions.
/// </summary>
public sealed class LogDirectories
{
    private readonly List<LogDirectory> _opened = [];
    private LogDirectory? _metadata;

    private LogDirectories(string clusterId) => ClusterId = clusterId;

    /// <summary>The cluster's id: 22 characters of base64url.</summary>
    public string ClusterId { get; }

    /// <summary>Those that are open and may hold partitions, in the order of log.dirs.</summary>
    public IReadOnlyList<LogDirectory> Opened => _opened;

    /// <summary>The one that has the metadata log; most often one of them.</summary>
    public LogDirectory Metadata => _metadata!;

    /// <summary>All that are open, each once.</summary>
    public IReadOnlyList<LogDirectory> All => _opened.Contains(Metadata) ? _opened : [Metadata, .. _opened];

    /// <summary>Whether none was left out.</summary>
    public bool AreAllOpen { get; private set; } = true;

    /// <summary>Opens all of them, in order; if the node cannot start, those that were are closed again.</summary>
    /// <exception cref="IOException">One is used by another process or belongs to another node or cluster, or the one
    /// with the metadata cannot be used.</exception>
    public static async Task<LogDirectories> OpenAsync(
        BrokerConfig config, IFileSystem files, TimeProvider time, ILogger<LogDirectory> logger)
    {
        var metadata = FullPath(config.MetadataLog.Directory);
        List<string> forPartitions = config.IsBroker ? [.. config.LogDirs.Select(FullPath)] : [];
        List<string> paths = [.. forPartitions.Prepend(metadata).Distinct()];
        CheckAll(paths, path => FormatFile.Check(files, path));
        if (config.IsController && paths.Find(path => HasMetadataLog(path, files)) is { } other && other != metadata)
        {
            // With a new, empty log it would forget its votes, or all topics.
            throw new IOException(
                $"the metadata log is in {other}, and not in {metadata}: set metadata.log.dir={other}");
        }

        StoredFeatures.Check(metadata, config.Quorum.IsOfOne, files);
        var found = FindClusterId(paths, files);
        var directories = new LogDirectories(config.ClusterId ?? found ?? ChooseClusterId(config, metadata));
        CheckAll(paths, path => LogDirectory.CheckOpening(path, directories.OptionsFrom(config), files));
        try
        {
            foreach (var path in forPartitions.Contains(metadata) ? forPartitions : paths)
            {
                directories.Open(path, path == metadata, forPartitions.Contains(path), config, files, time, logger);
            }
        }
        catch
        {
            await directories.CloseAsync().ConfigureAwait(false);
            throw;
        }

        if (found is null)
        {
            logger.LogInformation("New cluster {ClusterId}, node {NodeId}", directories.ClusterId, config.NodeId);
        }

        return directories;
    }

    /// <summary>The one way to write a directory's path: absolute, and with no slash at the end.</summary>
    public static string FullPath(string path) => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));

    /// <summary>Closes all of them.</summary>
    public async Task CloseAsync() =>
        await Task.WhenAll((_metadata is null ? _opened : All).Select(directory => directory.DisposeAsync().AsTask()))
            .ConfigureAwait(false);

    // Two nodes that chose for themselves would be two clusters.
    private static string ChooseClusterId(BrokerConfig config, string metadata) =>
        config.Quorum.IsOfOne
            ? UuidText.Format(RandomIds.New())
            : throw new IOException(
                $"{metadata} is not formatted, and nodes of a cluster must agree on its id: "
                + "run 'fastlog storage format' on each of them, or set cluster.id to the same id everywhere");

    // Another process in it, or another node's directory, is a mistake of whoever configured it, and not a broken disk.
    private static bool IsDamage(Exception exception) => exception is DiskException or CheckpointFormatException;

    // Before any directory is opened: a start that one of them refuses must change none.
    private static void CheckAll(List<string> paths, Action<string> check)
    {
        foreach (var path in paths)
        {
            try
            {
                check(path);
            }
            catch (Exception exception) when (IsDamage(exception))
            {
                // Said where it is opened.
            }
        }
    }

    private static bool HasMetadataLog(string path, IFileSystem files)
    {
        try
        {
            return files.DirectoryExists(Path.Combine(path, MetadataLog.Partition.ToString()));
        }
        catch (DiskException failure)
        {
            throw new IOException(
                $"cannot tell whether {path} has the metadata log: {failure.Message}. Repair that directory, or take "
                + "it out of the configuration",
                failure);
        }
    }

    // A directory without the file has version 1, so a full disk need not stop the start.
    private static void RecordFormat(string path, IFileSystem files, ILogger logger)
    {
        try
        {
            FormatFile.WriteIfMissing(files, path);
            MetaProperties.Refresh(files, path);
        }
        catch (DiskException exception)
        {
            logger.LogWarning(
                "Could not write the data format version to disk; the next start will try again: {Reason}",
                exception.Message);
        }
    }

    // A directory that was added later, or was lost, takes the identity of the others.
    private static string? FindClusterId(List<string> paths, IFileSystem files)
    {
        foreach (var path in paths)
        {
            try
            {
                if (files.DirectoryExists(path) && MetaProperties.Read(files, path) is { } found)
                {
                    return found.ClusterId;
                }
            }
            catch (Exception exception) when (path != paths[0] && IsDamage(exception))
            {
                // Said where it is opened.
            }
        }

        return null;
    }

    private static bool VotesByDirectoryId(BrokerConfig config) =>
        config.IsController && config.Quorum.Voters.Count == 0;

    // Formatting leaves meta.properties and the bootstrap file. A start adds checkpoints, and a hidden lock file that
    // a shell's wildcard does not delete.
    private static bool WasEmptied(string path, IFileSystem files)
    {
        var names = files.ListFiles(path).Concat(files.ListDirectories(path)).ToList();
        var others = names.Where(name => !name.StartsWith('.') && name is not ("meta.properties" or "lost+found"));
        return others.All(name => name == MetadataSnapshot.BootstrapFileName && names.Contains(".lock"));
    }

    // The controller would refuse a broker without a directory, and its answer names no cause.
    private bool IsLastChance(string path, BrokerConfig config) =>
        _opened.Count == 0 && path == config.LogDirs.Select(FullPath).Distinct().Last();

    private LogDirectoryOptions OptionsFrom(BrokerConfig config) => new()
    {
        ClusterId = ClusterId,
        NodeId = config.NodeId,
        FileDeleteDelayMs = config.TopicDefaults.FileDeleteDelayMs,
        ProducerIdExpirationMs = config.ProducerIdExpirationMs,
        CommitJournalBytes = config.CommitJournalBytes,
        JournalDirectory = config.JournalDirectory is { Length: > 0 } folder ? FullPath(folder) : null,
        FlushBackoffMs = config.FlushBackoffMs,
        CachedTailBytes = config.CachedTailBytes,
        AppendBufferBytes = config.AppendBufferBytes,
        UsedHeapBytesMax = MemoryDefaults.UsedHeapBytesMaxForTailCaches(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes),
        LookbackBytes = config.AppendLookbackBytes,
        IsDirectWriteEnabled = config.IsDirectWriteEnabled,
        IndexCacheBytes = config.IndexCacheBytes,
        SyncThreadsMax = config.SyncThreadsPerDataDir,
        OpenFilesMax = OpenFilesLimit.ForSegments(config.LogDirs.Count),
    };

    private void Open(
        string path,
        bool hasMetadata,
        bool hasPartitions,
        BrokerConfig config,
        IFileSystem files,
        TimeProvider time,
        ILogger<LogDirectory> logger)
    {
        var identity = OptionsFrom(config) with { NewDirectoryId = RandomIds.New() };
        try
        {
            // One that exists and was never formatted may have been made by a run that did not get as far.
            if (!files.DirectoryExists(path) || MetaProperties.Read(files, path) is null)
            {
                DurableDirectory.Create(path, files);
            }
            else if (hasMetadata && VotesByDirectoryId(config))
            {
                identity = identity with { WasEmptied = hasPartitions && WasEmptied(path, files) };
            }
            else if (WasEmptied(path, files))
            {
                // Under its old id, its replicas would pass for new ones and start again at offset 0.
                logger.LogWarning("Log directory {Path} was emptied, so it gets a new directory.id", path);
                identity = identity with { ReplacesDirectoryId = true };
            }

            FormatFile.Check(files, path);
            var opened = LogDirectory.Open(path, NodeEnvironment.Current.Choose(identity), files, time, logger);
            _metadata = hasMetadata ? opened : _metadata;
            if (hasPartitions)
            {
                _opened.Add(opened);
            }

            RecordFormat(path, files, logger);
        }
        catch (Exception exception) when (!hasMetadata && !IsLastChance(path, config) && IsDamage(exception))
        {
            AreAllOpen = false;
            logger.LogError(
                "Log directory {Path} cannot be opened and is offline until the next start: {Reason}",
                path,
                exception.Message);
        }
    }
}
