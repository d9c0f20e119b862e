using System.Buffers;
using FastLog.Records;
using FastLog.Tiering.Objects;

namespace FastLog.Tiering.Reading;

/// <summary>A chunk in memory. The cache holds one reference, and every read one until its bytes are sent.</summary>
/// <param name="chunk">What is to be downloaded into it.</param>
public sealed class DownloadedChunk(Chunk chunk) : IDisposable
{
    private readonly byte[] _bytes = ArrayPool<byte>.Shared.Rent(chunk.SizeInBytes);
    private readonly List<long> _lastOffsets = [];
    private readonly List<int> _positions = [];
    private int _references = 1;

    /// <summary>Its batches.</summary>
    public Memory<byte> Bytes => _bytes.AsMemory(0, chunk.SizeInBytes);

    /// <summary>Gives one reference back.</summary>
    public void Dispose()
    {
        if (Interlocked.Decrement(ref _references) == 0)
        {
            ArrayPool<byte>.Shared.Return(_bytes);
        }
    }

    internal void Acquire() => Interlocked.Increment(ref _references);

    /// <summary>Checks what was downloaded, and notes where its batches lie.</summary>
    /// <exception cref="InvalidDataException">These are not the bytes that were uploaded.</exception>
    internal void Check()
    {
        if (Crc32C.Compute(Bytes.Span) != chunk.Crc)
        {
            throw new InvalidDataException($"the checksum of the bytes from position {chunk.Position} on is wrong");
        }

        for (var position = 0; HeaderAt(position) is { } header; position += (int)header.TotalSizeInBytes)
        {
            _lastOffsets.Add(header.LastOffset);
            _positions.Add(position);
        }
    }

    /// <summary>Where the first batch lies that ends at or behind an offset; the size when none does.</summary>
    internal int PositionOf(long offset)
    {
        var index = _lastOffsets.BinarySearch(offset);
        return (index < 0 ? ~index : index) is var found && found < _positions.Count ? _positions[found] : Bytes.Length;
    }

    /// <summary>Null at the end.</summary>
    internal RecordBatchHeader? HeaderAt(int position) =>
        RecordBatchHeader.TryRead(Bytes.Span[position..], out var header) ? header : null;
}
