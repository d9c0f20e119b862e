using System.Buffers.Binary;

namespace FastLog.Storage;

/// <summary>
/// The .timeindex file: the largest timestamp so far and the last offset of the batch that brought it. Timestamps rise
/// strictly; the last entry of a closed segment holds the segment's largest timestamp.
/// </summary>
public sealed class TimeIndex(IFile file, IndexCache cache, long baseOffset)
    : EntryFile(file, cache, EntrySizeBytes)
{
    public const int EntrySizeBytes = 12;

    private long? _lastTimestampMs;

    /// <summary>The timestamp of <see cref="Last"/>, for the writer. Only the first call may read the file.</summary>
    public long LastTimestampMs => _lastTimestampMs ??= Last.TimestampMs;

    /// <summary>The last entry; (-1, base offset) when there is none.</summary>
    public (long TimestampMs, long Offset) Last => Count is var count && count > 0 ? this[count - 1] : (-1, baseOffset);

    /// <summary>The entry at an index.</summary>
    public (long TimestampMs, long Offset) this[int index]
    {
        get
        {
            Span<byte> entry = stackalloc byte[EntrySizeBytes];
            Read(index, entry);
            return (TimestampOf(entry), baseOffset + OffsetOf(entry));
        }
    }

    /// <summary>Appends unless the timestamp is not larger than the last one.</summary>
    public void AppendIfLarger(long timestampMs, long offset)
    {
        if (timestampMs <= LastTimestampMs)
            return;
        Span<byte> entry = stackalloc byte[EntrySizeBytes];
        BinaryPrimitives.WriteInt64BigEndian(entry, timestampMs);
        BinaryPrimitives.WriteUInt32BigEndian(entry[8..], checked((uint)(offset - baseOffset)));
        Append(entry);
        _lastTimestampMs = timestampMs;
    }

    public override void Truncate(int count)
    {
        _lastTimestampMs = null;
        base.Truncate(count);
    }

    /// <summary>An entry before whose batch no record has a timestamp at or beyond the given one.</summary>
    public (long TimestampMs, long Offset) AtOrBefore(long timestampMs)
    {
        Span<byte> entry = stackalloc byte[EntrySizeBytes];
        return Floor(new ByTimestamp(timestampMs), entry) < 0
            ? (-1, baseOffset)
            : (TimestampOf(entry), baseOffset + OffsetOf(entry));
    }

    /// <summary>Drops the entries of batches at or beyond an offset.</summary>
    public void TruncateTo(long offset) => TruncateAbove(new ByOffset(offset - baseOffset - 1));

    private static long TimestampOf(ReadOnlySpan<byte> entry) => BinaryPrimitives.ReadInt64BigEndian(entry);

    private static uint OffsetOf(ReadOnlySpan<byte> entry) => BinaryPrimitives.ReadUInt32BigEndian(entry[8..]);

    private readonly struct ByTimestamp(long timestampMs) : IProbe
    {
        public bool IsAtOrBelow(ReadOnlySpan<byte> entry) => TimestampOf(entry) <= timestampMs;
    }

    private readonly struct ByOffset(long relative) : IProbe
    {
        public bool IsAtOrBelow(ReadOnlySpan<byte> entry) => OffsetOf(entry) <= relative;
    }
}
