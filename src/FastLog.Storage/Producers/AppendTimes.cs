using System.Buffers.Binary;

namespace FastLog.Storage.Producers;

/// <summary>
/// When the cluster took the batches that producers wrote to a log, as a few marks of offset and time. Producers age by
/// these, because the timestamps of records can be of any age: Streams keeps those of its input, for example.
/// <para>A mark may be later than its batches, but never earlier. Batches after the last mark count as new. So a lost
/// mark keeps producers for longer, and never lets a retry be stored twice. Used under the log's lock.</para>
/// </summary>
internal sealed class AppendTimes
{
    /// <summary>How many marks cover producer.id.expiration.ms. A producer may be kept one such step longer.</summary>
    public const int StepsCount = 32;

    // Two numbers: the two end offsets at first, and then the offset and the age of each mark.
    private const int PairBytes = 2 * sizeof(long);

    // The batches below each offset were taken no later than its time.
    private readonly List<(long EndOffset, long TimeMs)> _marks = [];

    // It never falls unless the log is cut, so a forgotten producer stays forgotten when the expiration is raised.
    private long _expiredEndOffset;
    private long _untimedEndOffset;

    /// <summary>
    /// Below this offset the marks tell only when this cluster came by the batches: they were mirrored, or Kafka or an
    /// earlier release took them. There a producer expires by its timestamp too. Any thread may read it.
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
        if (bytes.IsEmpty || bytes.Length % PairBytes != 0)
        {
            return null;
        }

        var times = new AppendTimes();
        (times._expiredEndOffset, times._untimedEndOffset) = ReadPair(bytes);
        for (var rest = bytes[PairBytes..]; !rest.IsEmpty; rest = rest[PairBytes..])
        {
            var (endOffset, ageMs) = ReadPair(rest);
            times._marks.Add((endOffset, nowMs - ageMs));
        }

        return times;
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
    public void Adopt(AppendTimes source, long endOffset)
    {
        var last = _marks.LastOrDefault();
        _marks.Clear();
        _marks.AddRange(source._marks.Where(mark => mark.EndOffset > _expiredEndOffset));
        _expiredEndOffset = Math.Max(_expiredEndOffset, source._expiredEndOffset);
        Volatile.Write(ref _untimedEndOffset, source._untimedEndOffset);
        CutTo(endOffset);
        if (last.EndOffset > MarkedEndOffset)
        {
            _marks.Add(last);
        }
    }

    /// <summary>Forgets the batches from an offset on, because others will take their place.</summary>
    public void CutTo(long endOffset)
    {
        if (endOffset <= _expiredEndOffset)
        {
            _expiredEndOffset = endOffset;
            _marks.Clear();
        }
        else if (_marks.FindIndex(mark => mark.EndOffset >= endOffset) is >= 0 and var last)
        {
            _marks[last] = (endOffset, _marks[last].TimeMs);
            _marks.RemoveRange(last + 1, _marks.Count - last - 1);
        }

        Volatile.Write(ref _untimedEndOffset, Math.Min(_untimedEndOffset, endOffset));
    }

    /// <summary>A copy that knows only of the batches below an offset.</summary>
    public AppendTimes Before(long endOffset)
    {
        var copy = new AppendTimes();
        copy.Adopt(this, endOffset);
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
