using FastLog.Records;

namespace FastLog.Storage;

/// <summary>
/// One segment: its log file and indexes, and how far they reach. Its <see cref="Appender"/> alone changes them;
/// readers take <see cref="Tail"/>, which tells next offset and size of one and the same moment. A cut makes a new
/// object over the same files, so whoever still holds the old one never mixes old positions with new bytes.
/// Whoever touches <see cref="Log"/>'s file or an index holds a reference to <see cref="Log"/> meanwhile.
/// </summary>
public sealed class LogSegment
{
    private const int DamagesMax = 100;

    private PositionHints? _hints;
    private VerifiedBytes? _verified;
    private HashSet<int>? _damages;
    private bool _isReady;

    public LogSegment(long baseOffset, SegmentFile log, long createdMs)
    {
        BaseOffset = baseOffset;
        Log = log;
        CreatedMs = createdMs;
        Appender = log.NewAppender(this);
    }

    public long BaseOffset { get; }

    public SegmentFile Log { get; }

    public SegmentAppender Appender { get; }

    public OffsetIndex Index => Log.Index;

    public TimeIndex TimeIndex => Log.TimeIndex;

    public TransactionIndex Transactions => Log.Transactions;

    /// <summary>
    /// The indexes were looked at and the times are known. A segment found at start is not until it is used: see
    /// <see cref="SegmentReadying"/>.
    /// </summary>
    public bool IsReady
    {
        get => Volatile.Read(ref _isReady);
        set => Volatile.Write(ref _isReady, value);
    }

    /// <summary>When the segment was made or opened: the age of one whose records carry no timestamps.</summary>
    public long CreatedMs { get; }

    /// <summary>When the first batch was appended; null while that is not known.</summary>
    public long? FirstAppendMs { get; set; }

    /// <summary>Largest timestamp of the records, -1 for none.</summary>
    public long MaxTimestampMs { get; set; } = RecordBatchHeader.NoTimestamp;

    /// <summary>Last offset of the batch that brought <see cref="MaxTimestampMs"/>.</summary>
    public long MaxTimestampOffset { get; set; } = -1;

    /// <summary>Largest timestamp of the first batch, -1 for none: rolling by time counts from it.</summary>
    public long FirstTimestampMs { get; set; } = RecordBatchHeader.NoTimestamp;

    /// <summary>
    /// The segment takes no more appends, and all of it is synced. Set only when that is true of all segments before it
    /// too, and never taken back.
    /// </summary>
    public bool IsSealedAndSynced { get; set; }

    /// <summary>Bytes from here on were written or checked since <see cref="CreatedMs"/>.</summary>
    public int SoundFrom { get; set; }

    /// <summary>The bytes that lie below its last <see cref="Segments.IndexMark"/>; 0 if unknown.</summary>
    public int MarkedBytes { get; set; }

    /// <summary>The mark for the segment as it is now. The caller keeps appends out.</summary>
    public Segments.IndexMark MarkAtEnd => new(NextOffset, BaseOffset, Transactions.Checksum, MaxTimestampMs);

    /// <summary>The next offset and the size in bytes, of one moment.</summary>
    public (long NextOffset, int SizeInBytes) Tail => Appender.Tail;

    public long NextOffset => Tail.NextOffset;

    public int SizeInBytes => Tail.SizeInBytes;

    /// <summary>Remembered positions; made at first use, so that an idle segment has none.</summary>
    public PositionHints Hints => Volatile.Read(ref _hints) ?? MakeHints();

    /// <summary>What may leave without a check; made at first use.</summary>
    public VerifiedBytes Verified
    {
        get
        {
            var verified = Volatile.Read(ref _verified) ?? MakeVerified();
            verified.NoteEvicted((int)Log.EvictedEnd, (int)Log.UncachedEnd);
            return verified;
        }
    }

    /// <summary>Whether a damaged place was met.</summary>
    public bool IsDamaged => Volatile.Read(ref _damages) is not null;

    /// <summary>What the last survey found, so that scanners reach the batches behind the damage.</summary>
    public SegmentHole[] Holes { get; set; } = [];

    /// <summary>Something in it is wrong, and nobody knows where.</summary>
    public bool IsInDoubt { get; private set; }

    public void MarkDamaged()
    {
        IsInDoubt = true;
        IsNewDamage(-1);
    }

    /// <summary>True once for each damaged place, for a few of them: it is to be reported.</summary>
    public bool IsNewDamage(int position)
    {
        lock (Log)
        {
            _damages ??= [];
            return _damages.Count < DamagesMax && _damages.Add(position);
        }
    }

    /// <summary>The same files as a sealed segment that ends earlier, at an offset behind all its records.</summary>
    public LogSegment EndingAt(long nextOffset)
    {
        var shorter = new LogSegment(BaseOffset, Log, CreatedMs)
        {
            IsReady = IsReady,
            IsSealedAndSynced = IsSealedAndSynced,
            MaxTimestampMs = MaxTimestampMs,
            MaxTimestampOffset = MaxTimestampOffset,
            SoundFrom = SizeInBytes,
        };
        shorter.Appender.Publish(nextOffset, SizeInBytes);
        return shorter;
    }

    public uint Relative(long offset) => checked((uint)(offset - BaseOffset));

    /// <summary>Whether the offset lies in the range that positions of this segment are kept for.</summary>
    public bool Contains(long offset) => offset >= BaseOffset && offset - BaseOffset <= int.MaxValue;

    /// <summary><see cref="FirstTimestampMs"/>, read from the file if it is not known yet.</summary>
    public long ReadFirstTimestampMs()
    {
        if (FirstTimestampMs < 0 && Log.TryAcquire())
        {
            using var held = Log;
            var scanner = new BatchScanner(held.File, stackalloc byte[RecordBatchHeader.SizeInBytes], 0, SizeInBytes);
            if (scanner.MoveNext())
            {
                FirstTimestampMs = scanner.Header.MaxTimestamp;
            }
        }

        return FirstTimestampMs;
    }

    private VerifiedBytes MakeVerified()
    {
        VerifiedBytes made = new(CreatedMs, SoundFrom);
        return Interlocked.CompareExchange(ref _verified, made, null) ?? made;
    }

    private PositionHints MakeHints()
    {
        PositionHints made = new();
        return Interlocked.CompareExchange(ref _hints, made, null) ?? made;
    }
}
