using FastLog.Platform.Sharing;
using FastLog.Storage.Values;

namespace FastLog.Storage;

/// <summary>Whose directory it is, and how it is kept.</summary>
public sealed record LogDirectoryOptions
{
    /// <summary>cluster.id that meta.properties must name, or is written with when there is none.</summary>
    public required string ClusterId { get; init; }

    /// <summary>node.id that meta.properties must name, or is written with when there is none.</summary>
    public required int NodeId { get; init; }

    /// <summary>directory.id for a directory that has none yet; null makes a random one.</summary>
    public Guid? NewDirectoryId { get; init; }

    /// <summary>Whether the directory gets a new directory.id although it has one.</summary>
    public bool ReplacesDirectoryId { get; init; }

    /// <summary>Whether the directory has lost its logs, and keeps its id all the same.</summary>
    public bool WasEmptied { get; init; }

    /// <summary>ms between the deletion of a log that was not open and of its files; an open one's config says it.</summary>
    public long FileDeleteDelayMs { get; init; } = 60000;

    /// <summary>producer.id.expiration.ms: older producers in snapshots are not loaded; ms.</summary>
    public long ProducerIdExpirationMs { get; init; } = 86400000;

    /// <summary>
    /// Size in bytes of the commit journal, by which one sync makes the records of many logs durable; 0 for none, which
    /// syncs file by file. See <see cref="CommitJournal"/>.
    /// </summary>
    public int CommitJournalBytes { get; init; } = 64 * 1024 * 1024;

    /// <summary>log.flush.journal.dir: an existing folder for the commit journal; null for the log directory.</summary>
    public string? JournalDirectory { get; init; }

    /// <summary>log.flush.backoff.ms: the least time between the beginnings of two group commits.</summary>
    public int FlushBackoffMs { get; init; }

    /// <summary>log.cache.tail.bytes: how much of a segment's synced end stays in the page cache.</summary>
    public int CachedTailBytes { get; init; } = int.MaxValue;

    /// <summary>log.index.cache.bytes: the most memory for the pages of index files that fetches search.</summary>
    public int IndexCacheBytes { get; init; } = 32 * 1024 * 1024;

    /// <summary>log.append.buffer.bytes: the most memory of the tail cache; 0 writes each append at once.</summary>
    public int AppendBufferBytes { get; init; } = 64 * 1024 * 1024;

    /// <summary>The tail cache grows only while the whole heap holds less than this.</summary>
    public long UsedHeapBytesMax { get; init; } = long.MaxValue;

    /// <summary>log.append.history.bytes: further memory of the tail cache, which the kernel may take back.</summary>
    public long LookbackBytes { get; init; }

    /// <summary>Stands in for the kernel in tests.</summary>
    internal IPageSource? LookbackSource { get; init; }

    /// <summary>log.direct.write.enable: whether logs may be written past the page cache.</summary>
    public bool IsDirectWriteEnabled { get; init; } = true;

    /// <summary>They are from this rate of the directory's records on.</summary>
    internal int DirectBytesPerSecondMin { get; init; } = DiskSettings.Default.DirectBytesPerSecondMin;

    /// <summary>What the device is taken to do at first. A node tells its settings later, as they can change.</summary>
    internal DiskLimit DiskLimit { get; init; }

    /// <summary>So long after its last read a log counts as having no readers.</summary>
    internal int UnreadMsMin { get; init; } = 60_000;

    /// <summary>How much of a log without syncs goes to the disk at a time. No folio of the page cache is larger.</summary>
    internal int WritebackStepBytes { get; init; } = 2 * 1024 * 1024;

    /// <summary>When checkpoints take producer snapshots.</summary>
    internal SnapshotRule SnapshotRule { get; init; } = SnapshotRule.Default;

    /// <summary>The sizes and the time by which commits are planned.</summary>
    internal PlannerScale PlannerScale { get; init; } = PlannerScale.Real;

    /// <summary>What the device's plan starts with. A node tells its bound on latency later, as that can change.
    /// </summary>
    internal DiskSettings DiskSettings =>
        DiskSettings.Default with { Scale = PlannerScale, DirectBytesPerSecondMin = DirectBytesPerSecondMin };

    /// <summary>
    /// num.sync.threads.per.data.dir: how many threads sync the files of a group commit where the kernel has no
    /// asynchronous I/O. With 1, files are always written and synced one after the other.
    /// </summary>
    public int SyncThreadsMax { get; init; } = 16;

    /// <summary>
    /// Bytes kept free for what must be written before anything can be deleted from a full disk; 0 for none. See
    /// <see cref="SpaceReserve"/>.
    /// </summary>
    public long SpaceReserveBytes { get; init; } = 8 * 1024 * 1024;

    /// <summary>
    /// The most files of segments to keep open, three to a segment; 0 takes half of what RLIMIT_NOFILE allows the process.
    /// Files in use stay open beyond it; idle ones with unsynced bytes are synced to be closed. Files are never mapped into memory.
    /// </summary>
    public int OpenFilesMax { get; init; }
}

/// <summary>A directory cannot be used: locked by another process, or another node's or cluster's.</summary>
public sealed class LogDirectoryException(string path, string problem) : IOException($"{path}: {problem}")
{
    /// <summary>The directory.</summary>
    public string Path { get; } = path;
}

/// <summary>A partition found in a directory.</summary>
/// <param name="Partition">Topic and number, from the directory's name.</param>
/// <param name="TopicId">From partition.metadata; null when there is none.</param>
public readonly record struct ExistingPartition(TopicPartition Partition, Guid? TopicId);
