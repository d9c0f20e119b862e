using System.Buffers.Binary;
using FastLog.Records;
using FastLog.Storage.Transactions;

namespace FastLog.Tiering.Objects;

/// <summary>Whole batches of a segment that are downloaded together.</summary>
/// <param name="Position">Where they begin in the segment.</param>
/// <param name="SizeInBytes">Their bytes.</param>
/// <param name="EndOffset">The offset behind the last one.</param>
/// <param name="MaxTimestampMs">Their largest timestamp.</param>
/// <param name="Crc">CRC-32C of all their bytes. A batch's own covers neither its offset nor its epoch.</param>
public readonly record struct Chunk(int Position, int SizeInBytes, long EndOffset, long MaxTimestampMs, uint Crc);

/// <summary>All that a reader or a new replica needs to know of a segment, in one small object.</summary>
/// <param name="Chunks">The index by offset and by time.</param>
/// <param name="Aborted">The aborted transactions that reach into the segment, wherever their markers lie.</param>
/// <param name="ProducerSnapshot">The producers at its end, as a .snapshot file has them; may be empty.</param>
public sealed record SegmentIndexes(
    IReadOnlyList<Chunk> Chunks, IReadOnlyList<AbortedRange> Aborted, ReadOnlyMemory<byte> ProducerSnapshot)
{
    private const int Version = 1;

    /// <summary>Reads them.</summary>
    /// <exception cref="InvalidDataException">They are damaged, or of a newer release.</exception>
    public static SegmentIndexes Decode(byte[] bytes)
    {
        if (bytes.Length < 2 * sizeof(int)
            || BinaryPrimitives.ReadUInt32LittleEndian(bytes) != Crc32C.Compute(bytes.AsSpan(sizeof(uint))))
        {
            throw new InvalidDataException("its checksum is wrong");
        }

        using var input = new BinaryReader(new MemoryStream(bytes, sizeof(uint), bytes.Length - sizeof(uint)));
        if (input.ReadInt32() is not Version and var version)
        {
            throw new InvalidDataException($"it has version {version}, and this release reads {Version}");
        }

        return new SegmentIndexes(
            ReadAll(() => new Chunk(
                input.ReadInt32(), input.ReadInt32(), input.ReadInt64(), input.ReadInt64(), input.ReadUInt32())),
            ReadAll(() => new AbortedRange(input.ReadInt64(), input.ReadInt64(), input.ReadInt64())),
            input.ReadBytes(input.ReadInt32()));

        T[] ReadAll<T>(Func<T> read) => [.. Enumerable.Range(0, input.ReadInt32()).Select(_ => read())];
    }

    /// <summary>Their bytes.</summary>
    public byte[] Encode()
    {
        using var stream = new MemoryStream();
        using var output = new BinaryWriter(stream);
        output.Write(0u);
        output.Write(Version);
        output.Write(Chunks.Count);
        foreach (var chunk in Chunks)
        {
            output.Write(chunk.Position);
            output.Write(chunk.SizeInBytes);
            output.Write(chunk.EndOffset);
            output.Write(chunk.MaxTimestampMs);
            output.Write(chunk.Crc);
        }

        output.Write(Aborted.Count);
        foreach (var aborted in Aborted)
        {
            output.Write(aborted.ProducerId);
            output.Write(aborted.FirstOffset);
            output.Write(aborted.LastOffset);
        }

        output.Write(ProducerSnapshot.Length);
        output.Write(ProducerSnapshot.Span);
        var bytes = stream.ToArray();
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, Crc32C.Compute(bytes.AsSpan(sizeof(uint))));
        return bytes;
    }
}
