using FastLog.Records;

namespace FastLog.Client.Share;

/// <summary>A record that is locked for one member of a share group. It owns its bytes and stays valid.</summary>
public sealed class ShareRecord
{
    private const int Null = -1;

    // Key, value and headers, one after the other.
    private readonly byte[] _bytes;
    private readonly int _keyLength;
    private readonly int _valueLength;
    private readonly int _headersCount;
    private int _isAcknowledged;
    private volatile bool _isConfirmed;

    internal ShareRecord(Acquisition acquisition, int deliveryCount, in RecordView record)
    {
        Acquisition = acquisition;
        DeliveryCount = deliveryCount;
        Offset = record.Offset;
        TimestampMs = record.TimestampMs;
        _bytes = [.. record.Key, .. record.Value, .. record.HeaderBytes];
        _keyLength = record.KeyIsNull ? Null : record.Key.Length;
        _valueLength = record.ValueIsNull ? Null : record.Value.Length;
        _headersCount = record.HeaderCount;
    }

    /// <summary>The topic.</summary>
    public string Topic => Acquisition.Partition.Topic;

    /// <summary>The partition.</summary>
    public int Partition => Acquisition.Partition.Index;

    /// <summary>The offset.</summary>
    public long Offset { get; }

    /// <summary>In ms since 1970; -1 when it has none.</summary>
    public long TimestampMs { get; }

    /// <summary>Which try this is, from 1 on.</summary>
    public int DeliveryCount { get; }

    /// <summary>How long its lock holds after the fetch, and after each renewal.</summary>
    public TimeSpan LockDuration => TimeSpan.FromMilliseconds(Acquisition.LockDurationMs);

    /// <summary>The key. <see cref="RecordBytes.IsNull"/> says whether the record has none.</summary>
    public RecordBytes Key => Part(0, _keyLength);

    /// <summary>The value. <see cref="RecordBytes.IsNull"/> says whether it is a tombstone.</summary>
    public RecordBytes Value => Part(Math.Max(0, _keyLength), _valueLength);

    /// <summary>The headers, for <c>foreach</c>.</summary>
    public RecordHeaderEnumerator Headers => View.Headers;

    /// <summary>The record as a <see cref="Consumer"/> shows one, without its place in a batch.</summary>
    public RecordView View => new()
    {
        Offset = Offset,
        TimestampMs = TimestampMs,
        KeyIsNull = _keyLength == Null,
        Key = Key.Span,
        ValueIsNull = _valueLength == Null,
        Value = Value.Span,
        HeaderCount = _headersCount,
        HeaderBytes = _bytes.AsSpan(Key.Length + Value.Length),
    };

    /// <summary>Whether the broker has answered that it stored the acknowledgement. It also confirms and ignores
    /// one that comes after the lock has ended, if the record and all before it are finished or deleted.</summary>
    public bool IsConfirmed
    {
        get => _isConfirmed;
        internal set => _isConfirmed = value;
    }

    internal Acquisition Acquisition { get; }

    /// <summary>The timestamp of when its lock began or was last renewed.</summary>
    internal long LockedAt { get; set; }

    internal bool IsAcknowledged => Volatile.Read(ref _isAcknowledged) != 0;

    /// <summary>Says what became of the record. The consumer sends it with its next poll or commit, or when it closes.
    /// Any thread may call it.</summary>
    /// <exception cref="InvalidOperationException">The record is acknowledged already.</exception>
    /// <exception cref="ObjectDisposedException">The consumer is closed.</exception>
    public void Acknowledge(AcknowledgeType type = AcknowledgeType.Accept)
    {
        if (type is < AcknowledgeType.Accept or > AcknowledgeType.Reject)
        {
            throw new ArgumentOutOfRangeException(nameof(type));
        }

        if (Interlocked.Exchange(ref _isAcknowledged, 1) != 0)
        {
            throw new InvalidOperationException($"{this} is acknowledged already");
        }

        ObjectDisposedException.ThrowIf(Acquisition.Pending.IsClosed, typeof(ShareConsumer));
        Acquisition.Pending.Add(new Acknowledgement(Acquisition, Offset, Offset, (sbyte)type, this));
    }

    /// <summary>Topic, partition and offset.</summary>
    public override string ToString() => $"{Topic}-{Partition}@{Offset}";

    private RecordBytes Part(int start, int length) =>
        length == Null ? default(RecordBytes) : _bytes.AsMemory(start, length);
}
