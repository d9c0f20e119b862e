using FastLog.Platform;

namespace FastLog.Storage;

/// <summary>
/// One partition's log. It appends, and hands all else to parts that share its <see cref="SegmentSet"/>.
/// <para>Lifecycle: made by <see cref="LogDirectory.CreateOrOpen"/>, recovered and synced when it comes out; closed with
/// the directory or deleted through it. After either, appends and reads answer StorageError.</para>
/// <para>Concurrency: appends and cuts take the log's own lock, one after the other. Reads take none.</para>
/// <para>Durability: records are readable at once (the caller bounds reads by its high watermark), but durable only below
/// <see cref="DurableEndOffset"/>, which the directory's flusher moves.</para>
/// </summary>
public sealed partial class PartitionLog
{
    private readonly bool _wasStored;

    internal PartitionLog(
        ILogHome home, TopicPartition partition, Guid topicId, SegmentStore store, LogConfig config, LoadedLog loaded)
    {
        Set = new SegmentSet(home, partition, topicId, store, config, loaded);
        Commits = new LogCommits(Set);
        Commits.CommitAll();
        Gathering = new LogGathering(Set, Commits);
        Reader = new LogReader(Set, Gathering);
        Producers = new LogProducers(Set, loaded.Producers, loaded.AppendTimes);
        Producers.LoadAborts();
        Rolls = new LogRolls(Set, Commits, Producers);
        Scrub = new LogScrub(Set, Reader);
        Repair = new PartitionRepair(Set, Producers, Rolls);
        Ranges = new SegmentRanges(Set);
        _wasStored = loaded.IsStored;
        Recovered = (loaded.ScannedBytes, loaded.CutBytes);
    }

    /// <summary>Topic and partition number.</summary>
    public TopicPartition Partition => Set.Partition;

    /// <summary>The topic's id, as in partition.metadata.</summary>
    public Guid TopicId => Set.TopicId;

    /// <summary>The directory that holds the log's files.</summary>
    public string DirectoryPath => Set.DirectoryPath;

    /// <summary>The first offset that can be read.</summary>
    public long LogStartOffset => Set.LogStartOffset;

    /// <summary>The offset that the next record gets.</summary>
    public long LogEndOffset => Set.LogEndOffset;

    /// <summary>All below is durable: synced when flush.messages is 1, else written.</summary>
    public long DurableEndOffset => Set.DurableEndOffset;

    /// <summary>
    /// All below is synced in the segments' own files, whatever flush.messages says; where recovery starts after a crash.
    /// May lie below <see cref="DurableEndOffset"/> for a while: the commit journal vouches for what is between.
    /// </summary>
    internal long RecoveryPoint => Set.RecoveryPoint;

    /// <summary>Bytes of all segments.</summary>
    public long SizeInBytes => Set.SizeInBytes;

    /// <summary>Number of segments.</summary>
    public int SegmentCount => Set.Segments.Length;

    /// <summary>The base offset of the segment that takes the appends.</summary>
    internal long ActiveSegmentBaseOffset => Set.Segments[^1].BaseOffset;

    /// <summary>Bytes that opening the log walked over, and that it cut off its end.</summary>
    public (long ScannedBytes, long CutBytes) Recovered { get; }

    /// <summary>What the log knows of records that it lacks.</summary>
    public LogDamage Damage => Set.Damage;

    /// <summary>Looks for damage before a reader meets it.</summary>
    public LogScrub Scrub { get; }

    /// <summary>Replaces damaged records.</summary>
    public PartitionRepair Repair { get; }

    /// <summary>The segments as tiered storage uploads them.</summary>
    public SegmentRanges Ranges { get; }

    /// <summary>Whether offsets may be without records although nothing is damaged.</summary>
    public bool MayHaveGaps => Set.MayHaveGaps;

    /// <summary>How far the log is compacted.</summary>
    public CompactionState Compaction => Set.Compaction;

    /// <summary>The topic's settings; may be replaced at any time and hold from the next operation on.</summary>
    public LogConfig Config
    {
        get => Set.Config;
        set
        {
            ArgumentNullException.ThrowIfNull(value);
            if (!Set.Reconfigure(value).SyncsBeforeAck && value.SyncsBeforeAck)
            {
                // From now on, elections and recovery take all that was acknowledged for synced.
                Commits.MarkDirty();
            }
        }
    }

    /// <summary>
    /// Who hears of appends, durability and failure; one per log. News goes to who listened when it happened, so a
    /// new listener reads the log's offsets first.
    /// </summary>
    public ILogListener? Listener
    {
        get => (Commits.Listener as Announcer)?.Listener;
        set
        {
            using (Set.InMemory())
                Commits.Listener = value is null ? null : new Announcer(this, value);
        }
    }

    /// <inheritdoc cref="LogCommits.CachedTailBytes"/>
    public int CachedTailBytes
    {
        get => Commits.CachedTailBytes;
        set => Commits.CachedTailBytes = value;
    }

    /// <inheritdoc cref="SegmentSet.Condition"/>
    public LogCondition Condition => Set.Condition;

    /// <summary>False once the log is closed, or its directory is offline.</summary>
    public bool IsUsable => Set.IsUsable;

    /// <summary>The threads that may wait for the log's disk.</summary>
    public DiskExecutor Disk => Set.Resources.Disk;

    /// <summary>Takes the appends and cuts that need the disk, in their order.</summary>
    public DiskLine Writes => field ?? Interlocked.CompareExchange(ref field, new(() => Disk), null) ?? field;

    internal SegmentSet Set { get; }

    internal LogCommits Commits { get; }

    public LogGathering Gathering { get; }

    internal LogReader Reader { get; }

    public Parts.LateReaders Late => Gathering.Late;

    internal LogProducers Producers { get; }

    /// <summary>How many producers it keeps state for. It takes no lock, so it may be a moment behind.</summary>
    public int ProducersCount => Producers.Table.Count;

    internal LogRolls Rolls { get; }

    /// <summary>
    /// Sends the appends that no sync follows to the disk, and waits for that. Background work calls it after each piece,
    /// or it would go at the speed of memory and leave commits behind a long queue.
    /// </summary>
    public void WriteBack()
    {
        try
        {
            var active = Set.Segments[^1];
            active.Appender.WriteBack(0, active.SizeInBytes);
        }
        catch (DiskException failure)
        {
            Set.Home.Fail(failure);
        }
    }

    // The parts below have no state and are seldom used, so a broker with many logs does not keep them.
    internal LogCuts Cuts => new(Set, Commits, Producers, Rolls);

    internal LogRetention Retention => new(Set, Producers, Rolls, Cuts);

    internal SegmentReplacement Replacement => new(Set);

    internal RecoveryAids Aids => new(Set);

    internal Parts.LogSnapshots Snapshots => new(Set, Commits, Producers);

    /// <summary>
    /// Does a small write to a file beside the log that a full disk must not stop. It may be begun again, so it must leave
    /// nothing half done. The directory's own name is synced with it: the first flush may be long in coming.
    /// </summary>
    /// <exception cref="DiskException">Not even what the directory keeps free for such writes was enough.</exception>
    public void WriteBeside(Action write)
    {
        ArgumentNullException.ThrowIfNull(write);
        Set.Store.Space.UseReserve(write);
        Set.Home.SyncNames();
    }

    internal void NotifyFailed(Exception failure) => Commits.Listener?.OnFailed(failure);

    private sealed class Announcer(PartitionLog log, ILogListener listener) : ILogEvents
    {
        public ILogListener Listener => listener;

        public void OnAppended(long logEndOffset) => listener.OnAppended(log, logEndOffset);

        public void OnDurableEndAdvanced(long durableEndOffset) => listener.OnDurableEndAdvanced(log, durableEndOffset);

        public void OnFailed(Exception failure) => listener.OnFailed(log, failure);
    }
}
