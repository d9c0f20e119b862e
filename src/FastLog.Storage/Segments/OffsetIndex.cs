using System.Buffers.Binary;

namespace FastLog.Storage;

/// <summary>
/// The .index file: now and then the last offset of an append and where that append starts. The floor of an offset
/// therefore never lies behind its batch. Entries rise strictly in both fields.
/// </summary>
public sealed class OffsetIndex(IFile file, IndexCache cache, long baseOffset)
    : EntryFile(file, cache, EntrySizeBytes)
{
    public const int EntrySizeBytes = 8;

    public void Append(long lastOffset, int position)
    {
        Span<byte> entry = stackalloc byte[EntrySizeBytes];
        BinaryPrimitives.WriteUInt32BigEndian(entry, checked((uint)(lastOffset - baseOffset)));
        BinaryPrimitives.WriteInt32BigEndian(entry[4..], position);
        Append(entry);
    }

    /// <summary>A batch start at or before the batch that contains the offset; 0 when the index knows none.</summary>
    public int PositionAtOrBefore(long offset) => Floor(new ByOffset(offset - baseOffset)).Position;

    /// <summary>The last known batch start at or before a position.</summary>
    public int BatchStartAtOrBefore(long position) => Floor(new ByPosition(position)).Position;

    /// <summary>The first known batch start after a position; null when the index knows none.</summary>
    public int? BatchStartAfter(long position) =>
        Floor(new ByPosition(position), stackalloc byte[EntrySizeBytes]) + 1 is var next && next < Count
            ? this[next].Position
            : null;

    /// <summary>Drops the entries of batches at or beyond an offset.</summary>
    public void TruncateTo(long offset) => TruncateAbove(new ByOffset(offset - baseOffset - 1));

    /// <summary>The entry at an index.</summary>
    public (long Offset, int Position) this[int index]
    {
        get
        {
            Span<byte> entry = stackalloc byte[EntrySizeBytes];
            Read(index, entry);
            return (baseOffset + OffsetOf(entry), PositionOf(entry));
        }
    }

    private (long Relative, int Position) Floor<TProbe>(in TProbe probe) where TProbe : struct, IProbe
    {
        Span<byte> entry = stackalloc byte[EntrySizeBytes];
        return Floor(probe, entry) < 0 ? (0, 0) : (OffsetOf(entry), PositionOf(entry));
    }

    private static uint OffsetOf(ReadOnlySpan<byte> entry) => BinaryPrimitives.ReadUInt32BigEndian(entry);

    private static int PositionOf(ReadOnlySpan<byte> entry) => BinaryPrimitives.ReadInt32BigEndian(entry[4..]);

    private readonly struct ByOffset(long relative) : IProbe
    {
        public bool IsAtOrBelow(ReadOnlySpan<byte> entry) => OffsetOf(entry) <= relative;
    }

    private readonly struct ByPosition(long position) : IProbe
    {
        public bool IsAtOrBelow(ReadOnlySpan<byte> entry) => PositionOf(entry) <= position;
    }
}
