using System.Buffers.Binary;

namespace FastLog.Storage.Producers;

/// <summary>
/// When the cluster took the batches that producers wrote to a log, as a few marks of offset and time. They keep a
/// producer whose timestamps are old while it writes: Streams keeps those of its input, for example.
/// <para>A mark may be later than its batches, but never earlier. Batches after the last mark count as new. So a lost
/// mark keeps producers for longer, and never lets a retry be stored twice. Used under the log's lock.</para>
/// </summary>
public sealed class AppendTimes
{
    /// <summary>How many marks cover producer.id.expiration.ms. A producer may be kept one such step longer.</summary>
    public const int StepsCount = 32;

    // Two numbers: the two end offsets at first, and then the offset and the age of each mark.
    private const int PairBytes = 2 * sizeof(long);

    // The batches below each offset were taken no later than its time.
    private readonly List<(long EndOffset, long TimeMs)> _marks = [];

    // It never falls unless the log is cut.
    private long _expiredEndOffset;
    private long _untimedEndOffset;

    /// <summary>What a log tells when no mark keeps any of its producers.</summary>
    public static byte[] AllUntimed { get; } = new AppendTimes { _untimedEndOffset = long.MaxValue }.Encode(nowMs: 0);

    /// <summary>
    /// Below this offset the marks tell only when this cluster came by the batches: they were mirrored, or Kafka or an
    /// earlier release took them. There only its timestamp keeps a producer. Any thread may read it.
    /// </summary>
    public long UntimedEndOffset => Volatile.Read(ref _untimedEndOffset);

    /// <summary>Whether a producer has written to the log.</summary>
    public bool HasProducers => MarkedEndOffset > 0;

    /// <summary>Nothing is known from this offset on.</summary>
    public long EndOffset => Math.Max(MarkedEndOffset, _untimedEndOffset);

    private long MarkedEndOffset => _marks.Count > 0 ? _marks[^1].EndOffset : _expiredEndOffset;

    public static long StepMsOf(long expirationMs) => Math.Max(1, expirationMs / StepsCount);

    /// <summary>Reads what <see cref="Encode"/> gave; null when the bytes are something else.</summary>
    public static AppendTimes? Decode(ReadOnlySpan<byte> bytes, long nowMs)
    {
        var times = new AppendTimes();
        return times.TryAdopt(bytes, nowMs, long.MaxValue) ? times : null;
    }

    /// <summary>Gives the times as ages, so that the clocks of two brokers need not agree.</summary>
    public byte[] Encode(long nowMs)
    {
        var bytes = new byte[(1 + _marks.Count) * PairBytes];
        WritePair(bytes, _expiredEndOffset, _untimedEndOffset);
        for (var i = 0; i < _marks.Count; i++)
        {
            WritePair(bytes.AsSpan((1 + i) * PairBytes), _marks[i].EndOffset, nowMs - _marks[i].TimeMs);
        }

        return bytes;
    }

    /// <summary>The batches below an offset that have no mark yet are taken now.</summary>
    public void Note(long endOffset, long nowMs, long expirationMs)
    {
        if (endOffset <= MarkedEndOffset)
        {
            return;
        }

        var stepMs = StepMsOf(expirationMs);
        if (_marks.Count > 0 && _marks[^1].TimeMs / stepMs >= nowMs / stepMs)
        {
            _marks[^1] = (endOffset, Math.Max(nowMs, _marks[^1].TimeMs));
            return;
        }

        Expire(nowMs, expirationMs);
        _marks.Add((endOffset, nowMs));
    }

    /// <summary>Raises <see cref="UntimedEndOffset"/>.</summary>
    public void NoteUntimed(long endOffset) =>
        Volatile.Write(ref _untimedEndOffset, Math.Max(_untimedEndOffset, endOffset));

    /// <summary>Takes the times of the log that this one copies, which has the same batches below an offset.</summary>
    /// <returns>False, and nothing is changed, when the bytes are not from <see cref="Encode"/>.</returns>
    public bool TryAdopt(ReadOnlySpan<byte> source, long nowMs, long endOffset)
    {
        if (source.IsEmpty || source.Length % PairBytes != 0)
        {
            return false;
        }

        var last = _marks.Count > 0 ? _marks[^1] : default;
        var (expiredEndOffset, untimedEndOffset) = ReadPair(source);
        _expiredEndOffset = Math.Max(_expiredEndOffset, expiredEndOffset);
        _marks.Clear();
        for (var rest = source[PairBytes..]; !rest.IsEmpty; rest = rest[PairBytes..])
        {
            var (markOffset, ageMs) = ReadPair(rest);
            if (markOffset > _expiredEndOffset)
            {
                _marks.Add((markOffset, nowMs - ageMs));
            }
        }

        Volatile.Write(ref _untimedEndOffset, Math.Min(untimedEndOffset, endOffset));
        CutTo(endOffset);
        if (last.EndOffset > MarkedEndOffset)
        {
            _marks.Add(last);
        }

        return true;
    }

    /// <summary>Forgets the batches from an offset on, because others will take their place.</summary>
    public void CutTo(long endOffset)
    {
        if (endOffset <= _expiredEndOffset)
        {
            _expiredEndOffset = endOffset;
            _marks.Clear();
        }

        // The earliest mark that reaches the offset stays, and ends there.
        for (var i = _marks.Count - 1; i >= 0 && _marks[i].EndOffset >= endOffset; i--)
        {
            _marks[i] = (endOffset, _marks[i].TimeMs);
            _marks.RemoveRange(i + 1, _marks.Count - i - 1);
        }

        Volatile.Write(ref _untimedEndOffset, Math.Min(_untimedEndOffset, endOffset));
    }

    /// <summary>A copy that knows only of the batches below an offset.</summary>
    public AppendTimes Before(long endOffset)
    {
        var copy = new AppendTimes { _expiredEndOffset = _expiredEndOffset, _untimedEndOffset = _untimedEndOffset };
        copy._marks.AddRange(_marks);
        copy.CutTo(endOffset);
        return copy;
    }

    /// <summary>Drops the marks that are too old, and tells which producers go with them.</summary>
    public ProducerExpiry Expire(long nowMs, long expirationMs)
    {
        var expiredCount = 0;
        for (var i = 0; i < _marks.Count; i++)
        {
            // A time that lies ahead is from before the clock was set back.
            _marks[i] = (_marks[i].EndOffset, Math.Min(_marks[i].TimeMs, nowMs));
            if (nowMs - _marks[i].TimeMs >= expirationMs)
            {
                (_expiredEndOffset, expiredCount) = (_marks[i].EndOffset, i + 1);
            }
        }

        _marks.RemoveRange(0, expiredCount);
        return new ProducerExpiry(_expiredEndOffset, _untimedEndOffset, nowMs - expirationMs);
    }

    private static (long First, long Second) ReadPair(ReadOnlySpan<byte> bytes) =>
        (BinaryPrimitives.ReadInt64BigEndian(bytes), BinaryPrimitives.ReadInt64BigEndian(bytes[sizeof(long)..]));

    private static void WritePair(Span<byte> bytes, long first, long second)
    {
        BinaryPrimitives.WriteInt64BigEndian(bytes, first);
        BinaryPrimitives.WriteInt64BigEndian(bytes[sizeof(long)..], second);
    }
}
