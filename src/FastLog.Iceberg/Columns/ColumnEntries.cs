using System.Buffers.Binary;

namespace FastLog.Iceberg.Columns;

/// <summary>The levels and values of one leaf, in blocks, so that growing copies nothing and wastes little.</summary>
/// <remarks>
/// An entry is its definition level, its repetition level and, unless it is null, its value. A value of variable width
/// follows its length. No entry spans two blocks.
/// </remarks>
public sealed class ColumnEntries(int valueDefinition, int width, BufferUsage usage)
{
    private const int LevelBytes = 2;
    private const int BlockBytesMin = 64;
    private const int BlockBytesMax = 256 << 10;

    // Those before the current block have their final count. Those after it wait to be used again.
    private readonly List<ArraySegment<byte>> _blocks = [ArraySegment<byte>.Empty];
    private byte[] _current = [];
    private (int Block, int Offset) _end;
    private (int Block, int Offset) _mark;

    public IEnumerable<ArraySegment<byte>> Blocks =>
        _blocks.Take(_end.Block).Append(new ArraySegment<byte>(_current, 0, _end.Offset));

    /// <summary>Adds an entry, and returns its size. The value of a null is empty.</summary>
    public int Add(int definition, int repetition, ReadOnlySpan<byte> value)
    {
        var hasLength = width == StoredType.AnyWidth && definition == valueDefinition;
        var size = LevelBytes + (hasLength ? sizeof(int) : 0) + value.Length;
        if (size > _current.Length - _end.Offset)
        {
            NextBlock(size);
        }

        var entry = _current.AsSpan(_end.Offset, size);
        entry[0] = (byte)definition;
        entry[1] = (byte)repetition;
        if (hasLength)
        {
            BinaryPrimitives.WriteInt32LittleEndian(entry[LevelBytes..], value.Length);
        }

        value.CopyTo(entry[^value.Length..]);
        _end.Offset += size;
        usage.SizeBytes += size;
        return size;
    }

    /// <summary>Takes the first entry off a block, and returns its value.</summary>
    public ReadOnlySpan<byte> Read(scoped ref ReadOnlySpan<byte> block, out short definition, out short repetition)
    {
        definition = block[0];
        repetition = block[1];
        var rest = block[LevelBytes..];
        var length = definition == valueDefinition ? width : 0;
        if (length == StoredType.AnyWidth)
        {
            length = BinaryPrimitives.ReadInt32LittleEndian(rest);
            rest = rest[sizeof(int)..];
        }

        block = rest[length..];
        return rest[..length];
    }

    public void Mark() => _mark = _end;

    public void ReturnToMark()
    {
        _end = _mark;
        _current = _blocks[_end.Block].Array!;
    }

    public void Clear()
    {
        _mark = default;
        ReturnToMark();
    }

    private void NextBlock(int entryBytes)
    {
        var blockBytes = Math.Max(entryBytes, (int)Math.Clamp(_current.Length * 3L / 2, BlockBytesMin, BlockBytesMax));
        _blocks[_end.Block] = new ArraySegment<byte>(_current, 0, _end.Offset);
        _end = (_end.Block + 1, 0);
        if (_end.Block == _blocks.Count)
        {
            _blocks.Add(ArraySegment<byte>.Empty);
        }

        _current = _blocks[_end.Block].Array!;
        if (_current.Length < entryBytes)
        {
            usage.CapacityBytes += blockBytes - _current.Length;
            _current = GC.AllocateUninitializedArray<byte>(blockBytes);
            _blocks[_end.Block] = _current;
        }
    }
}
