using FastLog.Records;

namespace FastLog.Storage;

/// <summary>
/// One partition's log.
/// <para>Lifecycle: made by <see cref="LogDirectory.CreateOrOpen"/>, recovered and synced when it comes out; closed with
/// the directory or deleted through it. After either, appends and reads answer StorageError.</para>
/// <para>Concurrency: appends and cuts take the log's own lock, one after the other. Reads take
/// none: they see an array of segments and each segment's tail, both replaced as a whole. Whatever takes segments away
/// holds the shape lock around that, so that files are swapped and new starts synced beside appends.</para>
/// <para>Durability: records are readable at once (the caller bounds reads by its high watermark), but durable only below
/// <see cref="DurableEndOffset"/>, which the directory's flusher moves.</para>
/// </summary>
public sealed partial class PartitionLog
{
    private readonly Lock _lock = new();
    private readonly Lock _shapeLock = new();
    private volatile ILogHome _home;
    private volatile SegmentStore _store;
    private readonly LeaderEpochCache _epochs;
    private volatile ProducerStateTable _producers;
    private readonly LogOffsets _offsets;
    private LogSegment[] _segments;
    private LogConfig _config;
    private ILogListener? _listener;
    private readonly bool _wasStored;
    private bool _isClosed;

    internal PartitionLog(
        ILogHome home, TopicPartition partition, Guid topicId, SegmentStore store, LogConfig config, LoadedLog loaded)
    {
        _home = home;
        _store = store;
        _config = config;
        Partition = partition;
        TopicId = topicId;
        _segments = loaded.Segments;
        _epochs = loaded.Epochs;
        _producers = loaded.Producers;
        _offsets = new LogOffsets(loaded.LogStartOffset, loaded.LogEndOffset);
        CommitAll();
        Compaction = new CompactionState(
            _offsets, NotedCleanedOffset, home.Checkpoints?.TombstoneOffsets[partition] ?? 0);
        Damage = new LogDamage(partition, store.Logger) { UnreplayedOffset = loaded.UnreplayedOffset };
        Array.ForEach(Array.FindAll(_segments, segment => segment.IsDamaged), Damage.NoteFoundAtStart);
        store.OnTruncated = ReportTruncated;
        (Scrub, Repair, Ranges) = (new LogScrub(this), new PartitionRepair(this), new SegmentRanges(this));
        _wasStored = loaded.IsStored;
        Recovered = (loaded.ScannedBytes, loaded.CutBytes);
    }

    /// <summary>Topic and partition number.</summary>
    public TopicPartition Partition { get; }

    /// <summary>The topic's id, as in partition.metadata.</summary>
    public Guid TopicId { get; }

    /// <summary>The directory that holds the log's files.</summary>
    public string DirectoryPath => _store.Directory;

    /// <summary>The first offset that can be read.</summary>
    public long LogStartOffset => _offsets.LogStartOffset;

    /// <summary>The offset that the next record gets.</summary>
    public long LogEndOffset => _offsets.LogEndOffset;

    /// <summary>All below is durable: synced when flush.messages is 1, else written.</summary>
    public long DurableEndOffset => _offsets.DurableEndOffset;

    /// <summary>
    /// All below is synced in the segments' own files, whatever flush.messages says; where recovery starts after a crash.
    /// May lie below <see cref="DurableEndOffset"/> for a while: the commit journal vouches for what is between.
    /// </summary>
    internal long RecoveryPoint => _offsets.RecoveryPoint;

    /// <summary>Bytes of all segments.</summary>
    public long SizeInBytes
    {
        get
        {
            long size = 0;
            foreach (LogSegment segment in Segments)
                size += segment.SizeInBytes;
            return size;
        }
    }

    /// <summary>Number of segments.</summary>
    public int SegmentCount => Segments.Length;

    /// <summary>The base offset of the segment that takes the appends.</summary>
    internal long ActiveSegmentBaseOffset => Segments[^1].BaseOffset;

    /// <summary>Bytes that opening the log walked over, and that it cut off its end.</summary>
    public (long ScannedBytes, long CutBytes) Recovered { get; }

    /// <summary>What the log knows of records that it lacks.</summary>
    public LogDamage Damage { get; }

    /// <summary>Looks for damage before a reader meets it.</summary>
    public LogScrub Scrub { get; }

    /// <summary>Replaces damaged records.</summary>
    public PartitionRepair Repair { get; }

    /// <summary>The segments as tiered storage uploads them.</summary>
    public SegmentRanges Ranges { get; }

    /// <summary>Whether offsets may be without records although nothing is damaged.</summary>
    public bool MayHaveGaps => Config.IsCompacted || Compaction.HasRun;

    /// <summary>How far the log is compacted.</summary>
    public CompactionState Compaction { get; }

    /// <summary>The topic's settings; may be replaced at any time and hold from the next operation on.</summary>
    public LogConfig Config
    {
        get => Volatile.Read(ref _config);
        set
        {
            ArgumentNullException.ThrowIfNull(value);
            if (!Interlocked.Exchange(ref _config, value).SyncsBeforeAck && value.SyncsBeforeAck)
            {
                // From now on, elections and recovery take all that was acknowledged for synced.
                _home.MarkDirty(this);
            }
        }
    }

    /// <summary>
    /// Who hears of appends, durability and failure; one per log. News goes to who listened when it happened, so a
    /// new listener reads the log's offsets first.
    /// </summary>
    public ILogListener? Listener
    {
        get => Volatile.Read(ref _listener);
        set
        {
            lock (_lock)
                Volatile.Write(ref _listener, value);
        }
    }

    /// <summary>Replaced as a whole, and only within <see cref="RunLocked"/>.</summary>
    internal LogSegment[] CurrentSegments
    {
        get => Segments;
        set
        {
            Invariant.Check(_lock.IsHeldByCurrentThread, "segments are replaced under the log's lock");
            Volatile.Write(ref _segments, value);
        }
    }

    internal ILogHome Home => _home;

    internal SegmentStore Store => _store;

    internal bool IsClosed => Volatile.Read(ref _isClosed);

    internal LeaderEpochCache Epochs => _epochs;

    private LogSegment[] Segments => Volatile.Read(ref _segments);

    internal bool IsUsable => !Volatile.Read(ref _isClosed) && !_home.IsOffline;

    internal long NowMs => _store.Resources.NowMs;

    /// <summary>
    /// Does a small write to a file beside the log that a full disk must not stop. It may be begun again, so it must leave
    /// nothing half done. The directory's own name is synced with it: the first flush may be long in coming.
    /// </summary>
    /// <exception cref="DiskException">Not even what the directory keeps free for such writes was enough.</exception>
    public void WriteBeside(Action write)
    {
        ArgumentNullException.ThrowIfNull(write);
        _store.Space.UseReserve(write);
        _home.SyncNames();
    }

    internal void NotifyFailed(Exception failure) => Listener?.OnFailed(this, failure);

    // Runs what touches the disk under the log's locks. A failure takes the directory offline once the locks are free.
    // A full disk does not: an action takes the space it needs before it changes anything, so the caller may try again.
    internal void RunLocked(Action action) => RunBesideAppends(() =>
    {
        lock (_lock)
        {
            ThrowIfUnusable();
            action();
        }
    });

    /// <summary>Like <see cref="RunLocked"/>, but appends and rolls go on. Nobody cuts, moves or closes.</summary>
    private void RunBesideAppends(Action action)
    {
        try
        {
            lock (_shapeLock)
            {
                ThrowIfUnusable();
                action();
            }
        }
        catch (DiskException failure) when (!failure.IsOutOfSpace)
        {
            _home.Fail(failure);
            throw;
        }
    }

    private void ThrowIfUnusable()
    {
        if (!IsUsable)
        {
            throw new LogUnavailableException(Partition);
        }
    }
}
