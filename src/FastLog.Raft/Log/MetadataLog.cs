using FastLog.Storage;

namespace FastLog.Raft.Log;

/// <summary>What the quorum's log is called, and how it is kept.</summary>
public static class MetadataLog
{
    /// <summary>Topic and partition that the log is kept as.</summary>
    public static TopicPartition Partition { get; } = new("__cluster_metadata", 0);

    /// <summary>The topic id that every cluster's metadata log has (text AAAAAAAAAAAAAAAAAAAAAQ).</summary>
    public static Guid TopicId { get; } = new("00000000-0000-0000-0000-000000000001");

    /// <summary>How the log is kept: always synced, never cut by age or size. What snapshots stand for is cut by
    /// <see cref="SnapshotRetention"/>.</summary>
    public static LogConfig Config { get; } = new()
    {
        FlushMessages = 1,
        RetentionMs = -1,
        RetentionBytes = -1,
        IsDeleted = false,
        MaxMessageBytes = int.MaxValue,
        MayGather = false,
    };

    /// <summary>The log's folder in a log directory.</summary>
    internal static string FolderIn(string directory) => Path.Combine(directory, Partition.ToString());

    /// <summary>An unused path for files that are taken out of that folder.</summary>
    internal static string NewStrayPath(IFileSystem files, string folder) => Enumerable.Range(1, int.MaxValue)
        .Select(number => $"{folder}.{number:x32}-stray")
        .First(path => !files.DirectoryExists(path));
}
